# SPDX-License-Identifier: MIT
"""The columns of the conformance matrix, on a healthy site."""
from lab import equal
from matrix_columns import COLUMNS
from matrix_lab import NEEDS, World, require_none
from needs import needs


@needs(*NEEDS, "chromium", seconds=20)
def test_matrix(lab):
    """Every check type has a column, and is up on a healthy site."""
    world = World(lab).start(browser=True)
    equal({column.type for column in COLUMNS.values()}, set(world.types()), "the check types that have a column")
    results = world.check([column.monitor(world.host) for column in COLUMNS.values()])
    require_none([f"{name}: {r['reason']}: {r.get('detail')}" for name, r in zip(COLUMNS, results) if r["reason"] != "ok"])
