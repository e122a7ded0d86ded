# SPDX-License-Identifier: MIT
"""A host with a real Docker: the system of tests/systems/dockertree.sh, booted in user-mode Linux at the end of a wire in the test's network.

Its disk is copy-on-write, so each start is fresh. It reaches nothing but the test's own servers, and no registry of images.
"""
import os
import signal
import subprocess

from kit.hosts import ssh_keys
from lab import ROOT, Child, Lab, check, read, wait_for, write
from peers import run

FOLDER = os.path.join(ROOT, "build/docker")
WIRE, NEAR, FAR, NEAR6, FAR6 = "docker", "10.79.0.1", "10.79.0.2", "2001:db8:79::1", "2001:db8:79::2"
SLOW_S = 900  # each system call of the guest costs several of this machine, so a container takes seconds to start

INIT = f"""set -e
export PATH=/usr/sbin:/usr/bin
mount -t sysfs sys /sys
mount -t cgroup2 cgroup /sys/fs/cgroup
mount -t tmpfs run /run
mkdir -p /dev/pts /dev/shm /run/sshd
mount -t devpts pts /dev/pts
mount -t tmpfs shm /dev/shm
ln -s /proc/self/fd /dev/fd
ln -s /proc/self/fd/0 /dev/stdin
mount --make-rshared /
hostname docker
echo 127.0.0.1 localhost docker >/etc/hosts
echo nameserver {NEAR} >/etc/resolv.conf
modprobe -a ipv6 ip6_tables ip6table_nat ip6table_filter
ip link set lo up
ip link set vec0 up
ip address add {FAR}/24 dev vec0
ip address add {FAR6}/64 dev vec0 nodad
ip route add default via {NEAR}
ip route add default via {NEAR6}
install -D -m 644 /mnt/ssh-user.pub /home/admin/.ssh/authorized_keys
install -m 600 /mnt/ssh-host /etc/ssh/key
mkdir -p /etc/docker
echo '{{"experimental": true, "ip6tables": true}}' >/etc/docker/daemon.json
containerd --log-level warn &
dockerd --log-level warn --containerd /run/containerd/containerd.sock &
exec tini -- /usr/sbin/sshd -D -e -h /etc/ssh/key -o UsePAM=no -o LogLevel=ERROR
"""


class DockerHost(Child):
    """Its user `admin` may use Docker and sudo. It has the folder SHARED of this machine as /mnt."""

    ends = (-signal.SIGKILL,)

    def __init__(self, lab: Lab) -> None:
        self.shared = lab.file("shared")
        os.makedirs(self.shared)
        key, known_hosts = ssh_keys(lab)
        for name in ("ssh-user.pub", "ssh-host"):
            write(os.path.join(self.shared, name), read(lab.file(name)), 0o600)
        write(os.path.join(self.shared, "init"), INIT)
        self.ssh = ["ssh", "-F", "/dev/null", "-i", key, "-o", f"UserKnownHostsFile={known_hosts}", "-o", "BatchMode=yes", "-S", lab.file("ssh"), f"admin@{FAR}"]
        run("ip", "tuntap", "add", WIRE, "mode", "tap")
        run("ip", "address", "add", NEAR + "/24", "dev", WIRE)
        run("ip", "address", "add", NEAR6 + "/64", "dev", WIRE, "nodad")
        run("ip", "link", "set", WIRE, "up")
        # The kernel is a program for the C library of the guest, so it runs in the guest's tree.
        tree = os.path.join(FOLDER, "tree")
        for source, target in (("/dev", "dev"), ("/proc", "proc"), (lab.dir, "mnt"), (FOLDER, "media")):
            run("mount", "--bind", source, os.path.join(tree, target))
        run("mount", "-t", "tmpfs", "tmpfs", os.path.join(tree, "tmp"))  # for the guest's memory
        super().__init__(lab, "docker-host", [
            "chroot", tree, "linux.uml", "mem=2G", "ubd0=/tmp/disk,/media/disk", "root=/dev/ubda", "rootflags=noinit_itable", "rw", "uml_dir=/tmp", "con=null", "con0=null,fd:1", "quiet",
            f"vec0:transport=tap,ifname={WIRE},mac=02:00:00:00:00:02", "init=/bin/sh", "--", "-c",
            '"mount -t proc proc /proc; mount -t hostfs host /media; mount --bind /media/mnt/shared /mnt; . /mnt/init"'], env={"TMPDIR": "/tmp", "HOME": "/tmp"})

    def boot(self) -> "DockerHost":
        """Also forwards port 7443 of this machine to that of the guest's loopback."""
        self.start()
        wait_for(lambda: not self.alive() or self.run("docker version").returncode == 0, "Docker in the guest", SLOW_S, asserts=False)
        check(self.alive(), f"the guest has ended: {self.text()[-3000:]}")
        tunnel = Child(self.lab, "ssh", [*self.ssh, "-M", "-N", "-o", "LogLevel=QUIET", "-L", "7443:127.0.0.1:7443"]).start()
        tunnel.ends = (0, 255, -signal.SIGTERM)
        return self

    def run(self, script: str, typed: str = "") -> "subprocess.CompletedProcess[str]":
        return subprocess.run([*self.ssh, "set -eo pipefail\n" + script], input=typed, capture_output=True, text=True, timeout=SLOW_S)

    def sh(self, script: str, typed: str = "") -> str:
        """Runs SCRIPT up to the first command that fails, and returns its output. TYPED is its standard input."""
        done = self.run(script, typed)
        with open(self.lab.file("log", "commands.log"), "a") as log:
            log.write(f"$ {script}\n{done.stdout}{done.stderr}\n")
        check(done.returncode == 0, f"{script}\nends with {done.returncode}: {done.stdout[-2000:]}{done.stderr[-2000:]}")
        return done.stdout

    def stop(self, timeout: float = 5.0) -> int:
        """Nothing in the guest is worth a shutdown. Its kernel has a process of this machine for each of its own."""
        if self.alive():
            os.killpg(self.pid, signal.SIGKILL)
        return int(self.process.wait())
