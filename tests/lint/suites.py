# SPDX-License-Identifier: MIT
"""usage: suites.py [DIRECTORY]   fails if `make check-all` leaves out a suite, or an end-to-end test that is in no set.

Every phony target counts as a suite unless it is listed here, so a new one cannot be forgotten.
"""
import os
import pathlib
import re
import subprocess
import sys

NOT_SUITES = {
    "help", "demo", "demo-run", "deps", "ci-deps", "install", "install-system", "uninstall", "clean", "format", "pages", "release", "web-dev",
    "coverage",  # repeats the suites of CI
    "check-slow",  # with FULL=1, check-e2e and check-services have its tests
    "http3-libraries",  # unpacks what the need "http3" names
    "manual",  # builds the site that the test manual_site reads
    "mutants",  # builds the programs of cluster-mutants
    "web-check",  # `make lint` runs the same script
    "planner",  # `make sim` runs the same program
    # These measure, and judge nothing. The test of bench-detect is in the set `long`.
    "bench", "bench-checks", "bench-coordinator", "bench-changes", "bench-dashboard", "bench-unusual", "bench-replay", "bench-outages", "bench-arena",
    "bench-capacity", "bench-interfaces", "bench-learning", "bench-healthy", "bench-detect", "bench-years", "bench-years-history",
}
NOT_TESTS = {"write_open_alerts"}  # writes a sample
# A recipe starts other targets on these lines, and end-to-end tests also in the script of `make packages`.
STARTS = re.compile(r"\$\(MAKE\) |\$\(call (suite|beside_e2e),|e2e/run\.py")


def words(text: str) -> set[str]:
    return set(re.findall(r"[\w-]+", text))


def rules(database: str) -> dict[str, set[str]]:
    """For each target in the output of `make --print-data-base`, the words of its prerequisites and of the commands that start something."""
    variables = dict(re.findall(r"^(\w+) := (.*)$", database, re.M))
    found: dict[str, set[str]] = {}
    for target, prerequisites, rest in re.findall(r"^([\w.-]+):(?!=)(.*)\n((?:[#\t].*\n)*)", database.replace("\\\n", " "), re.M):
        commands = " ".join(line for line in rest.splitlines() if line[0] == "\t" and STARTS.search(line))
        expanded = re.sub(r"\$\((\w+)\)", lambda name: variables.get(name[1], ""), commands)
        found[target] = found.get(target, set()) | set(prerequisites.split()) | words(expanded)
    return found


def reached(starts: dict[str, set[str]], goals: set[str]) -> set[str]:
    while more := set().union(*(starts.get(goal, set()) for goal in goals)) - goals:
        goals = goals | more
    return goals


def main() -> int:
    os.chdir(sys.argv[1] if sys.argv[1:] else pathlib.Path(__file__).parents[2])
    # The variables of a calling make, such as PART, would narrow what it runs.
    database = subprocess.run(["make", "--dry-run", "--print-data-base", "--no-builtin-rules", "help"], env={"PATH": os.environ["PATH"]},
                              check=True, capture_output=True, text=True).stdout
    starts = rules(database)
    run = reached(starts, {"check-all"})
    named = run | words(pathlib.Path("tests/systems/packages.sh").read_text())
    tests = {name for file in pathlib.Path("tests/e2e").rglob("test_*.py")
             for name in re.findall(r'^@needs\(.*"by_name".*\ndef test_(\w+)', file.read_text(), re.M)}
    suites = starts[".PHONY"] - NOT_SUITES - {"FORCE"}
    faults = [f"nothing runs `make {name}`: add it to check-all in tests/tests.mk, or to NOT_SUITES in tests/lint/suites.py" for name in suites - run]
    faults += [f"no target that check-all runs names the end-to-end test {name}" for name in tests - NOT_TESTS - named]
    print(*sorted(faults), sep="\n", end="\n" if faults else "")
    return bool(faults)


if __name__ == "__main__":
    sys.exit(main())
