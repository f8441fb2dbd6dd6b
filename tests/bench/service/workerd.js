// The service of counter.jan as a Durable Object, for workerd.
import { DurableObject } from "cloudflare:workers";

export class Counter extends DurableObject {
  async add() {
    const n = (this.ctx.storage.kv.get("n") ?? 0) + 1;
    this.ctx.storage.kv.put("n", n);
    return n;
  }
  async get() {
    return this.ctx.storage.kv.get("n") ?? 0;
  }
}

export default {
  async fetch(request, env) {
    const [, , key, operation] = new URL(request.url).pathname.split("/");
    return new Response(String(await env.C.get(env.C.idFromName(key))[operation]()));
  },
};
