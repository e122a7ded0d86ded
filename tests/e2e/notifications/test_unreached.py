# SPDX-License-Identifier: MIT
"""An alert that no route matches."""
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Receiver, Site


@needs("virtual")
def test_unreached(lab: Lab) -> None:
    """An alert that reaches nobody says so, until a changed route sends it."""
    chat = Receiver(lab, "chat")
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [chat.port]}).start()
    c.api.must("PUT", "/api/v1/secrets/chat", {"value": lab.secret(chat.url)})
    c.api.must("PUT", "/api/v1/secrets/chat-key", {"value": chat.secret})

    def route(services: list[str]) -> None:
        c.api.must("PUT", "/api/v1/receivers/default", {"channels": [{"name": "chat", "webhook": {"secret": "chat"}, "secret": {"secret": "chat-key"}}],
                                                        "routes": [{"name": "some", "services": services, "to": ["chat"]}]})

    route(["blog"])
    lab.trio(c)
    lab.monitor(c, "shop", "http", Site(lab, rules="return 503;").url)
    wait_for(c.alerts, "the alert", 40)
    case = c.alerts()[0]["case"]
    commands = {("alert", "show", case): "nobody is notified", ("explain", case): "nobody is notified", ("status",): "1 of them with no channel"}
    for command, words in commands.items():
        output = lab.cli(c, *command).stdout
        check(words in output, f"{command}: {output}")

    route([])
    equal(chat.wait("the alert", 40, type="alert.opened").alert["case"], case, "the alert that the changed route sends")
    for command, words in commands.items():
        output = lab.cli(c, *command).stdout
        check(words not in output, f"{command}: {output}")
