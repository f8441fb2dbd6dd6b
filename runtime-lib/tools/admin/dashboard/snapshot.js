// Holds one response of an endpoint that reads the store. It is requested when its page is opened
// and when the operator asks, and not every second, so that an open page puts no load on the store.
import { h } from "./dom.js";
import * as api from "./api.js";
import * as format from "./format.js";
import { requestRefresh } from "./dialogs.js";
import { empty } from "./parts.js";

export class Snapshot {
  #endpoint;
  #request = null; // gets a `response` or an `error`

  constructor(endpoint) {
    this.#endpoint = endpoint;
    addEventListener("hashchange", () => { this.#request = null; });
  }

  // Does not wait for the response, because a slow store must not delay the rest of the page.
  load = (parameters) => {
    if (this.#request && this.#request.error?.status !== 401) return;
    const request = this.#request = {};
    api.get(this.#endpoint, parameters)
      .then((response) => { request.response = response; }, (error) => { request.error = error; })
      .then(requestRefresh);
  };

  reload = () => {
    this.#request = null;
    requestRefresh();
  };

  // `view` returns the `content` for a response, a `status` line and optionally more `buttons`.
  show(view) {
    const { response, error } = this.#request ?? {};
    const problem = error && (error.status ? format.sentence(error.message) : "The node has not responded.");
    const { content, status, buttons } = response ? view(response) : { content: empty(problem ?? "Loading…") };
    return [content, h("div", { class: "card-foot" }, h("span", null, status),
      h("div", { class: "buttons" }, h("button", { onclick: this.reload }, "Reload"), buttons))];
  }
}
