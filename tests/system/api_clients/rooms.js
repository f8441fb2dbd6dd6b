// Plays in the room of docs/guides/rooms.md with the generated client.
const fs = require("node:fs");
const { assert, follow, generate, plain, run, start, tests } = require("./harness");
const { freePort } = require("./guide");

tests({
  async "players see each other join, move and leave, and return to where they have left"() {
    const guide = fs.readFileSync(`${__dirname}/../../../docs/guides/rooms.md`, "utf8");
    const program = guide.split(/^```.*\n/m)[1], port = await freePort();
    fs.writeFileSync("field.jan", program.replace("8080", "args()[0].to_int()? as u16"));
    const { connect } = await import(generate("javascript", "field.jan", "api.mjs"));
    assert.match(fs.readFileSync(generate("typescript", "field.jan", "api.ts"), "utf8"), /steer\(args: \{[^}]*\}\): boolean;/);
    assert.doesNotMatch(fs.readFileSync(generate("openapi", "field.jan", "api.json"), "utf8"), /Steer/);
    // An input that changes only transient fields must not make the runtime encode the state.
    assert.match(await run("janusc emit field.jan"), /state_unchanged\(\);\s*return on_Steer/);
    await start(`echo 0; exec janusc run --store memory field.jan -- ${port}`);
    while (!await fetch(`http://127.0.0.1:${port}`).catch(() => false));

    const [ann, bob] = ["ann", "bob"].map((token) => connect(`http://127.0.0.1:${port}/api`, { token }));
    assert.equal(ann.Field(7).steer({ dx: 1, dy: 0 }), false);
    const anns = follow(ann.Field(7).near()), bobs = follow(bob.Field(7).near());
    await bobs.until(({ value }) => value?.ann && value.bob);
    assert.equal(bob.Field(70).steer({ dx: 1, dy: 0 }), false);
    assert.equal(bob.Field(7).steer({ dx: 100, dy: 0 }), true);
    const { value } = await anns.until(({ value }) => value?.bob?.x >= 18);
    assert.deepEqual([value.bob.x % 9, plain(value.ann)], [0, { x: 0, y: 0 }]);
    bob.Field(7).steer({ dx: 0, dy: 0 });
    bobs.stop();
    await anns.until(({ value }) => !value.bob);
    follow(bob.Field(7).near());
    assert.ok((await anns.until(({ value }) => value.bob)).value.bob.x >= 18);
    assert.equal((await follow(ann.Field(64).near()).until(({ error }) => error)).error.code, "Forbidden");
  },
});
