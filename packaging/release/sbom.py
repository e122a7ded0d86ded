# SPDX-License-Identifier: MIT
"""usage: sbom.py VERSION FILE…     Prints the bill of materials of these Debian packages, static programs and container images, in the form of SPDX 2.3.

The libraries are Debian's own packages, and Debian updates them: the list names each with the versions that are accepted. Only the
macros of uthash are compiled into the programs, and the dashboard's npm packages into the coordinator. A static program contains the
libraries that packaging/static/linked.py has recorded, and an image the packages that its var/lib/dpkg/status.d lists."""
import datetime
import email
import hashlib
import json
import os
import platform
import re
import subprocess
import sys
import tarfile
import urllib.parse
import uuid
from typing import IO, Any

NOT_KNOWN = {"downloadLocation": "NOASSERTION", "licenseConcluded": "NOASSERTION", "licenseDeclared": "NOASSERTION", "copyrightText": "NOASSERTION"}
# The probes with HTTP/3 are built from Debian 13, and all else from this machine's release. Scanners find no vulnerability unless they know it:
# Grype reads it from each purl, and Trivy from the package whose identifier begins like this one's. A document can therefore have only one.
HTTP3 = {os.path.basename(path).startswith("quorate-probe-http3-") for path in sys.argv[2:]}
if len(HTTP3) > 1:
    sys.exit("sbom.py: the probes with HTTP/3 need a document of their own")
NAME = "quorate-probe-http3" if any(HTTP3) else "quorate"
RELEASE = "13" if any(HTTP3) else platform.freedesktop_os_release()["VERSION_ID"]
SYSTEM = {"SPDXID": "SPDXRef-OperatingSystem-debian", "name": "debian", "versionInfo": RELEASE, "primaryPackagePurpose": "OPERATING-SYSTEM",
          "filesAnalyzed": False, "supplier": "Organization: Debian", **NOT_KNOWN}


def output(*argv: str) -> str:
    return subprocess.run(argv, check=True, capture_output=True, text=True).stdout.strip()


def identifier(*words: str) -> str:
    return "SPDXRef-" + re.sub(r"[^A-Za-z0-9.-]", "-", "-".join(words))


def member(archive: tarfile.TarFile, name: str | tarfile.TarInfo) -> IO[bytes]:
    return archive.extractfile(name) or sys.exit(f"sbom.py: {name} is not a file")


def checksums(path: str) -> list[dict[str, str]]:
    with open(path, "rb") as file:
        return [{"algorithm": "SHA256", "checksumValue": hashlib.sha256(file.read()).hexdigest()}]


def own(path: str) -> dict[str, Any]:
    """The entry of one of our packages."""
    name, version, architecture, maintainer = (output("dpkg-deb", "-f", path, field) for field in ("Package", "Version", "Architecture", "Maintainer"))
    return {"SPDXID": identifier(name, architecture), "name": name, "versionInfo": version, "packageFileName": os.path.basename(path), "filesAnalyzed": False,
            "supplier": "Person: " + re.sub(r"<(.*)>", r"(\1)", maintainer), "downloadLocation": "NOASSERTION", "licenseConcluded": "MIT", "licenseDeclared": "MIT",
            "copyrightText": "Copyright 2026 The quorate authors", "checksums": checksums(path),
            "externalRefs": [{"referenceCategory": "PACKAGE-MANAGER", "referenceType": "purl", "referenceLocator": f"pkg:deb/quorate/{name}@{version}?arch={architecture}"}]}


def debian(name: str, version: str = "", source: str = "", **more: str) -> dict[str, Any]:
    """The entry of a package of Debian's. SOURCE is its field Source: Debian's advisories name source packages, so scanners need it."""
    purl = f"pkg:deb/debian/{name}" + (f"@{urllib.parse.quote(version)}" if version else "") + f"?distro=debian-{RELEASE}"
    if source:
        source, _, other = source.partition(" ")
        source_version = other.strip("()") or version
        purl += "&upstream=" + urllib.parse.quote(f"{source}@{source_version}")
        more["sourceInfo"] = f"built package from: {source} {source_version}"
    return {"SPDXID": identifier("debian", name), "name": name, "filesAnalyzed": False, "supplier": "Organization: Debian", **NOT_KNOWN,
            "externalRefs": [{"referenceCategory": "PACKAGE-MANAGER", "referenceType": "purl", "referenceLocator": purl}],
            **({"versionInfo": version} if version else {}), **more}


def bundled() -> list[dict[str, Any]]:
    """The entries of the npm packages that the dashboard contains."""
    with open(os.path.join(os.path.dirname(__file__), "../../coordinator/web/package-lock.json")) as file:
        locked = {path.rpartition("node_modules/")[2]: x for path, x in json.load(file)["packages"].items()
                  if path and not x.get("dev") and "esbuild" not in path}  # the bundler is not in the bundle
    return [{"SPDXID": identifier("npm", name), "name": name, "versionInfo": x["version"], "filesAnalyzed": False, **NOT_KNOWN, "licenseDeclared": x["license"],
             "externalRefs": [{"referenceCategory": "PACKAGE-MANAGER", "referenceType": "purl", "referenceLocator": f"pkg:npm/{name.replace('@', '%40')}@{x['version']}"}]}
            for name, x in locked.items()]


def static(path: str, version: str) -> tuple[dict[str, Any], list[dict[str, Any]]]:
    """The entry of a static program, and those of the libraries in it."""
    program, _, architecture = os.path.basename(path).partition(f"-{version}-linux-")
    build, inside = (f"http3-{architecture}", "quorate-probe") if any(HTTP3) else (architecture, program)
    with open(os.path.join(os.path.dirname(__file__), "../../build/static", build, "linked.json")) as linked:
        libraries = [debian(x["name"], x["version"], x["name"], SPDXID=identifier("source", x["name"], x["version"]), licenseDeclared=x["license"],
                            comment="a source package of Debian's") for x in json.load(linked) if inside in x.get("programs", [inside])]
    if program == "quorate-coordinator":
        libraries += bundled()
    return {"SPDXID": identifier(program, "static", architecture), "name": f"{program}-linux-{architecture}", "versionInfo": version,
            "packageFileName": os.path.basename(path), "filesAnalyzed": False, **NOT_KNOWN, "licenseDeclared": "MIT",
            "checksums": checksums(path)}, libraries


def installed(path: str) -> list[dict[str, str]]:
    """The control fields of each package in the image whose archive is at PATH."""
    found = []
    with tarfile.open(path) as archive:
        for name in json.load(member(archive, "manifest.json"))[0]["Layers"]:
            with tarfile.open(fileobj=member(archive, name), mode="r|") as layer:
                found += [dict(email.message_from_bytes(member(layer, entry).read()).items()) for entry in layer
                          if entry.isfile() and "var/lib/dpkg/status.d/" in entry.name]
    return sorted(found, key=lambda fields: fields["Package"])


def image(path: str, version: str) -> tuple[dict[str, Any], list[dict[str, Any]]]:
    """The entry of a container image, and those of the packages in it. Ours are only referred to, since own() describes them."""
    name = os.path.basename(path).removesuffix(".tar.gz").replace(f"-{version}", "")
    architecture = name.rpartition("-")[2]
    contents = [{"SPDXID": identifier(x["Package"], architecture)} if x.get("Source", x["Package"]) == "quorate" else
                debian(x["Package"], x["Version"], x.get("Source", x["Package"]),
                       SPDXID=identifier("debian", x["Package"], x["Version"], x["Architecture"])) for x in installed(path)]
    return {"SPDXID": identifier(name), "name": name, "versionInfo": version, "packageFileName": os.path.basename(path), "filesAnalyzed": False,
            "primaryPackagePurpose": "CONTAINER", **NOT_KNOWN, "checksums": checksums(path)}, contents


def main(version: str, paths: list[str]) -> None:
    uthash = debian("uthash-dev", *output("dpkg-query", "-W", "-f", "${Version}\n${source:Package} (${source:Version})", "uthash-dev").splitlines())
    packages: dict[str, dict[str, Any]] = {}
    relations: list[dict[str, str]] = []

    def relate(a: str, kind: str, b: str) -> None:
        relations.append({"spdxElementId": a, "relationshipType": kind, "relatedSpdxElement": b})

    for path in sorted(p for p in paths if not p.endswith(".deb")):
        describe, relation = (image, "CONTAINS") if path.endswith(".tar.gz") else (static, "STATIC_LINK")
        whole, parts = describe(path, version)
        packages.update({entry["SPDXID"]: entry for entry in [whole, *parts]})
        relate("SPDXRef-DOCUMENT", "DESCRIBES", whole["SPDXID"])
        for part in parts:
            relate(whole["SPDXID"], relation, part["SPDXID"])
    for path in sorted(p for p in paths if p.endswith(".deb")):
        package = own(path)
        packages.update({package["SPDXID"]: package, uthash["SPDXID"]: uthash})
        relate("SPDXRef-DOCUMENT", "DESCRIBES", package["SPDXID"])
        relate(package["SPDXID"], "STATIC_LINK", uthash["SPDXID"])
        for entry in bundled() if package["name"] == "quorate-coordinator" else []:
            packages.setdefault(entry["SPDXID"], entry)
            relate(package["SPDXID"], "CONTAINS", entry["SPDXID"])
        for dependency in output("dpkg-deb", "-f", path, "Depends").split(", "):
            name, _, accepted = dependency.partition(" | ")[0].partition(" ")
            entry = debian(name, **({"comment": "accepted versions: " + accepted.strip("()")} if accepted else {}))
            packages.setdefault(entry["SPDXID"], entry)
            relate(package["SPDXID"], "DEPENDS_ON", entry["SPDXID"])
    for entry in packages.values():
        if "sourceInfo" in entry:
            relate(str(SYSTEM["SPDXID"]), "CONTAINS", entry["SPDXID"])

    made = datetime.datetime.fromtimestamp(int(os.environ["SOURCE_DATE_EPOCH"]), datetime.timezone.utc)
    content: dict[str, Any] = {"packages": [*packages.values(), SYSTEM], "relationships": relations}
    document = {"spdxVersion": "SPDX-2.3", "dataLicense": "CC0-1.0", "SPDXID": "SPDXRef-DOCUMENT", "name": f"{NAME}-{version}",
                "documentNamespace": "urn:uuid:" + str(uuid.uuid5(uuid.NAMESPACE_OID, json.dumps(content))),
                "creationInfo": {"created": made.strftime("%Y-%m-%dT%H:%M:%SZ"), "creators": ["Tool: quorate-make-release"]}, **content}
    print(json.dumps(document, indent=1))


main(sys.argv[1], sys.argv[2:])
