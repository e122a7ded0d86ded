# SPDX-License-Identifier: MIT
"""Messages about the channels of coordinator.yml."""
from lab import Lab, check, read
from needs import needs
from peers import Receiver


@needs(seconds=2)
def test_configured_channel_mistakes(lab: Lab) -> None:
    """An unknown organization is a warning until it exists, and commands that cannot change the channel name the file."""
    c = lab.coordinator(channels=[{"name": "chat", "slack": Receiver(lab).url, "organizations": ["default", "acme"]}]).start()
    for text in read(c.log), lab.cli(c, "status").stdout:
        check("chat: unknown organization 'acme'" in text, text)
    lab.cli(c, "org", "add", "acme")
    check("unknown organization" not in lab.cli(c, "status").stdout, "the warning has ended")
    for command, error in ("set chat digest=5m", "in coordinator.yml"), ("remove chat", "in coordinator.yml"), ("remove other", "has no channel"):
        check(error in lab.cli(c, "channel", *command.split()).stderr, command)
