# SPDX-License-Identifier: MIT
"""Every option has an effect on every check type that accepts it."""
import os

from checks.options import accepted_options, columns_of, try_rows
from checks.options_lab import Sites
from checks.options_rows import ELSEWHERE, NOT_OF_CHECKS, ROWS, UNTESTED
from kit.matrix_lab import NEEDS, require_none
from lab import ROOT, read
from needs import needs


@needs(check=True, seconds=1)
def test_options_complete(lab):
    """Each option in the schema has a cell for each type that accepts it: a row of options_rows.py, or a test that is named there."""
    accepted = accepted_options()
    cells = {(row.option, column.type) for row in ROWS for column in columns_of(row, accepted).values() if column.type != "browser"} | UNTESTED
    problems = [f"a row of {row.option} applies to no column" for row in ROWS if not columns_of(row, accepted)]
    problems += [f"a row of {row.option} expects no difference" for row in ROWS if row.without in (row.then, *row.but.values())]
    for options, types, file, function in ELSEWHERE:
        cells |= {(option, kind) for option in options for kind in types or accepted.get(option, ())}
        problems += [f"there is no option {option}" for option in options if option not in accepted]
        if f" {function}(" not in read(os.path.join(ROOT, "tests", file)):
            problems.append(f"tests/{file} has no test {function}")
    for option, types in accepted.items():
        missing = sorted(kind for kind in types if (option, kind) not in cells)
        if missing and option.partition(".")[0] not in NOT_OF_CHECKS:
            problems.append(f"{option} has no row in tests/e2e/checks/options_rows.py for: {', '.join(missing)}")
    require_none(problems)


@needs(*NEEDS, "decoder", "slow", seconds=30)
def test_options(lab):
    """Each row of options_rows.py has its two results on every type that accepts the option, except browser."""
    sites = Sites(lab)
    sites.wait_for_wrong_clock()
    try_rows(sites, ROWS, lambda column: column.type != "browser", at_once=8)
