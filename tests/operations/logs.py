# SPDX-License-Identifier: MIT
"""Finds crashes, sanitizer reports and rejected writes in the output of a program."""
import re

from .world import Finding

REPORT = re.compile(r"(?:ERROR|WARNING): (\w+Sanitizer: (?:detected memory leaks|data race|[\w-]+))|(runtime error): ")
OWN_FRAME = re.compile(r"#\d+ (?:0x\w+ in )?(\w+) \S*(?:coordinator|probe|cli|tests)/")


def judge_log(text: str) -> None:
    if (at := text.find("store.refused")) != -1:
        raise Finding("the store rejected a write", text[max(0, at - 1500):at + 300])
    if report := REPORT.search(text):
        functions = OWN_FRAME.findall(text, report.end())[:2]
        raise Finding(f"{report[1] or report[2]} in {' < '.join(functions)}", text[max(0, report.start() - 500):report.end() + 6000].partition("Shadow bytes")[0])


def judge_exit(name: str, status: int, accepted: tuple[int, ...], text: str) -> None:
    judge_log(text)
    if status not in accepted:
        raise Finding(f"{name} exited with status {status}", text[-1500:])
