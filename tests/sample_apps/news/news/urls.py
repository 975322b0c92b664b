# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from articles import views
from django.contrib.auth.views import LoginView
from django.urls import path

urlpatterns = [
    path("", views.front, name="front"),
    path("articles/", views.articles, name="articles"),
    path("login/", LoginView.as_view(), name="login"),
]
