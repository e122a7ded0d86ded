# SPDX-License-Identifier: MIT
"""quorate-browser without systemd. As under its units, each connection to the socket starts it as a user without privileges, with
only loopback and an empty /tmp. Chromium has its sandbox. Tests declare @needs("netns", "root", "chromium")."""
import os
import signal

from lab import BUILD, Child, Lab, wait_for

# The program is copied, because other users may not be able to read the build folder.
INSTANCE = """
exec 3<"$0" && ip link set lo up && mount -t tmpfs -o mode=1777 tmpfs /tmp && install /dev/fd/3 /tmp/quorate-browser && cd /tmp &&
exec setpriv --reuid=nobody --regid=nogroup --clear-groups --no-new-privs env -i PATH="$PATH" HOME=/tmp "$@" /tmp/quorate-browser 3<&-
"""


class BrowserSocket(Child):
    """`path` is the browser_socket of probes. Several probes may share it. ISOLATED=False leaves the browser in the test's network."""

    ends = (0, -signal.SIGTERM)

    def __init__(self, lab: Lab, name: str = "browser", isolated: bool = True, path: str | None = None) -> None:
        lab.declares("chromium")
        self.path = lab.file(name + ".socket")
        unshare = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", *(["--net"] if isolated else [])]
        super().__init__(lab, name, ["systemd-socket-activate", "--seqpacket", "--accept", "--inetd", "--listen", self.path, *unshare,
                                     "sh", "-c", INSTANCE, os.path.join(BUILD, "quorate-browser"), *([f"PATH={path}"] if path else [])])
        lab.closers.append(self._look_for_reports)
        self.start()
        wait_for(lambda: "Listening on" in self.text(), "the socket of the browser", asserts=False)

    def _look_for_reports(self) -> None:
        """The instances cannot write to the folder of the sanitizers' reports."""
        if "Sanitizer" in self.text() or "runtime error" in self.text():
            os.link(self.log, self.lab.file("sanitizer", self.name))
