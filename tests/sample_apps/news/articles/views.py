# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
import itertools

from django.shortcuts import render

from articles.models import Article

visits = itertools.count()


def topic(titles, visit):
    """Return the first word of a title, and take the titles in turns. An empty title makes this fail."""
    return titles[visit % len(titles)].split()[0] if titles else "nothing"


def front(request):
    titles = list(Article.objects.order_by("id").values_list("title", flat=True))
    return render(request, "front.html", {"topic": topic(titles, next(visits))})


def articles(request):
    return render(request, "articles.html", {"articles": Article.objects.order_by("id")})
