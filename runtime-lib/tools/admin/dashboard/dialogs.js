// Asks the operator before an action, and reports how the action has ended.
import { h, render } from "./dom.js";
import * as api from "./api.js";
import * as format from "./format.js";

const dialog = document.getElementById("dialog");
const toast = document.getElementById("toast");
let toastTimer;

// Makes main.js fetch and draw everything now.
export const requestRefresh = () => dispatchEvent(new Event("refresh"));

function notify(tone, text) {
  render(toast, h("p", { class: tone }, text));
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => render(toast), tone === "bad" ? 15000 : 5000);
}

// Yields the values of the dialog's fields, or null if the operator cancels.
function ask({ title, text, verb, isDangerous, fields }) {
  return new Promise((done) => {
    const submit = (event) => {
      event.preventDefault();
      done(Object.fromEntries(new FormData(event.target)));
      dialog.close();
    };
    render(toast);
    render(dialog);
    render(dialog, h("form", { onsubmit: submit },
      h("h2", { id: "dialog-title" }, title), h("p", null, text), fields,
      h("div", { class: "buttons" },
        h("button", { type: "button", onclick: () => dialog.close() }, "Cancel"),
        h("button", { type: "submit", class: isDangerous ? "danger" : "primary" }, verb))));
    // The browser delivers this event late, so it may belong to the previous question.
    dialog.onclose = () => dialog.open || done(null);
    dialog.showModal();
  });
}

// Posts `parameters` and the dialog's fields to the endpoint. Yields whether that has succeeded.
export async function act(endpoint, parameters, question, success) {
  const fields = await ask(question);
  if (!fields) return false;
  try {
    await api.post(endpoint, [...new URLSearchParams(parameters), ...Object.entries(fields)]);
    notify("good", success);
    return true;
  } catch (error) {
    notify("bad", error.status ? format.sentence(error.message) : "The node has not responded.");
    return false;
  } finally {
    requestRefresh();
  }
}

export async function askForToken() {
  const fields = await ask({
    title: "Unlock the dashboard",
    text: "Enter the value of --admin-token. Without that option, a node that listens only on this " +
      "machine logs a link with a random token when it starts.",
    verb: "Unlock",
    fields: h("label", null, "Admin token",
      h("input", { name: "token", type: "password", required: true, pattern: "\\s*[!-~]+\\s*" })),
  });
  if (!fields) return;
  api.setToken(fields.token.trim());
  requestRefresh();
}

export function forgetToken(reason) {
  api.setToken(null);
  if (reason) notify("bad", format.sentence(reason));
  requestRefresh();
}
