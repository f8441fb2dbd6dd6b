// Our tokens with jose and oidc-provider, CORS with Chromium, and a flood of passwords.
const crypto = require("node:crypto");
const fs = require("node:fs");
const http = require("node:http");
const { assert, once, run, start, tests } = require("../net/programs");
const { open, quit } = require("../net/chromium");

const load = (name) => import(require.resolve(name));
const asymmetric = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA", "Ed25519"];
const rsa = crypto.generateKeyPairSync("rsa", { modulusLength: 2048 });
const jwk = (key) => key.export({ format: "jwk" });
const pem = (key) => key.export({ format: "pem", type: key.type === "private" ? "pkcs8" : "spki" });
const forms = (key) => [JSON.stringify(jwk(key)), ...key.type === "secret" ? [] : [pem(key)]];
let jose, service, page;

function keysFor(algorithm) {
  const secret = crypto.createSecretKey(crypto.randomBytes(64));
  if (algorithm.startsWith("HS")) return { privateKey: secret, publicKey: secret };
  if (algorithm.startsWith("Ed")) return crypto.generateKeyPairSync("ed25519");
  const namedCurve = `P-${algorithm.slice(2).replace("512", "521")}`;
  return algorithm.startsWith("ES") ? crypto.generateKeyPairSync("ec", { namedCurve }) : rsa;
}

const place = () => `http://127.0.0.1:${service.ports[0]}`;
const order = async (fields) => (await fetch(place(), { method: "POST", body: JSON.stringify(fields) })).json();

async function listen(handler) {
  const server = http.createServer(handler).listen(0, "127.0.0.1");
  await once(server, "listening");
  return server.address().port;
}

// Starts a provider with this key in place of `site.handler`, and returns an access token from it.
async function accessToken(site, alg, key, accessTokenFormat = "jwt") {
  const { default: Provider } = await load("oidc-provider");
  site.handler = new Provider(site.issuer, {
    jwks: { keys: [jwk(key)] },
    clients: [{ client_id: "robot", client_secret: "s", grant_types: ["client_credentials"], redirect_uris: [], response_types: [], id_token_signed_response_alg: alg }],
    ttl: { ClientCredentials: 600 },
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: { getResourceServerInfo: () => ({ scope: "read", accessTokenFormat, jwt: { sign: { alg } } }) },
    },
  }).callback();
  const response = await fetch(`${site.issuer}/token`, {
    method: "POST",
    headers: { authorization: `Basic ${btoa("robot:s")}` },
    body: new URLSearchParams({ grant_type: "client_credentials", resource: "urn:api" }),
  });
  const body = await response.json();
  assert.ok(body.access_token, JSON.stringify(body));
  return body.access_token;
}

tests({
  async "the service starts"() {
    jose = await load("jose");
    page = await listen((_, response) => response.setHeader("content-type", "text/html").end("<title>page</title>"));
    service = await start(`exec web_service --workers 2 http://127.0.0.1:${page} http://localhost:${page}`);
  },
  async "jose and we accept each other's tokens"() {
    // In half of all cases, a number of P-521 begins with a zero byte.
    for (const algorithm of ["HS256", "HS384", "HS512", ...asymmetric, ...Array(20).fill("ES512")]) {
      const { privateKey, publicKey } = keysFor(algorithm);
      for (const key of forms(privateKey)) {
        const { token, jwks } = await order({ key, algorithm });
        const keys = publicKey.type === "secret" ? publicKey : jose.createLocalJWKSet(jwks);
        const { payload } = await jose.jwtVerify(token, keys, { issuer: "shop", audience: "shop", algorithms: [algorithm] });
        assert.deepEqual([payload.sub, payload.exp - payload.iat], ["änn", 3600]);
        const expected = { ...jwk(publicKey), use: "sig", alg: algorithm, kid: await jose.calculateJwkThumbprint(jwk(publicKey)) };
        assert.deepEqual(jwks.keys, publicKey.type === "secret" ? [] : [expected]);
      }
      const token = await new jose.SignJWT({ iss: "shop", aud: ["a", "shop"], sub: "bob" })
        .setProtectedHeader({ alg: algorithm, kid: "theirs" }).setExpirationTime("1h").sign(privateKey);
      for (const key of forms(publicKey)) assert.equal(await order({ key, algorithm, token }), "bob");
    }
    const key = rsa.privateKey.export({ format: "pem", type: "pkcs8", cipher: "aes-128-cbc", passphrase: "p" });
    assert.match(await order({ key }), /unencrypted/);
  },
  async "the access tokens of oidc-provider are accepted, also after it rotates its key"() {
    for (const alg of ["RS256", "PS256", "ES256", "EdDSA", "Ed25519"]) {
      const site = {};
      site.issuer = `http://127.0.0.1:${await listen((...both) => site.handler(...both))}`;
      const verify = (token) => order({ issuer: site.issuer, algorithm: alg === "PS256" ? alg : "", token });
      const old = await accessToken(site, alg, keysFor(alg).privateKey);
      assert.equal(await verify(old), "robot");
      const next = (alg.startsWith("E") ? keysFor(alg) : crypto.generateKeyPairSync("rsa", { modulusLength: 2048 })).privateKey;
      assert.equal(await verify(await accessToken(site, alg, next)), "robot");
      assert.match(await verify(old), /`kid`/);
      assert.match(await verify(await accessToken(site, alg, next, "opaque")), /opaque/);
    }
  },
  async "a seed decides every signature, salt and key"() {
    const pairs = asymmetric.map(keysFor);
    process.env.ORDERS = JSON.stringify(asymmetric.map((algorithm, at) => ({ algorithm, key: pem(pairs[at].privateKey) })));
    const made = async (seed) => (await run(`web_service --sim --seed ${seed}`)).match(/(?<=made )\S+/g);
    const first = await made(1);
    assert.deepEqual(await made(1), first);
    assert.notDeepEqual(await made(2), first);
    for (const [at, { publicKey }] of pairs.entries()) await jose.compactVerify(first[at], publicKey);
  },
  async "Chromium lets only the allowed page read a response"() {
    const other = await listen((_, response) => response.setHeader("content-type", "text/html").end("<title>page</title>"));
    for (const [port, path, outcome] of [[page, "hash", 200], [page, "broken", 500], [other, "hash", "TypeError"]]) {
      const tab = await open(port);
      await tab.until(`location.port === "${port}" && (window.call ??= fetch("${place()}/${path}", { method: "PUT", credentials: "include", headers: { authorization: "a" } })
        .then((response) => response.status, (error) => error.name).then((seen) => { window.seen = seen; })) && window.seen == "${outcome}"`);
    }
    await quit();
  },
  async "a flood of passwords is refused within bounded memory"() {
    const peakMiB = () => Number(fs.readFileSync(`/proc/${service.pid}/status`, "utf8").match(/VmHWM:\s*(\d+)/)[1]) / 1024;
    const before = peakMiB();
    const responses = await Promise.all(Array.from({ length: 500 }, () => fetch(`${place()}/hash`, { method: "POST", body: "hunter2" })));
    assert.deepEqual([...new Set(responses.map((one) => one.status))].sort(), [200, 503]);
    console.log(`the peak of memory went from ${before.toFixed(0)} to ${peakMiB().toFixed(0)} MiB`);
    assert.ok(peakMiB() - before < 38); // which two more hashes would take
    await service.end();
    assert.doesNotMatch(service.said, /hunter2|eyJ/);
  },
});
