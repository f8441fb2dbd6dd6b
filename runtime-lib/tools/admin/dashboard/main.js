// Fetches the cluster's report once a second, and draws the page that the address names.
import { h, render } from "./dom.js";
import * as api from "./api.js";
import * as format from "./format.js";
import { Cluster } from "./cluster.js";
import { askForToken, forgetToken } from "./dialogs.js";
import { badge, empty, nodeColour } from "./parts.js";
import { beginSearch, deadLetterAlerts, deadLetters } from "./pages/dead_letters.js";
import { entries, entryList } from "./pages/entries.js";
import { grain, loadGrain } from "./pages/grain.js";
import { grains } from "./pages/grains.js";
import { groups } from "./pages/groups.js";
import { migrations } from "./pages/migrations.js";
import { overview, statusOf } from "./pages/overview.js";
import { postList, posts } from "./pages/posts.js";
import { grainList, storedGrains } from "./pages/stored_grains.js";
import { supervision } from "./pages/supervision.js";

const refreshMs = 1000;
const recentCrashMs = 5 * 60e3;

// A page with a `title` has a tab. `load` fetches what it needs besides the cluster's report.
const pages = {
  "": { title: "Overview", view: overview, isOpen: true },
  "grains": { title: "Grains", view: grains },
  "grain": { tab: "grains", view: grain, load: loadGrain },
  "entries": { tab: "grains", view: entries, load: entryList.load },
  "stored": { tab: "grains", view: storedGrains, load: grainList.load },
  "supervision": { title: "Supervision", view: supervision, alerts: (cluster) =>
    cluster.all("crashes", "at_ms").filter((crash) => cluster.response.now_ms - crash.at_ms < recentCrashMs) },
  "migrations": { title: "Migrations", view: migrations },
  "groups": { title: "Groups", view: groups },
  "posts": { title: "Posts", view: posts, load: postList.load },
  "dead-letters": { title: "Dead letters", view: deadLetters, load: beginSearch, alerts: deadLetterAlerts },
};

const cluster = new Cluster();
let failure = null; // of the last request for the report
let isPaused = false;
let timer;
let latestRefresh = 0;

function route() {
  const [, name = "", query] = location.hash.match(/^#\/([^?]*)\??(.*)/) ?? [];
  const known = Object.hasOwn(pages, name) ? name : "";
  return { page: pages[known], tab: pages[known].tab ?? known, parameters: new URLSearchParams(query) };
}

function applyTheme(theme) {
  if (theme) document.documentElement.dataset.theme = theme;
}

function toggleTheme() {
  const isDark = getComputedStyle(document.documentElement).colorScheme === "dark";
  localStorage.setItem("theme", isDark ? "light" : "dark");
  applyTheme(localStorage.getItem("theme"));
  draw();
}

function togglePause() {
  isPaused = !isPaused;
  refresh();
}

function health() {
  if (failure) return failure.status === 401 ? ["plain", "locked"] : ["bad", "disconnected"];
  if (!cluster.response) return ["plain", "connecting"];
  if (cluster.response.is_client) return ["plain", "client"];
  const expected = cluster.nodes.filter((node) => node.status !== "left");
  const healthy = expected.filter((node) => statusOf(node)[0] === "good").length;
  const tone = expected.some((node) => statusOf(node)[0] === "bad") ? "bad" : "warning";
  return healthy === expected.length && healthy > 0
    ? ["good", `${format.plural(healthy, "node")} up`]
    : [tone, `${healthy} of ${format.plural(expected.length, "node")} up`];
}

function header(tab) {
  const { response } = cluster;
  const link = ([name, { title, alerts }]) => {
    const count = response && alerts ? alerts(cluster).length : 0;
    return title && h("a", { href: `#/${name}`, "aria-current": name === tab && "page" },
      title, count > 0 && badge("bad", format.count(count)));
  };
  return [
    h("div", { class: "bar" },
      h("img", { src: "icon.svg", alt: "Janus", width: 26, height: 26 }),
      h("strong", null, response?.cluster ?? response?.program ?? "Janus"),
      h("span", { id: "health", class: "grow", role: "status" }, badge(...health())),
      h("button", { class: "quiet", onclick: togglePause }, isPaused ? "Resume" : "Pause"),
      h("button", { class: "quiet", onclick: toggleTheme, "aria-label": "Switch between light and dark" }, h("i", { class: "theme" })),
      api.hasToken() ? h("button", { class: "quiet", onclick: () => forgetToken() }, "Lock")
        : h("button", { class: "primary", onclick: askForToken }, "Unlock")),
    h("nav", { "aria-label": "Pages" }, Object.entries(pages).map(link)),
  ];
}

const locked = () => h("section", { class: "card locked" },
  h("h2", null, "The details need the admin token"),
  h("p", null, "Grain keys, state, crash reports and actions are hidden until you unlock the dashboard."),
  h("button", { class: "primary", onclick: askForToken }, "Unlock"));

function content({ page, parameters }) {
  if (failure?.status === 401) return locked();
  const warning = failure && h("p", { class: "banner", role: "alert" },
    failure.status ? format.sentence(failure.message)
      : "The node that serves this page does not respond, so what you see is outdated. " +
        "The dashboard of any other node shows the same cluster.");
  if (!cluster.response) return warning ?? empty("Loading…");
  const isUnlocked = cluster.response.has_token && api.hasToken();
  const scope = cluster.response.is_client && h("p", { class: "banner" },
    "This program is a client, so this page shows only its own process. The dashboard of any node shows the cluster and its grains.");
  return [warning, scope, (isUnlocked || page.isOpen) && page.view(cluster, parameters), !isUnlocked && locked()];
}

function draw() {
  const shown = route();
  cluster.nodes.forEach((node) => nodeColour(node.name));
  document.title = [pages[shown.tab].title, cluster.response?.cluster ?? cluster.response?.program, "Janus"]
    .filter(Boolean).join(" · ");
  render(document.getElementById("header"), header(shown.tab));
  try {
    render(document.getElementById("page"), h("div", { key: location.hash, class: "stack" }, content(shown)));
  } catch (error) {
    reportError(error); // If this ended `refresh`, the page would go on showing old numbers as current.
    render(document.getElementById("page"), h("p", { class: "banner", role: "alert" }, `This report cannot be shown: ${error.message}`));
  }
}

// A hidden or paused page requests nothing, so the nodes stop sampling. Of overlapping refreshes
// only the latest continues.
async function refresh() {
  clearTimeout(timer);
  const begun = performance.now();
  const number = ++latestRefresh;
  const { page, parameters } = route();
  draw();
  const loading = api.hasToken() && page.load?.(parameters);
  try {
    const response = isPaused && cluster.response ? null : await api.get("cluster");
    if (number !== latestRefresh) return;
    if (response) cluster.update(response);
    failure = null;
  } catch (error) {
    if (number !== latestRefresh) return;
    failure = error;
    if (error.status === 401 && api.hasToken()) return forgetToken(error.message);
  }
  await loading;
  if (number !== latestRefresh) return;
  if (!isPaused && !document.hidden) timer = setTimeout(refresh, begun + refreshMs - performance.now());
  draw();
}

// The link in the log has the token in its fragment, which browsers do not send to any server.
function onAddress() {
  const [, token] = location.hash.match(/^#token=(.+)/) ?? [];
  if (token) {
    api.setToken(token);
    history.replaceState(null, "", "#/");
  }
  refresh();
}

applyTheme(localStorage.getItem("theme"));
addEventListener("hashchange", onAddress);
addEventListener("refresh", refresh);
addEventListener("resize", draw);
document.addEventListener("visibilitychange", refresh);
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", draw);
onAddress();
