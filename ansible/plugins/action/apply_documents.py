# SPDX-License-Identifier: MIT
"""The controller's part of the module apply: reads, decrypts and renders the files, and passes them on as texts."""
from __future__ import annotations

import base64
import json
from collections.abc import Iterator, Mapping
from datetime import date
from typing import Any

import yaml
from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.plugins.action import ActionBase  # type: ignore[attr-defined]  # mypy finds this folder under that name
from ansible_collections.quorate.quorate.plugins.module_utils.numeric import with_numbers


def plain(value: Any) -> Any:
    """Converts what YAML has and JSON lacks. The text of a value from `ansible-vault encrypt_string` is its decrypted form."""
    return value.isoformat() if isinstance(value, date) else str(value)


def variables_in_headers(text: str) -> Iterator[int]:
    """The numbers of the lines where a header has "{{". Errors of syntax are left to the command line."""
    path: list[str | None] = []  # for each open collection, the scalar before it: its key
    previous = None
    try:
        for event in yaml.parse(text, yaml.BaseLoader):
            if isinstance(event, yaml.CollectionStartEvent):
                path.append(previous)
            elif isinstance(event, yaml.CollectionEndEvent):
                path.pop()
            previous = event.value if isinstance(event, yaml.ScalarEvent) else None
            if previous and "{{" in previous and path[-1:] == ["headers"] and event.start_mark:
                yield event.start_mark.line + 1
    except yaml.YAMLError:
        return


def roots_of(text: str) -> list[dict[str, Any]]:
    """The documents in TEXT. A list is one of monitors."""
    try:
        roots = [{"monitors": root} if isinstance(root, list) else root for root in yaml.load_all(text, yaml.BaseLoader)]
    except yaml.YAMLError:
        return []
    return [root for root in roots if isinstance(root, dict)]


def has_organization(value: Any) -> bool:
    return isinstance(value, dict) and "organization" in value


def refuse_inherited_organization(documents: list[dict[str, str]]) -> None:
    """`quorate apply` gives the organization of one file to the monitors of all. In an inventory, one more file would move the
    monitors of the others to a customer."""
    roots = {document["name"]: roots_of(document["text"]) for document in documents}
    naming = [name for name in roots if any(map(has_organization, roots[name]))]
    for name in (name for name in roots if naming and name not in naming):
        for root in roots[name]:
            if not has_organization(root.get("defaults")) and not all(map(has_organization, root.get("monitors") or [])):
                raise AnsibleActionFail(f"{name}: its monitors would get the organization of {naming[0]}; "
                                        "add 'organization: default', or the name of their own")


class ActionModule(ActionBase):
    def _lookup(self, plugin: str, name: str, task_vars: dict[str, Any], **options: Any) -> str:
        lookup = self._shared_loader_obj.lookup_loader.get(plugin, loader=self._loader, templar=self._templar)
        content = lookup.run([name], variables={**task_vars, "ansible_search_path": self._task.get_search_path()}, **options)[0]
        # Before ansible-core 2.19, a template that looks like JSON is returned as data.
        return content if isinstance(content, str) else json.dumps(content, indent=1, default=plain)

    def _read(self, name: str, task_vars: dict[str, Any]) -> str:
        if name.endswith(".j2"):
            return self._lookup("ansible.builtin.template", name, task_vars)
        text = self._lookup("ansible.builtin.file", name, task_vars, rstrip=False)
        for line in variables_in_headers(text) if "{{" in text else ():
            raise AnsibleActionFail(f"{name}:{line}: this header has a variable, which would be sent to the site unexpanded; "
                                    "refer to a secret instead, or add .j2 to the name of the file to make it a template")
        return text

    def _arguments(self, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        args = {name: value for name, value in self._task.args.items() if name != "defer"}
        files, objects = args.pop("files", None) or [], args.pop("objects", None) or {}
        if not isinstance(objects, Mapping):
            raise AnsibleActionFail("objects: accepted: a dictionary with the keys of a file, such as monitors and channels")
        if not files and not objects:
            raise AnsibleActionFail("nothing to apply: files and objects are both missing or empty")
        args["documents"] = [{"name": str(name), "text": self._read(str(name), task_vars or {})}
                             for name in (files if isinstance(files, list) else [files])]
        if objects:
            args["documents"].append({"name": "objects", "text": json.dumps(with_numbers(objects), indent=1, ensure_ascii=False, default=plain)})
        if len(args["documents"]) > 1:
            refuse_inherited_organization(args["documents"])
        return args

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        if self._task.args.get("defer"):
            try:  # encoded, so that Ansible neither expands nor converts the texts again
                return {**result, "deferred": base64.b64encode(json.dumps(self._arguments(task_vars), default=plain).encode()).decode()}
            except AnsibleError:  # a template may need facts that a later play gathers
                return {**result, "skipped": True}
        deferred = self._task.args.get("deferred")
        args = json.loads(base64.b64decode(deferred)) if deferred else self._arguments(task_vars)
        result = {**result, **self._execute_module(module_name="quorate.quorate.apply", module_args=args, task_vars=task_vars)}
        if deferred and self._task.check_mode:  # this dry run precedes the changes of probes and secrets; the real one warns later
            result.pop("warnings", None)
        return result
