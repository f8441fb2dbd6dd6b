// Random types and values have the same result in C++ and in the TypeScript client. A grain holds
// one value of each type. The test changes these values, and after every delta compares what the
// client has with what was sent, and with what the server writes for a plain read. ajv checks each
// value against the OpenAPI document, and tsc checks some against the generated types.
// SEEDS=1,2,3 chooses the seeds.
const fs = require("node:fs");
const { isDeepStrictEqual } = require("node:util");
const WebSocket = require("ws");
const Ajv = require("ajv/dist/2020");
const { assert, generate, plain, run, start } = require("./harness");
const { generator } = require("./random_types");

const TYPES = 16, CHANGES = 60;

function program(declarations, types) {
  const each = (line) => types.map(({ spelling }, at) => line(at, spelling)).join("\n");
  return `${declarations.join("\n")}
message BoxMsg {
${each((at, type) => `    Set${at} { value: ${type} }, Get${at}(Reply[${type}]), Counted${at}(Reply[(${type}, i64)]),`)}
}
@expose(calls: [${types.map((_, at) => `.Set${at}`)}], views: [${types.map((_, at) => `.Get${at}, .Counted${at}`)}])
grain Holder implements BoxMsg do
${each((at, type) => `    var held${at}: [${type}]\n    var changes${at}: i64`)}
    on_authorize do true end
    receive do
${each((at) => `        | Set${at} { value } => (held${at}, changes${at}) = ([value], changes${at} + 1)
        | Get${at}(reply) => reply.send(held${at}[0])
        | Counted${at}(reply) => reply.send((held${at}[0], changes${at}))`)}
    end
end
func main() -> !void do
    let server = http.listen(0)?
    println(server.port)
    server.serve(|request| http.api(request, [Holder], |_| Caller { id: "ann" }, rate: 1000000))?
end
`;
}

const literal = (value) => typeof value !== "object" || value === null ? (typeof value === "number" ? `${value}` : JSON.stringify(value))
  : Array.isArray(value) ? `[${value.map(literal)}]`
  : `{${Object.entries(value).map(([name, part]) => `${JSON.stringify(name)}: ${literal(part)}`)}}`;

async function compile(files) {
  assert.equal(await run(`tsc --strict --target es2022 --module nodenext --typeRoots none --skipLibCheck ${files}`), "");
}

async function check(seed) {
  const { below, declarations, type } = generator(seed);
  const types = Array.from({ length: TYPES }, () => type(1 + below(3)));
  fs.writeFileSync("holder.jan", program(declarations, types));
  const document = require(generate("openapi", "holder.jan", `openapi${seed}.json`));
  const ajv = new Ajv({ strict: false, validateFormats: false }).addSchema(document, "api");
  generate("typescript", "holder.jan", `api${seed}.mts`);
  await compile(`api${seed}.mts`);
  const { connect } = await import(`${process.cwd()}/api${seed}.mjs`);
  const server = await start("exec janusc run holder.jan");
  const url = `http://127.0.0.1:${server.ports[0]}/api`;
  const sockets = [];
  let deltas = 0, steps = 0;
  const api = connect(url, { WebSocket: class extends WebSocket {
    constructor(address) {
      sockets.push(super(address));
      this.on("message", (data, isBinary = typeof data !== "string") => { // as ws 7 or 8 calls it
        steps += isBinary;
        deltas += isBinary || /^\[\d/.test(data);
      });
    }
  } });
  const holder = api.Holder(), samples = [];

  await Promise.all(types.map(async ({ spelling, make, change, normal }, at) => {
    const validate = ajv.getSchema(`api#/paths/~1Holder~1Get${at}/get/responses/200/content/application~1json/schema`);
    const view = holder[`get${at}`]();
    let value = make(), shown = [];
    await holder[`set${at}`]({ value });
    view.subscribe((state) => state.status === "live" && shown.push([state.value, literal(state.value)]));
    // The number step of its counter is right only if both sides count the value's numbers alike.
    const counted = holder[`counted${at}`]();
    counted.subscribe(() => {});
    for (let step = 0; step < CHANGES; ++step) {
      const before = value, place = `seed ${seed}, ${spelling}, from ${literal(before)}`;
      value = change(value);
      await holder[`set${at}`]({ value });
      if (below(100) === 0) sockets.at(-1).terminate();
      const [followed, withCounter] = await Promise.all([view.refresh(), counted.refresh()]);
      assert.deepEqual(withCounter, [followed, step + 2], place);
      assert.deepEqual(followed, await view.get(), place);
      assert.deepEqual(normal(plain(followed)), normal(value), place);
      for (const [earlier, text] of shown.splice(0)) {
        assert.equal(literal(earlier), text, `${place}: a delta has changed an earlier state`);
        // A new connection shows the new value once more.
        if (!isDeepStrictEqual(earlier, followed)) assert.deepEqual(normal(plain(earlier)), normal(before), place);
      }
      assert(validate(await (await fetch(`${url}/Holder/Get${at}`)).json()), `${place}: ${JSON.stringify(validate.errors)}`);
      // TypeScript gives every object literal a member `constructor`, and treats `__proto__` specially.
      if (step % 10 === 0 && !/"(constructor|__proto__)":/.test(literal(followed))) {
        samples.push(`export const sample${samples.length}: Awaited<ReturnType<ReturnType<HolderGrain["get${at}"]>["get"]>> = ${literal(followed)};`);
      }
    }
  }));
  fs.writeFileSync("samples.mts", `import type { HolderGrain } from "./api${seed}.mjs";\n${samples.join("\n")}\n`);
  await compile("--noEmit samples.mts");
  api.close();
  await server.end();
  assert(deltas > TYPES * CHANGES / 4 && steps > TYPES * CHANGES / 2, `${deltas} deltas, ${steps} with number steps`);
  console.log(`seed ${seed}: ${declarations.length} declarations, ${TYPES * CHANGES} changes, ${deltas} deltas, ${steps} with number steps`);
}

(async () => {
  process.exitCode = 1;
  for (const seed of (process.env.SEEDS ?? "1,2,3").split(",")) await check(Number(seed));
  process.exit(0);
})();
