// The page of the largest groups.
import { h } from "../dom.js";
import * as format from "../format.js";
import { sum } from "../cluster.js";
import { card, meter, nodeName, table } from "../parts.js";

export function groups(cluster) {
  const largest = cluster.nodes
    .flatMap((node) => (node.recent?.groups ?? []).map((group) => ({ ...group, home: node.name })))
    .sort((one, other) => other.members - one.members).slice(0, 100);
  const total = sum(cluster.reporting, (node) => node.report.details?.groups.count);
  return card("Largest groups", `The cluster has ${format.plural(total, "group")}.`,
    table(largest, (group) => [group.home, group.type, group.name].join(), [
      { title: "Group", class: "wide", cell: (group) => [h("span", { class: "name" }, group.name), h("small", null, group.type)] },
      { title: "Home", cell: (group) => nodeName(group.home) },
      { title: "Members", class: "number", cell: (group) => meter(group.members / largest[0].members, format.count(group.members)) },
      { title: "On nodes", class: "number minor", cell: (group) => format.count(group.nodes) },
      { title: "Messages/s", class: "number", cell: (group) => format.rate(group.rate) },
    ], "No group is in use."));
}
