# SPDX-License-Identifier: MIT
"""The example inventory of the Ansible collection, as the programs read it."""
import json
import os
import re
import subprocess

import yaml

from lab import BUILD, ROOT, Lab, check, equal, read, write
from needs import needs


@needs()
def test_example_anchors(lab: Lab) -> None:
    """The example inventory has no active anchors. Uncommented, they are valid, and --check-config warns of the placeholders."""
    text = read(os.path.join(ROOT, "ansible/example/inventory.yml"))
    check("anchors" not in json.dumps(yaml.safe_load(text)), "no anchors are active")
    regions = yaml.safe_load(re.sub(r"(?m)^( {12})# ", r"\1", text))["all"]["children"]["quorate_probes"]["children"]
    equal(len(regions), 3, "the regions of the example")
    for name, region in regions.items():
        conf = write(lab.file(name + ".yml"), json.dumps({"state_dir": lab.dir, **region["vars"]["quorate_probe_settings"]}))
        check(len(json.loads(read(conf))["anchors"]) >= 3, f"{name}: three anchors")
        done = subprocess.run([os.path.join(BUILD, "quorate-probe"), "-c", conf, "--wait", "--check-config"], env=lab.env, capture_output=True, text=True, timeout=20)
        equal(done.returncode, 0, f"{name}: the probe reads its configuration")
        warned = re.findall(r"warning: anchors\[(\d)\]: '\S+' is reserved for documentation", done.stderr)
        equal(warned, ["2"] if name == "office" else ["0", "1", "2"], f"{name}: the placeholders in {done.stderr!r}")
