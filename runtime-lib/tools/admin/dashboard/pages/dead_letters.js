// The page of dead letters: the posts that can be retried, and the messages that are lost.
import { h } from "../dom.js";
import * as api from "../api.js";
import * as format from "../format.js";
import { act, requestRefresh } from "../dialogs.js";
import { ago, badge, card, grainLink, grainParameters, nodeName, table } from "../parts.js";

const keyOf = (letter) => `${letter.sender.type} ${letter.sender.id} ${letter.number}`;
const repaired = new Set();
let search = null; // the `letters` that the store has, how many rows were `searched`, and the `cursor`

// Nodes remember only the latest dead letters since their start. The others are found in the store.
function knownDeadLetters(cluster) {
  const letters = [...cluster.all("dead_letters", "at_ms"), ...(search?.letters ?? [])];
  return [...new Map(letters.map((letter) => [keyOf(letter), letter])).values()]
    .filter((letter) => !repaired.has(keyOf(letter)));
}

// Several nodes may report the same entry.
const quarantined = (cluster) => [...new Map(cluster.all("quarantined", "at_ms").map((one) => [one.id, one])).values()];

export const deadLetterAlerts = (cluster) => [...knownDeadLetters(cluster), ...quarantined(cluster)];

async function searchStore() {
  const before = search?.cursor ? search : { letters: [], searched: 0 };
  search = { ...before, isRunning: true };
  try {
    const found = await api.get("dead-letters", before.cursor ? { cursor: before.cursor } : {});
    const letters = [...before.letters, ...found.dead_letters];
    search = { letters, searched: before.searched + found.searched, cursor: found.cursor };
  } catch (error) {
    search = { letters: before.letters, error: format.sentence(error.message) };
  }
  requestRefresh();
}

export function beginSearch() {
  if (!search) searchStore();
}

async function repair(endpoint, letter, sender) {
  const what = `${letter.message} from ${letter.sender.name} to ${letter.receiver}`;
  const parameters = [...new URLSearchParams(sender), ["number", letter.number]];
  const question = endpoint === "retry"
    ? { title: "Retry this dead letter?", text: `${what} is posted again, after the sender's other posts.`, verb: "Retry" }
    : { title: "Drop this dead letter?", text: `${what} is deleted for good.`, verb: "Drop", isDangerous: true };
  const success = endpoint === "retry" ? "The message has been posted again." : "The dead letter has been dropped.";
  if (await act(endpoint, parameters, question, success)) repaired.add(keyOf(letter));
}

// `sender` holds the parameters that name the sender, if all letters have the same one.
export function deadLetterTable(letters, sender) {
  const buttons = (letter) => !sender && letter.sender.id === undefined
    ? h("a", { href: "#/grains" }, "Find the sender by its key")
    : h("span", { class: "buttons" }, ["Retry", "Drop"].map((verb) => h("button", {
      onclick: () => repair(verb.toLowerCase(), letter, sender ?? grainParameters(letter.sender)),
    }, verb)));
  return table(letters, keyOf, [
    { title: "Message", class: "wide", cell: (letter) => [
      h("span", { class: "name" }, letter.message),
      h("span", { class: "line" }, grainLink(letter.sender), " → ", h("span", { class: "name" }, letter.receiver))] },
    { title: "Returned with", cell: (letter) => badge("bad", letter.error) },
    { title: "Posted", class: "minor", cell: (letter) => new Date(letter.made_at_ms).toLocaleString() },
    { title: h("span", { class: "unseen" }, "Actions"), class: "number", cell: buttons },
  ], "No dead letters have been found.");
}

function searchStatus() {
  if (!search || search.isRunning) return "Searching the store…";
  if (search.error) return search.error;
  return `${search.cursor ? "Searched the first" : "Searched all"} ${format.plural(search.searched, "stored grain")} of the types that post.`;
}

export const deadLetters = (cluster) => [
  card("Returned posts", "They stay in their sender's row until you retry or drop them.",
    deadLetterTable(knownDeadLetters(cluster)),
    h("div", { class: "card-foot" }, h("span", null, searchStatus()),
      h("button", { disabled: search?.isRunning, onclick: searchStore }, search?.cursor ? "Search further" : "Search again"))),
  card("Quarantine", "Processes have kept ending while this work ran, so it no longer runs.",
    table(quarantined(cluster), (one) => one.id, [
      { title: "Work", class: "wide widest", cell: (one) => [
        h("span", { class: "name" }, one.work), h("span", { class: "line" }, one.advice)] },
      { title: "Since", class: "number minor", cell: (one) => ago(cluster, one.at_ms) },
    ], "Nothing is quarantined.")),
  card("Undelivered messages", "These were not durable, so they cannot be retried.",
    table(cluster.all("dropped_messages", "at_ms"), (one) => one.node + one.text, [
      { title: "Message", class: "wide widest", cell: (one) => one.text },
      { title: "Node", cell: (one) => nodeName(one.node) },
      { title: "Times", class: "number", cell: (one) => format.count(one.count) },
      { title: "Last", class: "number minor", cell: (one) => ago(cluster, one.at_ms) },
    ], "The running nodes have dropped no message.")),
];
