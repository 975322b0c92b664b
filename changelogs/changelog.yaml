---
# The source of CHANGELOG.md: run `make docs` after a change. Entries are reStructuredText, with ``code`` and
# `links <docs/README.md>`__ that start at the collection's root.
ancestor: null
releases:
  0.2.0:
    release_date: "2027-01-10"
    changes:
      release_summary: >-
        Slipway now chooses the safe default, or stops, where it used to warn. After you upgrade, run
        ``./slipway ENV deploy --check`` for each environment. Each group of breaking changes links to its upgrade
        steps.
      breaking_changes:
        - >-
          `Projects <docs/reference/porting-guide.md#projects>`__ - ``./slipway`` and the pipelines run your own
          ``site.yml``. Inventory mistakes stop a run, regardless of ``slipway_strict``. Pipelines need a pinned
          Slipway and an IAM role for each environment.
        - >-
          `Modules <docs/reference/porting-guide.md#modules>`__ - internal modules are private. The ``steps`` filter
          and the ``python`` option of ``evidence`` are removed. Text files must be UTF-8.
        - >-
          `Promotions <docs/reference/porting-guide.md#promotions>`__ - ``slipway_admission`` is on, policies need
          ``by``, and destructive migrations need consent. ``image_uncommitted`` and ``uncommitted`` default to
          ``unsigned``.
        - >-
          `Services <docs/reference/porting-guide.md#services>`__ - releases reject more mistakes, and roll back slow
          or broken pages. ``release_log_storage`` defaults to 1Gi, which restarts services once. Reinstall
          ``requirements.txt``.
        - >-
          `Charts and GitOps <docs/reference/porting-guide.md#charts-manifests-and-gitops>`__ - a chart is rendered
          once for all environments. Containers get only their own secrets, and GitOps refuses to commit credentials.
        - >-
          `Gateway and clusters <docs/reference/porting-guide.md#gateway-and-clusters>`__ - ``ingress_image`` and
          ``ingress_program`` must be Traefik 3.7.13 or later. ``ingress_hsts_seconds`` defaults to a year, and
          ``kind_network_policy`` to enforcement.
        - >-
          `Data <docs/reference/porting-guide.md#data>`__ - services with data need ``slipway_backups``, and
          ``restore`` also restores the service's version. ``postgres_storage_class`` and
          ``observability_storage_class`` follow the cluster's default.
        - >-
          `AWS and monitoring <docs/reference/porting-guide.md#aws-and-monitoring>`__ - ``eks_version`` and the
          ``version`` of ``eks_cluster`` have no default. ``eks_addon_upgrades`` and ``observability_addon_upgrades``
          are off. Upgrade ``boto3``.
        - >-
          `Certificates <docs/reference/porting-guide.md#certificates>`__ - relaxed checks in
          ``certificate_expiry_info`` apply only to their own entry, and PKCS#12 stores need their password.
      minor_changes:
        - >-
          `End-to-end tests <docs/deliver/rollouts.md>`__ and Helm tests can gate a release.
        - >-
          `Release checks <docs/deliver/release.md>`__ can log in with a test account (``smoke.login``).
        - >-
          `Your own manifests <docs/reference/manifests.md>`__ may include subcharts, StatefulSets, sidecars and
          third-party images. ``omit`` can drop a field or a container.
        - >-
          ``init`` picks the Dockerfile, values and overlay that your pipeline uses, and has ``--values``, ``--stage``
          and ``--main``.
        - >-
          Migration trials report locks and expected downtime.
        - >-
          The ``postgres`` role can create an RDS instance without a cluster.
        - >-
          ``playbooks/site.yml`` lists the roles in the order in which they run.
      bugfixes:
        - >-
          Promotions - runs start faster, take the lock of a new cluster, and stop in a region that has failed over.
        - >-
          Migrations - plans judge type changes by the stored values, and include the data loss of skipped versions.
        - >-
          Releases - failures show more logs, and offer a restore only after a schema change. Pages are parsed as
          browsers parse them.
        - >-
          Secrets - ``verify`` checks manual and shared secrets, and ``init`` finds mounted ones.
        - >-
          Backups - busy databases are copied consistently, MariaDB's ``FLOAT`` keeps its precision, and ``teardown``
          dumps RDS first.
        - >-
          Certificates - MySQL and MariaDB no longer block the host that checks them.
        - >-
          Images - ``select`` sorts ``rc9`` before ``rc11``, and mirrors receive signatures that are added later.
        - >-
          Clusters - pods start on nodes without a zone label, and EKS Auto Mode no longer evicts migrations.
        - >-
          AWS - ECR tag lists, RDS default parameters and load balancer errors are read correctly.
  0.1.0:
    release_date: "2027-01-09"
    changes:
      release_summary: >-
        The first version, available only from git.
      major_changes:
        - >-
          `Roles and playbooks <README.md>`__ that deploy services from a ``score.yaml`` to a local cluster, EKS or
          your own cluster.
        - >-
          `Promotions <docs/deliver/promotion.md>`__ with gates, signed approvals, canary rollouts and automatic
          rollbacks.
        - >-
          The modules ``image_promote`` and ``certificate_expiry_info`` for your own playbooks.
        - >-
          Databases, backups, monitoring, GitOps, and pipelines for GitHub and GitLab.
