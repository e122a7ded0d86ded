# SPDX-License-Identifier: MIT
"""A site of which a share of the requests fails."""
import re

from lab import REGIONS, Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Nginx, Receiver, server


def start_balancer(lab: Lab) -> str:
    """An nginx that passes requests to two back ends in turn, of which one responds with 502. Returns its URL."""
    front, good, bad = (("127.0.0.1", free_port()) for _ in range(3))
    Nginx(lab, "balancer", [
        f"upstream pool {{ server 127.0.0.1:{good[1]}; server 127.0.0.1:{bad[1]}; }}\n",
        server(f"127.0.0.1:{front[1]}", "location / { proxy_pass http://pool; }"),
        server(f"127.0.0.1:{good[1]}", "return 200 welcome;"),
        server(f"127.0.0.1:{bad[1]}", "return 502;")]).start(front, good, bad)
    return f"http://127.0.0.1:{front[1]}/"


@needs("virtual")
def test_one_of_two_back_ends(lab: Lab) -> None:
    """One broken back end behind a round-robin balancer informs by default, also across a restart."""
    hook = Receiver(lab)
    c = lab.coordinator(channels=[hook.channel], wake_after=None).start()
    lab.trio(c)
    # With this short interval, scheduled checks between the rounds can make two of three seats fail in both, which is an outage.
    monitor = lab.monitor(c, "shop", "http", start_balancer(lab), interval="3s", quorum={"down": 3, "up": 1})

    alert = hook.wait("the share of failures", 120, kind="failures").alert
    equal((alert["severity"], alert["reason"].get("unconfirmed")), ("warning", True), "an alert that only informs")
    text = alert["reason"]["text"]
    # About half of the requests fail, which is where a partial outage begins.
    share = re.fullmatch(r"\d\d % of requests failed from (all 3|\d of 3) regions: status 502", text)
    words = re.fullmatch(r"(\d+) of (\d+) checks failed in the last \w+: HTTP status 502; seen from (.+)", text)
    check(share or (words and int(words[1]) < int(words[2]) and set(words[3].split(", ")) <= set(REGIONS.values())), f"the reason: {alert['reason']}")
    check(c.explain(monitor)["failures"]["failed"] > 0, "explain has the failures")

    c.stop()
    c.start()
    lab.wait_settled(c)
    wait_for(lambda: c.explain(monitor)["failures"], "new failures after the restart", 40)
    equal([m.type for m in hook.messages(kind="failures")], ["alert.opened"], "the messages")
