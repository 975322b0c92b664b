---
# Settings of antsibull-changelog. `make docs` gives CHANGELOG.md these sections, in this order.
title: Slipway
changes_file: changelog.yaml
changes_format: combined
changelog_nice_yaml: true
changelog_sort: version_reversed
prelude_section_name: release_summary
prelude_section_title: Summary
sections:
  - [breaking_changes, Breaking changes]
  - [major_changes, Highlights]
  - [minor_changes, Added]
  - [deprecated_features, Deprecated]
  - [removed_features, Removed]
  - [security_fixes, Security]
  - [bugfixes, Fixed]
  - [known_issues, Known issues]
