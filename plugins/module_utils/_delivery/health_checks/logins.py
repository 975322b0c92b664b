# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The logins that a visitor tries at a route, as seldom as possible: programs lock an account or a client out."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import browsing, signing_in
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.account import Account
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.browsing import Loaded, Target
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Outcome, Page, Rank, Role
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request, target_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.ways import Way

LINES_TO_WRITE = (
    "to get behind the login, add to score.yaml "
    '`smoke: {login: {username: NAME, password: "${resources.tester.value}", pages: [/]}}` below metadata.slipway, '
    "and `tester: {type: secret, class: own}` below resources"
)
_MOST_REFUSALS = 2
"""django-axes, the strictest of the usual guards, locks at the third."""


@dataclass(frozen=True)
class Entered:
    """``pages``: a function that requests each page in the session, and its first result. Empty without a session."""

    login: Page
    pages: Sequence[tuple[Callable[[], Loaded], Loaded]] = ()


def gap(request: Request) -> str:
    return f"everything behind the login of {request.url} (no test account)"


class Login:
    def __init__(self, way: Way, read_secret: Callable[[str], Object]) -> None:
        self._way, self._read_secret = way, read_secret
        self._refusals = 0
        self._entered: Entered | None = None
        self._wrong_login: Page | None = None

    def enter(self, entry: Loaded, keeps_session: bool) -> Entered | None:
        """Return None if the route has no test account. ``entry``: its page, which may have the login form."""
        account = self._way.request.account
        if not (account and account.pages):
            return None
        if keeps_session and self._entered and self._entered.pages:
            return Entered(self._entered.login, [(load, load()) for load, _ in self._entered.pages])
        if self._refusals < _MOST_REFUSALS:
            self._entered = self._sign_in(account, entry)
            self._refusals += self._entered.login.outcome is Outcome.SIGNED_OUT
        return self._entered

    def try_made_up_name(self, seen: Sequence[Loaded]) -> Page | None:
        """Submit the first login form among these pages. Only a server's error is worth another try."""
        with_form = next((loaded for loaded in seen if loaded.login_form), None)
        if with_form and (self._wrong_login is None or self._wrong_login.rank is Rank.FAULT):
            # Later requests of the visit may have replaced the token of that form.
            fresh = browsing.load(self._way, Target(Role.FORM, with_form.target), signing_in.new_session(Account()))
            self._wrong_login = signing_in.try_made_up_name(self._way, fresh) if fresh.login_form else None
        return self._wrong_login

    def _sign_in(self, account: Account, entry: Loaded) -> Entered:
        try:
            credentials = account.credentials(self._read_secret)
        except LeaseLost:
            raise
        except SlipwayError as error:
            doubt = f"was not asked with the test account: {error.message}"
            return Entered(Page(Role.LOGIN, "", Outcome.UNASKED, doubt=doubt))
        targets = [Target(Role.PRIVATE, target_of(path)) for path in account.pages]
        outside = self._anonymously(account, targets)
        was_throttled = self._way.is_throttled
        login = signing_in.attempt(self._way, account, credentials, [*outside, entry])
        self._way.is_throttled = was_throttled  # a login has a limit of its own
        if login.page.rank >= Rank.FAULT or login.page.outcome in (Outcome.SIGNED_OUT, Outcome.INSECURE):
            return Entered(login.page)
        loads = [partial(self._load, *page, login) for page in zip(targets, outside, strict=True)]
        inside = [load() for load in loads]
        page = signing_in.concluded(login, zip(inside, outside, strict=True))
        if page.outcome is Outcome.SIGNED_OUT:
            return Entered(page)
        inside = list(map(signing_in.with_exposure, inside, outside, self._anonymously(account, targets)))
        return Entered(page, list(zip(loads, inside, strict=True)))

    def _anonymously(self, account: Account, targets: Sequence[Target]) -> list[Loaded]:
        return [browsing.load(self._way, target, signing_in.new_session(account)) for target in targets]

    def _load(self, target: Target, outside: Loaded, login: Loaded) -> Loaded:
        return signing_in.as_signed_in(browsing.load(self._way, target, login.session), outside, login)
