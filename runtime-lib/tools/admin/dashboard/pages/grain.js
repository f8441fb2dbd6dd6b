// The page of one grain: where it is, its state, its posts and its dead letters.
import { h } from "../dom.js";
import * as api from "../api.js";
import * as format from "../format.js";
import { act } from "../dialogs.js";
import { ago, badge, card, empty, nodeName } from "../parts.js";
import { deadLetterTable } from "./dead_letters.js";
import { postTable } from "./posts.js";
import { timeLine, workflowButtons, workflowFacts } from "./workflow.js";

const maxShownElements = 200;
let loaded = {}; // the `query` of the last request, and its `grain` or its `error`

const isWorkflowStale = () => loaded.grain.workflow && Date.now() - loaded.at > 10000;

// A state that is too large to show is not requested again, because the grain must encode it.
export async function loadGrain(parameters) {
  const query = String(parameters);
  if (loaded.query === query && loaded.grain?.source && !loaded.grain.state && !isWorkflowStale()) return;
  try {
    loaded = { query, at: Date.now(), grain: await api.get("grain", parameters) };
  } catch (error) {
    loaded = { query, error: error.status ? format.sentence(error.message) : "The node has not responded." };
  }
}

function fields(object) {
  const entries = Object.entries(object);
  return h("dl", { class: "fields" },
    entries.slice(0, maxShownElements).map(([name, field]) =>
      h("div", { key: name }, h("dt", null, name), h("dd", null, value(field)))),
    entries.length > maxShownElements && h("div", null, h("dt", null, "…"),
      h("dd", null, `and ${format.count(entries.length - maxShownElements)} more`)));
}

export function value(shown) {
  if (shown === "<secret>") return badge("plain", "secret");
  if (typeof shown === "string") return h("span", { class: "string" }, JSON.stringify(shown));
  if (shown === null || typeof shown !== "object") return h("span", { class: "scalar" }, String(shown));
  const parts = Object.entries(shown);
  const size = parts.length;
  if (size === 2 && typeof shown.type === "string" && Array.isArray(shown.key)) { // a GrainRef
    return [shown.type, "(", shown.key.map((part, index) => [index > 0 && ", ", value(part)]), ")"];
  }
  if (typeof shown["@type"] === "string" && shown.name) return h("span", { class: "bad" }, shown.text || shown.name); // an error
  if (size === 0) return Array.isArray(shown) ? "[]" : "{}";
  if (size <= 6 && parts.every(([, part]) => part === null || typeof part !== "object")) {
    const inline = parts.map(([name, part], index) =>
      [index > 0 && ", ", !Array.isArray(shown) && h("span", { class: "plain" }, `${name}: `), value(part)]);
    return Array.isArray(shown) ? ["[", inline, "]"] : ["{ ", inline, " }"];
  }
  return h("details", { open: size <= 10 },
    h("summary", null, format.plural(size, Array.isArray(shown) ? "element" : "field")), fields(shown));
}

function migrateButton(cluster, parameters, { grain, node }) {
  const targets = cluster.nodes.filter(({ name, status }) => status === "active" && name !== node);
  const migrate = () => act("migrate", parameters, {
    title: `Migrate ${grain.name}?`,
    text: "The grain finishes its current message, and takes its state and its mailbox with it.",
    verb: "Migrate",
    fields: h("label", null, "To the node", h("select", { name: "node" }, targets.map(({ name }) => h("option", null, name)))),
  }, `${grain.name} has migrated.`);
  return cluster.response.cluster !== null && targets.length > 0 && h("button", { onclick: migrate }, "Migrate");
}

export function grain(cluster, parameters) {
  if (loaded.query !== String(parameters)) return empty("Loading…");
  if (loaded.error) return card("Grain", null, empty(loaded.error, " ", h("a", { href: "#/grains" }, "Find another grain")));
  const shown = loaded.grain;
  const fact = (name, content) => h("div", null, h("dt", null, name), h("dd", null, content));
  const status = shown.node !== undefined ? ["good", "active"]
    : shown.all_nodes_replied ? ["plain", "inactive"] : ["warning", "no reply"];
  const source = shown.source === "memory" ? "From the grain's memory, including changes that are not committed yet."
    : shown.source && ["From the store, written ", ago(cluster, shown.stored_at_ms), "."];
  const { workflow } = shown;
  const state = Object.fromEntries(Object.entries(shown.state ?? {}).filter(([name]) => !shown.tables.includes(name)));
  const { status: _status, step: _step, error: _error, frame = {}, ...ownFields } = state;
  const tableLink = (table) =>
    h("a", { href: `#/entries?${new URLSearchParams([...parameters, ["table", table]])}` }, "Show its entries");
  return [
    h("section", { class: "card summary" },
      h("div", { class: "row" }, h("h1", { class: "name grow" }, shown.grain.name),
        workflow && workflowButtons(parameters, shown), migrateButton(cluster, parameters, shown)),
      h("dl", { class: "facts" },
        workflow && workflowFacts(cluster, workflow).map((one) => fact(...one)),
        fact("Status", badge(...status)),
        fact("Node", shown.node === undefined ? "–" : nodeName(shown.node)),
        fact("Mailbox", format.count(shown.mailbox)),
        fact("Pending posts", format.count(shown.outbox ?? (shown.source && 0))))),
    Boolean(workflow?.error) && h("p", { class: "banner name", key: "error" }, workflow.error),
    workflow && timeLine(cluster, workflow),
    workflow && Object.keys(frame).length > 0 && card("Variables", null, h("div", { class: "state" }, fields(frame))),
    card("State", source, shown.state ? h("div", { class: "state" }, fields(workflow ? ownFields : state)) : empty(shown.note)),
    shown.tables.length > 0 && card("Tables", null, h("div", { class: "state" }, h("dl", { class: "fields" },
      shown.tables.map((table) => fact(table, tableLink(table)))))),
    shown.pending_posts?.length > 0 && card("Pending posts", null, postTable(cluster, shown.pending_posts)),
    shown.dead_letters?.length > 0 && card("Dead letters", null, deadLetterTable(shown.dead_letters, parameters)),
  ];
}
