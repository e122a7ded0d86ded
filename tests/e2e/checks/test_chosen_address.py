# SPDX-License-Identifier: MIT
"""Each option that chooses an address, with each kind of redirect, against nginx."""
from kit.api import V1
from lab import check, equal, wait_for, write
from needs import needs
from peers import Nginx, certificates, run

A, B, CDN = "127.0.1.1", "127.0.1.2", "127.0.1.3"
# A and B are the origins.
HOSTS = {"pool.shop.test": [A, B], "www.pool.shop.test": [A, B], "cached.shop.test": [CDN], "cdn.shop.test": [CDN]}
ALL, HTTP, HTTPS, MAPPED = {"addresses": "all"}, {"connect_to": f"{B}:80"}, {"connect_to": f"{B}:443"}, {"connect_to": f"{B}:8080"}

# The options, the target, where it redirects, and whether the chosen address serves the page.
ROWS = [
    (ALL, "http://pool.shop.test", "http://pool.shop.test", True),
    (ALL, "http://pool.shop.test", "https://pool.shop.test", True),
    (ALL, "https://pool.shop.test", "http://pool.shop.test", True),
    (ALL, "http://pool.shop.test", "http://pool.shop.test:8080", True),
    (ALL, "https://pool.shop.test", "https://www.pool.shop.test", True),
    (ALL, "https://pool.shop.test", "https://cdn.shop.test", False),
    (HTTPS, "https://cached.shop.test", "https://cached.shop.test", True),
    (HTTP, "http://cached.shop.test", "https://cached.shop.test", True),
    (MAPPED, "http://cached.shop.test", "http://cached.shop.test", True),
    (MAPPED, "http://cached.shop.test", "https://cached.shop.test", False),
    (HTTPS, "https://cached.shop.test", "http://cached.shop.test", False),
    (HTTP, "http://cached.shop.test", "http://cached.shop.test:8080", False),
    (HTTPS, "https://cached.shop.test", "https://cdn.shop.test", False),
]


def site(address, tls, broken):
    """Serves /page, which fails while the file BROKEN exists, and redirects /?URL to that page at URL."""
    body = f"location = / {{ return 302 $args/page; }} location = /page {{ if (-f {broken}) {{ return 500; }} return 200 ok; }}"
    return (f"server {{ listen {address}:80; listen {address}:8080; listen {address}:443 ssl;"
            f" ssl_certificate {tls[0]}; ssl_certificate_key {tls[1]}; {body} }}")


@needs("netns", seconds=15)
def test_chosen_address(lab):
    """A healthy site is up. If the chosen server fails, the check notices it, or has said that a redirect leaves that server."""
    ca, *tls = certificates(lab, names="DNS:*.shop.test,DNS:www.pool.shop.test")
    lines = [f"{address} {name}\n" for name, addresses in HOSTS.items() for address in addresses]
    run("mount", "--bind", write(lab.file("hosts"), "".join(["127.0.0.1 localhost\n", *lines])), "/etc/hosts")
    lab.closers.append(lambda: run("umount", "/etc/hosts"))
    Nginx(lab, "nginx", [site(address, tls, lab.file(address)) for address in (A, B, CDN)]).start((CDN, 443))
    c = lab.coordinator().start()
    lab.trio(c, env={**lab.env, "SSL_CERT_FILE": ca})
    expect = {"follow": True, "allow_downgrade": True}
    # All rows together need over 50 handshakes. At a short interval, a busy machine falls behind, and every check times out.
    ids = [lab.monitor(c, f"row {i}", "http", f"{target}/?{to}", request=request, expect=expect, interval="1m", timeout="20s")
           for i, (request, target, to, _) in enumerate(ROWS)]

    def check_now(monitor):
        c.api.must("POST", f"{V1}/monitors/{monitor}/check?refresh=true")

    for monitor, row in zip(ids, ROWS):
        lab.wait_state(c, monitor, "up")
        option, stays = next(iter(row[0])), row[3]
        equal(c.explain(monitor).get("left_address", {}).get("option"), None if stays else option, f"the notice of {row}")
        for command in ("explain", monitor), ("monitor", "show", monitor):
            equal(f"request.{option} applies only to the redirect" in lab.cli(c, *command).stderr, not stays, f"{command[0]} of {row}")
    left = ids[5]
    check("a redirect leaves 2 of them for cdn.shop.test" in str(c.explain(left)["votes"]), "the result says that it has left the addresses")

    write(lab.file(B), "")
    for monitor, (request, _, _, stays) in zip(ids, ROWS):
        check_now(monitor)
        lab.wait_state(c, monitor, "up" if not stays else "degraded" if request is ALL else "down")
    check(f"{B} fails (status 500" in str(c.explain(ids[4])["votes"]), "the broken server is named")

    write(lab.file(CDN), "")
    check_now(left)
    wait_for(lambda: f"{A} fails (after a redirect to {CDN}:443: status 500" in str(c.explain(left)["votes"]), "a failure behind the redirect")
