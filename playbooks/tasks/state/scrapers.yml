---
# As facts, since the inventory's own value wins, and a promotion must see that these inputs change.
- name: Set the namespace that may read the metrics
  ansible.builtin.set_fact:
    "{{ item.key }}": "{{ item.value }}"
  loop: "{{ slipway.scrapers | dict2items | rejectattr('key', 'in', query('ansible.builtin.varnames', '_scrape_namespaces')) }}"
