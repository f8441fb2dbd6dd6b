// The page that lists the stored grains of a type, or those that an index finds. The address holds
// the parameters of the request, so the browser's history leads to the previous page.
import { h } from "../dom.js";
import * as format from "../format.js";
import { ago, badge, card, grainLink, listAddress, table } from "../parts.js";
import { Snapshot } from "../snapshot.js";

export const grainList = new Snapshot("grains");

function go(parameters) {
  if (location.hash === listAddress(parameters)) grainList.reload();
  else location.hash = listAddress(parameters);
}

function searchForm(type, parameters) {
  const search = (event) => {
    event.preventDefault();
    go([["type", type.name], ...[...new FormData(event.target)].filter(([, value]) => value !== "")]);
  };
  const input = (name, label) => h("label", { class: "grow" }, label,
    h("input", { name, value: parameters.get(name), autocomplete: "off", autocapitalize: "off", spellcheck: "false" }));
  return card("Search by an index", "Enter either a value or a range. Both bounds are included.",
    h("form", { class: "row", onsubmit: search },
      h("label", null, "Field", h("select", { name: "index" },
        type.indexes.map((name) => h("option", { selected: name === parameters.get("index") }, name)))),
      input("equals", "Value"), input("from", "From"), input("to", "To"),
      h("button", { class: "primary" }, "Search"),
      h("button", { type: "button", onclick: () => go({ type: type.name }) }, "List all")));
}

function columns(cluster, [first]) {
  const name = { title: "Grain", class: "wide", cell: (one) => [grainLink(one.grain), one.is_damaged && [" ", badge("bad", "damaged")]] };
  if (first?.columns) {
    return [name, ...Object.keys(first.columns).map((title) => ({ title, cell: (one) => String(one.columns[title] ?? "–") }))];
  }
  return [name,
    { title: "Pending posts", class: "number minor", cell: (one) => format.count(one.outbox) },
    { title: "Size", class: "number minor", cell: (one) => format.bytes(one.bytes) },
    { title: "Written", class: "number", cell: (one) => ago(cluster, one.stored_at_ms) }];
}

export function storedGrains(cluster, parameters) {
  const type = cluster.response.grain_types.find(({ name }) => name === parameters.get("type"));
  const first = [...parameters].filter(([name]) => name !== "cursor");
  const page = ({ grains, cursor }) => ({
    content: table(grains, (one) => one.grain.id, columns(cluster, grains),
      cursor ? "The grains of this page have been erased." : "No stored grain has been found."),
    status: `${format.plural(grains.length, "grain")}${cursor ? ", and more on the next page" : ""}.`,
    buttons: [
      h("button", { disabled: !parameters.has("cursor"), onclick: () => go(first) }, "First page"),
      h("button", { disabled: !cursor, onclick: () => go([...first, ["cursor", cursor]]) }, "Next page")],
  });
  return [
    type && h("h1", { class: "name" }, format.withoutModule(type.name)),
    type?.indexes?.length > 0 && searchForm(type, parameters),
    card("Stored grains", "From the store. No grain is activated.", grainList.show(page)),
  ];
}
