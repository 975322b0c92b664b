# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check which certificates playbooks/certificates.yml lists and renews.

The tests on AWS run the playbook against stand-ins: a simulated AWS, a Kubernetes API (``KubeApi``) and a TLS server
for the gateway. ``Zoo`` runs that server and issues certificates; ``Lists`` holds the answers of RDS.
"""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.acm import issued
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.options import ZoneSelector
from moto.acm.models import acm_backends
from support import aws, kube_api, pki
from support.aws_lists import Lists
from support.kube_api import KubeApi
from support.pki import DAY, Issued
from support.playbooks import HERE, ansible_playbook
from support.roles import trusted, variable
from support.tls_zoo import Zoo, context, tls
from support.tree import CHECKOUT, load_yaml


def render(expression: str, **known: Any) -> Any:
    """Evaluate a Jinja expression with the playbook's variables and the ``known`` ones."""
    variables = trusted(load_yaml(CHECKOUT / "playbooks/vars/certificates.yml")) | {"slipway_state_dir": "/state"} | known
    return Templar(DataLoader(), variables=variables).template(trust_as_template("{{ " + expression + " }}"))


# --- on AWS: the playbook, from its first look to what it says and does


PROD = {"slipway_environment": "prod", "cluster_provider": "eks", "registry_provider": "ecr", "postgres_provider": "rds", "ingress_provider": "aws"}
HOST = "shop.example.com"


@pytest.mark.parametrize(("registry", "postgres", "renewed"), [("local", "local", True), ("existing", "local", True), ("ecr", "rds", False)])
def test_what_our_authority_signed_is_renewed_whoever_runs_the_rest(registry: str, postgres: str, renewed: bool) -> None:
    """The task that renews certificates of the local CA runs if a local server has one, even if it is the only one."""
    [task] = [each for each in load_yaml(CHECKOUT / "playbooks/tasks/operations/renew.yml") if "slipway.platform.local_ca" in each]
    assert render(task["when"], registry_provider=registry, postgres_provider=postgres) is renewed


class Environment:
    """An AWS environment as its roles left it: a public name, an issued and an imported ACM certificate, a database and a cluster."""

    def __init__(self, simulated: aws.Aws, lists: Lists, zoo: Zoo, kube: KubeApi, folder: Path) -> None:
        self.aws, self.lists, self.zoo, self.kube, self.state = simulated, lists, zoo, kube, folder / "prod"
        self.state.mkdir()
        self.acm, today = simulated.client("acm"), datetime.now(UTC).replace(microsecond=0)
        self.held = self.issue("partner.example.com", today, 20)
        self.partner = self.acm.import_certificate(Certificate=self.held.pem, PrivateKey=self.held.key_pem)["CertificateArn"]
        lists.of["DescribeCertificates"] = [{"CertificateIdentifier": "rds-ca-rsa2048-g1", "ValidFrom": today, "ValidTill": today + 9000 * DAY}]
        database = {"CAIdentifier": "rds-ca-rsa2048-g1", "ValidTill": today + 300 * DAY}
        lists.of["DescribeDBInstances"] = [{"DBInstanceIdentifier": "slipway-prod", "CertificateDetails": database}]
        shown = self.issue(HOST, today, 80)
        zoo.add("gateway", tls(context(zoo.file(shown, zoo.intermediate))))
        self.kubeconfig = kube.kubeconfig(self.state)
        known = json.loads(self.kubeconfig.read_text())
        known["clusters"][0]["cluster"]["certificate-authority-data"] = base64.b64encode(pki.authority("kubernetes").pem).decode()
        self.kubeconfig.write_text(json.dumps(known))

    def issue(self, name: str, begins: datetime, days: int) -> Issued:
        """Return a certificate for ``name`` that expires ``days`` after ``begins``."""
        return self.zoo.leaf(name, begins=begins - DAY, ends=begins + days * DAY)

    def renewed(self) -> Issued:
        """Issue a successor to the imported certificate, as its owner would, and write partner.crt and partner.key."""
        new = self.issue("partner.example.com", datetime.now(UTC).replace(microsecond=0), 90)
        (self.state / "partner.crt").write_bytes(new.pem)
        (self.state / "partner.key").touch(0o600)
        (self.state / "partner.key").write_bytes(new.key_pem)
        return new

    def run(self, **more: Any) -> tuple[int, str, dict[str, Any]]:
        """Run the playbook with ``more`` variables. Return its exit status, output, and report rows by certificate."""
        results = {
            "ingress_result": variable("ingress", "__ingress_results.aws | combine(__ingress_result_of_all)", **self.ingress()),
            "postgres_result": {"certificates": variable("postgres", "__postgres_result_of.rds.certificates")},
            "registry_result": {"ca_file": "", "certificates": {}},
            "eks_result": {"kubeconfig": str(self.kubeconfig), "certificates": {"cluster": [{"kubeconfig": str(self.kubeconfig), "nodes": False}]}},
        }
        gateway = results["ingress_result"]["certificates"]["endpoints"][0]
        gateway |= {"port": self.zoo.ports["gateway"], "addresses": ["127.0.0.1"]}
        known = PROD | {"slipway_state_dir": str(self.state), "aws_region": self.aws.region, "certificates_ca_file": str(self.zoo.folder / "root.pem")}
        play = load_yaml(CHECKOUT / "playbooks/certificates.yml")
        # Skip the first task, which takes the environment's lock and checks the builds; it has its own tests.
        play[-1]["pre_tasks"] = play[-1]["pre_tasks"][1:]
        play[-1]["vars_files"] = [str(CHECKOUT / "playbooks" / name) for name in play[-1]["vars_files"]]
        text = yaml.safe_dump(play).replace("tasks/operations/renew.yml", str(CHECKOUT / "playbooks/tasks/operations/renew.yml"))
        (self.state / "play.yml").write_text(text)
        self.aws.log.clear()
        with self.zoo.open():
            done = ansible_playbook(*HERE, self.state / "play.yml", extra=known | results | more, environ=self.aws.environ)
        report = self.state / "certificates/certificates.json"
        assert report.exists(), done.stdout
        return done.returncode, done.stdout, {row["name"]: row for row in json.loads(report.read_text())["certificates"]}

    def ingress(self) -> dict[str, Any]:
        """Return the inputs and registered values from which the role ingress derives its result."""
        return {
            "ingress_provider": "aws",
            "ingress_hostnames": [HOST],
            "ingress_cidrs": ["10.0.0.0/16"],
            "__ingress_acm": {"arn": self.partner, "not_after": ""},
            "__ingress_balancer": {"dns_name": "", "zone_id": "", "arn": ""},
        }


@pytest.fixture
def environment(tmp_path: Path) -> Iterator[Environment]:
    """Start the stand-ins, and have ACM issue a certificate for HOST that a load balancer uses."""
    lists = Lists()
    with aws.running(backends={"rds": lists.backend("rds", "DescribeCertificates", "DescribeDBInstances")}) as simulated, kube_api.running() as kube:
        zone = simulated.client("route53").create_hosted_zone(Name="example.com", CallerReference="1")["HostedZone"]["Id"]
        clock = simulated.clock
        client = Aws(Access(simulated.region, endpoint_url=simulated.url), clock=Clock(clock.monotonic, clock.sleep, clock.now))
        with pytest.MonkeyPatch.context() as patch:
            simulated.into(patch)
            arn = issued.ensure(client, issued.Request(HOST, (HOST,), place=ZoneSelector(zone.rpartition("/")[2])), False).arn
        acm_backends[simulated.account_id][simulated.region].set_certificate_in_use_by(arn, "a load balancer")
        yield Environment(simulated, lists, Zoo(tmp_path), kube, tmp_path)


def test_what_an_environment_on_aws_has(environment: Environment) -> None:
    """A plain run lists every certificate as ok, writes nothing to AWS, and asks for each list once."""
    status, shown, rows = environment.run()
    # The expected names, without ports and ACM's ids:
    #   HOST                             the certificate that the gateway serves
    #   acm ...                          the certificate that ACM issued, and the imported one
    #   rds ...                          the database's certificate
    #   test kubeconfig cluster test     the CA in the kubeconfig, whose context and cluster are both called "test"
    #   prod kubeconfig cluster test     the same CA, found again as a file in the state folder "prod"
    assert (status, {re.sub(r":\d+.*| [0-9a-f-]{36}", "", name) for name in rows}) == (
        0,
        {HOST, f"acm {HOST}", "acm partner.example.com", "rds slipway-prod", "test kubeconfig cluster test", "prod kubeconfig cluster test"},
    ), shown
    assert {row["verdict"] for row in rows.values()} == {"ok"}, shown
    assert not environment.aws.writes
    assert environment.aws.counts == {"acm ListCertificates": 1, "rds DescribeCertificates": 1, "rds DescribeDBInstances": 1}


def test_renewal_on_aws_says_what_renews_itself_and_imports_the_rest(environment: Environment) -> None:
    """ACM renews its own certificate, so the only write imports the partner's new one. Its key is never shown."""
    new = environment.renewed()
    files = {"certificate_file": str(environment.state / "partner.crt"), "key_file": str(environment.state / "partner.key")}
    _, shown, rows = environment.run(renew=True, certificates_acm=[{"arn": environment.partner, **files}])
    assert re.search(rf"acm {HOST} [0-9a-f-]+: ACM, automatically", " ".join(shown.split())), shown
    assert "certificates imported into ACM: their owner, whose files are imported" in " ".join(shown.split())
    assert "gateway:" not in shown
    assert environment.aws.writes == {f"acm Certificate {environment.partner}": ["ImportCertificate"]}
    served = environment.acm.get_certificate(CertificateArn=environment.partner)["Certificate"]
    assert served.strip() == new.pem.decode().strip()
    assert not [line for line in new.key_pem.decode().splitlines()[1:-1] if line in shown]
    partner = next(row for name, row in rows.items() if name.startswith("acm partner"))
    assert partner["not_after"] == f"{new.x509.not_valid_after_utc:%Y-%m-%dT%H:%M:%SZ}"
    assert not environment.kube.writes()
