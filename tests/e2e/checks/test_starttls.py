# SPDX-License-Identifier: MIT
"""STARTTLS with the real servers of each protocol: Debian's, unpacked by tests/systems/peers.sh, each beside one without TLS."""
import json
import os
import subprocess

from kit.tls_servers import Servers
from lab import BUILD, check, equal, write
from needs import needs


@needs("netns", "root", "servers", seconds=60)
def test_starttls(lab):
    """Eleven protocols' real servers change to TLS and show their certificate; those without TLS refuse, and say so."""
    servers = Servers(lab)
    conf = write(lab.file("probe.yml"), json.dumps({"state_dir": lab.dir, "per_destination": 1000, "allow": ["127.0.0.0/8"]}))
    run = lambda *words: json.loads(subprocess.run(
        [os.path.join(BUILD, "quorate-probe"), "check", "-c", conf, "-o", "ndjson", *words], env={**lab.env, "SSL_CERT_FILE": servers.ca},
        capture_output=True, text=True, timeout=30).stdout)
    seen = set()
    for make in Servers.ALL:
        for tls in (True, False):
            for protocol, port in make(servers, tls).items():
                seen.add(protocol)
                found = run("tls", f"localhost:{port}", "--starttls", protocol)
                if tls:
                    equal((found["verdict"], found["reason"]), ("up", "ok"), f"{protocol}: {found}")
                    check("localhost" in found["certificate"]["names"], f"{protocol}: {found['certificate']}")
                else:
                    # prosody has nothing to offer to other servers then, and ends the stream with an error
                    reason = "tcp.service_refused" if protocol == "xmpp-server" else "tls.starttls_refused"
                    equal(found["reason"], reason, f"{protocol} without TLS: {found}")
    equal(len(seen), 11, "protocols")
