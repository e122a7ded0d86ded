# SPDX-License-Identifier: MIT
"""usage: order.py FOLDER     Sorts the list of files of the unpacked collection in FOLDER. ansible-galaxy writes it in the order in
which the disk has the files, which differs from machine to machine."""
import hashlib
import json
import os
import sys


def main(folder: str) -> None:
    """The manifest has the checksum of the list, and gets the new one."""
    list_path, manifest_path = os.path.join(folder, "FILES.json"), os.path.join(folder, "MANIFEST.json")
    with open(list_path, encoding="utf-8") as file:
        listed = json.load(file)
    listed["files"].sort(key=lambda entry: entry["name"])
    text = json.dumps(listed, indent=1)
    with open(list_path, "w", encoding="utf-8") as file:
        file.write(text)
    with open(manifest_path, encoding="utf-8") as file:
        manifest = json.load(file)
    manifest["file_manifest_file"]["chksum_sha256"] = hashlib.sha256(text.encode()).hexdigest()
    with open(manifest_path, "w", encoding="utf-8") as file:
        json.dump(manifest, file, indent=1)


main(sys.argv[1])
