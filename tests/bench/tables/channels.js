// The service of channels.jan as a Durable Object with SQLite storage. workerd prepares each
// statement once, and each query follows the primary key.
import { DurableObject } from "cloudflare:workers";

const firstTime = 1_800_000_000_000;
const firstText = 1_000_000_000;
const fixedBytes = 26;

export class Channel extends DurableObject {
  constructor(context, environment) {
    super(context, environment);
    this.sql = context.storage.sql;
    this.sql.exec(`CREATE TABLE IF NOT EXISTS lines (
      id INTEGER PRIMARY KEY, author TEXT, text TEXT, at INTEGER)`);
    this.last = this.sql.exec("SELECT coalesce(max(id), 0) AS last FROM lines").one().last;
  }

  append(text) {
    const id = ++this.last;
    this.sql.exec("INSERT INTO lines VALUES (?, 'somebody', ?, ?)", id, text, firstTime + id);
    return String(id);
  }

  before(id) {
    const query = "SELECT * FROM lines WHERE id < ? ORDER BY id DESC LIMIT 50";
    return JSON.stringify(this.sql.exec(query, id).toArray());
  }

  newest() {
    return this.before(this.last + 1);
  }

  fill(count, bytes) {
    const filler = "x".repeat(bytes - fixedBytes);
    for (let i = 0; i < count; ++i) this.append(`${firstText + this.last + 1}${filler}`);
    return "done";
  }

  digest() {
    const query = `SELECT count(*), coalesce(sum(id + at - ? + length(author) + length(text)), 0)
      FROM lines`;
    return [...this.sql.exec(query, firstTime).raw()][0].join("|");
  }

  async fetch(request) {
    const [, operation, , ...numbers] = new URL(request.url).pathname.split("/");
    const words = request.method === "POST" ? [await request.text()] : numbers.map(Number);
    return new Response(this[operation](...words));
  }
}

export default {
  fetch(request, environment) {
    return environment.CHANNELS.getByName(request.url.split("/")[4]).fetch(request);
  },
};
