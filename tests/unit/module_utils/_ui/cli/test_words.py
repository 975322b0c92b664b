# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Command lines of ./slipway, right and wrong."""

import random
import shlex
import subprocess

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import words
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.main import kubectl_change
from support.tree import CHECKOUT, load_yaml

ENVIRONMENTS = ["local", "prod"]


def read(text):
    return words.read(shlex.split(text), ENVIRONMENTS, lambda _: ["shop"])


@pytest.mark.parametrize(
    ("text", "own", "options", "rest"),
    [
        ("logs -f shop --since=2h -n 5", ["shop"], {"follow": "true", "since": "2h", "lines": "5"}, []),
        ("run -- ls --help", [], {}, ["ls", "--help"]),
        ("run --confirm prod shop ls -p -- x", ["shop"], {"confirm": "prod"}, ["ls", "-p", "--", "x"]),
        ("psql -c 'select 1'", [], {}, ["-c", "select 1"]),
        ("kubectl exec pod -- ls", [], {}, ["exec", "pod", "--", "ls"]),
        ("load --file -", [], {"file": "-"}, []),
    ],
)
def test_words_of_a_program_stay_as_they_are(text, own, options, rest):
    line = read(f"prod {text}")
    assert (line.words, line.options, line.rest) == (own, options, rest)


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("prdo logs", "did you mean `prod`"),
        ("logs prod", "./slipway prod logs"),
        ("prod init shop", "./slipway init FOLDER"),
        ("init shop --dry-run", "`--check`"),
        ("prod ssh", "did you mean `shell`"),
        ("prod logs --folow", "did you mean `--follow`"),
        ("prod deploy --tags ingress", "did you mean `--role`"),
        ("prod promote v1 --dry-run", "did you mean `--check`"),
        ("prod rollback -e take_over=true", "did you mean `--take-over`"),
        ("prod status --ask-vault-pass", "set ANSIBLE_VAULT_PASSWORD_FILE"),
        ("prod deploy --vault-password-file=password", "set ANSIBLE_VAULT_PASSWORD_FILE"),
        ("prod deploy -e", "no option `-e`; write"),
        ("prod logs --since --follow", "--since needs a value"),
        ("prod logs --follow=no", "takes no value"),
        ("prod restart a b", "too many words"),
        ("prod bypass r.test/shop:v1 --gates soak windows", "join its items with commas"),
        ("prod deploy --role image release", "join its items with commas"),
    ],
)
def test_a_mistake_gets_the_right_word(text, said):
    with pytest.raises(InvalidInput, match=said):
        read(text)


def test_help_after_a_verb_is_no_name_of_a_key():
    assert read("prod key help") == read("prod key --help")


def test_every_verb_has_help_whose_examples_work_and_is_suggested_after_a_typo():
    for name, verb in words.VERBS.items():
        assert all(f"./slipway prod {each.format(service='shop')}" in read(f"prod {name} --help").help for each in verb.examples)
        assert all(read("prod " + each.partition("<")[0]).verb == name for each in verb.examples)
        for at in range(len(name) - 1):
            if (typo := name[:at] + name[at + 1] + name[at] + name[at + 2 :]) != name:
                with pytest.raises(InvalidInput, match=f"did you mean `{name}`"):
                    read(f"prod {typo}")


def test_the_help_ships_only_to_an_environment_that_gets_promotions():
    of_new_project = words.read(["--help"], ["local"]).help
    assert "  ./slipway local add-prod\n  ./slipway local-prod ship v1.4.0\n" in of_new_project
    assert "local add-prod" not in words.read(["--help"], ["local", "local-prod"]).help
    assert "./slipway prod ship v1.4.0" in words.read(["dev", "ship", "--help"], ["dev", "prod"]).help


def test_the_script_prints_its_version():
    said = subprocess.run([CHECKOUT / "slipway", "--version"], capture_output=True, text=True, check=True).stdout
    assert said.startswith(f"slipway.platform {load_yaml(CHECKOUT / 'galaxy.yml')['version']}")
    assert "ansible-core: 2." in said


def test_any_words_give_a_line_or_an_error():
    chance = random.Random(8)
    pool = ["", "-", "--", "=", "--=", "-f", "-n", "--file", "--lines=", "set", "help", "é", "prod", *words.VERBS]
    for _ in range(2000):
        argv = [*["prod", chance.choice(list(words.VERBS))][: chance.randrange(3)], *chance.choices(pool, k=chance.randrange(5))]
        try:
            line = words.read(argv, ENVIRONMENTS)
        except InvalidInput:
            continue
        assert line.help or line.rest == argv[len(argv) - len(line.rest) :]


@pytest.mark.parametrize(
    ("text", "recorded"),
    [
        ("-n postgres get pods", ""),
        ("rollout status deploy/shop", ""),
        ("rollout undo deploy/shop", "run kubectl rollout undo deploy/shop"),
        ("-n get delete pvc data", "run kubectl -n get delete pvc data"),
        ("--as get delete pvc data", "run kubectl ..."),
        ("create secret generic key --from-literal key=hunter2", "run kubectl create secret generic key ..."),
        ("set env deploy/shop KEY=hunter2", "run kubectl set env deploy/shop ..."),
    ],
)
def test_kubectl_asks_unless_it_surely_reads(text, recorded):
    assert kubectl_change(text.split()) == recorded
