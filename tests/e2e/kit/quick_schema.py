# SPDX-License-Identifier: MIT
"""Whether a value is as a JSON schema says: a quick answer, while jsonschema says what is wrong.

fastjsonschema writes a function for each schema. All tests share them, in build/schemas/, since to write one takes longer than to call it
a thousand times.
"""
import hashlib
import importlib.util
import json
import os
import pathlib
import re
import tempfile
from collections.abc import Callable
from typing import Any

import fastjsonschema

FUNCTIONS = pathlib.Path(__file__).parents[3] / "build/schemas"


def written(schema: Any, formats: dict[str, re.Pattern[str]]) -> pathlib.Path:
    """The module with the function for SCHEMA."""
    patterns = {name: pattern.pattern + r"\Z" for name, pattern in formats.items()}
    text = json.dumps([fastjsonschema.VERSION, patterns, schema], sort_keys=True)
    file = FUNCTIONS / f"schema_{hashlib.sha256(text.encode()).hexdigest()[:32]}.py"
    if not file.exists():
        FUNCTIONS.mkdir(parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile("w", dir=FUNCTIONS, delete=False) as unfinished:
            unfinished.write(fastjsonschema.compile_to_code(schema, formats=patterns, use_default=False))
        os.chmod(unfinished.name, 0o644)
        os.replace(unfinished.name, file)  # other tests may want it, or write it, now
    return file


def judge(schema: Any, formats: dict[str, re.Pattern[str]]) -> Callable[[Any], bool]:
    """A function that says whether a value is as SCHEMA says."""
    file = written(schema, formats)
    spec = importlib.util.spec_from_file_location(file.stem, file)
    assert spec and spec.loader
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)

    def is_right(value: Any) -> bool:
        try:
            module.validate(value)
            return True
        except fastjsonschema.JsonSchemaValueException:
            return False
    return is_right
