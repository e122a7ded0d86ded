# SPDX-License-Identifier: MIT
"""Revocation lists that `openssl ca` makes and nginx serves."""
import os
import socket

from kit.certificates import CA, Bank
from kit.checks import Checks
from lab import check, equal, free_port, write
from needs import needs
from peers import Nginx, server


def make_list(bank, name, issuer, revoked, form="DER", at="+0", extensions=""):
    """Writes the list NAME.crl, in which the certificates REVOKED are."""
    serials = [bank.openssl("x509", "-in", bank.path(r), "-noout", "-serial").decode().strip().split("=")[1] for r in revoked]
    index = write(bank.path(name, "index"), "".join(f"R\t361122000000Z\t200101000000Z\t{s}\tunknown\t/CN={s}\n" for s in serials))
    conf = write(bank.path(name, "cnf"), f"[ca]\ndefault_ca=c\n[c]\ndatabase={index}\ndefault_md=sha256\ncrl_extensions=e\n"
                 f"[e]\nauthorityKeyIdentifier=keyid\n{extensions}")
    pem = bank.path(name, "pem")
    bank.openssl("ca", "-config", conf, "-cert", bank.path(issuer), "-keyfile", bank.path(issuer, "key"), "-gencrl", "-crldays", "7", "-out", pem, at=at)
    bank.openssl("crl", "-in", pem, "-outform", form, "-out", bank.path(name, "crl"))


@needs(seconds=15)
def test_revocation_lists(lab):
    """A certificate in its issuer's list is down. A list that is forged, old, too large, forbidden or silent is named, and is no outage."""
    bank = Bank(lab)
    c = Checks(lab, allow=["127.0.0.1/32"], body_max=4096)
    c.env["SSL_CERT_FILE"] = bank.path("ca")
    web, silent, forbidden = free_port(), socket.create_server(("127.0.0.1", 0)), socket.create_server(("127.0.0.2", 0))
    here, not_here = f"http://127.0.0.1:{web}", f"http://127.0.0.2:{forbidden.getsockname()[1]}/a.crl"
    cases = {  # the URL of the list, whether the certificate is found revoked, and words of the detail
        "good": (f"{here}/shard.crl", False, None), "revoked": (f"{here}/shard.crl", True, "has been revoked"),
        "text": (f"{here}/text.crl", True, "has been revoked"), "moved": (f"{here}/moved", True, "has been revoked"),
        "forged": (f"{here}/forged.crl", False, "signature is invalid"), "foreign": (f"{here}/foreign.crl", False, "another issuer"),
        "stale": (f"{here}/stale.crl", False, "out of date"), "delta": (f"{here}/delta.crl", False, "delta list"),
        "absent": (f"{here}/absent.crl", False, "status 404"), "page": (f"{here}/page.crl", False, "not a revocation list"),
        "large": (f"{here}/large.crl", False, "body_max"), "forbidden": (not_here, False, "may not contact"),
        "astray": (f"{here}/astray", False, "must not be contacted"),
        "silent": (f"http://127.0.0.1:{silent.getsockname()[1]}/a.crl", False, "not arrived")}
    for name, (url, _, _) in cases.items():
        bank.issue(name, "via", days=90, more=f"crlDistributionPoints=URI:ldap://ca.test/x,URI:{url}\n")
        write(bank.path(name, "whole"), open(bank.path(name)).read() + open(bank.path("via")).read())
    bank.openssl("req", "-x509", "-key", bank.path("stranger", "key"), "-subj", "/CN=via", "-out", bank.path("stranger"))
    bank.issue("other", "ca", CA)
    shard = f"issuingDistributionPoint=critical,@i\n[i]\nfullname=URI:{here}/shard.crl\nonlyuser=TRUE\n"
    make_list(bank, "shard", "via", ["revoked", "moved"], extensions=shard)
    make_list(bank, "text", "via", ["text"], form="PEM")
    make_list(bank, "forged", "stranger", ["forged"])
    make_list(bank, "foreign", "other", ["foreign"])
    make_list(bank, "stale", "via", ["stale"], at="-9d")
    make_list(bank, "delta", "via", ["delta"], extensions="2.5.29.27=critical,ASN1:INTEGER:1\n")
    write(bank.path("page", "crl"), "<html>Log in</html>")
    write(bank.path("large", "crl"), "0" * 5000)
    log = lab.file("lists.log")
    ports = {name: free_port() for name in cases}
    files = (f"access_log {log}; root {os.path.dirname(bank.path('shard', 'crl'))}; location /moved {{ return 302 /shard.crl; }}"
             f" location /astray {{ return 302 {not_here}; }}")
    body = f"location / {{ return 200; }} location /on {{ return 302 https://localhost:{ports['good']}/; }}"
    sites = [server(f"127.0.0.1:{port}", body, (bank.path(name, "whole"), bank.path(name, "key"))) for name, port in ports.items()]
    Nginx(lab, "nginx", [server(f"127.0.0.1:{web}", files), *sites]).start(*(("127.0.0.1", p) for p in (web, *ports.values())))

    good, revoked = (f"localhost:{ports[name]}" for name in ("good", "revoked"))
    c.result("tls", revoked, "--no-verify", status=0)
    results = c.result("tls", revoked, good, revoked, "--count", "2", "--interval", "100ms", status=2)
    equal(sorted(r["reason"] for r in results), ["ok"] * 2 + ["tls.revoked"] * 4, "also for a chain that is remembered")
    equal(open(log).read().count("shard.crl"), 1, "downloads for all of these checks")
    for name, (_, down, words) in cases.items():
        r, = c.result(f"https://localhost:{ports[name]}/", status=2 if down else 0)
        equal(r["reason"], "tls.revoked" if down else "ok", f"{name}: {r}")
        check(words in r["detail"] if words else "revocation" not in r["detail"], f"{name}: {words!r} and {r['detail']!r}")
    for target in (("tcp", revoked, "--tls"), (f"https://{revoked}/on", "--follow", "1")):
        equal(c.result(*target, status=2)[0]["reason"], "tls.revoked", f"{target}")
    forbidden.setblocking(False)
    try:
        forbidden.accept()
        check(False, "an address that the policy forbids was contacted")
    except BlockingIOError:
        pass
    silent.close()
    forbidden.close()
