---
slipway_backup:
  query: SELECT * FROM slipway.figures
  master: true
  metrics:
    - archived_timestamp_seconds: {usage: GAUGE, description: Time of the newest heartbeat in the store}
    - saved_timestamp_seconds: {usage: GAUGE, description: End of the newest backup without damaged pages}
    - size_bytes: {usage: GAUGE, description: Size of the data in the newest backup}
    - damaged: {usage: GAUGE, description: Whether the newest backup has damaged pages}
    - failed: {usage: GAUGE, description: Whether the last attempt to save or to expire failed}
    - waiting_bytes: {usage: GAUGE, description: Size of the log that is not in the store yet}
    - free_bytes: {usage: GAUGE, description: Free space on the volume}
