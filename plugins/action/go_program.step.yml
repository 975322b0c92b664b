---
# The options of the private step in go_program.py.
description:
  - Compiles programs of a Go module with a pinned version of Go. C(go.mod) and C(go.sum) pin the versions and contents
    of all modules.
  - Downloads Go from the module proxy (E(GOPROXY)) when it is first needed, unless E(PATH) has the same version.
  - Compiles each program once for the same source and caches it below C($XDG_CACHE_HOME/slipway), so a second checkout
    compiles nothing.
  - If several runs start at the same time, the first compiles the program and the others wait. So a task with C(async)
    and C(poll=0) can start early.
  - The programs need no libraries of the system, so they run in any image of the same architecture.
check_mode: Reports which programs would be compiled, and returns the paths that they will have.
options:
  architecture:
    description:
      - Architecture of the nodes that will run the images. If empty, it is that of this machine.
      - Set it once for all roles, with C(group/slipway.platform.target) in C(module_defaults).
    type: str
    choices: ["", amd64, arm64]
    default: ""
  source:
    description: Folder with C(go.mod) and C(go.sum).
    type: path
    required: true
  programs:
    description: Programs to compile.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: File name of the program, and its name in the result.
        type: str
        required: true
      package:
        description: >-
          Package of the program, as a folder of O(source) (V(./cmd/example)) or as the import path of a package from a
          module in C(go.mod).
        type: str
        default: .
      extends:
        description: >-
          Import path of another module's main package. Its files are compiled with those of the folder
          O(programs[].package), which replace files of the same name. The build tag C(extension) is set.
        type: str
      runs_here:
        description: Whether this machine needs the program, too, whatever O(architecture) is.
        type: bool
        default: false
  modules:
    description: >-
      Modules of C(go.mod) to download for their files, such as custom resource definitions. A download does not count
      as a change.
    type: list
    elements: str
    default: []
  symbols:
    description:
      - String variables to set in the programs that have them, by package and name, for example
        V(example.org/app/build.Version).
      - C({version}) in a value stands for the version of the program's module in C(go.mod). It is empty for packages of
        O(source) itself.
    type: dict
    default: {}
