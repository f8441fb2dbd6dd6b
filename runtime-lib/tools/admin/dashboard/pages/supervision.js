// The page of recent crashes and supervision trees.
import { h } from "../dom.js";
import * as format from "../format.js";
import { ago, badge, card, empty, grainLink, nodeName, table } from "../parts.js";

const tones = { running: "good", starting: "warning", restarting: "warning", tombstone: "bad" };

function crashes(cluster) {
  const keyOf = (crash) => [crash.node, crash.actor, crash.handling, crash.place || crash.text].join();
  const describe = (crash) => [
    crash.grain ? grainLink(crash.grain) : h("span", { class: "name" }, crash.actor),
    crash.handling && [" handling ", h("span", { class: "name" }, crash.handling)],
    h("span", { class: "line" }, crash.place ? crash.text.replace(` at ${crash.place}`, "") : crash.text, " ",
      crash.place && h("code", { title: crash.place }, crash.place.split("/").slice(-2).join("/"))),
  ];
  return card("Recent crashes", "Crashes at the same place are counted together.",
    table(cluster.all("crashes", "at_ms"), keyOf, [
      { title: "Crash", class: "wide widest", cell: describe },
      { title: "Node", cell: (crash) => nodeName(crash.node) },
      { title: "Times", class: "number minor", cell: (crash) => format.count(crash.count) },
      { title: "Last", class: "number", cell: (crash) => ago(cluster, crash.at_ms) },
    ], "Nothing has crashed on the running nodes."));
}

function branch(actor, index) {
  return h("li", { key: `${index} ${actor.id}` },
    h("div", null,
      h("span", { class: actor.children ? "name supervisor" : "name" }, actor.id),
      actor.type && actor.type !== actor.id && h("small", null, actor.type),
      actor.status && badge(tones[actor.status] ?? "plain", actor.status),
      actor.restarts > 0 && badge("warning", format.plural(actor.restarts, "restart")),
      actor.last_exit && h("small", null, `last exit: ${actor.last_exit}`)),
    actor.children && h("ul", null, actor.children.map(branch),
      actor.omitted > 0 && h("li", null, h("div", null, h("small", null, `and ${format.count(actor.omitted)} more`)))));
}

function trees(cluster) {
  const nodes = cluster.reporting.filter((node) => node.report.details?.supervisors.length > 0);
  return card("Supervision trees", null, nodes.length === 0 ? empty("No supervisor is running.")
    : h("div", { class: "trees" }, nodes.map((node) => h("div", { key: node.id },
      h("h3", null, nodeName(node.name)), h("ul", { class: "tree" }, node.report.details.supervisors.map(branch))))));
}

export const supervision = (cluster) => [crashes(cluster), trees(cluster)];
