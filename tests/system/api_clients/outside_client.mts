// Uses every operation of service.jan through the types that openapi-typescript has generated.
import assert from "node:assert/strict";
import createClient, { type Middleware } from "openapi-fetch";
import type { paths } from "./schema.mjs";

export async function play(baseUrl: string, observer: Middleware): Promise<void> {
  const api = createClient<paths>({ baseUrl, headers: { Authorization: "Bearer ann" } });
  api.use(observer);
  const path = { name: "red / blue" }, params = { path }, card = { suit: "Hearts", rank: 7 } as const;

  assert.equal((await api.GET("/Table/{name}/Hand", { params })).error?.error, "Forbidden");
  await api.POST("/Table/{name}/Join", { params, body: {} });
  assert.equal((await api.POST("/Table/{name}/Play", { params, body: { card } })).error?.error, "NotYours");
  await api.POST("/Table/{name}/Deal", { params, body: { to: "ann", cards: [card] } });
  assert.deepEqual((await api.GET("/Table/{name}/Hand", { params })).data, [{ ...card, note: null }]);
  for (const _ of ["first", "repeated"]) {
    const header = { "Idempotency-Key": "play 1" };
    assert.equal((await api.POST("/Table/{name}/Play", { params: { path, header }, body: { card } })).data, 1);
  }
  const log = await api.GET("/Table/{name}/Log", { params: { path, query: { args: JSON.stringify({ from: 1 }) } } });
  assert.deepEqual(log.data?.items.map((event) => event.kind), ["Played"]);
  await api.POST("/Table/{name}/Note", { params, body: { 0: "tree", 1: { Node: { children: ["Empty", { Leaf: "NaN" }, { Pair: [1, "a"] }] } } } });
  assert.deepEqual(Object.keys((await api.GET("/Table/{name}/Notes", { params })).data!), ["tree"]);
  assert.deepEqual((await api.GET("/Table/{name}/Counts", { params })).data, { Hearts: 1 });
  const numbers = { small: 1, wide: "18446744073709551615", huge: "-1", ratio: 0.5, at: 0, data: "AP8=" };
  assert.deepEqual((await api.POST("/Table/{name}/Echo", { params, body: { numbers } })).data, numbers);
  assert.equal((await api.POST("/Table/{name}/Double", { params, body: { 0: 21 } })).data, 42);
  await api.POST("/Table/{name}/Leave", { params, body: {} });

  const counter = { path: { group: "a", number: -3 } };
  await api.POST("/Counter/{group}/{number}/Add", { params: counter, body: { 0: 2 } });
  assert.equal((await api.GET("/Counter/{group}/{number}/Total", { params: counter })).data, 2);
  await api.POST("/Cursor/Add", { body: { 0: 3 } });
  assert.equal((await api.GET("/Cursor/Total")).data, 3);
  assert.equal((await api.GET("/Slider/Position")).data, 0);

  const order = { path: { owner: "ann", number: 1 } };
  await api.POST("/Order/{owner}/{number}/Start", { params: order, body: { input: "tea" } });
  await api.POST("/Order/{owner}/{number}/Approve", { params: order, body: {} });
  await api.POST("/Order/{owner}/{number}/ToJSON", { params: order, body: {} });
  await api.POST("/Order/{owner}/{number}/Cancel", { params: order, body: {} });
  assert.notEqual((await api.GET("/Order/{owner}/{number}/Track", { params: order })).data?.status, "New");
}
