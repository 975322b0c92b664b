// GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

// Weights for Sphinx's search, by its setting html_search_scorer. Sphinx needs all of these keys.
var Scorer = {
  objNameMatch: 11,
  objPartialMatch: 6,
  objPrio: { 0: 15, 1: 5, 2: -5 },
  objPrioDefault: 0,
  title: 15,
  partialTitle: 7,
  term: 5,
  partialTerm: 2,

  // Guides come first, then tutorials, then reference and design. A section comes before its whole page.
  score: ([page, _title, anchor, _description, score]) => {
    const guide = /^(start|services|deliver|environments|operate)\//.test(page);
    const tutorial = page === "start/production";
    return (score + (anchor ? 1 : 0)) * (tutorial ? 0.7 : guide ? 1 : 0.5);
  },
};
