// The start page: all services, or with ?service=<name> one with its dashboard. The queries are in start.json (_observability/start_page.py).
import { alertList } from "./alerts.js"
import { HOURS, dashboard } from "./dashboard.js"
import { STATES, judge } from "./judge.js"
import { ask, count, digits, element, icon, logsAddress, moment, percent, seconds } from "./shared.js"

const REFRESH = 15_000
const $ = id => document.getElementById(id)
const wish = new URLSearchParams(location.search)
const chosen = wish.get("service")
const hours = HOURS.has(Number(wish.get("hours"))) ? Number(wish.get("hours")) : 1

const link = (href, text, more = {}) => element("a", { href, id: `${href} ${text}`, ...more }, text)
const soft = text => element("span", { className: "soft" }, text)
const section = (title, ...content) =>
  element("section", { id: title.toLowerCase() }, element("h2", {}, title), element("div", { className: "body" }, ...content))

function links(plan, { name, addresses }) {
  const traces = new URLSearchParams([["service", name], ["order", "slowest"], ...addresses.map(address => ["address", address])])
  const places = {
    Dashboard: `/?${new URLSearchParams({ service: name })}`,
    Logs: logsAddress(plan.logs.replace("$service", name)),
    "Slowest traces": `/traces/?${traces}`,
  }
  return Object.entries(places).map(([text, href]) => link(href, text, { ariaLabel: `${text} of ${name}` }))
}

// Of several objectives, the one with the least left counts.
function budget({ budgets, routed, requests }, blind) {
  if (!budgets.length) return soft(routed === undefined ? "unknown" : routed ? "no objective" : "–")
  const [least] = budgets.filter(one => !Number.isNaN(one.left)).sort((one, other) => one.left - other.left)
  if (!least) return soft(requests === undefined || blind.budgets ? "unknown" : "no data yet")
  return element("span", { className: `budget ${least.left <= 0 ? "bad" : least.left < 0.25 ? "change" : "good"}`, title: least.text },
    least.left <= 0 ? "used up" : percent(least.left), element("progress", { value: Math.max(0, least.left), ariaHidden: true }))
}

function serviceTable(plan, services, blind) {
  const figure = (service, value, format) => value !== undefined ? format(value) : soft(service.routed === false || service.requests === 0 ? "–" : "unknown")
  const version = text => element("code", {}, text ?? "unknown")
  const columns = [
    ["Version", "release", one => [version(one.version), one.next && element("div", {}, "→ ", version(one.next.version))]],
    ["Health", "health", one => [
      element("p", { className: "state" }, icon(STATES[one.state].icon), STATES[one.state].word),
      one.reasons.map(reason => element("p", { className: "soft small" }, reason))].flat()],
    ["Requests", "figure", one => one.routed === false ? soft("no route") : figure(one, one.requests, rate => `${digits(rate)}/s`)],
    ["Errors", "figure", one => figure(one, one.errors, percent)],
    ["Duration", "figure", one => figure(one, one.duration, seconds)],
    ["Budget left", "figure", one => budget(one, blind)],
    ["Open", "links small", one => links(plan, one)],
  ]
  const cells = one => columns.map(([title, className, content]) => {
    const cell = element("td", { className }, content(one))
    cell.dataset.title = title
    return cell
  })
  const row = one => element("tr", { className: STATES[one.state].tone }, element("th", { scope: "row" }, one.name), cells(one))
  const titles = [["Service", ""], ...columns].map(([title, className]) => element("th", { scope: "col", className }, title))
  return element("table", { className: "services" }, element("thead", {}, element("tr", {}, titles)), element("tbody", {}, services.map(row)))
}

function facts({ services, alerts, blind, asleep, muted, now }) {
  const states = [...Map.groupBy(services, service => service.state)].map(([state, some]) => `${some.length} ${STATES[state].word}`)
  const firing = new Set(alerts.filter(alert => alert.firing).map(alert => alert.name)).size
  const spent = services.filter(service => service.budgets.some(one => one.left <= 0)).length
  const rows = [
    ["Services", chosen ? link("/", "see all") : states.join(", ")],
    ["Alerts", blind.metrics || blind.alerts ? "unknown" : firing ? link("#alerts", `${firing} firing`) : muted ? "muted" : "none firing"],
    ["Error budget", !chosen && spent && `used up by ${count(spent, "service")}`],
    ["To wake it", asleep && element("code", {}, "./slipway <environment> wake")],
    ["As of", now && moment(now, "medium")],
  ]
  return [
    element("dl", { className: "facts small" }, rows.filter(([, value]) => value).map(([name, value]) =>
      element("div", {}, element("dt", {}, name), element("dd", {}, value)))),
    ...Object.values(blind).map(({ text, cause }) => element("p", { className: "gap small sentence" }, `${text}: ${cause}.`)),
  ]
}

// Replace only what has changed. Open runbooks and the keyboard's place stay.
function update(parent, children) {
  const focused = document.activeElement.id
  for (const child of children) for (const details of child.querySelectorAll("details")) details.open = Boolean($(details.id)?.open)
  children.forEach((child, index) => {
    const old = parent.children[index]
    if (!old) parent.append(child)
    else if (!old.isEqualNode(child)) old.replaceWith(child)
  })
  while (parent.children.length > children.length) parent.lastChild.remove()
  if (focused && document.activeElement.id !== focused) $(focused)?.focus({ preventScroll: true })
}

function show({ state, text }, about = [], content = []) {
  $("band").className = `band ${STATES[state].tone}`
  if ($("answer").textContent !== text) $("answer").replaceChildren(icon(STATES[state].icon), element("span", {}, text))
  document.title = `${$("where").textContent}: ${$("answer").textContent}`
  update($("facts"), about)
  update($("content"), content)
}

function showAll(plan, found) {
  const table = found.services.length ? serviceTable(plan, found.services, found.blind) : soft("None is released.")
  show(found.headline, facts(found), [section("Services", table), section("Alerts", ...alertList(plan, found.alerts, found))])
}

let charts = []

// Charts take longer, so the health does not wait for them.
async function showOne(plan, all) {
  const service = all.services.find(one => one.name === chosen)
  if (!service) return show({ state: "unknown", text: "This service is not known." }, [element("p", { className: "gap" }, link("/", "See all services"))])
  const found = { ...all, services: [service], alerts: all.alerts.filter(alert => alert.service === chosen) }
  const ranges = [...HOURS].map(([number, text]) =>
    number === hours ? element("b", {}, text) : link(`/?${new URLSearchParams({ service: chosen, hours: number })}`, text))
  const draw = () => show({ state: service.state, text: `${chosen} is ${STATES[service.state].word}.` }, facts(found), [
    section("Service", serviceTable(plan, found.services, found.blind), service.budgets.map(({ text, left }) =>
      element("p", { className: "soft small" }, `Objective: of its requests, ${text}.`,
        !Number.isNaN(left) && ` ${left > 0 ? percent(left) : "Nothing"} of that budget is left.`))),
    ...found.alerts.length ? [section("Alerts", ...alertList(plan, found.alerts, found))] : [],
    element("nav", { className: "ranges small" }, soft("Show the last"), ranges),
    ...charts.map(chart => chart.cloneNode(true)),
  ])
  draw()
  charts = found.now ? (await dashboard(plan, chosen, hours, found)).map(([title, panels]) => section(title, panels)) : []
  draw()
}

async function refresh() {
  const plan = await ask("/start/generated/start.json")
  $("where").textContent = plan.environment || "Overview"
  const settled = (asked, pick) => asked.then(answer => ({ data: [...pick(answer.data)] })).catch(error => ({ error: error.message }))
  // The step of such a query is how far it looks back for a sample.
  const query = text => text ? settled(ask("/api/v1/query", { query: text, step: plan.fresh }), data => data.result) : { data: [] }
  const [figures, budgets, alerts] = await Promise.all([query(plan.figures), query(plan.budgets), settled(ask("/api/v1/alerts"), data => data.alerts ?? [])])
  await (chosen ? showOne : showAll)(plan, judge(plan, { figures, budgets, alerts }))
}

let timer, busy, read = Date.now()

// A hidden tab asks nothing, and a computer may sleep. An old answer must not stay on the screen or in the tab's title.
async function tick() {
  if (busy) return
  clearTimeout(timer)
  if (Date.now() - read > 4 * REFRESH) show({ state: "unknown", text: "Unknown: this page is not up to date." })
  if (!document.hidden) {
    busy = true
    await refresh().catch(error =>
      show({ state: "unknown", text: "Unknown: the environment does not answer." }, [element("p", { className: "gap small" }, `Cause: ${error.message}.`)]))
    busy = false
    read = Date.now()
  }
  timer = setTimeout(tick, REFRESH)
}

// This address led to vmui before, so bookmarks may have its queries and its routes.
if (location.hash.startsWith("#/") || /[?&]g\d+\./.test(location.search)) location.replace(`/vmui/${location.search}${location.hash}`)
else {
  document.addEventListener("visibilitychange", tick)
  tick()
}
