# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/compose.md names each key of a compose file, and the lines that it proposes are accepted."""

from __future__ import annotations

import re
from pathlib import Path

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.schema import CONTAINER, SLIPWAY
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.validate import check_text
from support.tree import CHECKOUT

PAGE = (CHECKOUT / "docs/compose.md").read_text()
# The keys of a file, a service, its build, healthcheck and deploy in schema/compose-spec.json of github.com/compose-spec/compose-spec.
KEYS = """
additional_contexts annotations args attach blkio_config build cache_from cache_to cap_add cap_drop cgroup cgroup_parent command configs container_name
context cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset credential_spec depends_on develop device_cgroup_rules
devices disable dns dns_opt dns_search dockerfile dockerfile_inline domainname entitlements entrypoint env_file environment expose extends external_links
extra_hosts gpus group_add healthcheck hostname image include init interval ipc isolation label_file labels links logging mac_address mem_limit
mem_reservation mem_swappiness memswap_limit models name network network_mode networks no_cache oom_kill_disable oom_score_adj pid pids_limit platform
platforms ports post_start pre_stop privileged profiles provenance provider pull pull_policy pull_refresh_after read_only restart retries runtime sbom scale
secrets security_opt services shm_size ssh start_interval start_period stdin_open stop_grace_period stop_signal storage_opt sysctls tags target test timeout
tmpfs tty ulimits use_api_socket user userns_mode uts version volumes volumes_from working_dir deploy.endpoint_mode deploy.labels deploy.mode deploy.placement
deploy.replicas deploy.resources deploy.restart_policy deploy.rollback_config deploy.update_config
"""


def test_the_page_names_each_key() -> None:
    assert set(KEYS.split()) - set(re.findall(r"`([\w.]+)[`:]", PAGE)) == set()


def with_line(line: str) -> str:
    """Return the first example of the page with a line of its tables, and with the resources that such lines name."""
    score = yaml.safe_load(PAGE.split("```")[1].removeprefix("yaml"))
    score["resources"] |= {"db": {"type": "postgres"}, "env": {"type": "environment"}, "data": {"type": "volume", "class": "shared"}, "key": {"type": "secret"}}
    ((key, value),) = yaml.safe_load(line).items()
    if key == "before":
        score["containers"]["first"] = {"image": ".", key: value}
    elif key in CONTAINER["properties"]:
        score["containers"]["web"][key] = value
    else:
        (score["metadata"]["slipway"] if key in SLIPWAY["properties"] else score["resources"])[key] = value
    return yaml.safe_dump(score, sort_keys=False)


def test_each_proposed_line_is_accepted(tmp_path: Path) -> None:
    for name in ("Containerfile", "docker/Dockerfile", "shop.conf", ".env"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()
    lines = [line for cell in re.findall(r"^\|[^|]+\|([^|]+)\|", PAGE, re.MULTILINE) for line in re.findall(r"`(\w+: [^`]+)`", cell)]
    assert len(lines) > 40
    assert [(line, str(problem)) for line in lines for problem in check_text(with_line(line), "score.yaml", tmp_path)[1]] == []
