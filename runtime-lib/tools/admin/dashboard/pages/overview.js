// The first page: the totals of the cluster, its nodes, and its grain types.
import { h } from "../dom.js";
import * as format from "../format.js";
import { chart } from "../chart.js";
import { sum } from "../cluster.js";
import { act } from "../dialogs.js";
import { ago, badge, card, listAddress, meter, nodeColour, nodeName, table } from "../parts.js";
import { busiestGrains, longMailboxes } from "./grains.js";

function figure(cluster, title, value, unit, lines, formatValue) {
  return h("section", { class: "card figure" },
    h("h2", null, title),
    h("p", { class: "value" }, value, h("small", null, unit)),
    chart(title, cluster.history, lines, formatValue));
}

function figures(cluster) {
  const now = cluster.history.at(-1);
  const byNode = (field) => cluster.nodes.map(({ name }) =>
    ({ label: name, colour: nodeColour(name), value: (point) => point.nodes.get(name)?.[field] }));
  const total = (label, colour, field) => ({ label, colour, value: (point) => point[field] });
  const latency = (title, field) => figure(cluster, title, format.latency(now[field].p99),
    `p99 of ${format.rate(now[field].calls)} per second`,
    [["p99", "accent"], ["median", "muted"]].map(([label, colour]) => ({ label, colour, value: (point) => point[field][label] })),
    format.latency);
  const ofAllNodes = (field) => (point) => point.calls === undefined ? null : sum([...point.nodes.values()], (node) => node?.[field]);
  const [cores, failedCalls] = [ofAllNodes("cores")(now), ofAllNodes("failedCalls")];
  const fewDigits = (value) => format.short(value && Number(value.toPrecision(2)));
  const hasClients = cluster.history.some(ofAllNodes("connections")) || cluster.history.some(ofAllNodes("viewers"));
  return h("div", { class: "figures", key: "figures" },
    figure(cluster, "Calls", format.rate(now.calls), "per second", byNode("calls"), (value) => format.short(value >= 10 ? Math.round(value) : value)),
    figure(cluster, "Errors", format.rate(now.errors + failedCalls(now)), "per second",
      [total("crashed", "bad", "errors"), { label: "failed for clients", colour: "series-2", value: failedCalls }], fewDigits),
    figure(cluster, "CPU", format.percent(cores), "of one core", byNode("cores"), format.percent),
    figure(cluster, "Handler latency", format.latency(now.p99), "99th percentile",
      [total("p99", "accent", "p99"), total("median", "muted", "median")], format.latency),
    latency("HTTP latency", "http"),
    latency("Commit latency", "commits"),
    hasClients && [
      figure(cluster, "Connections", format.count(ofAllNodes("connections")(now)), "open", byNode("connections"), format.short),
      figure(cluster, "Viewers", format.count(ofAllNodes("viewers")(now)),
        `and ${format.count(ofAllNodes("subscriptions")(now))} live views`, byNode("viewers"), format.short),
      figure(cluster, "Late ticks", format.rate(ofAllNodes("lateTicks")(now)), "per second", byNode("lateTicks"), fewDigits),
    ]);
}

const problemBadges = { store: ["bad", "no store"], memory: ["bad", "no memory"], index: ["warning", "indexing"] };
const problemsOf = (node) => node.isLive && node.report?.problems || [];

export function statusOf(node) {
  if (!node.isLive) return node.status === "dead" ? ["bad", "dead"] : ["plain", node.status];
  if (node.status === "joining") return ["warning", "joining"];
  if (!node.report) return ["bad", "not responding"];
  const [first] = problemsOf(node);
  if (first) return problemBadges[first.reason] ?? ["warning", first.reason];
  return [node.status === "active" ? "good" : "warning", node.status];
}

const drain = ({ name }) => act("drain", { node: name }, {
  title: `Drain node ${name}?`,
  text: "The node migrates its grains to the other nodes, leaves the cluster, and ends its process.",
  verb: "Drain",
  isDangerous: true,
}, `Node ${name} is draining.`);

function version({ report }) {
  if (!report?.version) return "–";
  const { build, janus } = report.version;
  return [h("span", { class: "name", title: `Build id ${build}` }, build.slice(0, 8)), h("small", null, `Janus ${janus}`)];
}

function nodes(cluster) {
  const { response } = cluster;
  const mayDrain = (node) => response.has_token && response.cluster !== null && node.status === "active";
  const load = ({ now, report }) => now ? meter(now.cores / report.workers, format.percent(now.cores)) : "–";
  const memory = ({ report }) => !report?.memory_bytes ? "–" : [
    meter(report.memory_bytes / report.memory_limit_bytes, format.bytes(report.memory_bytes)),
    h("small", { class: "minor" }, report.is_memory_short ? "near its limit of " : "of ", format.bytes(report.memory_limit_bytes))];
  const uptime = (node) => node.isLive ? format.span(node.report?.uptime_ms) : ["ended ", ago(cluster, node.ended_at_ms)];
  return card("Nodes", `This page is served by ${response.served_by || "a node that is joining"}.`,
    table(cluster.nodes, (node) => node.id, [
      { title: "Node", cell: (node) => [nodeName(node.name), h("small", { class: "minor" }, node.zone, " ", node.address)] },
      { title: "Status", cell: (node) => badge(...statusOf(node)) },
      { title: "Version", class: "minor", cell: version },
      { title: "CPU", class: "number minor", cell: load },
      { title: "Memory", class: "number minor", cell: memory },
      { title: "Grains", class: "number", cell: (node) => format.count(node.grains) },
      { title: "Calls/s", class: "number", cell: (node) => format.rate(node.now?.calls) },
      { title: "Uptime", class: "number minor", cell: uptime },
      { title: h("span", { class: "unseen" }, "Actions"), class: "number", cell: (node) => mayDrain(node) &&
        h("button", { "aria-label": `Drain ${node.name}`, onclick: () => drain(node) }, "Drain") },
    ], "This node has not joined its cluster yet."));
}

function grainTypes(cluster) {
  const types = cluster.types.toSorted((one, other) => one.name.localeCompare(other.name));
  const mostCalls = Math.max(...types.map((type) => type.calls ?? 0));
  const errors = (type) => type.errors > 0
    ? h("span", { class: "bad" }, format.rate(type.errors), h("small", { class: "minor" }, format.percent(type.errors / type.calls)))
    : format.rate(type.errors);
  return card("Grain types", "The last 10 seconds. Latency is the time in the handler.",
    table(types, (type) => type.name, [
      { title: "Type", cell: (type) => h("a", { class: "name", title: type.name, href: listAddress({ type: type.name }) }, format.withoutModule(type.name)) },
      { title: "Active", class: "number", cell: (type) => format.count(type.active) },
      { title: "Calls/s", class: "number", cell: (type) => meter(type.calls / mostCalls, format.rate(type.calls)) },
      { title: "Errors/s", class: "number", cell: errors },
      { title: "Median", class: "number minor", cell: (type) => format.latency(type.median) },
      { title: "p99", class: "number", cell: (type) => format.latency(type.p99) },
    ], "This program has no grains."));
}

function outages(cluster) {
  function problem(node) {
    const { name, isLive, report, ended_at_ms } = node;
    if (!isLive) return [`Node ${name} was declared dead `, ago(cluster, ended_at_ms), ". Its grains continue on the other nodes."];
    return report ? problemsOf(node).map(({ text }) => `Node ${name} ${text}. `)
      : `Node ${name} is not responding. Its numbers are missing from this page.`;
  }
  return cluster.nodes.filter((node) => statusOf(node)[0] === "bad" || problemsOf(node).length > 0).slice(0, 3)
    .map((node) => h("p", { class: "banner", key: node.id }, problem(node)));
}

export const overview = (cluster) => [
  outages(cluster),
  figures(cluster),
  nodes(cluster),
  grainTypes(cluster),
  cluster.response.has_token && h("div", { class: "pair" }, busiestGrains(cluster, 5), longMailboxes(cluster, 5)),
];
