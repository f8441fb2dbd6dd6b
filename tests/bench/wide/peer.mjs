// The peers of library.jan in Node. programs.py describes the arguments and the result.

import { isUtf8 } from "node:buffer";
import crypto from "node:crypto";
import fs from "node:fs";

const [selected, path, millis] = process.argv.slice(2);
const bytes = selected ? fs.readFileSync(path) : Buffer.alloc(0);
const text = bytes.toString();
const lines = text.trimEnd().split("\n");
const numbers = lines.map(Number).filter(Number.isInteger);
const items = numbers.map((n) => ({ sku: `sku-${n}`, quantity: n % 10, cents: n }));
const times = numbers.map((n) => new Date(1_700_000_000_001 + n * 61_000));
const orders = text.startsWith("[") ? JSON.parse(text) : [];

const mix = (sum, value) => (sum * 31 + value) & 0xffffff;
const sum = (list, term) => list.reduce((total, each, i) => total + term(each, i), 0);
const address = /^https:\/\/[a-z]+\.example\/\w+\?page=\d*7&/;
const base64 = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
const hmac = (key, data) => crypto.createHmac("sha256", key).update(data).digest();
const signatureOf = (data) => hmac("s".repeat(32), data);

function sign(sub) {
  const iat = Math.floor(Date.now() / 1000);
  const claims = { iss: "bench", aud: "bench", sub, iat, exp: iat + 3600 };
  const data = `${base64({ alg: "HS256", typ: "JWT" })}.${base64(claims)}`;
  return `${data}.${signatureOf(data).toString("base64url")}`;
}

function verify(token) {
  const parts = token.split(".");
  const [head, claims, signature] = parts.map((part) => Buffer.from(part, "base64url"));
  const { iss, aud, exp, sub } = JSON.parse(claims);
  const isSigned = crypto.timingSafeEqual(signature, signatureOf(`${parts[0]}.${parts[1]}`));
  const isOurs = JSON.parse(head).alg === "HS256" && iss === "bench" && aud === "bench";
  return isSigned && isOurs && exp > Date.now() / 1000 ? sub : null;
}

const workloads = {
  "strings.append": () => lines.reduce((all, word) => all + word + ",", ""),
  "strings.append_interpolation": () => lines.reduce((all, word) => `${all}${word},`, ""),
  "strings.interpolate": () => numbers.map((n) => `item ${n} of ${numbers.length}`).join(";"),
  "strings.format_float": () => numbers.map((n) => (n / 7).toFixed(2)).join(";"),
  "strings.split": () => text.split(" ").length,
  "strings.replace": () => text.replaceAll("ab", "xyz"),
  "strings.upper": () => text.toUpperCase(),
  "strings.repeat": () => "-=".repeat(bytes.length),
  "collections.group_by": () => Map.groupBy(numbers, (n) => n % 100).get(7).length,
  "iterators.lazy_chain": () => sum(items.filter((x) => x.quantity > 0), (x, i) => i + x.cents),
  "json_value.parse": () => JSON.parse(text).length,
  "json_value.walk": () => {
    let total = 0;
    for (const order of orders) for (const item of order.items) total += item.cents;
    return total;
  },
  "json_value.print": () => JSON.stringify(orders),
  "typed_json.decode": () => JSON.parse(text)[7].items[0].sku,
  "typed_json.encode": () => JSON.stringify(orders),
  "encodings.base64_encode": () => bytes.toString("base64"),
  "encodings.base64_decode": () => Buffer.from(text, "base64").length,
  "encodings.hex_encode": () => bytes.toString("hex"),
  "encodings.hex_decode": () => Buffer.from(text, "hex").length,
  "encodings.is_valid_utf8": () => isUtf8(bytes),
  "uuid.v4": () => sum(lines, () => crypto.randomUUID().length),
  "uuid.v7": () => sum(lines, () => crypto.randomUUIDv7().length),
  "digests.sha256": () => crypto.hash("sha256", bytes),
  "digests.hmac": () => lines.reduce((all, word) => mix(all, hmac("key", word)[0]), 0),
  "urls.parse": () => sum(lines, (line) => new URL(line).hostname.length),
  "urls.encode": () => lines.map(encodeURIComponent).join(";"),
  "tokens.sign_and_verify": () => sum(lines, (word, i) => verify(sign(word + i)).length),
  "regex.is_match": () => sum(lines, (line) => address.test(line)),
  "regex.groups": () => sum(text.matchAll(/(\w+)=(\d+)/g), (match) => match[2].length),
  "regex.replace": () => text.replace(/\d+/g, "#"),
  "dates.to_iso": () => times.map((time) => time.toISOString()).join(";"),
  "dates.parse": () => sum(lines, (line) => Math.floor(Date.parse(line) / 1000)),
};

function micros() {
  const { user, system } = process.cpuUsage();
  return user + system;
}

// V8 puts the parts of a string together only when a character is read, which must count too.
function nanosOf(work) {
  for (let batch = 1; ; batch *= 2) {
    const begun = micros();
    for (let run = 0; run < batch; ++run) globalThis.kept = String(work()).charCodeAt(0);
    const used = micros() - begun;
    if (used >= millis * 1000 || batch === 1024) return Math.round((used * 1000) / batch);
  }
}

if (selected) {
  const checksum = workloads[selected]();
  nanosOf(workloads[selected]); // lets the compiler of V8 finish
  fs.writeFileSync(`${selected}.result`, `${nanosOf(workloads[selected])}\n${checksum}`);
} else {
  console.log(Object.keys(workloads).join("\n"));
}
