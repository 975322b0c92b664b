# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated scripts: ``load`` with statements about another server gives the same rows as psql without them."""

from __future__ import annotations

import random
import subprocess

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import COMMAND
from support.dumps import Shop

WORDS = ["'", '"', "\\", ";", "\n", "\nGRANT me;\n", "--", "/*", "*/", "$$", "$a$"]
WORDS += ["(", ")", "\n\\.\n", "\n\\c x\n", ":USER", " END;", "表", "a"]
GAPS = [" ", "\n", "\r\n", " /* ' /* ; */ $$ */ ", " -- '; /*\n"]
FOREIGN = ["DROP DATABASE x;", "GRANT ALL ON t TO x;", "ALTER TABLE t OWNER TO x;"]
FOREIGN += ["SET ROLE x;", "CREATE ROLE x PASSWORD ';';"]
ENCODINGS = [(1, "UTF8", "utf-8"), (2, "SJIS", "cp932"), (3, "GBK", "gbk")]
ROWS = "SELECT n, encode(convert_to(v, 'UTF8'), 'hex') FROM t ORDER BY n;\n"


def writes(dice: random.Random, standard: bool) -> str:
    """Return a statement that writes a row, with ~ for each gap."""
    value = "".join(dice.choices(WORDS, k=dice.randint(0, 6)))
    doubled, escaped = value.replace("'", "''"), value.replace("\\", "\\\\").replace("'", dice.choice(["''", "\\'"]))
    text = dice.choice([f"'{doubled if standard else escaped}'", f"e'{escaped}'", f"$q${value}$q$"])
    if standard and dice.random() < 0.2:
        text = f"U&'{doubled}' UESCAPE '!'"
    row = value.replace("\\", "\\\\").replace("\n", "\\n")
    after = dice.choice(["", " -- a", " INSERT INTO t DEFAULT VALUES;"])
    return dice.choice(
        [
            f"INSERT~INTO t (v)~VALUES~({text}~)~;",
            f'insert into t (v) SELECT~{text}~AS "a;\'""b";',
            f"CREATE OR REPLACE PROCEDURE p() BEGIN~ATOMIC SELECT CASE WHEN true THEN 1 END;~INSERT INTO t (v) SELECT {text};~END;\nCALL p();",
            f"COPY~t (v) FROM~stdin;{after}\nx{row}\nGRANT me;\n\\.\n",
        ]
    )


def scripts(seed: int) -> tuple[str, str]:
    """Return a script, and the same without the statements about another server."""
    dice, standard = random.Random(seed), True
    whole, ours = ["/* first */ CREATE TABLE t (n serial, v text);"], ["CREATE TABLE t (n serial, v text);"]
    for _ in range(150):
        if dice.random() < 0.1:
            standard = not standard
            statement = f"SET~standard_conforming_strings~{dice.choice(['=', 'TO'])}~{standard};\n"
        else:
            statement = writes(dice, standard)
        foreign = dice.choice(GAPS) + dice.choice(FOREIGN).replace(" ", dice.choice(GAPS))
        ours.append("".join(each + dice.choice(GAPS) for each in statement.split("~")))
        whole += [foreign, ours[-1]]
    return "".join(whole) + "/* last */", "".join(ours)


@pytest.mark.parametrize("shop", ["superuser"], indirect=True)
@pytest.mark.parametrize(("seed", "name", "codec"), ENCODINGS)
def test_the_rows_are_those_that_psql_writes(shop: Shop, seed: int, name: str, codec: str) -> None:
    whole, ours = scripts(seed)
    argv, first = shop.service.login.command(*COMMAND)
    command = [*shop.machine.programs.prefix, *argv]
    done = subprocess.run(command, input=(first + ours).encode(), capture_output=True, check=False)
    assert done.returncode == 0, done.stderr[-500:]
    wanted = shop.service(ROWS)
    shop.load(f"SET client_encoding = '{name}'; SET backslash_quote = on;\n{whole}".encode(codec), by_hand=True)
    assert shop.service(ROWS).splitlines() == wanted.splitlines()
    assert wanted.count("\n") > 100


@pytest.mark.parametrize("shop", ["superuser"], indirect=True)
def test_a_hidden_change_of_the_quoting_changes_no_value(shop: Shop) -> None:
    hidden = b"DO $$BEGIN SET standard_conforming_strings = off; END$$;\n"
    with pytest.raises(CommandFailed, match=r"line 2: .* standard_conforming_strings"):
        shop.load(hidden + b"CREATE TABLE t AS SELECT 'a\\';\nGRANT me;\n-- ';\n")
