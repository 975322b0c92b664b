#!/usr/bin/env python3
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a command beside a registry on localhost:5000 that has the images dev/shop:v1.4.0-rc.1 and v1.4.1-rc.1.

    examples/practice_registry.py ansible-playbook examples/modules.yml
    examples/practice_registry.py bash

The registry is Debian's docker-registry, unpacked into a temporary folder, so this needs no root. It keeps its images
in memory, and ends with the command.
"""

from __future__ import annotations

import hashlib
import json
import shutil
import socket
import subprocess
import sys
import time
import urllib.request
from pathlib import Path
from tempfile import TemporaryDirectory

HOST, PORT = "127.0.0.1", 5000
REPOSITORY = f"http://{HOST}:{PORT}/v2/dev/shop"
TAGS = ("v1.4.0-rc.1", "v1.4.1-rc.1")
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
SETTINGS = {"version": "0.1", "http": {"addr": f"{HOST}:{PORT}"}, "storage": {"inmemory": {}}}


def find_program(folder: Path) -> str:
    if installed := shutil.which("docker-registry"):
        return installed
    if not shutil.which("apt-get"):
        sys.exit("put CNCF distribution on the PATH as docker-registry: without apt, this script can't download it")
    done = subprocess.run(["apt-get", "download", "docker-registry"], cwd=folder, capture_output=True, check=False)
    if done.returncode:
        sys.exit(f"{done.stderr.decode()}apt could not download docker-registry; run apt-get update, and try again")
    subprocess.run(["dpkg", "--extract", next(folder.glob("*.deb")), folder], check=True)
    return str(folder / "usr/bin/docker-registry")


def port_is_open() -> bool:
    with socket.socket() as probe:
        return probe.connect_ex((HOST, PORT)) == 0


def send(method: str, url: str, body: bytes = b"", media_type: str = "application/octet-stream") -> str:
    """Send a request without a proxy, and return the location that its response names."""
    request = urllib.request.Request(url, body, {"Content-Type": media_type}, method=method)
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30) as response:
        return str(response.headers["Location"])


def push(tag: str) -> None:
    """Push an image without layers. Its label gives each tag another digest."""
    settings = {"architecture": "amd64", "os": "linux", "config": {"Labels": {"version": tag}}}
    config = json.dumps(settings | {"rootfs": {"type": "layers", "diff_ids": []}}).encode()
    digest = f"sha256:{hashlib.sha256(config).hexdigest()}"
    upload = send("POST", f"{REPOSITORY}/blobs/uploads/")
    send("PUT", f"{upload}&digest={digest}", config)
    descriptor = {"mediaType": "application/vnd.oci.image.config.v1+json", "digest": digest, "size": len(config)}
    manifest = {"schemaVersion": 2, "mediaType": MANIFEST, "config": descriptor, "layers": []}
    send("PUT", f"{REPOSITORY}/manifests/{tag}", json.dumps(manifest).encode(), MANIFEST)


def main(command: list[str]) -> int:
    if not command or command[0].startswith("-"):
        sys.exit(__doc__)
    if not shutil.which(command[0]):
        sys.exit(f"{command[0]} is not on the PATH")
    if port_is_open():
        sys.exit(f"another program listens on port {PORT}; stop it, and try again")
    with TemporaryDirectory() as folder:
        settings, log = Path(folder, "config.yml"), Path(folder, "log")
        settings.write_text(json.dumps(SETTINGS))
        serve = [find_program(Path(folder)), "serve", str(settings)]
        with log.open("w") as output, subprocess.Popen(serve, stdout=output, stderr=output) as registry:
            try:
                while not port_is_open():
                    if registry.poll() is not None:
                        sys.exit(f"the registry did not start:\n{log.read_text()}")
                    time.sleep(0.1)
                for tag in TAGS:
                    push(tag)
                return subprocess.call(command)
            finally:
                registry.terminate()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
