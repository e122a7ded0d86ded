# SPDX-License-Identifier: MIT
"""Monitoring quorate itself: the alert rules and the dashboard in the packages say what a real coordinator says."""
import json
import os
import re
import shutil
from typing import Any

import yaml

from kit.probes import with_door
from kit.prometheus import RULES, Prometheus, promtool, scrape_of
from lab import ROOT, Lab, check, equal, free_port, read, wait_for
from needs import needs
from peers import Nginx, Receiver, certificates, server

UNIT_TESTS = os.path.join(ROOT, "tests/e2e/interfaces/prometheus-rules-test.yml")
DASHBOARD = os.path.join(ROOT, "packaging/monitoring/grafana-dashboard.json")
SITES = os.path.join(ROOT, "packaging/monitoring/grafana-sites.json")


def rules() -> list[dict[str, Any]]:
    return [rule for group in yaml.safe_load(read(RULES))["groups"] for rule in group["rules"]]


def panels() -> list[tuple[str, str, set[str]]]:
    """Title, expression and the labels in the legend, for each curve of the dashboard."""
    values = {"$instance": ".*", "$__rate_interval": "5s"}  # as Grafana puts them in
    found = []
    for panel in json.loads(read(DASHBOARD))["panels"]:
        for target in panel["targets"]:
            expression = re.sub(r"\$\w+", lambda name: values[name[0]], target["expr"])
            found.append((panel["title"], expression, set(re.findall(r"{{(\w+)}}", target.get("legendFormat", "")))))
    return found


def named(expression: str) -> dict[str, set[str]]:
    """Each metric that EXPRESSION names -> the labels that it must have: those of its own filter, and those of on (…) and by (…)."""
    grouping = re.compile(r"\b(?:by|without|on|ignoring|group_left|group_right)\s*\(([^)]*)\)")
    shared = {label for clause in grouping.findall(expression) for label in re.findall(r"\w+", clause)}
    series = re.findall(r"\b((?:quorate|probe)_\w+|up)\b(?:{([^}]*)})?", grouping.sub("", expression))
    return {metric: shared | set(re.findall(r"(\w+)\s*(?:=|!)", matchers)) for metric, matchers in series}


@needs("monitoring")
def test_monitoring_rules(lab: Lab) -> None:
    """promtool accepts the alert rules, and each of them opens an alert in its unit tests, with words that say what to do."""
    promtool("check", "rules", RULES)
    promtool("test", "rules", UNIT_TESTS)
    cases = [case for test in yaml.safe_load(read(UNIT_TESTS))["tests"] for case in test["alert_rule_test"]]
    opened = {case["alertname"] for case in cases if case.get("exp_alerts")}
    quiet = {case["alertname"] for case in cases if not case.get("exp_alerts")}
    equal(opened & quiet, {rule["alert"] for rule in rules()}, "the alerts that are open in one unit test and not in another")
    for rule in rules():
        equal(set(rule["annotations"]), {"summary", "description"}, f"the annotations of {rule['alert']}")


@needs("monitoring", seconds=40)
def test_monitoring_metrics(lab: Lab) -> None:
    """Prometheus scrapes a real coordinator: each metric and label in rules, their unit tests and the dashboard exists, each panel
    shows something, and a probe that ends brings its rule to life."""
    coordinator = with_door(lab, channels=[Receiver(lab).channel])
    probes = lab.trio(coordinator)
    lab.monitor(coordinator, "port", "tcp", f"127.0.0.1:{coordinator.port}")
    prometheus = Prometheus(lab, scrape_of(lab, coordinator, [RULES]))
    known = prometheus.labels()

    for what, expression in [(r["alert"], r["expr"]) for r in rules()] + [(title, expression) for title, expression, _ in panels()]:
        for metric, labels in named(expression).items():
            check(metric in known, f"{what}: a coordinator has no metric {metric}")
            equal(labels - known[metric], set(), f"{what}: labels that {metric} does not have")
    for series in re.findall(r"series: '(\w+{.*?})'", read(UNIT_TESTS)):
        for metric, labels in named(series).items():
            equal(labels, known.get(metric), f"the labels of {metric} in the unit tests of the rules")
    for title, expression, legend in panels():
        found = wait_for(lambda: prometheus.query(expression), f"the panel '{title}' to show something for {expression}", 20)
        check(all(legend <= set(series) for series in found), f"{title}: labels of the legend {legend} in {found}")

    probes[0].kill()
    active = lambda: [a for a in prometheus.get("alerts")["alerts"] if a["labels"]["alertname"] == "QuorateProbeNotVoting"]
    alert = wait_for(active, "the alert about a probe that has ended", 60)[0]
    equal(alert["annotations"]["summary"], f"The probe {probes[0].name} in {alert['labels']['region']} does not vote", "its summary")


@needs("monitoring", "peers", seconds=15)
def test_monitoring_sites(lab: Lab) -> None:
    """Prometheus runs each query of the dashboard for sites, for all monitors and for those that its variables select. Grafana is not run."""
    ca, cert, key = certificates(lab, days=90)
    port = free_port()
    Nginx(lab, "web", [server(f"127.0.0.1:{port}", "location /broken { return 503; } location / { return 200; }", tls=(cert, key))]).start(("127.0.0.1", port))
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", allow=["127.0.0.0/8", "::1"], env={"SSL_CERT_FILE": ca}).start())
    c.api.must("POST", "/api/v1/apply", {"monitors": [
        {"name": name, "organization": organization, "http": f"https://localhost:{port}/{path}", "interval": "5s", **more}
        for name, organization, path, more in (("shop", "default", "", {"service": "web"}), ("wiki", "default", "", {"expect": {"certificate_days": {"warning": 100}}}),
                                               ("shop", "acme", "broken", {"service": "web"}))]})
    wait_for(lambda: sorted(m["state"] for m in c.api.items("/api/v1/monitors")) == ["degraded", "down", "up"], "the states", 30)
    prometheus, dashboard = Prometheus(lab, scrape_of(lab, c, [])), json.loads(read(SITES))
    variables = {variable["name"]: variable for variable in dashboard["templating"]["list"]}

    def filled(query: str, **values: str) -> str:
        return re.sub(r"\$\{?(\w+)(?::pipe\})?", lambda name: "1h" if name[1] == "__range" else values.get(name[1], variables[name[1]]["allValue"]), query)

    def shown(**values: str) -> list[list[tuple[str, int]]]:
        """For each panel, the labels and values of its series. A response time depends on the machine, so it is 0."""
        return [sorted(("/".join(sorted(labels.values())), 0 if "region" in labels else round(value))
                       for labels, value in (row for target in panel["targets"] for row in prometheus.values(filled(target["expr"], **values))))
                for panel in dashboard["panels"]]

    wait_for(lambda: prometheus.query("quorate_monitor_info"), "a scrape")
    organizations = prometheus.query(re.findall(r"query_result\((.*)\)", variables["organization"]["query"])[0])
    pattern = variables["organization"]["regex"].strip("/").replace("(?<", "(?P<")
    choices = {text: value for labels in organizations for value, text in re.findall(pattern, f'{{organization="{labels["organization"]}"}}')}
    equal(sorted(choices), ["acme", "default"], "the organizations")
    for name, expected in ("service", {"web"}), ("monitor", {"shop", "wiki"}):
        selector, label = re.findall(r"label_values\((.*), (\w+)\)", filled(variables[name]["query"], organization=choices["default"]))[0]
        equal({labels[label] for labels in prometheus.query(selector) if label in labels}, expected, f"the values of {name}")
    equal(shown(), [[("", 1)], [("", 1)], [("", 1)], [("acme/shop", 3), ("shop", 1), ("wiki", 2)], [("tokyo", 0)], [("acme/shop", 0), ("shop", 1), ("wiki", 1)],
                    [("acme/shop", 90), ("shop", 90), ("wiki", 90)]], "all monitors")
    equal(shown(organization=choices["default"], service="web"),
          [[("", 1)], [("", 0)], [("", 0)], [("shop", 1)], [("tokyo", 0)], [("shop", 1)], [("shop", 90)]], "one service of the organization default")
    equal({target["refId"]: sorted(labels["monitor"] for labels in prometheus.query(filled(target["expr"]))) for target in dashboard["panels"][-1]["targets"]},
          {"critical": [], "warning": ["wiki"], "healthy": ["shop", "shop"]}, "the colors of certificates")
    prometheus.stop()
    blackbox = os.path.join(ROOT, "packaging/monitoring/blackbox-rules.yml")
    relabeling = [yaml.safe_load(rule) for rule in re.findall(r"^# +- (\{source_labels.*)", read(blackbox), re.M)]
    shutil.rmtree(lab.file("tsdb"))
    prometheus = Prometheus(lab, scrape_of(lab, c, [blackbox], metric_relabel_configs=relabeling))
    wait_for(lambda: prometheus.query("probe_duration_seconds") and prometheus.query("probe_success"), "the recorded series")
    equal(shown()[4], [("tokyo", 0)], "the regions with the relabeling of blackbox-rules.yml")
