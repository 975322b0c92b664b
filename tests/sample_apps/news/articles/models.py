# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from django.db import models


class Article(models.Model):
    title = models.CharField(max_length=200)
    body = models.TextField(default="")
