// tsc must accept this use of the generated client, and refuse each marked line.
import { useSyncExternalStore } from "react";
import { ApiError, connect, createUseView, type Card } from "./api.mjs";

const table = connect("/api", { token: async () => "ann", WebSocket, fetch }).Table("red");
const useView = createUseView(useSyncExternalStore);

export function cards(): readonly Card[] {
  const state = useView(table.hand());
  // @ts-expect-error: A view that is loading has no value.
  state.value.length;
  return state.status === "live" ? state.value : [];
}

export async function play(): Promise<number> {
  for (const event of (await table.log().get()).items) {
    if (event.kind === "Played") event.card.rank satisfies number;
    // @ts-expect-error: Only one case has this field.
    event.card;
  }
  await table.note("title", { Node: { children: ["Empty", { Pair: [1, "one"] }] } });
  // @ts-expect-error: The server fills in the caller.
  await table.join({ by: { id: "bob" } });
  // @ts-expect-error: The case is not exposed.
  await table.reset();
  // @ts-expect-error: There is no such suit.
  await table.play({ card: { suit: "Clubs", rank: 1 } });
  // @ts-expect-error: Sorting in place would break the next delta.
  (await table.hand().refresh()).sort();
  return table.play({ card: { suit: "Hearts", rank: 1 } }).catch((error: ApiError) => error.status);
}
