# SPDX-License-Identifier: MIT
"""A connection to a receiver dies without a reset."""
from lab import Lab, check, equal, free_port, read, wait_for
from needs import needs
from peers import Nginx, certificates, run, server


@needs("netns", "root", "peers")
def test_dead_connection(lab: Lab) -> None:
    """Messages to nginx share an HTTP/2 connection until a request on it times out."""
    ca, cert, key = certificates(lab)
    port, backend, log, bundle = free_port(), free_port(), lab.file("requests"), "/etc/ssl/certs/ca-certificates.crt"
    # As a proxy, nginx reads the request's body first. libcurl 7.88 fails a request whose empty response arrives before that.
    proxy = f"access_log {log} client; location / {{ proxy_pass http://127.0.0.1:{backend}; }}"
    Nginx(lab, "nginx", ["log_format client '$remote_port $server_protocol';\n", server(f"127.0.0.1:{backend}", "return 204;"),
                         server(f"127.0.0.1:{port} http2", proxy, (cert, key))]).start(("127.0.0.1", port))
    run("mount", "--bind", ca, bundle)
    lab.closers.append(lambda: run("umount", bundle))
    c = lab.coordinator(channels=[{"name": "ops", "webhook": f"https://localhost:{port}/", "timeout": "3s"}]).start()

    def delivers() -> bool:
        return bool(lab.cli(c, "channel", "test", "ops").returncode == 0)

    for _ in range(2):
        sent = lab.cli(c, "channel", "test", "ops")
        check(sent.returncode == 0, f"the receiver works: {sent.stderr}")
    wait_for(lambda: read(log).count("HTTP/2") == 2, "two requests over HTTP/2")
    first, second = read(log).splitlines()
    equal(second, first, "the connection of the second message")
    run("nft", "add table inet dead; add chain inet dead in { type filter hook input priority 0; }; "
        f"add rule inet dead in tcp sport {first.split()[0]} tcp dport {port} drop")
    check(not delivers(), "the connection is dead")
    wait_for(delivers, "a message on a new connection", 20)
    check(delivers(), "a later message avoids the dead connection too")
