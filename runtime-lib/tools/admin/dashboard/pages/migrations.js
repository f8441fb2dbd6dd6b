// The page of recent migrations.
import * as format from "../format.js";
import { ago, badge, card, grainLink, nodeName, table } from "../parts.js";

const tones = { migrated: "good", busy: "warning", failed: "bad" };

export const migrations = (cluster) =>
  card("Recent migrations", "Each running node reports the latest grains that it has given away.",
    table(cluster.all("migrations", "at_ms").slice(0, 100), (one) => one.at_ms + one.grain.name, [
      { title: "Grain", class: "wide", cell: (one) => grainLink(one.grain) },
      { title: "Nodes", cell: (one) => [nodeName(one.node), " → ", nodeName(one.to)] },
      { title: "Reason", class: "minor", cell: (one) => one.reason },
      { title: "Outcome", cell: (one) => badge(tones[one.outcome] ?? "plain", one.outcome) },
      { title: "Held back", class: "number minor", cell: (one) => format.seconds(one.held_back_us / 1e6) },
      { title: "When", class: "number minor", cell: (one) => ago(cluster, one.at_ms) },
    ], "No grain has migrated from the running nodes."));
