# SPDX-License-Identifier: MIT
"""WebSocket checks of a server made with python3-websockets, by itself and behind nginx with TLS."""
from __future__ import annotations

import re
import signal
import sys

from kit.checks import Checks
from kit.targets import UPGRADE, WEBSOCKET_LIBRARY, WEBSOCKET_SERVER
from lab import Child, Lab, equal, free_port, wait_for
from needs import needs
from peers import Nginx, certificates, port_open, server


@needs("peers", seconds=4)
def test_websocket(lab: Lab) -> None:
    """The handshake alone, a message after a greeting, one that does not come; TLS; and a page that is no WebSocket. The server sees a proper end."""
    port, secured = free_port(), free_port()
    talker = Child(lab, "talker", [sys.executable, "-c", WEBSOCKET_SERVER, str(port)], env={"PYTHONPATH": WEBSOCKET_LIBRARY}).start()
    talker.ends = (0, -signal.SIGTERM)
    wait_for(lambda: port_open("127.0.0.1", port), "the server to listen")
    _, cert, key = certificates(lab)
    Nginx(lab, "nginx", [server(f"127.0.0.1:{secured}", f'location / {{ return 200 "a shop"; }} location /chat {{ proxy_pass http://127.0.0.1:{port}; {UPGRADE} }}',
                                (cert, key))]).start(("127.0.0.1", secured))
    c = Checks(lab, allow=["127.0.0.0/8"])

    r, = c.result("websocket", f"ws://127.0.0.1:{port}/", status=0)
    equal((r["reason"], r["status"]), ("ok", 101), "the handshake")
    r, = c.result("websocket", f"ws://127.0.0.1:{port}/", "--send", "hello", "--body-contains", "you said hello", status=0)
    equal(r["reason"], "ok", "an answer")
    r, = c.result("websocket", f"ws://127.0.0.1:{port}/", "--send", "ping me", "--body-contains", "you said ping me", status=0)
    equal(r["reason"], "ok", "an answer after two pings")
    r, = c.result("websocket", f"ws://127.0.0.1:{port}/", "--send", "hello", "--body-contains", "goodbye", "--timeout", "500ms", status=2)
    equal(r["reason"], "content.timeout", "an answer that does not come")
    r, = c.result("websocket", f"wss://localhost:{secured}/chat", "--body-contains", "welcome", status=0)
    equal((r["reason"], r["certificate"]["days"]), ("ok", 89), "behind nginx")
    r, = c.result(f"wss://localhost:{secured}/", status=2)
    equal((r["type"], r["reason"]), ("websocket", "websocket.refused"), "a page")
    ends = wait_for(lambda: len(found := re.findall(r"closed with (\d+)", talker.text())) == 5 and found, "the server to see five ends")
    equal(sorted(ends), ["1000", "1000", "1000", "1000", "1006"], "how the server saw them: only the check that timed out says no goodbye")
    copied = ["Upgrade: websocket", "Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==", "Sec-WebSocket-Extensions: permessage-deflate"]
    c.result("websocket", f"ws://127.0.0.1:{port}/", "--body-contains", "welcome", *(word for line in copied for word in ("--header", line)), status=0)
    r, = c.result("websocket", f"ws://127.0.0.1:{port}/", "--send", "hello", "--body-not-contains", "welcome", status=2)
    equal(r["reason"], "content.unwanted", "a forbidden message before a harmless one")
