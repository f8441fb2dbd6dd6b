// The page that lists the entries of one table of a grain. The address holds the parameters of the
// request, so the browser's history leads to the previous page.
import { h } from "../dom.js";
import * as format from "../format.js";
import { card, table } from "../parts.js";
import { Snapshot } from "../snapshot.js";
import { value } from "./grain.js";

export const entryList = new Snapshot("grain/entries");

export function entries(_, parameters) {
  const without = (...names) => [...parameters].filter(([name]) => !names.includes(name));
  const go = (after) => {
    location.hash = `#/entries?${new URLSearchParams([...without("after"), ...after ? [["after", after]] : []])}`;
  };
  const jump = (event) => {
    event.preventDefault();
    go(new FormData(event.target).get("after"));
  };
  const page = (response) => ({
    content: table(response.entries, () => undefined, [
      { title: "Key", cell: ([key]) => h("div", { class: "state" }, value(key)) },
      { title: "Value", class: "wide widest", cell: ([, held]) => h("div", { class: "state" }, value(held)) },
    ], parameters.has("after") ? "No entry follows this key." : "The table is empty."),
    status: `${format.count(response.entries.length)} shown${response.next ? ", and more on the next page" : ""}.`,
    buttons: [
      h("button", { disabled: !parameters.has("after"), onclick: () => go() }, "First page"),
      h("button", { disabled: !response.next, onclick: () => go(response.next) }, "Next page")],
  });
  return [
    h("div", { class: "row" }, h("h1", { class: "name grow" }, parameters.get("table")),
      h("a", { href: `#/grain?${new URLSearchParams(without("table", "after"))}` }, "Back to the grain")),
    card("Entries", "From the store. The grain is not activated.",
      h("form", { class: "row", onsubmit: jump },
        h("label", { class: "grow" }, "After the key, as JSON",
          h("input", { name: "after", value: parameters.get("after"), autocomplete: "off", spellcheck: "false" })),
        h("button", null, "Show")),
      entryList.show(page)),
  ];
}
