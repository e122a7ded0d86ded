# SPDX-License-Identifier: MIT
"""Texts that an organization has written for its own channels."""
from kit.commands import said
from lab import Lab, check, equal, wait_for, write
from needs import needs
from peers import Receiver, Site

FILE = """
organization: acme
channels:
  - name: chat
    slack: {secret: acme/chat}
    text: |
      {{#opened}}{{monitor}} does not work. {{url}}{{by}}
      Reason: {{reason}}{{/opened}}
      {{#closed}}{{monitor}} works again.{{/closed}}
"""


@needs("virtual")
def test_templates(lab: Lab) -> None:
    """A channel of an organization sends its template, in which names stay texts and nothing internal stands; a mistake is refused with
    its place, and a preview shows the same text."""
    chat, site = Receiver(lab, "chat"), Site(lab)
    c = lab.coordinator(channels=[], receivers={"allow": ["127.0.0.1/32"], "ports": [chat.port]}).start()
    said(lab, c, "secret", "set", "acme/chat", given=lab.secret(chat.url) + "\n")
    path = lab.file("acme.yml")
    write(path, FILE.replace("{{reason}}", "{{raeson}}"))
    refused = said(lab, c, "apply", "-f", path, code=1)
    check("line 2, column 9: 'raeson' is not a known name, did you mean 'reason'?" in " ".join(refused.split()), refused)
    write(path, FILE)
    said(lab, c, "apply", "-f", path)
    lab.trio(c)
    shop = lab.monitor(c, "shop <!channel>", "http", site.url, organization="acme")
    lab.wait_state(c, shop, "up")
    lab.wait_settled(c)
    site.down()
    text = wait_for(lambda: chat.deliveries and chat.deliveries[0].json["text"], "the message", 60)
    equal(text, "shop &lt;!channel&gt; does not work. \nReason: the connection was refused", "the message")
    case = c.alerts(kind="down")[0]["case"]
    shown = said(lab, c, "template", "preview", "--case", case, "--channel", "acme/chat")
    check("shop <!channel> does not work. \nReason: " in shown, shown)
    write(lab.file("other"), "{{kind}} {{label.x}}{{severity}}")
    shown = said(lab, c, "template", "preview", "--case", case, "--text", lab.file("other"), "--subject", "{{case}}", "--lang", "ja")
    check(f"Subject: {case}" in shown and "停止 重大" in shown, shown)
    check("line 1, column 1" in said(lab, c, "template", "preview", "--case", case, "--subject", "{{x", code=1), "a mistake")
    said(lab, c, "template", "preview", code=2)
