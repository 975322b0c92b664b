---
__image_registry:
  host: "{{ image_registry.host }}"
  ca_file: "{{ image_registry.ca_file | default(none, true) }}"
  auth_file: "{{ image_registry.auth_file | default(none, true) }}"
  aws_profile: "{{ image_registry.aws_profile | default('') }}"

# The tests of a service are no build input: they are attached as a statement after the build.
__image_sources: "{{ image_services | map('dict2items') | map('rejectattr', 'key', 'equalto', 'tests') | map('items2dict') | list }}"
__image_tests: "{{ image_services | selectattr('tests', 'defined') | selectattr('tests') | items2dict(key_name='name', value_name='tests') }}"
__image_attested: "{{ lookup('slipway.platform.template', 'attestations.yml.j2') | from_yaml }}"

# psycopg and most other binary wheels need the C library, zlib and OpenSSL, which are installed with the standard library.
__image_bases_of_python:
  - name: base-python-build
    repository: slipway/base-python-build
    variant: minbase
    packages: [ca-certificates, python3, python3-pip, python3-venv]
  - name: base-python
    repository: slipway/base-python
    packages: [ca-certificates, libpython3.11-stdlib, netbase, python3.11-minimal, tzdata]
    without: [openssl]
    links:
      - dest: /usr/bin/python3
        src: python3.11
      - dest: /usr/bin/python
        src: python3.11
    # Compile bytecode now, since the root file system is read-only at run time.
    run:
      - [/usr/bin/python3.11, -m, compileall, -q, --invalidation-mode, unchecked-hash, /usr/lib/python3.11]
    config:
      user: "65532:65532"
      workdir: /home/nonroot
      env:
        HOME: /home/nonroot
        LANG: C.UTF-8
        PYTHONDONTWRITEBYTECODE: "1"
        PYTHONUNBUFFERED: "1"
      entrypoint: [/usr/bin/python3]

__image_made_references:
  BUILD_BASE: "{{ __image_made_bases.images['base-python-build'].reference }}"
  RUNTIME_BASE: "{{ __image_made_bases.images['base-python'].reference }}"
