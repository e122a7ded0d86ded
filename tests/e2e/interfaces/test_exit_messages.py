# SPDX-License-Identifier: MIT
"""A program that exits with an error says why."""
import contextlib
import os
import re
import sqlite3
import subprocess

from lab import BUILD, ROOT, Lab, check, equal, read, wait_for
from needs import needs


@needs("slow", seconds=10)
def test_exit_message_for_damaged_row(lab: Lab) -> None:
    """With a damaged object of any kind, the coordinator either starts, or names the object."""
    c = lab.coordinator().start(60)
    c.stop()
    kinds = re.findall(r"^\t(STORE_\w+),", read(f"{ROOT}/coordinator/store/store.h").partition("STORE_KIND_COUNT")[0], re.M)
    refused = set()
    for number, kind in enumerate(kinds):
        with contextlib.closing(sqlite3.connect(f"{c.dir}/store/state.db")) as db, db:
            db.execute("DELETE FROM object WHERE name = 'damaged'")
            db.execute("INSERT INTO object VALUES(?, ?, 'damaged', zeroblob(80))", (number, b"\x77" * 16))
        path = lab.file(kind)
        with open(path, "w") as log, subprocess.Popen(c.argv, env=c.env, stderr=log) as process:
            try:
                wait_for(lambda: process.poll() is not None or "coordinator.started" in read(path), f"the start with {kind}", 60)
            finally:
                process.terminate()
        if process.returncode != 0:
            refused.add(kind)
            equal(process.returncode, 1, f"the exit status with {kind}: {read(path)}")
            check(f"level=error msg=store.object_damaged kind={number} id=77777777-" in read(path), f"the log with {kind}: {read(path)}")
    equal({"STORE_MONITOR", "STORE_RECEIVERS", "STORE_JOB"} - refused, set(), "essential kinds without which it starts")


@needs(seconds=2)
def test_exit_message_for_full_output(lab: Lab) -> None:
    """Short output fails when it is flushed at the end, and long output earlier."""
    for program, *argv in (("quorate", "--version"), ("quorate", "monitor", "add", "--help"), ("quorate-browser", "--version")):
        with open("/dev/full", "w") as full:
            done = subprocess.run([os.path.join(BUILD, program), *argv], env=lab.env, stdout=full, stderr=subprocess.PIPE, text=True, timeout=60)
        equal(done.returncode, 1, f"the exit status of {program} {argv}")
        check(done.stderr.startswith(f"{program}: cannot write to standard output"), f"the error of {program} {argv}: {done.stderr!r}")
