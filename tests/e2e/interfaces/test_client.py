# SPDX-License-Identifier: MIT
"""A client that is generated from openapi.json, as somebody else's program would have one."""
import json
import os
import shutil
import subprocess

from kit.manual import blocks
from lab import ROOT, Coordinator, Failure, Lab, check, equal, free_port, write
from needs import needs

SOURCES = os.path.join(ROOT, "tests/e2e/npm/client")
PACKAGES = os.path.join(ROOT, "build/client/node_modules")


def run(lab: Lab, folder: str, *argv: str, env: dict[str, str] | None = None) -> str:
    """Runs a program of the packages, or node: what it printed."""
    path = f"{PACKAGES}/.bin:{os.environ['PATH']}"
    done = subprocess.run(argv, cwd=folder, env={**lab.env, "PATH": path, **(env or {})}, capture_output=True, text=True, timeout=300)
    check(done.returncode == 0, f"{' '.join(argv[:2])} ends with {done.returncode}:\n{done.stdout[-4000:]}{done.stderr[-4000:]}")
    return done.stdout + done.stderr


def generate(lab: Lab, coordinator: Coordinator) -> str:
    """The client's folder, with types made from what COORDINATOR says of itself."""
    folder = lab.file("client")
    shutil.copytree(SOURCES, folder)
    os.symlink(PACKAGES, os.path.join(folder, "node_modules"))
    write(os.path.join(folder, "openapi.json"), coordinator.api.get("/api/v1/openapi.json", key=None).body.decode())
    said = run(lab, folder, "openapi-typescript", "openapi.json", "--redocly", "redocly.yaml", "--default-non-nullable=false", "-o", "quorate.d.ts")
    check("⚠" not in said and "✘" not in said, f"the generator finds fault with openapi.json:\n{said}")
    return folder


@needs("client", seconds=15)
def test_client(lab: Lab) -> None:
    """A generated client, the manual's example too, compiles strictly; it registers, lists, explains, acknowledges and removes."""
    if not os.path.isdir(PACKAGES):
        raise Failure("build/client is missing: run make build/client/.done")
    coordinator = lab.coordinator().start()
    folder = generate(lab, coordinator)
    example = [text for _, language, text in blocks("docs/remote.md") if language == "ts"]
    equal(len(example), 1, "programs in docs/remote.md")
    write(os.path.join(folder, "example.ts"), example[0])
    run(lab, folder, "tsc")
    lab.trio(coordinator)
    lab.wait_settled(coordinator)
    said = run(lab, folder, "node", "out/program.js", f"http://127.0.0.1:{coordinator.port}", f"127.0.0.1:{free_port()}",
               env={"QUORATE_API_KEY": coordinator.api.key})
    found = json.loads(said)
    check("DOWN" in found.pop("sentence"), said)
    equal(found, {"found": [True], "said": ["tcp.refused"] * 3, "state": "acknowledged", "comments": ["seen by a program"], "removed": 204, "gone": 404},
          "what the program saw")
