// The page of the posts that wait in the outboxes of their senders.
import { h } from "../dom.js";
import * as format from "../format.js";
import { ago, badge, card, grainLink, table } from "../parts.js";
import { Snapshot } from "../snapshot.js";

export const postList = new Snapshot("posts");

function status({ error, crashes, is_recalled }) {
  if (error) return badge("bad", `returned with ${error}`);
  if (is_recalled) return badge("warning", "being returned"); // by `janusc state outbox return`
  return crashes > 0 ? badge("warning", `crashed ${format.plural(crashes, "time")}`) : badge("plain", "waiting");
}

export const postTable = (cluster, pending) => table(pending, (post) => `${post.sender.name} ${post.number}`, [
  { title: "Message", class: "wide", cell: (post) => [
    h("span", { class: "name" }, post.message),
    h("span", { class: "line" }, grainLink(post.sender), " → ", grainLink(post.receiver))] },
  { title: "Status", cell: status },
  { title: "Sender's outbox", class: "number minor", cell: (post) => format.count(post.outbox) },
  { title: "Posted", class: "number", cell: (post) => ago(cluster, post.made_at_ms) },
], "No pending post has been found.");

export const posts = (cluster) =>
  card("Pending posts", "The first five of each sender. A delivered post stays until its sender next writes.",
    postList.show(({ pending_posts, has_all_senders }) => ({
      content: postTable(cluster, pending_posts),
      status: has_all_senders ? "All senders are shown." : "There may be more senders; `janusc state outbox ls` lists all.",
    })));
