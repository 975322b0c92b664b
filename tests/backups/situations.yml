---
# Ways in which backups have failed: in our trials of the programs, and for others (`seen`). Each names its defence, and the tests that cause it.
# A test is `file::function`; `files` has the path of each file. tests/unit/module_utils/_addons/backup/drill/test_situations.py checks the list.
files:
  restic: tests/unit/module_utils/_addons/backup/files/test_files_traps.py
  volumes: tests/backups/test_volumes.py
  drill: tests/backups/test_drill.py
  alerts: tests/unit/module_utils/_operations/observability/test_firing.py
  gate: tests/unit/module_utils/_delivery/promotion/test_drills.py
  outcome: tests/unit/module_utils/_addons/backup/drill/test_outcome.py
  postgres: tests/unit/module_utils/_addons/backup/test_pgbackrest.py
  damage: tests/unit/module_utils/_addons/backup/test_damaged_postgres.py
  store: tests/unit/module_utils/_addons/backup/store/test_folder_store.py
  rebuild: tests/unit/module_utils/_addons/backup/state/test_rebuild.py
  rds: tests/unit/module_utils/_infra/aws/rds/test_rds_backups.py
  dumps: tests/unit/module_utils/_addons/backup/rds/test_rds_sql.py
  bucket: tests/unit/module_utils/_addons/backup/store/test_bucket_store.py

situations:
  # --- PostgreSQL and pgBackRest
  - what: PostgreSQL ignores archive_timeout for five minutes after a start
    defence: The heartbeat switches the segment; the drill measures the RPO; BackupLogBehind
    tests:
      - postgres::test_writes_reach_the_store_by_the_heartbeat_alone_also_just_after_a_start
      - alerts::test_alerts_fire_for_their_cause_alone

  - what: A segment of the log is missing or damaged, and a restore succeeds with a part of the rows
    seen: ["plugin-barman-cloud#618", "cloudnative-pg#1959"]
    defence: The drill restores to a named point, and fails unless it is reached
    tests: ["drill::test_a_gap_in_the_log_fails", "postgres::test_a_restore_fails_at_a_gap_and_names_a_moment_before_it"]

  - what: A file of the base backup is damaged
    defence: The drill reads every file
    tests: ["drill::test_a_damaged_base_backup_fails"]

  - what: The base backup has lost a file, and each incremental one on it succeeds
    seen: ["pgbackrest#902", "pg_rman#154"]
    defence: A save that somebody asks for reads its base, or is a full one; the server reads all files each week
    tests:
      - damage::test_a_save_that_somebody_asks_for_needs_no_damaged_file
      - damage::test_each_listed_point_restores_or_the_drill_says_what_is_lost

  - what: A copy of the backup storage lacks the segments that came after it
    seen: ["pgbackrest#2229"]
    defence: The run that moves the store fetches them; the listing shows each gap
    tests: ["store::test_the_wal_that_came_after_the_copy_of_a_store_follows_it"]

  - what: The server recovers, but the dump of a database does not load
    seen: ["pgcopydb#264"]
    defence: The drill dumps and loads each database
    tests: ["postgres::test_a_drill_loads_a_database_beside_itself_and_still_checks_the_saved_indexes"]

  - what: A copy archives, and its timeline captures later restores
    seen: ["pgbackrest#2064"]
    defence: A copy has archiving off, and can't write to the backup storage
    tests:
      - drill::test_sound_backups_pass_twice_and_the_copies_write_nothing_to_the_store
      - postgres::test_a_stray_timeline_captures_no_restore_after_the_next_backup

  - what: A page is damaged, and the backup ends with status 0
    defence: The drill's check `damage`; BackupDamagedPage; no older backup expires
    tests: ["postgres::test_neither_a_failed_backup_nor_a_damaged_one_expires_another", "alerts::test_alerts_fire_for_their_cause_alone"]

  - what: An index is damaged for a year
    seen: [matrix.org 2025]
    defence: The drill checks each index against its table
    tests: ["drill::test_a_damaged_index_fails"]

  - what: An empty server takes the old one's place, is ready, and archives nothing
    seen: ["cloudnative-pg#5778", "cloud-native-ref#1915"]
    defence: The server and site.yml refuse to start empty; BackupLogBehind
    tests:
      - postgres::test_no_empty_server_takes_the_place_of_a_saved_one
      - rebuild::test_no_empty_start_in_silence_and_the_old_state_returns_after_one

  - what: The store is away, and the waiting log fills the disk
    seen: ["pgbackrest#1848", "pgbackrest#2629"]
    defence: The heartbeat adds no segments meanwhile; BackupLogBehind; BackupLogFillsVolume
    tests: ["postgres::test_the_heartbeat_adds_no_segments_while_the_store_is_away", "alerts::test_alerts_fire_for_their_cause_alone"]

  - what: A second restore is refused, because the archive is not empty
    seen: ["cloudnative-pg#6470", "cloudnative-pg#7344"]
    defence: Each drill restores the same archive again
    tests: ["drill::test_sound_backups_pass_twice_and_the_copies_write_nothing_to_the_store"]

  - what: A restore never reaches its moment, because nothing was written after it
    seen: ["pgbackrest#1934"]
    defence: The heartbeat
    tests: ["postgres::test_a_quiet_server_reaches_the_end_of_its_range_and_its_copy_never_archives"]

  # --- files and dumps
  - what: A pack is damaged, and `restic check` misses it
    defence: The drill reads and compares every file; each day, a job reads a seventh of the repository
    tests: ["drill::test_damaged_files_fail", "restic::test_damage_that_only_reading_finds_is_repaired_by_the_daily_job_and_expires_nothing"]

  - what: A backup succeeds, but its volume is empty, or lacks files
    seen: ["velero#7189", "velero#6832"]
    defence: The job refuses a source that has become empty; each restore is compared with the hashes from the source
    tests: ["restic::test_an_empty_folder_fails_and_expires_nothing", "restic::test_a_snapshot_that_lacks_a_file_is_damage"]

  - what: A database writes while its files are saved, and the copy is torn
    defence: The job copies the changing files as they were at one instant, or fails
    tests:
      - restic::test_the_files_of_a_busy_postgresql_return_sound
      - restic::test_a_point_with_changing_files_fails_its_job_and_expires_nothing

  - what: A dump fails or loses its end, and counts as a success
    seen: ["k8up#910", "k8up#1109", "DBackup#154"]
    defence: The job checks the status and the last line, and expires nothing; a restore compares the rows
    tests: ["restic::test_a_failed_or_cut_dump_is_no_point"]

  - what: Nothing expires, because each pod has another host name
    defence: All snapshots have one host
    tests: ["restic::test_old_points_expire_although_each_pod_has_another_name"]

  - what: The lock of a killed job stops retention for weeks
    seen: ["jabali-panel#1466"]
    defence: The next job removes it
    tests: ["restic::test_the_lock_of_a_killed_job_stops_nothing"]

  - what: A volume that no pod mounts is skipped
    seen: ["velero#8483"]
    defence: The job mounts the claim itself; the drill counts all claims
    tests:
      - volumes::test_a_volume_is_saved_beside_its_pod_and_without_it
      - drill::test_a_claim_that_nobody_declares_fails_although_no_pod_mounts_it

  - what: pg_dump is older than its server, and saves nothing
    seen: [GitLab 2017]
    defence: The job fails, and raises an alert
    tests: ["dumps::test_a_pg_dump_that_is_too_old_fails_the_job"]

  # --- keys, places and time
  - what: A restored RDS instance lacks its managed password
    seen: ["terraform-provider-aws#33699"]
    defence: A restore sets it again, and logs in; the drill also logs in as each service
    tests: ["rds::test_a_copy_has_the_groups_of_its_source_and_a_password_and_a_killed_run_finds_it"]

  - what: The repository's password is wrong when it is needed
    seen: ["velero#7525"]
    defence: A drill with the key of a person
    tests: ["drill::test_a_damaged_key_in_the_store_fails_with_the_key_of_a_person", "drill::test_a_wrong_key_is_refused_and_is_no_failed_drill"]

  - what: The data is back, but unreadable without its secret
    seen: ["devlake#8533", "OctopusDeploy/Issues#173"]
    defence: The drill compares the saved secrets with the live ones, logs in with them, and starts the services with them
    tests: ["drill::test_a_secret_that_the_store_lacks_fails", "drill::test_a_saved_password_that_does_not_open_the_copy_fails"]

  - what: The restore takes most of a day
    seen: [matrix.org 2025]
    defence: The drill measures the RTO at full size, and fails above the objective; the gate restored
    tests: ["outcome::test_a_missed_objective_fails", "gate::test_each_drill_changes_the_answer_of_the_gate"]

  - what: The backups fail for months, and nobody is told
    seen: [GitLab 2017]
    defence: BackupMissing; BackupTooOld; DrillOverdue; the drill fails for a part without a backup
    tests: ["alerts::test_alerts_fire_for_their_cause_alone", "outcome::test_a_part_without_a_backup_fails_and_none_is_made"]

  - what: The account or the site is lost, together with its backups
    seen: [Code Spaces 2014, OVH 2021, UniSuper 2024]
    defence: The store is a locked bucket in another account and region; the drill names a store that is not
    tests:
      - outcome::test_a_store_that_shares_the_fate_of_its_environment_is_named
      - bucket::test_the_bucket_of_another_is_used_but_not_changed
      - rds::test_the_standby_region_restores_without_the_first
