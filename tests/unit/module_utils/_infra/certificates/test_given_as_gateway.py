# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The check of a team's files agrees with Go's reader, and with the signatures of the chain."""

from __future__ import annotations

import random
import subprocess
from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.given.task import gateway_certificate_info
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed448, ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from support import go

HOST = "shop.example.com"
# It prints for each folder how many certificates a client gets in a handshake; 0 if there is none.
GATEWAY = """package main

import ("crypto/tls"; "fmt"; "net"; "os")

func served(folder string) int {
	pair, err := tls.LoadX509KeyPair(folder+"/tls.crt", folder+"/tls.key")
	if err != nil { return 0 }
	near, far := net.Pipe()
	defer near.Close()
	go func() { defer far.Close(); tls.Server(far, &tls.Config{Certificates: []tls.Certificate{pair}}).Handshake() }()
	client := tls.Client(near, &tls.Config{InsecureSkipVerify: true})
	if client.Handshake() != nil { return 0 }
	return len(client.ConnectionState().PeerCertificates)
}

func main() { for _, folder := range os.Args[1:] { fmt.Println(served(folder)) } }
"""
SAVED = {
    "plain": lambda text: text,
    "windows": lambda text: text.replace(b"\n", b"\r\n"),
    "mac": lambda text: text.replace(b"\n", b"\r"),
    "mark": lambda text: b"\xef\xbb\xbf" + text,
    "utf-16": lambda text: text.decode("latin-1").encode("utf-16"),
    "attributes": lambda text: b"Bag Attributes\n    friendlyName: shop\n" + text,
    "indented": lambda text: b"".join(b"  " + line for line in text.splitlines(True)),
    "indented end": lambda text: text.replace(b"-----END", b" -----END"),
    "spaces behind": lambda text: text.replace(b"\n", b" \n"),
    "no last line end": lambda text: text.rstrip(),
    "joined": lambda text: text.replace(b"-----\n-----", b"-" * 10),
    "one line": lambda text: text.replace(b"\n", b" "),
    "quote behind": lambda text: text.rstrip() + b'"\n',
    "old label": lambda text: text.replace(b" CERTIFICATE", b" X509 CERTIFICATE"),
    "empty lines": lambda text: text.replace(b"-----\n", b"-----\n\n"),
}


def issued(name, issuer=None, key=None, days=(-1, 30), is_ca=True):
    key = key or ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name.from_rfc4514_string(f"CN={name}")
    start, end = (datetime.now(UTC) + timedelta(days=number) for number in days)
    signer = issuer[0].subject if issuer else subject
    builder = x509.CertificateBuilder(signer, subject, key.public_key(), 7, start, end)
    builder = builder.add_extension(x509.BasicConstraints(is_ca, None), critical=True)
    builder = builder.add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), critical=False)
    return builder.sign(issuer[1] if issuer else key, hashes.SHA256()), key


def pem(*pairs):
    return b"".join(certificate.public_bytes(Encoding.PEM) for certificate, _ in pairs)


def key_pem(key, form=PrivateFormat.PKCS8):
    return key.private_bytes(Encoding.PEM, form, NoEncryption())


def verdict(folder, certificates, key, ca=b""):
    """Return the kind of the verdict, and its words."""
    folder.mkdir(exist_ok=True)
    for name, content in (("tls.crt", certificates), ("tls.key", key), ("ca.crt", ca)):
        (folder / name).write_bytes(content)
        (folder / name).chmod(0o600)
    files = {"certificate_file": f"{folder}/tls.crt", "key_file": f"{folder}/tls.key"}
    files["ca_file"] = ca and f"{folder}/ca.crt"
    try:
        warnings = gateway_certificate_info({"files": files, "acm": None, "hostnames": [HOST]}, False, print).warnings
    except InvalidInput as error:
        return "refused", error.message
    return "warned" if warnings else "passed", " ".join(warnings)


def test_generated_chains_pass_only_if_each_signature_holds(tmp_path):
    chance, other_type = random.Random(109), rsa.generate_private_key(65537, 2048)
    for _ in range(80):
        path = [issued("root")]
        for number in range(chance.randint(1, 3)):
            path.insert(0, issued(f"ca{number}", path[0]))
        leaf, place = issued(HOST, path[0], is_ca=False), chance.randrange(len(path) - 1)
        name, same_key = f"ca{len(path) - 2 - place}", path[place][1]
        unfit = [{"key": same_key} | more for more in ({"days": (-9, -1)}, {"days": (1, 9)}, {"is_ca": False})]
        fault = chance.choice([{}, {"key": other_type}, *unfit])
        has_twin, has_right = chance.choice([(True, False), (True, False), (True, True), (False, True)])
        chain = [*path[:place], *path[place + 1 : -1]]
        chain += [issued(name, path[place + 1], **fault)] * has_twin + [path[place]] * has_right
        chance.shuffle(chain)
        for ca in (b"", pem(path[-1])):
            expected = "passed" if has_right else "warned" if place and not ca else "refused"
            assert verdict(tmp_path, pem(leaf, *chain), key_pem(leaf[1]), ca)[0] == expected, (place, fault)
    assert "does not reach" in verdict(tmp_path, pem(leaf, *path[:-1]), key_pem(leaf[1]), pem(issued("root")))[1]


@pytest.mark.parametrize("saved", ["mark", "utf-16"])
def test_a_key_in_another_encoding_is_refused_without_its_text(tmp_path, saved):
    certificate, key = issued(HOST)
    kind, words = verdict(tmp_path, pem((certificate, key)), SAVED[saved](key_pem(key)))
    assert (kind, "key_file" in words, "save the file" in words and "UTF-8" in words) == ("refused", True, True)
    assert key_pem(key).split(b"\n")[1].decode() not in words


def keys_of_openssl():
    """Yield keys with their certificates in forms that cryptography does not write."""
    explicit_curve = "ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:explicit"
    for options in ("rsa-pss", explicit_curve, "rsa:2048 -set_serial -5"):
        fixed = f"openssl req -x509 -nodes -keyout - -subj /CN={HOST} -addext subjectAltName=DNS:{HOST} -newkey"
        both = subprocess.run([*fixed.split(), *options.split()], capture_output=True, check=True).stdout
        yield options, both, both


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:Parsed a serial number")
def test_generated_files_pass_only_if_go_serves_them_whole(tmp_path):
    chance, ca = random.Random(109), issued("ca")
    curves = (ec.SECP256R1, ec.SECP256R1, ec.SECP384R1, ec.SECP521R1, ec.SECP224R1, ec.SECP256K1, ec.BrainpoolP256R1)
    with_two_forms = [rsa.generate_private_key(65537, 2048), *(ec.generate_private_key(curve()) for curve in curves)]
    keys = [*with_two_forms, ed25519.Ed25519PrivateKey.generate(), ed448.Ed448PrivateKey.generate()]
    cases = [(name, certificate, key, 1) for name, certificate, key in keys_of_openssl()]
    for _ in range(400):
        key = chance.choice(keys)
        form = chance.choice([PrivateFormat.PKCS8, PrivateFormat.TraditionalOpenSSL][: 1 + (key in with_two_forms)])
        first, second = chance.sample(["plain", chance.choice(list(SAVED))], 2)
        certificates = SAVED[first](pem(issued(HOST, ca, key, is_ca=False), ca))
        cases.append(((first, second, key, form), certificates, SAVED[second](key_pem(key, form)), 2))
    verdicts = [verdict(tmp_path / str(number), *case[1:3]) for number, case in enumerate(cases)]
    source = tmp_path / "gateway"
    source.mkdir()
    (source / "main.go").write_text(GATEWAY)
    (source / "go.mod").write_text("module gateway\n\ngo 1.24\n")
    argv = [go.program(source, "key-pair-reader"), *(tmp_path / str(number) for number in range(len(cases)))]
    served = subprocess.run(argv, capture_output=True, check=True, timeout=120).stdout.split()
    for (name, _, _, count), (kind, words), got in zip(cases, verdicts, served, strict=True):
        # Slipway's first reader may be stricter than Go.
        assert (kind != "refused") == (int(got) == count) or "must contain" in words, (name, words)
    assert 100 < [kind for kind, _ in verdicts].count("passed") < 300
