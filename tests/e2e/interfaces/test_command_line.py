# SPDX-License-Identifier: MIT
"""The command line as a user meets it: output formats, --watch, completion in real shells, and a forgotten sudo."""
import json
import os
import pty
import select
import shutil
import subprocess

import yaml

from kit.commands import QUORATE, must
from kit.reader import Machine
from lab import BUILD, ROOT, Child, Lab, check, equal, free_port, wait_for, write
from needs import needs


class Yaml12(yaml.SafeLoader):
    """PyYAML reads YAML 1.1, which has a type for timestamps. In YAML 1.2 they are strings."""


Yaml12.add_constructor("tag:yaml.org,2002:timestamp", Yaml12.construct_yaml_str)


@needs(check=True, seconds=4)
def test_cli_output(lab: Lab) -> None:
    """-o yaml is the document of -o json; repeated filters all count; version works with and without a coordinator."""
    c = lab.coordinator().start()
    lab.regions(c)
    for name, *labels in (("a", "x=1"), ("b", "x=1", "y=2"), ("no", "y=2")):
        must(lab, c, "monitor", "add", name, "--tcp", "127.0.0.1:9", "--paused", "--service", name, *(f"--label={label}" for label in labels))
    for argv in (("monitor", "list"), ("region", "list"), ("audit",), ("export",), ("version",)):
        equal(yaml.load(must(lab, c, *argv, "-o", "yaml"), Yaml12), json.loads(must(lab, c, *argv, "-o", "json")), f"{argv} in YAML and JSON")
    for options, names in ((("--label=x=1", "--label=y"), ["b"]), (("--service=a", "--service=no"), ["a", "no"]),
                           (("--service=a", "--service=no", "--label=y=2"), ["no"])):
        equal(sorted(m["name"] for m in json.loads(must(lab, c, "monitor", "list", "-o", "json", *options))["items"]), names, f"monitors of {options}")
    version = c.status()["version"]
    equal(must(lab, c, "version").split(), ["client", version, "coordinator", version], "the versions")
    equal(must(lab, c, "version", "--url", f"http://127.0.0.1:{free_port()}").split(), ["client", version], "the version without a coordinator")


@needs("virtual")
def test_cli_watch(lab: Lab) -> None:
    """--watch prints a list once for each change, and survives a restart of the coordinator."""
    c = lab.coordinator().start()
    watch = Child(lab, "watch", [QUORATE, "region", "list", "--watch=1"], env={"QUORATE_URL": f"http://127.0.0.1:{c.port}", "QUORATE_API_KEY": c.api.key})
    watch.start()
    wait_for(lambda: "No region" in watch.text(), "the empty list")
    must(lab, c, "region", "add", "tokyo")
    wait_for(lambda: "tokyo" in watch.text(), "the new region")
    c.stop()
    wait_for(lambda: "quorate: " in watch.text(), "the error")
    c.start()
    must(lab, c, "region", "add", "osaka")
    wait_for(lambda: "osaka" in watch.text(), "the region after the restart")
    equal(watch.text().count("No region"), 1, "outputs of the empty list")
    watch.kill()


@needs(seconds=2)
def test_unused_options_of_daemons(lab: Lab) -> None:
    """quorate-probe and quorate-coordinator warn about options that have no effect, and keep usage errors short."""
    probe = write(lab.file("probe.yml"), json.dumps({"state_dir": lab.dir, "allow": ["127.0.0.0/8"]}))
    conf = write(lab.file("coordinator.yml"), json.dumps({"state_dir": lab.file("state")}))
    tcp = f"quorate-probe check -c {probe} tcp 127.0.0.1:{free_port()}"

    def errors(line):
        program, *argv = line.split()
        return subprocess.run([os.path.join(BUILD, program), *argv], env=lab.env, input="", capture_output=True, text=True, timeout=60).stderr

    for line, option in ((f"{tcp} --timeout 2s --timeout 3s", "--timeout"), (f"{tcp} --interval 2s", "--interval"), (f"{tcp} -q", "-q"),
                         (f"{tcp} --explain --concurrency 2", "--concurrency"), (f"{tcp} -o ndjson --details", "--details"),
                         (f"quorate-probe join -c {probe} --wait", "--wait"), (f"quorate-probe --check-config -c none -c {probe}", "--config"),
                         (f"quorate-coordinator --check-config -c none -c {conf}", "--config"),
                         (f"quorate-coordinator --check-config -c {conf} --new-admin-key", "--new-admin-key"),
                         (f"quorate-coordinator check -c {conf} --keep 3 {lab.file('none')}", "--keep"),
                         (f"quorate-coordinator backup -c {conf} --replace {lab.file('backup')}", "--replace")):
        said = errors(line)
        check(f"warning: {option} " in said and "no effect" in said, f"{line}: {said}")
    equal(errors(f"{tcp} --timeout 2s --count 2 --interval 100ms -z"), "", "warnings for options that take effect")
    for line in ("quorate-probe --zzz", "quorate-probe zzz", "quorate-coordinator zzz", "quorate-coordinator backup"):
        equal(len(errors(line).splitlines()), 2, f"lines of {line}")
    check("'rollback' must come before the options" in errors(f"quorate-coordinator -c {conf} rollback"), "a command after an option")


# What is typed, and the line after completion.
COMPLETIONS = (
    ("moni\t", "monitor"),
    ("monitor pau\t", "monitor pause"),
    ("-o json status-p\tnot\t", "-o json status-page notice"),
    ("help maint\tsta\t", "help maintenance start"),
    ("monitor add shop --external\t", "monitor add shop --external-id"),
    ("monitor add shop --family ipv6 --transport tc\t", "monitor add shop --family ipv6 --transport tcp"),
    ("status -o y\t", "status -o yaml"),
    ("status --output=y\t", "status --output=yaml"),
    ("alert list --wat\t", "alert list --watch"),
    ("apply -f uniq\t", "apply -f unique.yml"),
    ("apply --file=uniq\t", "apply --file=unique.yml"),
    ("monitor show uniq\t", "monitor show uniq"),
)
# The shell, the file that `make install` writes, and the start-up file that enables completion.
SHELLS = (
    ("bash", "share/bash-completion/completions/quorate", ".bashrc", ". /usr/share/bash-completion/bash_completion\nPS1='ready> '\n"),
    ("zsh", "share/zsh/site-functions/_quorate", ".zshrc",
     "fpath=(~/share/zsh/site-functions $fpath)\nautoload compinit\ncompinit -u\nbindkey -e\nPS1='ready> '\n"),
    ("fish", "share/fish/vendor_completions.d/quorate.fish", ".config/fish/config.fish",
     "set fish_autosuggestion_enabled 0\nfunction fish_prompt; printf 'ready> '; end\n"),
)


def complete_in(lab, shell, home):
    """Types COMPLETIONS into SHELL on a terminal. Each line is then echoed into a file instead of being run."""
    terminal, other = pty.openpty()
    env = {**lab.env, "HOME": home, "TERM": "xterm", "XDG_DATA_DIRS": home + "/share", "PATH": BUILD + ":" + lab.env["PATH"]}
    process = subprocess.Popen(["setsid", "--ctty", shell, "-i"], stdin=other, stdout=other, stderr=other, cwd=home, env=env)
    screen, lines = bytearray(), []

    def has_prompt_after(text):
        while select.select([terminal], [], [], 0)[0]:
            screen.extend(os.read(terminal, 65536))
        return text in screen and b"ready> " in screen.rpartition(text)[2]

    try:
        wait_for(lambda: has_prompt_after(b"started"), f"the prompt of {shell}")
        for i, (typed, _) in enumerate(COMPLETIONS):
            os.write(terminal, f"quorate {typed}\x01echo \x05 >line; printf 'done%s.' {i}\r".encode())
            wait_for(lambda: has_prompt_after(f"done{i}.".encode()), f"{shell}: {typed!r}")
            with open(home + "/line") as line:
                lines.append(line.read().strip().removeprefix("quorate "))
    finally:
        process.kill()
        process.wait()
        os.close(terminal)
        os.close(other)
    return lines


@needs("slow", seconds=10)
def test_cli_completion(lab: Lab) -> None:
    """Bash, zsh and fish load the installed files, and complete commands, options, values and file names."""
    for shell, installed, start_up, text in SHELLS:
        home = lab.file(shell)
        for path in (installed, start_up, ".local/share/fish/generated_completions/"):  # without the last, fish parses all man pages
            os.makedirs(os.path.dirname(os.path.join(home, path)), exist_ok=True)
        shutil.copy(os.path.join(ROOT, "packaging/completion/quorate." + shell), os.path.join(home, installed))
        write(os.path.join(home, start_up), text + "echo started\n")
        write(home + "/unique.yml", "")
        equal(complete_in(lab, shell, home), [line for _, line in COMPLETIONS], f"the lines in {shell}")


@needs("netns", "root", "peers", seconds=4)
def test_cli_without_sudo(lab: Lab) -> None:
    """On the coordinator's machine, a user who may not use its socket is pointed to sudo and login."""
    m = Machine(lab).start()
    said = m.sh("! setpriv --reuid nobody --clear-groups env HOME=/nonexistent quorate status 2>&1", "status without sudo")
    equal(said, "quorate: no permission to use /run/quorate-coordinator/api.sock; run this command with sudo, or use 'quorate login'\n", "the message")
