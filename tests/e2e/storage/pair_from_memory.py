# SPDX-License-Identifier: MIT
"""A pair without its database, reached only through the standby. ntfy and Alertmanager are real; Twilio and PagerDuty are mocks."""
import re
import ssl
import threading
import urllib.error
import urllib.request
from collections.abc import Callable

from kit.cluster import Pair
from kit.pager import Pager, WebhookPager, accepted
from kit.postgresql import Way
from kit.providers import ACCOUNT, REACHED, Alertmanager, MockTwilio, Ntfy
from kit.twilio import Call, Twilio
from lab import Lab, check, equal, stays, wait_for
from peers import Receiver, Site
from storage.pair_judge import FROM_MEMORY_S, V1

RESOLVE_S = FROM_MEMORY_S + 12  # Alertmanager forgets an alert after this time; its default of 5 minutes is as far beyond the usual 40 s
CALLED = "+819000000003"


def request(url: str, form: bytes | None = None) -> tuple[int, str]:
    try:
        with urllib.request.urlopen(url, form, timeout=30, context=ssl._create_unverified_context()) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as e:
        return e.code, e.read().decode()


class FromMemory:
    """Each kind of channel is in coordinator.yml. The phone is called only for the organization night."""

    def __init__(self, lab: Lab, without_database: str = "report") -> None:
        self.lab, self.ntfy, self.sms, self.pager = lab, Ntfy(lab), MockTwilio(lab), Pager(lab, "pager")
        self.chat, self.hook, self.key_pressed = Receiver(lab, "chat"), Receiver(lab, "hook"), threading.Event()
        self.tool = WebhookPager(lab, "tool")
        self.manager = Alertmanager(lab, Receiver(lab, "people"), RESOLVE_S)
        self.manager.up()
        self.twilio = Twilio(lab, {CALLED: self.acknowledge_call})
        self.sites = {name: Site(lab, name, f"127.0.0.{10 + i}") for i, name in enumerate(("earlier", "later", "called"))}
        self.pair = pair = Pair(lab, alone=True, patience_ms=FROM_MEMORY_S * 1000)
        self.url, self.way = f"https://{pair.addresses[1]}", Way(lab, pair.server, "way")
        lab.closers.append(pair.server.crash)  # it would wait for the sessions on that way
        pair.first.stop()
        for coordinator, address in zip(pair.all, pair.addresses):
            coordinator.configure(store=self.way.address, door={"listen": address, "addresses": pair.addresses}, url=self.url,
                                  wake_after="4s", without_database=without_database, channels=self.channels())
        pair.first.start(60)
        pair.stand_by(pair.second)
        self.probes = pair.trio()
        self.add_monitors()

    def channels(self) -> list[dict[str, object]]:
        people = {"digest": "30s"}
        twilio = {"from": "+815012345678", **people}
        return [{"name": "push", "ntfy": f"{self.ntfy.url}/alerts", "token": self.ntfy.token, "kinds": ["down", "probe"], **people},
                {"name": "sms", "sms": REACHED, "account": ACCOUNT, "token": "twilio-token", "api_url": f"{self.sms.url}/2010-04-01",
                 "kinds": ["down", "probe"], **twilio},
                {"name": "phone", "phone": [CALLED], "account": self.twilio.account, "token": self.twilio.token, "api_url": self.twilio.url,
                 "callback_url": self.url, "kinds": ["down"], "organizations": ["night"], **twilio},
                {"name": "chat", "slack": self.chat.url, "digest": "0s"}, self.pager.channel, self.tool.channel, self.hook.channel,
                {"name": "am", "alertmanager": self.manager.url, "repeat": "1s"}]

    def add_monitors(self) -> None:
        active = self.pair.first
        active.api.must("POST", f"{V1}/organizations", {"name": "night"})
        monitors = [self.lab.monitor(active, name, "http", site.url, interval="2s", organization="night" if name == "called" else "default")
                    for name, site in self.sites.items()]
        job = active.api.must("POST", f"{V1}/monitors", {"name": "backup", "heartbeat": "30d"})["id"]
        self.job_url = active.api.must("GET", f"{V1}/monitors/{job}/heartbeat")["address"]
        equal(request(self.job_url)[0], 200, "a report of the job")
        for monitor in monitors:
            self.lab.wait_state(active, monitor, "up", 60)
        self.lab.wait_settled(active)

    def acknowledge_call(self, call: Call) -> None:
        call.answer()
        call.press("1")
        call.end()
        self.key_pressed.set()

    def cut(self) -> None:
        self.way.is_cut = True

    def firing(self) -> set[tuple[str, str]]:
        return {(a["labels"]["alertname"], a["labels"].get("monitor", "")) for a in self.manager.firing() if a["labels"]["alertname"] != "coordinator"}

    def paged_by(self, monitor: str) -> set[str]:
        texts = {"push": [m["title"] + m["message"] for m in self.ntfy.messages("alerts") if m.get("priority", 3) >= 4], "sms": self.sms.texts,
                 "pager": [d.body.decode() for d in self.pager.deliveries if d.answered == 200],
                 "tool": [d.body.decode() for d in self.tool.deliveries if d.answered == 200],
                 "am": [name for _, name in self.firing()]}
        return {channel for channel, all_texts in texts.items() if any(monitor in text for text in all_texts)}

    def wait_for_pages(self, monitor: str) -> None:
        wait_for(lambda: self.paged_by(monitor) == {"push", "sms", "pager", "tool", "am"}, f"the pages for {monitor}", 90)

    def state_of(self, monitor: str) -> str:
        listed = self.pair.second.api.must("GET", f"{V1}/alerts?state=open&kind=down")["items"]
        return next((a["state"] for a in listed if a["monitor"]["name"] == monitor), "")

    def lose_database(self, harm: Callable[[], object]) -> None:
        """One outage has paged before HARM. One probe is lost with the database, so every channel has a held message."""
        self.sites["earlier"].down()
        self.wait_for_pages("earlier")
        wait_for(lambda: self.pair.first.status()["outbox"]["pending"] == 0, "an empty outbox")
        harm()
        self.probes[0].kill()
        wait_for(lambda: "kind=probe" in self.pair.first.text(), "the alert about the probe", 120)

    def judge(self, harm: Callable[[], object]) -> None:
        self.lose_database(harm)
        self.pager.answer = self.tool.answer = 500
        self.sites["later"].down()
        wait_for(lambda: any(b"later" in d.body for d in self.pager.deliveries), "a page that fails", 90)
        self.pager.answer = self.tool.answer = 200
        self.wait_for_pages("later")

        links = [d.body.decode() for d in self.chat.deliveries if b"later" in d.body]
        link = re.findall(r"https://[\d.:]+/ack/\w+", links[0])[0]
        equal(request(link)[0], 200, "the page of a link that was sent from memory")
        equal((request(link, b"confirm=1")[0], self.state_of("later")), (503, "acknowledged"), "an acknowledgement that is not stored yet")

        self.sites["called"].down()
        wait_for(self.key_pressed.is_set, f"a call that is acknowledged: {self.twilio.problems}", 90)
        equal(self.state_of("called"), "acknowledged", "the alert of the call")

        status, text = request(self.job_url + "/fail")
        check(status == 503 and "in effect" in text, f"the report of the job: {status} {text}")
        self.wait_for_pages("backup")

        expected = {("down", name) for name in (*self.sites, "backup")}
        stays(lambda: self.firing() == expected, "Alertmanager keeps the outages, and does not get the lost probe", RESOLVE_S)
        equal([d for d in self.hook.deliveries if d.alert.get("kind") == "probe" or d.type == "alert.acknowledged"], [], "held events")
        equal([m for m in self.ntfy.messages("alerts") if self.probes[0].name in m["title"]], [], "held messages")
        wait_for(lambda: sorted(accepted(self.tool).values()) == sorted(accepted(self.pager).values()),
                 "the same actions at a webhook with the format pager as at PagerDuty")

    def judge_waiting(self, harm: Callable[[], object]) -> None:
        """With `without_database: wait`."""
        self.lose_database(harm)
        self.sites["later"].down()
        wait_for(lambda: self.state_of("later") == "open", "the alert")
        wait_for(lambda: not self.firing(), "Alertmanager to forget the earlier outage", 90)
        stays(lambda: not self.paged_by("later"), "nothing is sent", FROM_MEMORY_S)
        self.pair.server.start()
        self.wait_for_pages("later")
