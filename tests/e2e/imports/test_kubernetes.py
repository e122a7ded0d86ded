# SPDX-License-Identifier: MIT
"""discover-kubernetes with a real API server of Kubernetes, which needs no node."""
import json
import os
import signal
import subprocess
from typing import Any

from kit.importing import Discovery
from kit.targets import etcd
from lab import ROOT, Child, Lab, check, equal, free_port, wait_for, write
from needs import needs
from peers import certificates

PROGRAMS = os.path.join(ROOT, "build/kubernetes/bin")
SCRIPT = os.path.join(ROOT, "cli/discover/discover-kubernetes")
GATEWAY = "gateway.networking.k8s.io"
# The definition of the Gateway API is not a part of Kubernetes. This one has its names, and accepts any fields.
ROUTES = {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
          "metadata": {"name": f"httproutes.{GATEWAY}", "annotations": {"api-approved.kubernetes.io": "unapproved, for a test"}},
          "spec": {"group": GATEWAY, "scope": "Namespaced", "names": {"plural": "httproutes", "kind": "HTTPRoute"}, "versions": [
              {"name": "v1", "served": True, "storage": True,
               "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}


def ingress(name: str, *hosts: str, monitor: str = "yes") -> dict[str, Any]:
    return {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": {"name": name, "namespace": "shop", "labels": {"monitor": monitor}},
            "spec": {"rules": [{"host": host} for host in hosts]}}


def route(name: str, **spec: Any) -> dict[str, Any]:
    return {"apiVersion": f"{GATEWAY}/v1", "kind": "HTTPRoute", "metadata": {"name": name, "namespace": "web", "labels": {"monitor": "yes"}}, "spec": spec}


@needs("monitoring", "kubernetes", "slow", seconds=30)
def test_discover_kubernetes(lab: Lab) -> None:
    """Hosts of Ingresses and HTTPRoutes become monitors with the right to list these two kinds; a failure of kubectl changes nothing."""
    ca, cert, key = certificates(lab)
    port = free_port()
    tokens = write(lab.file("tokens"), "admin-token,admin,1,system:masters\nreader-token,reader,2\n")
    api = Child(lab, "kube-apiserver", [
        os.path.join(PROGRAMS, "kube-apiserver"), f"--etcd-servers=http://127.0.0.1:{etcd(lab, 'etcd')}", f"--secure-port={port}",
        "--bind-address=127.0.0.1", "--advertise-address=192.0.2.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24",
        f"--tls-cert-file={cert}", f"--tls-private-key-file={key}", f"--token-auth-file={tokens}", "--authorization-mode=RBAC",
        f"--service-account-key-file={cert}", f"--service-account-signing-key-file={key}", "--service-account-issuer=https://cluster.test"]).start()
    api.ends = (0, -signal.SIGKILL)
    config = write(lab.file("discover.kubeconfig"), json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "reader",
        "clusters": [{"name": "lab", "cluster": {"server": f"https://127.0.0.1:{port}", "certificate-authority": ca}}],
        "users": [{"name": user, "user": {"token": f"{user}-token"}} for user in ("admin", "reader")],
        "contexts": [{"name": user, "context": {"cluster": "lab", "user": user}} for user in ("admin", "reader")]}), 0o600)
    lab.env.update(PATH=f"{PROGRAMS}:{lab.env['PATH']}", KUBECONFIG=config, KUBECACHEDIR=lab.file("cache"))

    def run(*argv: str, text: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run(argv, env=lab.env, input=text, capture_output=True, text=True, timeout=120)

    def admin(*argv: str, text: str = "") -> None:
        done = run("kubectl", "--context", "admin", *argv, text=text)
        equal(done.returncode, 0, f"kubectl {' '.join(argv)}: {done.stderr}")

    def create(*items: dict[str, Any]) -> None:
        admin("create", "--validate=false", "-f", "-", text=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))

    def allow(group: str, resource: str) -> None:
        rbac = "rbac.authorization.k8s.io"
        head = {"apiVersion": f"{rbac}/v1", "metadata": {"name": resource}}
        create({**head, "kind": "ClusterRole", "rules": [{"apiGroups": [group], "resources": [resource], "verbs": ["list"]}]},
               {**head, "kind": "ClusterRoleBinding", "roleRef": {"apiGroup": rbac, "kind": "ClusterRole", "name": resource},
                "subjects": [{"apiGroup": rbac, "kind": "User", "name": "reader"}]})
        wait_for(lambda: run("kubectl", "get", resource, "-A").returncode == 0, f"the right to list {resource}")

    def monitors() -> dict[str, tuple[str, str]]:
        return {m["name"]: (m["target"], m["labels"]["namespace"]) for m in coordinator.api.items("/api/v1/monitors") if "pause" not in m}

    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    d = Discovery(lab, coordinator, file_sd=None, program=["/bin/sh", SCRIPT, "--selector", "monitor=yes"],
                  template={"name": "{host}", "http": "https://{host}/", "labels": {"namespace": "{label namespace}"}})
    wait_for(lambda: not api.alive() or "Serving securely" in api.text(), "the API server to listen", 120)
    check(api.alive(), f"the API server ended: {api.text()[-1000:]}")
    wait_for(lambda: run("kubectl", "get", "--raw", "/readyz").returncode == 0, "the API server to be ready", 120)
    create(*({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}} for name in ("shop", "web")),
           ingress("front", "shop.test", "*.shop.test", ""), ingress("second", "shop.test", "cart.test"), ingress("private", "admin.test", monitor="no"))
    allow("networking.k8s.io", "ingresses")
    d.look()
    wanted = {host: (f"https://{host}/", "shop") for host in ("shop.test", "cart.test")}
    equal(monitors(), wanted, "the monitors of a cluster without the Gateway API")

    create(ROUTES)
    admin("wait", "--for=condition=established", f"crd/httproutes.{GATEWAY}")
    create(route("blog", hostnames=["blog.test", "*.blog.test", "shop.test"]), route("any"))
    failed = run("sh", SCRIPT)
    check(failed.returncode != 0 and failed.stdout == "" and "forbidden" in failed.stderr, f"without the right to list routes: {failed}")
    allow(GATEWAY, "httproutes")
    d.look()
    wanted["blog.test"] = ("https://blog.test/", "web")
    equal(monitors(), wanted, "the monitors with HTTPRoutes")
    equal([group["targets"] for group in json.loads(run("sh", SCRIPT, "--namespace", "web").stdout)], [["blog.test"], ["shop.test"]], "one namespace")
    as_service = run("env", "-u", "KUBECONFIG", f"CREDENTIALS_DIRECTORY={os.path.dirname(config)}", "sh", SCRIPT)
    check("blog.test" in as_service.stdout, f"with the unit's credential: {as_service}")

    api.kill()
    d.look(code=1)
    equal(monitors(), wanted, "the monitors while the API server is down")
