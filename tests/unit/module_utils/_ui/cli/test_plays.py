# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verbs become playbooks with variables, and hints make the same verbs of those again."""

import json
import random
import re
import shlex
from pathlib import Path

import pytest
from ansible.parsing.splitter import parse_kv
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import VERBS
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import plays, words
from support.tree import CHECKOUT

PROD = Started(CHECKOUT, CHECKOUT, ["prod"])
PLAYS = [(verb, play) for verb in VERBS.values() for play in verb.plays]
PIECES = ["v1.4.0", "a", " ", "-", "--", "=", ",", "'", '"', "\\", "\\n", "\n", "{{ 7*7 }}", "{%", "$HOME", "é", "#", "true", "--help", "@x", "{service}"]


def called(text):
    return plays.call(words.read(["prod", *shlex.split(text)], ["prod"]))


def as_ansible_reads(argv):
    found, left = {}, list(argv[argv.index("-i") + 2 :])
    while left:
        flag, equals, value = left.pop(0).partition("=")
        if flag == "-e" and left[0].startswith("{"):
            found |= {name: each["__ansible_unsafe"] for name, each in json.loads(left.pop(0)).items()}
        elif flag == "-e":
            assert "{" not in left[0]
            found |= parse_kv(left.pop(0))
        else:
            found[flag.removeprefix("--")] = value if equals else left.pop(0) if flag == "--tags" else "true"
    return found


def test_a_hint_runs_the_playbook_with_exactly_its_variables():
    chance, verbs = random.Random(48), 0

    def text():
        return "".join(chance.choices(PIECES, k=chance.randint(1, 3)))

    for verb, play in PLAYS * 25:
        variables = {**play.fixed, **({play.word: chance.choice(verb.choices or [text()])} if play.word and chance.random() < 0.8 else {})}
        for name, variable in verb.variables(play).items():
            option = verb.options[name]
            value = str(chance.randrange(999)) if option.value in ("SECONDS", "DAYS") else text()
            if chance.random() < 0.4 or variable in play.needs:
                variables[variable] = f"/keys/x{text()}" if option.is_path else chance.choice(option.choices or [value]) if option.value else option.means
        variables |= {"check": "true"} if variables.get("save", "").startswith("/") or (play.playbook == "promote" and "json" in variables) else {}
        variables |= {"withdraw": "v1"} if play.playbook == "waiting" and "service" in variables else {}
        variables |= {"other": text()} if chance.random() < 0.1 else {}
        argv = shlex.split(PROD.command(play.playbook, **variables))
        if argv[0] == "./slipway":
            verbs += 1
            playbook, given = plays.call(words.read(argv[1:], ["prod"]))
            argv = EnvironmentSession(CHECKOUT, "ansible-playbook", Path("prod"), None).playbook(playbook, given)
        assert (re.split("[./]", argv[1].removesuffix(".yml"))[-1], as_ansible_reads(argv)) == (play.playbook, variables)
    assert verbs > len(PLAYS) * 25 * 0.6


@pytest.mark.parametrize(
    ("playbook", "variables", "hint"),
    [
        ("site", {"tags": ["image", "release"], "check": True, "diff": False, "tag": ""}, "./slipway prod deploy --role image,release --check"),
        ("promote", {"version": "v1.3.0", "rollback": True}, "./slipway prod rollback v1.3.0"),
        ("promote", {"version": "v2", "candidate": "v2-rc.1"}, "./slipway prod promote v2 --candidate v2-rc.1"),
        ("rollback", {"revision": 3}, "./slipway prod rollback --revision 3"),
        ("verify", {"rollout": False}, "./slipway prod verify --no-rollout"),
        ("bypass", {"images": ["a", "b"], "reason": "it burns"}, "./slipway prod bypass a b --reason 'it burns'"),
        ("restore", {}, "./slipway prod restore --all"),
        ("restore", {"service": "shop", "to": "15m"}, "./slipway prod restore shop --to 15m"),
        ("backup", {"list": True}, "./slipway prod points"),
        ("site", {"postgres_snapshot": "last"}, "./slipway prod deploy --postgres-snapshot last"),
        ("site", {"slipway_strict": False}, "ansible-playbook site.yml -i prod -e slipway_strict=false"),
        ("build", {"tags": "registry"}, "ansible-playbook playbooks/build.yml -i prod --tags registry"),
    ],
)
def test_hints(playbook, variables, hint):
    assert PROD.command(playbook, **variables) == hint


def test_every_variable_at_the_top_of_a_playbook_has_an_option():
    for playbook in {play.playbook for _, play in PLAYS}:
        head = (CHECKOUT / f"playbooks/{playbook}.yml").read_text().partition("\n- ")[0]
        known = {each for verb, play in PLAYS if play.playbook == playbook for each in (play.word, *play.fixed, *verb.variables(play).values())}
        assert set(re.findall(r"(?<!site.yml )-e \"?(\w+)=", head)) <= known, playbook


def test_every_variable_that_a_message_advises_can_be_typed():
    """A playbook without a verb names its variables at its top."""
    known = {each for verb, play in PLAYS for each in (play.word, *play.fixed, *verb.variables(play).values())}
    with_verb = {play.playbook for _, play in PLAYS}
    for path in (CHECKOUT / "playbooks").glob("*.yml"):
        head = "" if path.stem in with_verb else path.read_text().partition("\n- ")[0]
        known |= set(re.findall(r"-e \"?(\w+)=", head))
    sources = [path for path in (CHECKOUT / "plugins/module_utils").rglob("*.py") if path.name not in ("hints.py", "words.py")]
    advised = {name for path in sources for name in re.findall(r"-e ([a-z_]+)=", path.read_text())}
    assert advised - known == set()


def test_paths_count_from_the_callers_folder_and_lists_add_up(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", "/home/ada")
    assert called("approve --plan p.json --key ~/a.key") == ("approve", {"plan": f"{tmp_path}/p.json", "key": "/home/ada/a.key"})
    assert called("deploy --role image --role release") == ("site", {"tags": "image,release"})


@pytest.mark.parametrize(
    ("text", "said"),
    [
        ("promote", "promote needs VERSION, as in: ./slipway prod promote v1.4.0"),
        ("promote v1 --save p.json", "add --check"),
        ("reject shop:v1", "reject needs --reason TEXT"),
        ("reject shop:v1 --lift", "reject needs --reason TEXT: add it to your command$"),
        ("rollback --service shop", "--service only with a VERSION"),
        ("rollback v1 --revision 2", "--revision only without a VERSION"),
        ("rollback ''", "empty word"),
        ("waiting --service shop", "without --withdraw: add --withdraw VERSION"),
        ("deploy --patience 10m", "--patience is `10m`, but takes a number of seconds: write --patience 600"),
        ("costs --days 2w", "is `2w`.*write --days 14"),
        ("costs --days 36h", "is `36h`.*write a whole number"),
        ("drill --deadline 1,5", "is `1,5`.*write a whole number"),
        ("deploy --start emtpy", "`emtpy`; did you mean `empty`"),
        ("rollout abrot", "did you mean `abort`"),
        ("certificates --renew --renew-all", "either --renew or --renew-all"),
        ("approve v1 --signer alice --signer bob", "--signer twice"),
        ("promote v1 --service shop --service stock", "--service twice"),
    ],
)
def test_a_mistake_starts_no_playbook(text, said):
    with pytest.raises(InvalidInput, match=said):
        called(text)
