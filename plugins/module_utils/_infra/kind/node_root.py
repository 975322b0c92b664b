# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Assemble a node's root file system from Debian packages, kind's own node files, the programs of Kubernetes and the images of the components.

The steps are those of kind's node image (images/base/Dockerfile and its ``kind build node-image``). kind's files come from the kind module when the
image is built; this repository has no copies of them.
"""

from __future__ import annotations

import hashlib
import re
import shutil
import tempfile
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command as _command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import components, config, image_name

PACKAGES = (
    *("base-files", "base-passwd", "bash", "coreutils", "dash", "debianutils", "diffutils", "dpkg", "findutils", "grep", "gzip", "libc-bin", "mawk"),
    *("sed", "tar", "util-linux"),
    "systemd",
    "runc",
    "containernetworking-plugins",
    "conntrack",
    "iptables",
    "netbase",  # /etc/protocols, for the images with nft
    "nftables",
    "iproute2",
    "ethtool",
    "mount",
    "kmod",
    "libseccomp2",
    "ca-certificates",
    "curl",
    "jq",
    "procps",
    "e2fsprogs",
    "isal",  # containerd unpacks layers with its igzip, which it prefers to pigz
    "hostname",
    "openssl",
)
SET_UP = """
cp /usr/share/base-passwd/passwd.master /etc/passwd
cp /usr/share/base-passwd/group.master /etc/group
cp /usr/share/libc-bin/nsswitch.conf /etc
mkdir -p /opt /mnt /usr/local/bin /usr/local/sbin
rm -rf /var/run
ln -s /run /var/run
ln -s ../proc/self/mounts /etc/mtab
ln -s mawk /usr/bin/awk
ln -s which.debianutils /usr/bin/which
for name in iptables ip6tables; do
  for mode in legacy nft; do
    program=/usr/sbin/$name
    update-alternatives --install $program $name $program-$mode 10 \\
      --slave $program-save $name-save $program-$mode-save --slave $program-restore $name-restore $program-$mode-restore
  done
  update-alternatives --set $name $program-nft
done
cat /usr/share/ca-certificates/*/*.crt > /etc/ssl/certs/ca-certificates.crt
: > /etc/machine-id
ldconfig
systemd-sysusers
"""
"""The packages are only unpacked, which takes half the time. This script does the part of their installation that a node needs."""
_UNUSED = ("usr/share/man", "usr/share/info", "usr/share/locale", "var/cache/apt", "var/lib/apt/lists", "var/log")
_CNI_PLUGINS = ("host-local", "loopback", "portmap", "ptp")
RUNTIME = ("containerd", "containerd-shim-runc-v2", "ctr")
"""Programs of containerd, which kind expects in /usr/local/bin."""
PROGRAMS = ("kubeadm", "kubelet", "kubectl", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "etcd", "coredns")
SERVICES = "etc/systemd/system/kubelet.service.d/20-services.conf"
AGENT = "slipway.platform/pod-network"
PROVISIONER = "slipway.platform/volume-provisioner"
SNAPSHOTS = "slipway.platform/snapshots"
# All nodes share a machine, so memory is scarcer than processor time. hyperkube has these settings built in.
_SMALL = ("GOGC=50", "GODEBUG=memprofilerate=0")
_ONE_THREAD = (*_SMALL, "GOMAXPROCS=1")


@dataclass(frozen=True)
class Parts:
    """Parts of a node. ``origin``: see ``image_name``. ``programs``: the file for each of ``PROGRAMS`` and ``RUNTIME``; several may have the same.

    ``agents``: the folder with our own programs. ``images``: their references, by repository. ``kind_files``: kind's images/base/files.
    """

    origin: str
    version: str
    programs: Mapping[str, Path]
    agents: Path
    images: Mapping[str, str]
    kind_files: Path
    own_files: Path

    @property
    def packaged(self) -> bool:
        return self.origin == image_name.PACKAGES

    @property
    def files(self) -> dict[str, Path]:
        """The files behind ``PROGRAMS``, by their own names."""
        return {self.programs[name].name: self.programs[name] for name in PROGRAMS}

    @property
    def links(self) -> dict[str, str]:
        """The programs that are another name of one of these files."""
        return {name: self.programs[name].name for name in PROGRAMS if name not in self.files}


def unpack(packages: Path, root: Path, log: Path) -> None:
    """Unpack the archive of a node's Debian packages, without the files that a node never reads."""
    _command.run(["tar", "-xf", str(packages), "--numeric-owner", *(f"--exclude=./{name}/*" for name in _UNUSED), "-C", str(root)], deadline=300, log=log)


def pack(root: Path, target: Path, log: Path) -> None:
    """Pack a node for ``podman import``."""
    kept_out = [f"--exclude=./{name}/*" for name in ("proc", "sys", "dev", "run", "tmp")]
    _command.run(["tar", "-cf", str(target), "--numeric-owner", "--sort=name", *kept_out, "-C", str(root), "."], deadline=600, log=log)


def assemble(root: Path, parts: Parts, log: Path) -> None:
    """Convert an unpacked Debian at ``root`` into a node."""
    _copy_files(root, parts)
    _install_programs(root, parts)
    _set_up_services(root)
    _preload(root, parts, log)
    share_layers(root, list(parts.files))


def _copy_files(root: Path, parts: Parts) -> None:
    for folder in ("usr", "etc", "kind"):
        shutil.copytree(parts.kind_files / folder, root / folder, dirs_exist_ok=True, copy_function=shutil.copyfile)
    for script in [*(root / "usr/local/bin").iterdir(), *(root / "kind/bin").iterdir()]:
        script.chmod(0o755)
    shutil.copytree(parts.own_files, root / "kind", dirs_exist_ok=True, copy_function=shutil.copyfile)
    (root / "kind/version").write_text(parts.version)
    _edit(root / "kind/manifests/default-cni.yaml", lambda text: text.replace(AGENT, parts.images[AGENT]))
    # kind applies this file before the first pod of CoreDNS can start.
    dns = [(parts.own_files / "manifests/coredns.yaml").read_text()] if parts.packaged else []
    _edit(root / "kind/manifests/default-storage.yaml", lambda text: "\n---\n".join([text, *dns, manifest(parts.own_files, parts.images[PROVISIONER])]))
    shutil.copy(parts.own_files / "services.conf", root / SERVICES)
    (root / "root/.kube").mkdir(parents=True)
    shutil.copy(parts.own_files / "kuberc", root / "root/.kube")
    (root / "etc/kubernetes/manifests").mkdir(parents=True)
    _edit(root / "etc/systemd/system/containerd.service", containerd_unit)
    _edit(root / "etc/containerd/config.toml", lambda text: containerd_config(text, parts.packaged))
    # On disk, the journal takes no memory.
    _drop_in(root / "etc/systemd/journald.conf.d/node.conf", "[Journal]\nReadKMsg=no\nStorage=persistent\nSystemMaxUse=200M\n")
    for service, settings in {"containerd": _SMALL, **({"kubelet": _ONE_THREAD} if parts.packaged else {})}.items():
        _drop_in(root / f"etc/systemd/system/{service}.service.d/memory.conf", f"[Service]\nEnvironment={' '.join(settings)}\n")


def _drop_in(path: Path, text: str) -> None:
    path.parent.mkdir(exist_ok=True)
    path.write_text(text)


def manifest(own_files: Path, image: str) -> str:
    """Return the manifest that runs an image of ours."""
    return (own_files / f"manifests/{_name(image)}.yaml").read_text().replace(f"image: {image.rpartition(':')[0]}", f"image: {image}")


def containerd_unit(text: str) -> str:
    """Adapt kind's unit to machines that may not raise limits.

    Without CAP_SYS_RESOURCE the kernel refuses to raise a limit or to lower the OOM score, and the service would not start. Without these lines it has the
    limits of the container, which are the highest that the machine allows.
    """
    kept = [line for line in text.splitlines() if not re.match(r"(Limit[A-Z]+|OOMScoreAdjust)=", line)]
    return "\n".join(kept) + "\n"


def containerd_config(text: str, packaged: bool) -> str:
    """Adapt kind's configuration: describe registries by folders, and leave OOM scores unchanged if they may not be lowered."""
    text = text.replace("restrict_oom_score_adj = false", "restrict_oom_score_adj = true")
    # Our nodes have no fuse-overlayfs. containerd would dial its socket a hundred times a second, which is half of its work at rest.
    text = re.sub(r'^\[proxy_plugins\."fuse-overlayfs"\]\n(?:[ \t]+.*\n)*', "", text, flags=re.MULTILINE)
    if packaged:
        # Debian's containerd looks for CNI plugins in /usr/lib/cni, where ours is not.
        text += '\n[plugins."io.containerd.grpc.v1.cri".cni]\n  bin_dir = "/opt/cni/bin"\n'
    else:
        # By default, containerd 2 reads the figures of every container each second, a quarter of an idle cluster's work. Nothing needs them so often.
        text += '\n[plugins."io.containerd.cri.v1.runtime"]\n  stats_collect_period = "15s"\n'
    return text + '\n[plugins."io.containerd.grpc.v1.cri".registry]\n  config_path = "/etc/containerd/certs.d"\n'


def _install_programs(root: Path, parts: Parts) -> None:
    # Hard links, since the node is assembled in the cache that has the programs.
    for name, file in parts.files.items():
        (root / "usr/bin" / name).hardlink_to(file)
    for name, target in parts.links.items():
        (root / "usr/bin" / name).symlink_to(target)
    for name in RUNTIME:
        (root / "usr/local/bin" / name).hardlink_to(parts.programs[name])
    (root / "opt/cni/bin").mkdir(parents=True)
    for plugin in _CNI_PLUGINS:
        (root / "usr/lib/cni" / plugin).rename(root / "opt/cni/bin" / plugin)
    shutil.rmtree(root / "usr/lib/cni")


def _set_up_services(root: Path) -> None:
    # Keep only the services that a container needs, as in kind's Dockerfile.
    unwanted = [
        *(root / "lib/systemd/system/sysinit.target.wants").glob("systemd-tmpfiles-setup.service"),
        *(root / "lib/systemd/system/multi-user.target.wants").glob("*"),
        *(root / "etc/systemd/system").glob("*.wants/*"),
        *(root / "lib/systemd/system/local-fs.target.wants").glob("*"),
        *(root / "lib/systemd/system/sockets.target.wants").glob("*udev*"),
        *(root / "lib/systemd/system/sockets.target.wants").glob("*initctl*"),
        *(root / "lib/systemd/system/basic.target.wants").glob("*"),
    ]
    for path in unwanted:
        path.unlink()
    wants = root / "etc/systemd/system/multi-user.target.wants"
    wants.mkdir(exist_ok=True)
    for service in ("kubelet", "containerd", "undo-mount-hacks"):
        (wants / f"{service}.service").symlink_to(f"/etc/systemd/system/{service}.service")
    # This service would register binary formats for the whole machine.
    (root / "etc/systemd/system/systemd-binfmt.service").symlink_to("/dev/null")
    init = root / "sbin/init"
    if not init.is_symlink():
        init.symlink_to("/lib/systemd/systemd")


# kind adds a hook here that shows containers a made-up serial number of their node. It would start three programs for each container.
_PRELOAD = """
set -eu
mount -t proc proc /proc
ctr oci spec | jq 'del(.process.rlimits)' > /etc/containerd/cri-base.json
mkdir -p /run/containerd
containerd --config /dev/null >/tmp/containerd.log 2>&1 &
daemon=$!
ready=
for i in $(seq 100); do
  if ctr version >/dev/null 2>&1; then ready=yes; break; fi
  sleep 0.1
done
test -n "$ready" || { cat /tmp/containerd.log >&2; exit 1; }
ctr --namespace k8s.io images import --local --snapshotter overlayfs /kind/images.tar
kill $daemon
wait $daemon || true
rm -rf /tmp/containerd.log /run/containerd
"""


def archive_for_upgrade(root: Path, parts: Parts, target: Path) -> None:
    """Pack the images of all components. ``root``: the node's Debian packages."""
    _install_programs(root, parts)
    _archive(root, parts, parts.files, target)


def _archive(root: Path, parts: Parts, files: Mapping[str, Path], target: Path) -> None:
    """``files``: the content that the images get for each of ``parts.files``."""
    listed = _command.run(["chroot", str(root), "kubeadm", "config", "images", "list", "--kubernetes-version", parts.version], deadline=60).stdout
    if parts.packaged:
        listed = re.sub(r"/etcd:\S+", f"/etcd:{config.PACKAGED_ETCD}", listed)
    sandbox = sandbox_image((parts.kind_files / "etc/containerd/config.toml").read_text())
    shared = {path: file for name in parts.files for path, file in _libraries_of(root, f"/usr/bin/{name}").items()}
    layers = {
        "kubernetes": components.Layer(
            {f"usr/local/bin/{name}": file for name, file in files.items()} | shared,
            {f"usr/local/bin/{name}": target for name, target in parts.links.items()},
            {"tmp": 0o1777},
        ),
        "pause": components.Layer({"usr/local/bin/pause": parts.agents / "pause"}, {}, {}),
        "agents": agents_layer(parts.agents),
        "nftables": nftables_layer(root),
    }
    components.archive([component(image, parts.packaged) for image in sorted({*listed.split(), sandbox, *parts.images.values()})], layers, target)


def _preload(root: Path, parts: Parts, log: Path) -> None:
    # The layer has only a fingerprint of each program, and ``share_layers`` puts the program there. This saves packing and unpacking hundreds of megabytes.
    with tempfile.TemporaryDirectory() as work:
        for name, file in parts.files.items():
            Path(work, name).write_text(hashlib.sha256(f"{file.parent.name}/{name}".encode()).hexdigest())
        _archive(root, parts, {name: Path(work, name) for name in parts.files}, root / "kind/images.tar")
    # With its own mount and process namespace, the kernel removes the mounts and the daemon in any case.
    argv = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "chroot", str(root), "/bin/sh", "-c", _PRELOAD]
    _command.run(argv, deadline=300, log=log)
    (root / "kind/images.tar").unlink()


def share_layers(root: Path, programs: list[str]) -> None:
    """Move containerd's packed and unpacked layers out of /var, and leave links there.

    Each node gets its own copy of /var, but shares the rest of the image with the others. So no node copies or unpacks the large
    ``programs``, and the machine has each in memory once. They are hard links to those in /usr/bin.
    """
    store, shared = root / "var/lib/containerd", root / "kind/layers"
    shared.mkdir()
    blobs, snapshots = store.glob("*.content/blobs/sha256/*"), store.glob("*.overlayfs/snapshots/*/fs")
    for path in sorted([*blobs, *snapshots]):
        moved = path.rename(shared / f"{path.parent.name}-{path.name}")
        path.symlink_to("/" / moved.relative_to(root))
    for name in programs:
        for fingerprint in shared.glob(f"*/usr/local/bin/{name}"):
            fingerprint.unlink()
            fingerprint.hardlink_to(root / "usr/bin" / name)


def sandbox_image(config: str) -> str:
    """Return the image of a pod's sandbox container from containerd's configuration."""
    found = re.search(r'^\s*sandbox_image = "([^"]+)"', config, re.MULTILINE)
    return found.group(1) if found else "registry.k8s.io/pause:3.10"


_LAYERS = {
    "pause": ("pause",),
    "kube-proxy": ("kubernetes", "nftables"),
    "pod-network": ("agents", "nftables"),
    "volume-provisioner": ("agents",),
    "snapshots": ("snapshots",),
}


def component(reference: str, packaged: bool = False) -> components.Component:
    """Return the image for a reference that kubeadm requires (registry.k8s.io/kube-apiserver:v1.35.4, ...), or for one of ours."""
    name = _name(reference)
    layers = _LAYERS.get(name, ("kubernetes",))
    settings = _SMALL if name in ("kube-apiserver", "etcd") else _ONE_THREAD
    return components.Component(reference, f"/usr/local/bin/{name}", layers, settings if packaged and "kubernetes" in layers else ())


def _name(reference: str) -> str:
    return reference.rpartition(":")[0].rpartition("/")[2]


def agents_layer(agents: Path) -> components.Layer:
    """Return the layer with our own programs, which are in the folder ``agents``."""
    files = {f"usr/local/bin/{name}": agents / name for name in ("agents", "wait-for-policies", "probe")}
    return components.Layer(files, {f"usr/local/bin/{name}": "agents" for name in ("pod-network", "volume-provisioner")}, {"tmp": 0o1777})


def nftables_layer(root: Path) -> components.Layer:
    """Return the layer with the nft of a node."""
    # Without /etc/protocols, ``nft --json`` writes 6 instead of tcp, and kube-proxy deletes entries that it does not recognize.
    return components.Layer({path: root / path for path in ("usr/sbin/nft", "etc/protocols")} | _libraries_of(root, "/usr/sbin/nft"), {}, {})


def _libraries_of(root: Path, program: str) -> dict[str, Path]:
    try:
        listed = _command.run(["chroot", str(root), "ldd", program], deadline=60, env={"LC_ALL": "C"}).stdout
    except CommandFailed as error:
        if "not a dynamic executable" not in error.message:
            raise
        return {}
    # A link in the node may be absolute, so it is resolved there and not on this machine.
    paths = libraries(listed)
    real = _command.run(["chroot", str(root), "realpath", *paths], deadline=60).stdout.split() if paths else []
    return {path.lstrip("/"): root / file.lstrip("/") for path, file in zip(paths, real, strict=True)}


def libraries(ldd: str) -> list[str]:
    """Return the paths in the output of ldd(1)."""
    return [match.group(1) for line in ldd.splitlines() if (match := re.search(r"(?:=> )?(/\S+) \(0x", line))]


def _edit(path: Path, change: Callable[[str], str]) -> None:
    path.write_text(change(path.read_text()))
