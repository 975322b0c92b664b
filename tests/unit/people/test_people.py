# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each verb in each role against a real API server. The manual's table has the outcomes.

To write that table: UPDATE_GOLDEN=1 pytest --numprocesses=0 tests/unit/people
"""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from contextlib import nullcontext
from itertools import product

import jinja2
import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import files
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import VERBS
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, refusals
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import confirmation, state
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend
from jinja2.nativetypes import NativeEnvironment
from support import people, tls
from support.packages import packaged
from support.people import PEOPLE, RBAC, ROLES
from support.prod import GATEWAY, Prod
from support.registry import serve
from support.tree import CHECKOUT

pytestmark = pytest.mark.slow

MANUAL = CHECKOUT / "docs/operate/access.md"
HEAD = f"| Verb | {' | '.join(ROLES)} |\n|{' --- |' * (len(ROLES) + 1)}\n"
WAITS, IMAGE, PLANTED = "v1.1.0-rc.1", "{host}/shop:build-2", "planted-secret"
SIGNS, CONFIRMS = "--signer ada --key {folder}/ada.key", "--confirm prod"
LINES = {
    **dict.fromkeys(("deploy", "waiting", "rollout", "rollback", "status", "logs", "open", "costs", "verify"), ""),
    **dict.fromkeys(("scan", "audit", "certificates", "drill", "restart", "rotate", "backup", "points"), ""),
    **dict.fromkeys(("add-prod", "sleep", "wake", "dump"), ""),
    **dict.fromkeys(("shell", "psql", "load", "teardown"), CONFIRMS),
    "watch": "--no-sync",
    "ship": "v1.2.0-rc.1",
    "promote": f"{WAITS} --candidate build-1",
    "waiting --withdraw": WAITS,
    "approve": f"{WAITS} {SIGNS}",
    "reject": f"{IMAGE} --reason broken {SIGNS}",
    "bypass": f"{IMAGE} --reason fire {SIGNS}",
    "key": "{role}",
    "open monitoring --password": "",
    "run": f"{CONFIRMS} -- true",
    "kubectl get": "pods",
    "kubectl delete": "configmap absent --ignore-not-found",
    "secret": "list",
    "restore": f"shop --to 15m {CONFIRMS}",
    "clone": f"--from dev {CONFIRMS}",
    "add-aws": "--check",
    "upgrade": "--check",
}
"""The rest of the command line, for each entry of the table."""
LACKS = re.compile(r"you lack the right to \w+ \S+ in the (namespace \S+|whole cluster): the role \w+ has it")
NO_NODE = "does not have a host assigned"
OTHER_REFUSALS = {
    "teardown": "runs on a cluster that Slipway did not create",
    "watch": "prod gets its versions by promotion",
}
"""Root or the credentials of AWS decide about these, and no role of a cluster."""
SHOWS = {"status": ["v1.0.0", WAITS], "waiting": [WAITS], "approve": ["has approved"], "open": ["/shop"]}


class Environment(Prod):
    """It has a policy, a release and a waiting promotion. Each person has a project of their own."""

    def gates(self, gates):
        self.name = "prod"
        self.store |= {"environment": "prod", "services_namespace": "shop"}
        keys = {person: f"{person}.pub" for person in ("ci", "ada", "bob")}
        policy = {"environment": "prod", "from": "dev", "keys": keys, "versions": {"accept": ["rc"]}}
        policy |= {"records": {"by": ["ci"]}, "bypass": {"from": ["ada"]}}
        (self.folder / "policy.yml").write_text(json.dumps(policy | {"gates": {"upstream": {"by": ["ci"]}, **gates}}))

    @property
    def home(self):
        return StateBackend("prod", "existing", self.kube.kubeconfig(), self.folder / "admin", "kube-system", "shop")

    def prepare(self):
        image = f"{self.host}/shop@{self.build('build-0')}"
        self._release(image)
        login = {"namespace": "slipway-secrets", "secret": "login", "username": "admin"}
        binding = {"service": "shop", "resource": "db", "database": "db", "namespace": "shop", "secret": "shop-db"}
        results = {
            "registry": {"host": self.host, "ca_file": self.ca_file, "auth_file": "", "pull_secret_file": ""},
            "postgres": {"image": image, "bindings": [binding], "psql": {"namespace": "postgres", "pod": "postgres-0"}},
            "release": {"services": {"shop": {"url": f"https://{self.host}/shop", "image": image}}},
            "observability": {"url": f"https://{self.host}/", "login": login},
            "ingress": GATEWAY,
        }
        kept = {f"results/{role}_result.json": json.dumps({f"{role}_result": each}) for role, each in results.items()}
        for name, text in (kept | {"tls/ca.key": PLANTED, "registry/auth.json": PLANTED}).items():
            (self.home.state_dir / name).parent.mkdir(parents=True, exist_ok=True)
            (self.home.state_dir / name).write_text(text)
        assert state.save(self.home, ()) == ()
        self.gates({"approvals": {"quorum": 1, "from": ["ada"]}})
        for tag in ("build-1", "build-2"):
            self.build(tag)
        self.ask(WAITS, "build-1")
        self.projects = {user: self._project(user) for user in PEOPLE}

    def _release(self, image):
        own = dict(each.split("=") for each in labels.selector("shop").split(","))
        own |= {labels.NAME: "shop", labels.COMPONENT: "service", labels.VERSION: "v1.0.0"}
        template = {"metadata": {"labels": own}, "spec": {"containers": [{"name": "shop", "image": image}]}}
        spec = {"replicas": 1, "selector": {"matchLabels": own}, "template": template}
        deployment = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "shop", "labels": own}}
        pod = template | {"metadata": {"name": "shop-1", "labels": own}}
        self.kube.ask("POST", "/api/v1/namespaces/shop/pods", pod)
        self.kube.ask("POST", "/api/v1/namespaces", {"metadata": {"name": "postgres"}})
        server = {"name": "postgres-0", "labels": {labels.NAME: "postgres"}}
        self.kube.ask("POST", "/api/v1/namespaces/postgres/pods", pod | {"metadata": server})
        secret = {"metadata": {"name": "shop-db"}, "stringData": {"username": "shop", "password": "of-the-service"}}
        self.kube.ask("POST", "/api/v1/namespaces/shop/secrets", secret)
        with self.kube.starting():
            place = {"kubeconfig": self.store["kubeconfig"], "name": "shop", "namespace": "shop"}
            self.module("release", **place, definitions=[deployment | {"spec": spec}])

    def _project(self, user):
        root = self.checkout(cluster_kubeconfig=str(self.kube.kubeconfig(user=user)))
        inventory = json.loads((root / "hosts.yml").read_text())
        for each in (each for each in files(CHECKOUT, "shop") if "/" not in each.path):
            (root / each.path).write_text(each.text)
            (root / each.path).chmod(each.mode)
        for name in ("prod", "dev"):
            (root / "inventories" / name).mkdir(parents=True)
            (root / "inventories" / name / "hosts.yml").write_text(json.dumps(inventory))
            inventory["all"]["vars"].pop("promotion_policy", None)
            inventory["all"]["vars"] |= {"slipway_environment": "dev"}
            inventory["all"]["vars"] |= {"slipway_state_dir": str(root / "state-of-dev")}
        git = "git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm first"
        subprocess.run(git, shell=True, cwd=root, check=True)
        return root

    def verb(self, user, line, until="", **more):
        """Return the exit status and the output. ``until``: a line after which the verb would wait for ever."""
        root = self.projects[user]
        words = shlex.split(line.format(host=self.host, folder=self.folder, role=user))
        programs = [str(packaged("kubernetes-client", "kubectl").parent), f"{sys.prefix}/bin", os.defpath]
        environ = {"PATH": ":".join(programs), "HOME": str(self.folder / user), "USER": user, "LANG": "C.UTF-8"}
        environ |= {"ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections"), "SLIPWAY_KEY_PASSWORD": "a password"}
        environ |= {"ANSIBLE_REMOTE_TMP": str(self.folder / user), **more}
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        with subprocess.Popen(["timeout", "120", "./slipway", "prod", *words], cwd=root, env=environ, **streams) as run:
            said = ""
            for text in run.stdout:
                said += text
                if until and until in text:
                    run.terminate()
        return run.returncode, " ".join(said.split())


@pytest.fixture(scope="module")
def prod(tmp_path_factory):
    folder = tmp_path_factory.mktemp("people")
    with people.running(folder) as cluster, serve() as registry, tls.front(registry.port, folder) as (host, ca_file):
        cluster.permit()
        made = Environment(folder, cluster, registry, host, ca_file)
        made.prepare()
        yield made


def outcome(entry, status, said):
    if NO_NODE in said:
        return "yes"
    if status == 0:
        assert all(text in said for text in SHOWS.get(entry, ())), said
        if LACKS.search(said) or "only the role admin" in said:
            return "partly"
        return "with a key" if SIGNS in LINES[entry] else "yes"
    assert LACKS.search(said) or OTHER_REFUSALS.get(entry, "\0") in said, said
    return "no"


def table():
    """Return the manual's table as text, and its cells by entry."""
    text = re.search(rf"{re.escape(HEAD)}(\|.*\n)*", MANUAL.read_text())[0]
    rows = [line.strip("| ").split(" | ") for line in text.splitlines()[2:]]
    return text, {entry: cells for entries, *cells in rows for entry in re.findall(r"`(.+?)`", entries)}


def write(entry, role, found):
    text, cells = table()
    cells[entry] = [found if each == role else cell for each, cell in zip(ROLES, cells.get(entry, "???"), strict=True)]
    rows = {}
    for name in sorted(cells.keys() & LINES.keys(), key=lambda name: (list(VERBS).index(name.split()[0]), name)):
        rows.setdefault(tuple(cells[name]), []).append(f"`{name}`")
    lines = [f"| {', '.join(rows[row])} | {' | '.join(row)} |\n" for row in sorted(rows, reverse=True)]
    MANUAL.write_text(MANUAL.read_text().replace(text, HEAD + "".join(lines)))


def test_each_verb_has_a_line_and_a_place_in_the_manual():
    assert {entry.split()[0] for entry in LINES} == set(VERBS), "give the new verb a command line in LINES"
    assert os.environ.get("UPDATE_GOLDEN") or table()[1].keys() == LINES.keys()


@pytest.mark.parametrize("entry", LINES)
@pytest.mark.parametrize("role", ROLES)
def test_a_verb_works_or_names_the_missing_right_as_the_manual_says(prod, role, entry):
    line = f"{entry} {LINES[entry]}".replace("kubectl", f"kubectl {CONFIRMS}")
    before, records = prod.kube.versions(), len(confirmation.recorded(prod.home.store()))
    with prod.kube.starting() if role == "developer" and entry in ("run", "shell", "restart") else nullcontext():
        status, said = prod.verb(role, line, until="not released" if entry == "watch" else "")
    print(status, said)
    found = outcome(entry, status, said)
    assert not re.search(f"no service is recorded|no promotion waits|may still exist|Traceback|{PLANTED}", said), said
    assert found != "no" or "there are no" not in said, said
    changed = {key[:2] for key, _ in prod.kube.versions().items() ^ before.items()}
    if role == "developer":
        assert changed <= {("api/v1/secrets", "slipway-published-shop"), ("apis/apps/v1/deployments", "shop")}
    else:
        assert not changed
    if found == "yes" and entry in ("run", "shell", "kubectl delete"):
        told = confirmation.recorded(prod.home.store())
        assert (len(told), ", as developer, began to " in told[-1]) == (records + 1, True)
    if os.environ.get("UPDATE_GOLDEN"):
        write(entry, role, found)
    assert found == table()[1][entry][ROLES.index(role)], said


def test_a_developer_of_another_environment_is_told_that_it_is_unknown(prod):
    status, said = prod.verb("neighbour", "status --strict")
    assert (status, "prod: unknown" in said, bool(LACKS.search(said))) == (2, True, True), said
    assert not re.search(f"no service is recorded|v1.0.0|{WAITS}", said), said
    status, said = prod.verb("neighbour", "waiting")
    assert (status, "a developer of shop" in said) == (2, True), said


def test_an_approver_reads_a_plan_without_the_key_of_the_environment(prod):
    status, said = prod.verb("approver", f"approve {WAITS} --check")
    assert (status, "The gates at" in said, "An approver would add" in said) == (0, True, True), said


def test_playbooks_take_the_kubeconfig_of_the_single_sign_on(prod):
    own = os.path.relpath(prod.kube.kubeconfig(user="reader"), prod.projects["neighbour"])
    try:
        status, said = prod.verb("neighbour", "status", SLIPWAY_KUBECONFIG=own)
    finally:
        shutil.rmtree(prod.projects["neighbour"] / "state")  # it has the reader's results
    assert (status, "v1.0.0" in said, WAITS in said) == (0, True, True), said


def test_nothing_secret_is_published_and_nobody_changes_a_copy_or_a_record(prod):
    copies = prod.kube.ask("GET", "/api/v1/namespaces/slipway-published-shop/configmaps")["items"]
    names = {each["metadata"].get("annotations", {}).get("slipway.platform/document-name", "") for each in copies}
    assert {name for name in names if not name.startswith("results/")} == {"", f"shop {WAITS}"}
    asked = list(product(("get", "list", "create", "update", "patch", "delete"), ("configmaps", "secrets")))
    for user, group in PEOPLE.items():
        allowed = {each for each in asked if prod.kube.may(group, *each, "slipway-published-shop")}
        reads = {("get", "configmaps"), ("list", "configmaps")}
        assert allowed == {"neighbour": set(), "developer": {*reads, ("create", "secrets")}}.get(user, reads), user
        assert not any(prod.kube.may(group, verb, "secrets", "kube-system") for verb, _ in asked)


def test_the_next_run_narrows_cluster_wide_developers_to_their_namespace(prod):
    cluster, group = prod.kube, PEOPLE["neighbour"]
    for name in ("slipway:readers", "slipway:readers-of-the-cluster"):
        path = f"{RBAC}/clusterrolebindings/{name}"
        binding = cluster.ask("GET", path)
        metadata = {key: binding["metadata"][key] for key in ("name", "labels")}
        binding |= {"metadata": metadata, "subjects": [*binding["subjects"], {"kind": "Group", "name": group}]}
        applied = {"content-type": "application/apply-patch+yaml"}
        assert cluster.server.request("PATCH", f"{path}?fieldManager=slipway", binding, applied)[0] == 200
    cluster.server.until("know the old bindings", lambda: cluster.may(group, "get", "pods/log", "shop"))
    before = cluster.versions()
    assert cluster.permit(check_mode=True)["changed"]
    assert (cluster.versions(), cluster.may(group, "get", "pods/log", "shop")) == (before, True)
    assert (cluster.permit()["changed"], cluster.permit()["changed"]) == (True, False)
    cluster.server.until("know the new bindings", lambda: not cluster.may(group, "list", "nodes"))
    lists = (cluster.ask("GET", f"{RBAC}/{kind}") for kind in ("clusterrolebindings", "rolebindings"))
    bindings = [one for each in lists for one in each["items"]]
    for each in (group, "slipway:developers:other"):
        bound = [one for one in bindings if each in [subject["name"] for subject in one.get("subjects") or ()]]
        assert {one["metadata"].get("namespace") for one in bound} == {"other", "slipway-published-other"}


RIGHTS = [
    (verb, resource, group, namespace)
    for verb in ("get", "list", "create", "patch", "delete")
    for resource, group in (("pods", ""), ("secrets", ""), ("deployments", "apps"), ("leases", "coordination.k8s.io"))
    for namespace in ("shop", "kube-system", "slipway-published-shop", "")
] + [("get", "pods/log", "", "shop"), ("create", "pods/exec", "", "shop"), ("get", "pods/exec", "", "shop")]


def groups_of_eks():
    """Return the only group that the role eks gives to the access entry of each role."""
    templates = NativeEnvironment(undefined=jinja2.StrictUndefined)
    templates.filters["regex_replace"] = lambda text, pattern, new: re.sub(pattern, new, text)
    entries = yaml.safe_load((CHECKOUT / "roles/eks/vars/main.yml").read_text())["__eks_entries"]
    access = [{"principal_arn": role, "role": role, "namespaces": ["shop"]} for role in ROLES]
    given = {"eks_access": access, "__eks_caller": {"principal_arn": "caller"}, "__eks_admin": []}
    *found, _caller = templates.from_string(entries).render(given)
    assert [len(each["groups"]) for each in found] == [1] * len(ROLES)
    return {each["principal_arn"]: each["groups"][0] for each in found}


def test_the_groups_of_eks_have_the_rights_of_the_login_and_a_refusal_names_a_role_that_has_the_right(prod):
    of_eks = groups_of_eks()
    for verb, resource, group, namespace in RIGHTS:
        may = {role: prod.kube.may(PEOPLE[role], verb, resource, namespace, group) for role in ROLES}
        assert may == {role: prod.kube.may(of_eks[role], verb, resource, namespace, group) for role in ROLES}
        said = refusals.lacking(verb, resource, group, namespace)
        assert ("reader" in said) == may["reader"], said
        assert may["developer"] or "developer" not in said or namespace != "shop", said
