// What `janusc api` prints works with other people's tools: tsc, Redocly, ajv, openapi-typescript
// with openapi-fetch, and React.
const fs = require("node:fs");
const path = require("node:path");
const WebSocket = require("ws");
const Ajv = require("ajv/dist/2020");
const React = require("react");
const { act, create } = require("react-test-renderer");
const { assert, generate, run, service, start, tests } = require("./harness");

const tsc = (words) => run(`tsc --strict --target es2022 --module nodenext --skipLibCheck ${words}`);
let url, server;

tests({
  async "the client passes the strictest settings of tsc, for browsers and for Node.js"() {
    fs.symlinkSync(path.resolve(require.resolve("react/package.json"), "../.."), "node_modules");
    generate("typescript", service, "api.mts");
    fs.copyFileSync(`${__dirname}/usage.mts`, "usage.mts");
    const pedantic = "--noUnusedLocals --noUnusedParameters --noUncheckedIndexedAccess --exactOptionalPropertyTypes " +
      "--noImplicitOverride --noImplicitReturns --noPropertyAccessFromIndexSignature --erasableSyntaxOnly";
    assert.equal(await tsc(`${pedantic} --lib es2022,dom --typeRoots none usage.mts`), "");
    assert.equal(await tsc("--noEmit --lib es2022 --types node api.mts"), "");
  },
  async "the document passes Redocly's linter"() {
    generate("openapi", service, "openapi.json");
    // Only the author of a program can name its licence.
    const said = await run("REDOCLY_TELEMETRY=off REDOCLY_SUPPRESS_UPDATE_NOTICE=true redocly lint --skip-rule info-license --format json openapi.json 2>/dev/null");
    assert.deepEqual(JSON.parse(said).problems, []);
  },
  async "a client from openapi-typescript works, and ajv accepts its requests and responses"() {
    server = await start("exec api_clients_service --store memory 0");
    url = `http://127.0.0.1:${server.ports[0]}/api`;
    await run("openapi-typescript openapi.json -o schema.d.mts");
    fs.copyFileSync(`${__dirname}/outside_client.mts`, "outside_client.mts");
    assert.equal(await tsc("--types node outside_client.mts"), "");
    const document = JSON.parse(fs.readFileSync("openapi.json"));
    const ajv = new Ajv({ strict: false, validateFormats: false }).addSchema(document, "api");
    const validator = (place) => ajv.getSchema(`api#/${place}/content/application~1json/schema`);
    const check = (place, value) => assert(validator(place)(value), `${place} ${JSON.stringify([value, validator(place).errors])}`);
    const statuses = new Set(), paths = new Set();
    const operation = (route, request) => `paths/${encodeURIComponent(route.replaceAll("/", "~1"))}/${request.method.toLowerCase()}`;
    await (await import(`${process.cwd()}/outside_client.mjs`)).play(url, {
      async onRequest({ schemaPath, request }) {
        if (request.method === "POST") check(`${operation(schemaPath, request)}/requestBody`, await request.clone().json());
      },
      async onResponse({ schemaPath, request, response }) {
        check(response.ok ? `${operation(schemaPath, request)}/responses/200` : "components/responses/Failure", await response.clone().json());
        statuses.add(response.status);
        if (response.ok) paths.add(schemaPath);
      },
    });
    assert.deepEqual([...statuses].sort(), [200, 403, 409]);
    assert.deepEqual([...paths].sort(), Object.keys(document.paths).sort());
    assert(!validator(`${operation("/Table/{name}/Hand", { method: "GET" })}/responses/200`)([{ suit: "Clubs", rank: 1, note: null }]));
  },
  async "React renders a view, and its components share one subscription"() {
    globalThis.IS_REACT_ACT_ENVIRONMENT = true;
    const { connect, createUseView } = await import(`${process.cwd()}/api.mjs`);
    const sent = [];
    const api = connect(url, { token: "ann", WebSocket: class extends WebSocket {
      send(text) { sent.push(JSON.parse(text)[0]); super.send(text); }
    } });
    const useView = createUseView(React.useSyncExternalStore);
    function Total({ number }) {
      const { value, status } = useView(api.Counter("react", number).total());
      return `${status} ${value}`;
    }
    const page = (number) => React.createElement(React.StrictMode, null, React.createElement(Total, { number }), React.createElement(Total, { number }));
    const root = await act(() => create(page(1)));
    assert.deepEqual(root.toJSON(), ["loading undefined", "loading undefined"]);
    await act(() => api.Counter("react", 1).add(5).then(api.Counter("react", 1).total().refresh));
    assert.deepEqual(root.toJSON(), ["live 5", "live 5"]);
    assert.equal(sent.filter((kind) => kind === "subscribe").length, 1);
    await act(() => root.update(page(2)));
    await act(api.Counter("react", 2).total().refresh);
    assert.deepEqual(root.toJSON(), ["live 0", "live 0"]);
    await act(() => root.unmount());
    await server.end();
  },
});
