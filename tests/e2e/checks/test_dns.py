# SPDX-License-Identifier: MIT
"""dns checks of real name servers: nsd with a signed zone, unbound that validates and caches it; and names that lead elsewhere."""
import json
import os
import socket
import subprocess
from types import SimpleNamespace

from kit.checks import Checks
from kit.name_servers import is_up, name_servers
from kit.names import Unbound, serve_names
from lab import BUILD, Lab, check, equal, free_port, wait_for, write
from needs import needs
from peers import Nginx, Receiver, certificates, server as site


@needs("peers", "slow", seconds=6)
def test_dns_servers(lab):
    """Every kind of record, expectations met and not, TCP after truncation, aliases, authority, DNSSEC, failures: nsd and unbound."""
    authority, resolver, _ = name_servers(lab)
    c = Checks(lab, allow=["127.0.0.0/8"])

    def look(name, *words, server, status=0):
        r, = c.result("dns", name, "--server", f"127.0.0.1:{server}", "--timeout", "5s", *words, status=status)
        return r

    for server in authority, resolver:
        wait_for(lambda: is_up(c, server), f"the name server on port {server}")
    for record, name, answers in (
        ("A", "www.probe.test", {"192.0.2.1", "192.0.2.2"}),
        ("A", "alias.probe.test", {"192.0.2.1", "192.0.2.2"}),
        ("AAAA", "WWW.probe.test.", {"2001:db8::1"}),
        ("CNAME", "alias.probe.test", {"www.probe.test"}),
        ("MX", "probe.test", {"10 mail.probe.test", "20 mail.backup.example"}),
        ("NS", "probe.test", {"ns.probe.test"}),
        ("TXT", "probe.test", {"v=spf1 mx -all"}),
        ("SOA", "probe.test", {"ns.probe.test hostmaster.probe.test 2026112201 3600 600 86400 60"}),
        ("SRV", "_https._tcp.probe.test", {"0 5 443 www.probe.test"}),
        ("CAA", "probe.test", {'0 issue "ca.example"'}),
        ("HTTPS", "www.probe.test", {'1 . alpn="h2,h3" port=8443 ipv4hint=192.0.2.1 ipv6hint=2001:db8::1'}),
        ("SVCB", "_dns.probe.test", {'1 ns.probe.test alpn="dot"'}),
        ("PTR", "192.0.2.1", {"www.probe.test"}),
    ):
        for server in authority, resolver:
            r = look(name, "--record", record, server=server)
            equal(set(r["dns"]["answers"]), answers, f"{record} of {name}")
            equal(r["dns"]["rcode"], "NOERROR", "response code")
            equal(r["address"], f"127.0.0.1:{server}", "address")
            equal("aa" in r["dns"]["flags"], server == authority, f"authority in {r['dns']}")
    key, = look("probe.test", "--record", "DNSKEY", server=authority)["dns"]["answers"]
    check(key.startswith("257 3 13 ") and key.endswith("=="), f"key {key}")
    big = look("big.probe.test", "--record", "TXT", server=authority)
    equal((big["dns"]["transport"], big["dns"]["answer_count"], len(big["dns"]["answers"])), ("tcp", 40, 16), "a large answer")
    equal(look("www.probe.test", "--transport", "tcp", server=resolver)["dns"]["transport"], "tcp", "transport")

    for words, server, status, reason in (
        (("www.probe.test", "--answers-exactly", "192.0.2.2", "--answers-exactly", "192.0.2.1"), authority, 0, "ok"),
        (("www.probe.test", "--answers-exactly", "192.0.2.1"), authority, 2, "dns.answer"),
        (("www.probe.test", "--answers-all", "192.0.2.9"), authority, 2, "dns.answer"),
        (("www.probe.test", "--answers-any", "192.0.2.9", "--answers-any", "/^192/"), authority, 0, "ok"),
        (("probe.test", "--record", "MX", "--answers-none", "/backup/"), authority, 2, "dns.answer"),
        (("probe.test", "--record", "MX", "--answers-all", "10 MAIL.Probe.Test."), resolver, 0, "ok"),
        (("www.probe.test", "--authoritative"), authority, 0, "ok"),
        (("www.probe.test", "--authoritative"), resolver, 2, "dns.not_authoritative"),
        (("www.probe.test", "--authenticated"), resolver, 0, "ok"),
        (("www.probe.test", "--authenticated"), authority, 2, "dns.not_authenticated"),
        (("short.probe.test", "--ttl-min", "1m"), authority, 2, "dns.ttl"),
        (("www.probe.test", "--ttl-min", "1m", "--ttl-max", "5m"), authority, 0, "ok"),
        (("nobody.probe.test",), authority, 2, "dns.nxdomain"),
        (("nobody.probe.test", "--rcode", "NXDOMAIN"), resolver, 0, "ok"),
        (("www.probe.test", "--rcode", "NXDOMAIN"), resolver, 2, "dns.rcode"),
        (("www.probe.test", "--record", "MX"), resolver, 2, "dns.no_record"),
        (("www.probe.test", "--record", "MX", "--rcode", "NODATA"), resolver, 0, "ok"),
        (("www.probe.test", "--record", "MX", "--rcode", "NODATA"), authority, 0, "ok"),
        (("www.sub.probe.test", "--rcode", "NODATA", "--rcode", "NXDOMAIN"), authority, 2, "dns.referral"),
        (("outside.probe.test", "--rcode", "NODATA"), authority, 2, "dns.referral"),
        (("sub.probe.test", "--record", "NS"), authority, 2, "dns.referral"),
        (("sub.probe.test", "--record", "NS", "--no-recursion", "--answers-exactly", "ns.child.example."), authority, 0, "ok"),
        (("sub.probe.test", "--record", "NS", "--no-recursion", "--authoritative"), authority, 2, "dns.not_authoritative"),
        (("www.sub.probe.test", "--record", "NS", "--no-recursion"), authority, 2, "dns.referral"),
        (("idn.probe.test", "--record", "MX", "--answers-none", "10 mail.bücher.example"), authority, 2, "dns.answer"),
        (("probe.test", "--record", "CAA", "--answers-none", "0 issue ca.example"), authority, 2, "dns.answer"),
        (("www.probe.test", "--record", "HTTPS", "--answers-exactly", "1 . port=8443 alpn=h2,h3 ipv6hint=2001:DB8:0::1 ipv4hint=192.0.2.1"),
         resolver, 0, "ok"),
        (("elsewhere.example",), authority, 2, "dns.refused"),
        (("refused.example",), resolver, 2, "dns.refused"),
        (("gone.example",), resolver, 2, "dns.nxdomain"),
        (("one.probe.test",), resolver, 2, "dns.servfail"),
        (("www.probe.test", "--response-time-warning", "1ms"), authority, None, None),
        (("www.probe.test",), free_port(), 2, "dns.unreachable"),
    ):
        if reason:
            equal(look(*words, server=server, status=status)["reason"], reason, f"reason of {' '.join(words)}")

    out = c.run("dns", "probe.test", "--record", "MX", "--server", f"127.0.0.1:{authority}", status=0).stdout
    for part in ("UP           dns probe.test", "NOERROR over udp, flags aa rd", "records      10 mail.probe.test", "TTL          300 s"):
        check(part in out, f"{part!r} is not in\n{out}")
    values = c.plugin("dns", "www.probe.test", "--server", f"127.0.0.1:{authority}", "--response-time-warning", "2s", status=0)
    equal(values["time"][1:3], ("s", "2.000000"), "the plugin's time")


@needs("peers", "slow", seconds=6)
def test_dns_encrypted(lab):
    """DNS over TLS and HTTPS of unbound, by its host name: verified certificates, large answers, the address policy, wrong servers."""
    _, cert, key = certificates(lab, names="DNS:dns.resolver.test")
    tls, https, web = free_port(), free_port(), free_port()
    authority, resolver, _ = name_servers(lab, f"""
  interface: 127.0.0.1@{tls}
  interface: 127.0.0.1@{https}
  tls-port: {tls}
  https-port: {https}
  tls-service-key: "{key}"
  tls-service-pem: "{cert}"
  local-data: "dns.resolver.test A 127.0.0.1"
  local-data: "other.resolver.test A 127.0.0.1"
""")
    Nginx(lab, "nginx", [site(f"127.0.0.1:{web}", 'location / { return 200 "a web page, and no DNS message"; }', (cert, key))]).start(("127.0.0.1", web))
    names = [f"127.0.0.1:{resolver}"]
    c = Checks(lab, allow=["127.0.0.0/8"], name_servers=names)
    for port in authority, resolver:
        wait_for(lambda: is_up(c, port), f"the name server on port {port}")

    def look(server, *words, status=0, name="www.probe.test"):
        r, = c.result("dns", name, "--server", server, *words, status=status)
        return r

    for transport, port, path in ("tls", tls, ""), ("https", https, "/dns-query"):
        good, wrong = (f"{transport}://{host}.resolver.test:{port}{path}" for host in ("dns", "other"))
        r = look(good, "--authenticated", "--answers-exactly", "192.0.2.1", "--answers-exactly", "192.0.2.2")
        equal((r["dns"]["transport"], r["address"], r["certificate"]["days"]), (transport, f"127.0.0.1:{port}", 89), "the facts")
        equal(look(f"dns.resolver.test:{port}", "--transport", transport)["dns"]["transport"], transport, "a host with a transport")
        equal(look(good, "--record", "TXT", name="big.probe.test")["dns"]["answer_count"], 40, "a large answer")
        equal(look(good, "--answers-all", "192.0.2.9", status=2)["reason"], "dns.answer", "a missing record")
        equal(look(good, name="nobody.probe.test", status=2)["reason"], "dns.nxdomain", "a missing name")
        equal(look(good, "--certificate-days-warning", "100", status=1)["reason"], "tls.expires_soon", "few days")
        equal(look(wrong, status=2)["reason"], "tls.wrong_name", "a certificate for another name")
        look(wrong, "--no-verify")
        equal(look(f"{transport}://dns.resolver.test:{free_port()}", status=2)["reason"], "tcp.refused", "a closed port")
        closed = write(lab.file("closed.yml"), json.dumps({"state_dir": lab.dir, "name_servers": names}))
        r = json.loads(c.run("-o", "ndjson", "dns", "www.probe.test", "--server", good, status=3, conf=closed).stdout)
        equal(r["reason"], "internal.policy", "a name that leads to a private address")
    # The same large response to an http check: libcurl 7.88 stops within it, unless it is woken (http_socket.c).
    c.run(f"https://dns.resolver.test:{https}/dns-query?dns=AAABAAABAAAAAAAAA2JpZwVwcm9iZQR0ZXN0AAAQAAE", status=0)
    look(f"127.0.0.1:{tls}", "--transport", "tls", "--server-name", "dns.resolver.test")
    look(f"https://dns.resolver.test:{https}/dns-query{{?dns}}")
    equal(look(f"https://dns.resolver.test:{https}/other", status=2)["reason"], "http.status", "another path")
    equal(look(f"https://dns.resolver.test:{web}/", status=2)["reason"], "dns.bad_response", "a web server")
    equal(look(f"tls://dns.resolver.test:{resolver}", "--timeout", "500ms", status=2)["reason"], "tls.timeout", "a port without TLS")
    c.env["SSL_CERT_FILE"] = certificates(SimpleNamespace(file=lambda name: lab.file("other-" + name)))[0]
    for server in f"tls://dns.resolver.test:{tls}", f"https://dns.resolver.test:{https}/dns-query":
        check(look(server, status=2)["reason"].startswith("tls."), "an authority that is not trusted")


@needs("peers", seconds=20)
def test_dns_path(lab):
    """A dns monitor from its registration to its alert: voted on by three probes, its reason with class, Japanese and metric, its facts."""
    authority, _, nsd = name_servers(lab)
    receiver = Receiver(lab)
    coordinator = lab.coordinator(channels=[receiver.channel]).start()
    lab.trio(coordinator)
    c = Checks(lab, allow=["127.0.0.0/8"])
    wait_for(lambda: is_up(c, authority), "nsd")
    request = {"server": f"127.0.0.1:{authority}", "record": "MX"}
    monitor = lab.monitor(coordinator, "mail", "dns", "probe.test", request=request, expect={"answers": {"any": ["/mail/"]}, "authoritative": True})
    lab.wait_state(coordinator, monitor, "up")
    equal({v["region"] for v in coordinator.explain(monitor)["votes"]}, {"ap-northeast-1", "eu-central-1", "us-east-1"}, "regions that vote")
    nsd.kill()
    alert = receiver.wait("the alert", 20, type="alert.opened").alert
    equal((alert["kind"], alert["monitor"]["type"], alert["monitor"]["target"]), ("down", "dns", "probe.test"), "the alert")
    equal((alert["reason"]["code"], alert["reason"]["class"], alert["reason"]["ja"]),
          ("dns.unreachable", "down", "ネームサーバーに到達できません"), "its reason")
    equal(alert["observed"]["address"], f"127.0.0.1:{authority}", "what was observed")
    metrics = coordinator.api.get("/metrics").body.decode()
    check('quorate_check_reason{monitor="mail"' in metrics and 'reason="dns.unreachable",class="down"} 1' in metrics, f"no reason in\n{metrics}")
    check('probe_dns_query_succeeded{monitor="mail"' in metrics, f"no blackbox name in\n{metrics}")
    nsd.start()
    receiver.wait("the close", 20, type="alert.closed")


@needs(seconds=1)
def test_dns_words(lab):
    """What is wrong with a dns check is said: targets, records, answers, servers that may not be asked."""
    c = Checks(lab, allow=["127.0.0.0/8"])
    for words, part in (
        (("example..com",), "is not a DNS name; accepted: a name to look up"),
        (("192.0.2.1", "--record", "A"), "is an address, which only a PTR record belongs to"),
        (("example.com", "--record", "mxx"), "accepted: A, AAAA, CNAME, MX"),
        (("example.com", "--record", "MX", "--answers-all", "mail.example.com"), "is not a valid MX record; accepted: for example 10 mail"),
        (("example.com", "--answers-any", "/(/"), "is not a regular expression"),
        (("example.com", "--rcode", "nxdomain"), "one or more of NOERROR, NODATA, NXDOMAIN"),
        (("example.com", "--rcode", "NXDOMAIN", "--answers-all", "192.0.2.1"), "only with the response code NOERROR"),
        (("example.com", "--server", "a b"), "host, host:port or [IPv6 address]:port of a name server"),
        (("example.com", "--record", "MX", "--answers-none", "mail.example.com 10"), "is not a valid MX record"),
        (("example.com", "--record", "HTTPS", "--answers-none", "1 . alnp=h2"), "is not a valid HTTPS record"),
        (("example.com/shop", "--rcode", "NXDOMAIN"), "has a path"),
        (("example.com", "--transport", "tls"), "tls needs request.server"),
        (("example.com", "--server", "https://127.0.0.1/", "--transport", "tcp"), "accepted with request.transport https"),
        (("example.com", "--server", "127.0.0.1", "--server-name", "a.test"), "accepted with request.transport tls"),
        (("example.com", "--server", "127.0.0.1", "--certificate-days-warning", "9"), "there is no TLS"),
        (("example.com", "--ttl-min", "2h", "--ttl-max", "1h"), "2h is longer than max (1h)"),
        (("example.com", "--packets", "3"), "not an option of type dns"),
    ):
        done = c.run("dns", *words, status=3)
        check(part in done.stderr, f"{part!r} is not in {done.stderr!r}")
    r, = c.result("dns", "example.com", "--server", "10.9.8.7", status=3)
    equal(r["reason"], "internal.policy", "a private name server")
    closed = write(lab.file("closed.yml"), '{"state_dir": "%s", "types": ["ping"]}' % lab.dir)
    check("runs no checks of type dns" in c.run("dns", "example.com", status=3, conf=closed).stdout, "the local file's types")


@needs("rebinding_test", "long", seconds=60, limit=1800)
def test_rebinding_long(lab):
    """10,000 checks of names that lead elsewhere the next time: none reaches the forbidden listeners (tests/unit/rebinding_test.c)."""
    builds = [os.path.join(folder, "tests", "unit", "rebinding_test") for folder in (BUILD, os.path.join("build", "address"))]
    program = next((os.path.abspath(p) for p in builds if os.path.exists(p)), None)
    check(program, f"none of {builds} is built: make SANITIZE=address test-programs")
    done = subprocess.run([program], env={**lab.env, "TRIES": "10000"}, capture_output=True, text=True, timeout=900)
    check(done.returncode == 0 and "10000 tries: 0 reached the forbidden listeners" in done.stdout, done.stdout + done.stderr)


@needs(seconds=5)
def test_dns_next_name_server(lab: Lab) -> None:
    """Without `server`, a check asks the probe's next name server after REFUSED, as a lookup does, but not after an answer."""
    good, empty, refusing = serve_names(lab, ["shop.example"]), Unbound(lab, "empty").run(), Unbound(lab, "refusing")
    write(refusing.records_file, "access-control: 127.0.0.0/8 refuse\n")
    refusing.run()
    for servers, options, status, reason in (((refusing, good), (), 0, "ok"), ((refusing, empty), (), 2, "dns.nxdomain"), ((empty, good), (), 2, "dns.nxdomain"),
                                             ((refusing,), (), 2, "dns.refused"), ((refusing, good), ("--rcode", "REFUSED"), 0, "ok"),
                                             ((good,), ("--server", refusing.address), 2, "dns.refused")):
        checks = Checks(lab, allow=["127.0.0.0/8"], name_servers=[s.address for s in servers])
        r, = checks.result("dns", "shop.example", *options, status=status)
        equal(r["reason"], reason, f"{[s.name for s in servers]} with {options}: {r}")
    # A response outranks the silence of the next server, in every type of check.
    failing = Unbound(lab, "failing")
    write(failing.records_file, 'local-zone: "shop.example." always_refuse\n')
    failing.run()
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as silent:
        silent.bind(("127.0.0.1", 0))
        checks = Checks(lab, allow=["127.0.0.0/8"], name_servers=[failing.address, f"127.0.0.1:{silent.getsockname()[1]}"])
        for words in (("dns", "shop.example"), ("tcp", "shop.example:80"), ("http", "http://shop.example/"), ("udp", "shop.example:7", "--send", "a"),
                      ("http", "http://shop.example/", "--addresses", "all")):
            r, = checks.result(*words, "--timeout", "700ms", status=2)
            equal(r["reason"], "dns.refused", f"{words}: {r}")
            check(r["duration_ms"] >= 700, f"{words} has waited for the second server: {r}")


@needs(seconds=3)
def test_dns_many_addresses(lab: Lab) -> None:
    """A failed check lists all addresses of its name, or says how many it has left out."""
    names = Unbound(lab)
    names.write_records({f"n{n}.example": [f"127.0.1.{i + 1}" for i in range(n)] for n in (16, 17, 20)})
    checks, port = Checks(lab, allow=["127.0.0.0/8"], name_servers=[names.run().address]), free_port()
    for n, listed, left_out in ((16, [16], 0), (17, [], 1), (20, [], 4)):
        r, = checks.result("tcp", f"n{n}.example:{port}", status=2)
        equal(([len(host["addresses"]) for host in r.get("resolved", [])], r.get("addresses_left_out", 0)), (listed, left_out), f"{n} addresses: {r}")
