# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from articles.models import Article
from django.core.management.base import BaseCommand


class Command(BaseCommand):
    help = "Count the articles."

    def handle(self, *args, **options):
        self.stdout.write(f"{Article.objects.count()} articles")
