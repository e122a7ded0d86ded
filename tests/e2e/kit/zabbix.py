# SPDX-License-Identifier: MIT
"""Zabbix for a test: Debian's frontend, which has the API, and its server, on a PostgreSQL of their own."""
from __future__ import annotations

import gzip
import json
import os
import shutil
import signal
import urllib.request
from typing import Any

from kit.postgresql import NOBODY, Postgresql
from kit.tls_servers import Servers
from lab import ROOT, Child, Failure, Lab, free_port, wait_for, write
from peers import port_open

FILES = os.environ.get("ZABBIX_ROOT", os.path.join(ROOT, "build/peers-zabbix/root"))
EXTENSIONS = ("bcmath", "ctype", "dom", "gettext", "mbstring", "pgsql", "sockets", "xml", "xmlreader", "xmlwriter")


class Part(Child):
    ends = (*Child.ends, -signal.SIGTERM)


class Zabbix:
    """Only the frontend runs at first. Its settings are Zabbix's defaults, including PHP's limit of 128 MB."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.servers = lab, Servers(lab, FILES)
        self.database = Postgresql(lab, "zabbix-database", self.servers).start()
        self.folder = self.servers.folder("zabbix")
        os.chmod(self.folder, 0o777)
        self.load_schema()
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}/"
        self.start_frontend()
        self.version = tuple(int(part) for part in self.call("apiinfo.version", token="").split(".")[:2])
        self.session = self.call("user.login", token="", username="Admin", password="zabbix")
        self.token = self.token_of("1")

    def load_schema(self) -> None:
        for part in ("schema", "images", "data"):
            with gzip.open(f"{FILES}/usr/share/zabbix-server-pgsql/{part}.sql.gz", "rt") as packed:
                path = write(f"{self.folder}/{part}.sql", packed.read())
            self.database.run("psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-h", self.database.folder, "-U", "quorate", "-d", "postgres", "-f", path,
                              timeout=300)
            os.remove(path)
        self.database.ask("ANALYZE")

    def start_frontend(self) -> None:
        os.makedirs(self.lab.file("etc", "zabbix"))
        write(self.lab.file("etc", "zabbix", "zabbix.conf.php"), (
            f"<?php\n$DB = ['TYPE' => 'POSTGRESQL', 'SERVER' => '{self.database.folder}', 'PORT' => '0', 'DATABASE' => 'postgres', 'USER' => 'quorate',"
            f" 'PASSWORD' => '{self.database.password}', 'SCHEMA' => '', 'DOUBLE_IEEE754' => true];\n"))
        php = "/usr/bin/php.default"  # links to the version, which is not among the unpacked files if this machine has it already
        settings = [f"-dextension={name}" for name in EXTENSIONS] + ["-dmemory_limit=128M", "-dzend_extension=opcache", "-ddisplay_errors=0"]
        Part(self.lab, "zabbix-frontend", ["unshare", "-m", "sh", self.servers.inside, *NOBODY, php, "-n", *settings,
                                           "-S", f"127.0.0.1:{self.port}", "-t", "/usr/share/zabbix"]).start()
        wait_for(lambda: port_open("127.0.0.1", self.port), "Zabbix's frontend", 30, asserts=False)

    def start_server(self) -> None:
        shutil.copy("/etc/hosts", self.lab.file("etc"))  # its own /etc would hide a test's names
        conf = write(self.folder + "/server.conf", (
            f"LogType=console\nPidFile={self.folder}/pid\nSocketDir={self.folder}\nTmpDir={self.folder}\nListenIP=127.0.0.1\nListenPort={free_port()}\n"
            f"DBHost={self.database.folder}\nDBName=postgres\nDBUser=quorate\nDBPassword={self.database.password}\nAllowRoot=1\n"
            "FpingLocation=/usr/bin/fping\nFping6Location=/usr/bin/fping6\nStartPingers=4\nStartHTTPPollers=4\nCacheUpdateFrequency=5\n"), 0o600)
        self.server = Part(self.lab, "zabbix-server", ["unshare", "-m", "sh", self.servers.inside, "/usr/sbin/zabbix_server", "-f", "-c", conf]).start()
        wait_for(lambda: "server #0 started" in self.server.text(), "Zabbix's server", 60, asserts=False)

    def call(self, method: str, *items: Any, token: str | None = None, **params: Any) -> Any:
        token = self.session if token is None else token
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": list(items) or params, **({"auth": token} if token else {})}
        with urllib.request.urlopen(urllib.request.Request(self.url + "api_jsonrpc.php", json.dumps(request).encode(),
                                                           {"Content-Type": "application/json-rpc"}), timeout=300) as response:
            document = json.load(response)
        if "error" in document:
            raise Failure(f"{method}: {document['error']}")
        return document["result"]

    def create(self, kind: str, **params: Any) -> str:
        """The id of the new object."""
        return str(next(iter(self.call(kind + ".create", **params).values()))[0])

    def token_of(self, user: str) -> str:
        return str(self.call("token.generate", self.create("token", name="import", userid=user))[0]["token"])
