# SPDX-License-Identifier: MIT
"""Scrapes once what a configuration of Prometheus names, with the settings that it has there; prints the metrics.

Prometheus itself is too large for the laboratory. What this program does not know of a configuration is an error.
"""
import http.client
import socket
import ssl
import sys
from typing import Any

import yaml

Settings = dict[str, Any]


def known(settings: Settings, *names: str) -> Settings:
    """SETTINGS, which must have no other members than NAMES."""
    assert set(settings) <= set(names), f"{set(settings) - set(names)} is not known here"
    return settings


def connect(job: Settings, target: str) -> http.client.HTTPConnection:
    """A connection to TARGET; by https the server's name is verified."""
    host, port = target.rsplit(":", 1)
    connection = http.client.HTTPConnection(host, int(port), timeout=10)
    if job.get("scheme", "http") == "https":
        tls = known(job.get("tls_config", {}), "ca_file", "server_name")
        context = ssl.create_default_context(cafile=tls.get("ca_file"))
        connection.sock = context.wrap_socket(socket.create_connection((host, int(port)), 10), server_hostname=tls.get("server_name", host))
    return connection


def scrape(job: Settings) -> None:
    """Prints the metrics of each target of JOB."""
    known(job, "job_name", "scheme", "tls_config", "authorization", "static_configs")
    with open(known(job["authorization"], "credentials_file")["credentials_file"], encoding="utf-8") as file:
        key = file.read().strip()
    for target in (t for group in job["static_configs"] for t in group["targets"]):
        connection = connect(job, target)
        connection.request("GET", "/metrics", headers={"Authorization": f"Bearer {key}"})
        answer = connection.getresponse()
        assert answer.status == 200, f"{target} answers with {answer.status}"
        print(answer.read().decode())


for each in yaml.safe_load(sys.stdin)["scrape_configs"]:
    scrape(each)
