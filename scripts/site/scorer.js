// GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
// SPDX-License-Identifier: GPL-3.0-or-later

// Replace the ranking of Sphinx's search, which needs every word and sorts ties by alphabet. Its index and its list of results stay.
// Each page gets the score of its best section, and the result leads there. Rare words count most. conf.py adds `Search.guides`.
Search._performSearch = (_query, words) => {
  const { docnames, filenames, titles, alltitles, terms, titleterms } = Search._index;
  const stemmer = new Stemmer();
  const stems = (text) => splitQuery(text.toLowerCase()).filter((word) => !stopwords.has(word)).map((word) => stemmer.stemWord(word));
  // Users of other tools have other words for the same things.
  const synonyms = ["app application service", "ssl tls https", "env environment", "var variable", "k8s kubernetes", "db database",
    "postgres postgresql pg", "delete remove destroy", "config configure", "deploy release", "dockerfile containerfile",
    "multiple multi several", "lock lease unlock", "cancel abort", "clean cleanup prune", "whitelist allowlist",
    "prod production", "repo repository", "folder directory", "cert certificate", "cost price", "mac macos", "dyno replica",
    "auto automatic automatically", "concurrent parallel simultaneous", "resize enlarge", "undo revert rollback", "cron cronjob crontab",
    "nodejs node", "nextjs nuxt"].map(stems);
  const known = Object.keys({ ...terms, ...titleterms });
  const wanted = [...words].map((word) => {
    const forms = synonyms.find((group) => group.includes(word)) ?? [word, ...(known.includes(word) ? [] : known.filter((term) => term.startsWith(word)))];
    const pages = new Set(forms.flatMap((form) => [terms[form], titleterms[form]].flat()).filter(Number.isInteger));
    return { pages, rarity: Math.log(1 + docnames.length / (pages.size || 1)), count: (text) => text.filter((each) => forms.includes(each)).length };
  });

  const best = new Map(), titleWords = titles.map(stems);
  for (const [heading, places] of Object.entries(alltitles)) {
    // People also type "Roll back" and "cron jobs" as one word.
    const own = stems(heading), head = [...own, ...own.slice(1).map((word, at) => own[at] + word)];
    for (const [page, anchor] of places) {
      const name = docnames[page], guide = Search.guides[name], text = guide?.[anchor ?? ""]?.split(" ") ?? [];
      // A word counts in the heading, more in a short one; in the section, more if it is repeated; and a little anywhere on the page.
      const weights = wanted.map(({ count, pages }) => (count(head) ? 1 + 1 / own.length : count(titleWords[page]) ? 0.6 : 0)
        + count(text) / (count(text) + 0.5 + text.length / 200) + (pages.has(page) ? 0.15 : 0));
      const share = weights.reduce((sum, weight) => sum + Math.min(weight, 0.5), 0) / wanted.length;
      // Guides come first, then tutorials and the notes on upgrades, then reference and design.
      const rank = !guide ? 0.5 : /^start\/(first-service|production|upgrade)$/.test(name) ? 0.7 : 1;
      const score = rank * share * weights.reduce((sum, weight, at) => sum + weight * wanted[at].rarity, 0);
      const link = anchor && wanted.some(({ count }) => count(head) || count(text)) ? [`${titles[page]} > ${heading}`, `#${anchor}`] : [titles[page], ""];
      if (score > (best.get(page)?.[4] ?? 0)) best.set(page, [name, ...link, null, score, filenames[page], "text"]);
    }
  }
  document.getElementById("search-progress")?.replaceChildren();
  return [...best.values()].sort((a, b) => a[4] - b[4]).slice(-30); // Sphinx shows the last one first
};
