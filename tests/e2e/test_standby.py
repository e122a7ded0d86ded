# SPDX-License-Identifier: MIT
"""What a standby responds when it cannot forward a request."""
from lab import Coordinator, Lab, check, wait_for
from needs import needs
from test_cluster import Pair


def detail(standby: Coordinator) -> str:
    response = standby.api.get("/api/v1/status")
    return response.json["detail"] if response.status == 503 else ""


@needs("netns", "root", "servers", seconds=15)
def test_standby_without_database(lab: Lab) -> None:
    """A standby that cannot reach the database promises no takeover."""
    pair = Pair(lab)
    pair.server.crash()
    pair.first.kill()
    wait_for(lambda: "cannot reach the database" in detail(pair.second), "a response that names the database")
    done = lab.cli(pair.second, "status", timeout=90)
    check(done.returncode == 1 and "nobody is notified" in done.stderr and "takes over within" not in done.stderr, f"status: {done}")
    pair.server.start()
    wait_for(pair.second.api.answers, "the takeover")
