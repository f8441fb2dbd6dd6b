// The page that finds a grain: by its key, by its load, or by its mailbox.
import { h } from "../dom.js";
import * as format from "../format.js";
import { requestRefresh } from "../dialogs.js";
import { card, grainLink, listAddress, meter, nodeName, table } from "../parts.js";

const maxRows = 30;
let chosenType = null;

export function busiestGrains(cluster, limit) {
  const grains = cluster.all("busiest_grains", "messages_per_second")
    .filter((one) => one.messages_per_second >= 0.05);
  // A grain with few but expensive calls would otherwise be cut off.
  const shown = grains.filter((one, index) => index < limit || one.cores >= 0.1);
  const calls = (one) => meter(one.messages_per_second / grains[0].messages_per_second, format.rate(one.messages_per_second));
  return card("Busiest grains", "Estimated from samples.", table(shown, (one) => one.grain.name, [
    { title: "Grain", class: "wide", cell: (one) => grainLink(one.grain) },
    { title: "Node", cell: (one) => nodeName(one.node) },
    { title: "Calls/s", class: "number", cell: calls },
    { title: "CPU", class: "number minor", cell: (one) => format.percent(one.cores) },
  ], "No grain has been busy since this page was opened."));
}

export function longMailboxes(cluster, limit) {
  const mailboxes = cluster.all("long_mailboxes", "messages").slice(0, limit);
  const scale = Math.max(mailboxes[0]?.messages, 100);
  return card("Long mailboxes", null, table(mailboxes, (one) => one.grain?.name ?? one.node + one.actor, [
    { title: "Actor", class: "wide", cell: (one) => one.grain ? grainLink(one.grain) : h("span", { class: "name" }, one.actor) },
    { title: "Node", cell: (one) => nodeName(one.node) },
    { title: "Messages", class: "number", cell: (one) => meter(one.messages / scale, format.count(one.messages), "warning") },
    { title: "Size", class: "number minor", cell: (one) => format.bytes(one.bytes) },
  ], "No messages are piling up."));
}

function lookup(cluster) {
  const types = cluster.response.grain_types.toSorted((one, other) => one.name.localeCompare(other.name));
  if (types.length === 0) return null;
  const type = types.find(({ name }) => name === chosenType) ?? types[0];
  const choose = (event) => {
    chosenType = event.target.value;
    requestRefresh();
  };
  const show = (event) => {
    event.preventDefault();
    const fields = [...new FormData(event.target)].filter(([, value]) => type.key || value !== "");
    location.hash = `#/grain?${new URLSearchParams(fields)}`;
  };
  return card("Find a grain", "Looking at a grain does not activate it.", h("form", { class: "row", onsubmit: show },
    h("label", null, "Type", h("select", { name: "type", onchange: choose }, types.map(({ name }) =>
      h("option", { value: name, selected: name === type.name }, format.withoutModule(name))))),
    (type.key ?? [null]).map((part) => h("label", { class: "grow" }, part ? `Key (${part})` : "Key",
      h("input", { name: "key", autocomplete: "off", autocapitalize: "off", spellcheck: "false" }))),
    h("button", { class: "primary" }, "Show state"),
    h("button", { type: "button", onclick: () => { location.hash = listAddress({ type: type.name }); } },
      type.indexes?.length > 0 ? "List or search" : "List all")));
}

export const grains = (cluster) => [
  lookup(cluster),
  h("div", { class: "pair uneven" }, busiestGrains(cluster, maxRows), longMailboxes(cluster, maxRows)),
];
