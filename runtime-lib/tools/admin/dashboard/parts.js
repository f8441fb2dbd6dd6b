// The building blocks that several pages share.
import { h } from "./dom.js";
import * as format from "./format.js";

const colourCount = 8; // as many as style.css defines
const nodeColours = new Map();

// A node keeps its colour for as long as the page is open, also across a restart.
export function nodeColour(name) {
  if (!nodeColours.has(name)) nodeColours.set(name, `series-${nodeColours.size % colourCount}`);
  return nodeColours.get(name);
}

export const nodeName = (name) =>
  h("span", { class: "node" }, h("i", { style: { background: `var(--${nodeColour(name)})` } }), name);

// `tone` is good, warning, bad or plain.
export const badge = (tone, text) => h("span", { class: `badge ${tone}` }, text);

export const empty = (...text) => h("p", { class: "empty" }, text);

export const card = (title, hint, ...content) =>
  h("section", { class: "card", key: title, id: title.toLowerCase().replace(/\W+/g, "-") },
    h("div", { class: "card-head" }, h("h2", null, title), hint && h("p", null, hint)), content);

export const meter = (share, text, tone = "") =>
  h("span", { class: `meter ${tone}` },
    h("span", { class: "track" }, h("i", { style: { width: `${Math.min(share || 0, 1) * 100}%` } })),
    h("span", null, text));

export const ago = (cluster, atMs) =>
  h("time", { title: new Date(atMs).toLocaleString() }, `${format.span(cluster.response.now_ms - atMs)} ago`);

export const listAddress = (parameters) => `#/stored?${new URLSearchParams(parameters)}`;

export const grainParameters = ({ type, id }) => ({ type, id });

// A grain whose key is secret has no id, and so no link.
export const grainLink = (grain) => grain.id === undefined
  ? h("span", { class: "name" }, grain.name)
  : h("a", { class: "name", href: `#/grain?${new URLSearchParams(grainParameters(grain))}` }, grain.name);

// Each column has a `title`, a function that returns the `cell` of a row, and optionally classes:
// `number` aligns it to the right, `wide` lets it wrap, and `minor` hides it on a phone.
export function table(rows, keyOf, columns, whenEmpty) {
  if (rows.length === 0) return empty(whenEmpty);
  return h("div", { class: "table" }, h("table", null,
    h("thead", null, h("tr", null,
      columns.map((column) => h("th", { class: column.class, scope: "col" }, column.title)))),
    h("tbody", null, rows.map((row) => h("tr", { key: keyOf(row) },
      columns.map((column) => h("td", { class: column.class }, column.cell(row))))))));
}
