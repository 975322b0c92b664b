# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from django.test import SimpleTestCase

from articles.views import topic


class Topics(SimpleTestCase):
    def test_titles_take_turns(self):
        assert [topic(["Rain today", "Sun tomorrow"], visit) for visit in range(3)] == ["Rain", "Sun", "Rain"]
