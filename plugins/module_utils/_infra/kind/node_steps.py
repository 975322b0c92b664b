# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the steps of a renewal on a node, each as a shell script. Private keys are created on the node that uses them, and stay there.

The only exception is the administrator's key, because its kubeconfig is on this machine.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import static_pods
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.certificates import KUBELET_CLIENT, KUBELET_SERVING, UNFINISHED, newest, read_all
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.static_pods import StaticPod

# kubeadm overwrites key and certificate one after the other. If it is interrupted in between, they do not match, so a copy is needed.
_RENEW = """
copy=$1; shift
exec 9>run/slipway-certificates.lock
flock --wait 60 9
umask 077
if [ ! -e "$copy" ]; then
  rm -rf "$copy.new"; mkdir "$copy.new"
  cp -a etc/kubernetes/pki "$copy.new/"
  for file in admin super-admin controller-manager scheduler; do
    if [ -e "etc/kubernetes/$file.conf" ]; then cp -a "etc/kubernetes/$file.conf" "$copy.new/"; fi
  done
  sync; mv "$copy.new" "$copy"
fi
for name; do kubeadm certs renew "$name" --config kind/kubeadm.conf >&2; done
sync; mv "$copy" "$copy.old"; rm -rf "$copy.old"
"""
_RESTORE = """
exec 9>run/slipway-certificates.lock
flock --wait 60 9
if [ -e "$1" ]; then
  cp -a "$1/pki/." etc/kubernetes/pki/
  cp -a "$1"/*.conf etc/kubernetes/
  sync; mv "$1" "$1.old"
fi
rm -rf "$1.old" "$1.new"
"""
# Create the certificate that the kubelet can no longer request itself. This works because the authority's key is on this node.
_CLIENT = r"""
umask 077
fresh=var/lib/kubelet/pki/kubelet-client-$(date -u +%Y-%m-%d-%H-%M-%S).pem
made=$(kubeadm kubeconfig user --config kind/kubeadm.conf --org system:nodes --client-name "system:node:$(hostname)" 2>/dev/null)
for key in client-certificate-data client-key-data; do
  printf '%s\n' "$made" | sed -n "s/^ *$key: *//p" | base64 -d
done > "$fresh"
grep -q 'END CERTIFICATE' "$fresh"
ln -sfn "$(basename "$fresh")" "$1.new"; mv "$1.new" "$1"
"""
_KUBELET = """
if [ "$1" = anew ]; then rm -f var/lib/kubelet/pki/kubelet.crt var/lib/kubelet/pki/kubelet.key; fi
systemctl reset-failed kubelet; systemctl restart kubelet
"""
_KUBELET_SAYS = "journalctl --unit=kubelet --lines=12 --output=cat | cut -c 1-400"
_KUBELET_HEALTH = "http://127.0.0.1:10248/healthz"
_TOKEN = "kubeadm token create --kubeconfig etc/kubernetes/admin.conf --ttl 10m --description 'rejoins a kubelet whose certificate has expired' 2>/dev/null"
# The token replaces the certificate. A shell builtin writes it, so it is not in the arguments of any program.
_JOIN = r"""
umask 077
read -r token
while IFS= read -r line; do
  case "$line" in
    *client-certificate:*|*client-certificate-data:*) printf '    token: %s\n' "$token" ;;
    *client-key:*|*client-key-data:*) ;;
    *) printf '%s\n' "$line" ;;
  esac
done < etc/kubernetes/kubelet.conf > etc/kubernetes/bootstrap-kubelet.conf.new
mv etc/kubernetes/bootstrap-kubelet.conf.new etc/kubernetes/bootstrap-kubelet.conf
rm -f "$1"
systemctl reset-failed kubelet; systemctl restart kubelet
"""
_JOINED = "rm -f etc/kubernetes/bootstrap-kubelet.conf"
_POLL = 0.3

Value = TypeVar("Value")


@dataclass(frozen=True)
class Steps:
    """``timeout``: the longest time for each restart, in seconds."""

    engine: Engine
    clock: Callable[[], float]
    sleep: Callable[[float], None]
    timeout: float

    def renew(self, node: str, names: Sequence[str]) -> None:
        """Renew certificates with kubeadm, by its own names for them. Their subjects and purposes stay the same."""
        self.engine.shell(node, "kubeadm certs renew", _RENEW, UNFINISHED, *names, deadline=180)

    def restore(self, node: str) -> None:
        """Undo an interrupted renewal by kubeadm."""
        self.engine.shell(node, "undoing an interrupted renewal", _RESTORE, UNFINISHED, deadline=120)

    def renew_client(self, node: str) -> None:
        """Create a new client certificate for the kubelet of a control plane."""
        self.engine.shell(node, "renewing the kubelet's client certificate", _CLIENT, KUBELET_CLIENT, deadline=60)

    def restart_kubelet(self, node: str, anew: bool) -> None:
        """Restart a kubelet while its pods continue to run. ``anew``: the kubelet also signs a new serving certificate."""
        self.engine.shell(node, "restarting the kubelet", _KUBELET, "anew" if anew else "", deadline=90)
        self._kubelet_is_well(node, KUBELET_SERVING if anew else "")

    def join_again(self, controller: str, node: str) -> None:
        """Request a new client certificate for the kubelet of a worker as when it first joined, with a token that is valid for minutes."""
        token = self.engine.shell(controller, "creating a token", _TOKEN, deadline=60, private=True)
        self.engine.shell(node, "rejoining the kubelet", _JOIN, KUBELET_CLIENT, stdin=token.encode(), deadline=90, private=True)
        self._kubelet_is_well(node, KUBELET_CLIENT)
        self.engine.shell(node, "removing the token", _JOINED)

    def _kubelet_is_well(self, node: str, path: str) -> None:
        def look() -> tuple[None, list[str]]:
            wrong = static_pods.trouble(self.engine, node, _KUBELET_HEALTH)
            missing = not wrong and path and path not in read_all(self.engine, node)
            return None, [wrong] if wrong else [f"/{path} does not exist yet"] if missing else []

        self.until(look, f"the kubelet of {node}", lambda: self.engine.shell(node, "reading the kubelet's log", _KUBELET_SAYS).splitlines())

    def restart(self, node: str, pod: StaticPod) -> None:
        """Stop a static pod's program, and wait until the kubelet has restarted it and it is healthy."""
        written = newest(read_all(self.engine, node), pod.keeps)
        if pod.container:
            static_pods.end(self.engine, node, pod)

        def look() -> tuple[None, list[str]]:
            now = next(each for each in static_pods.look(self.engine, node) if each.name == pod.name)
            if now.container in ("", pod.container) or now.older_than(written):
                return None, ["it has not been restarted yet"]
            wrong = static_pods.trouble(self.engine, node, pod.health)
            return None, [wrong] if wrong else []

        self.until(look, f"{pod.name} on {node}", lambda: static_pods.last_lines(self.engine, node, pod.name))

    def admin(self, node: str, path: str) -> str:
        """Return the administrator's kubeconfig. It contains the private key, so it must not appear in messages."""
        return self.engine.shell(node, f"reading /{path}", 'cat "$1"', path, private=True)

    def administer(self, node: str, path: str) -> None:
        """Send a request to the API as the administrator. Raise ``CommandFailed`` if it is refused."""
        self.engine.shell(node, "asking the API with the renewed admin.conf", 'kubectl --kubeconfig "$1" --request-timeout=10s get --raw /readyz', path)

    def until(self, look: Callable[[], tuple[Value, list[str]]], what: str, cause: Callable[[], list[str]] = list) -> Value:
        """Repeat ``look`` until it reports no problem. At the timeout, raise ``NotReady`` with the problems and the log lines of ``cause``."""
        for _ in Clock(self.clock, self.sleep).poll(self.timeout, _POLL):
            value, wrong = look()
            if not wrong:
                return value
        try:
            last = cause()
        except CommandFailed:
            last = []
        text = "\n".join(f"  {line}" for line in [*wrong, *last])
        message = f"{what} is not in the expected state after {self.timeout:.0f} s:\n{text}"
        raise NotReady(message, missing=wrong, last_lines=last)
