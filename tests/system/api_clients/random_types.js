// Makes random Janus types. Each has its `spelling`, and functions that make a value as the client
// sees it, change a value a little, and bring a value into a form that ignores the order of sets.

function generator(seed) {
  let state = seed * 2654435761 + 1;
  const below = (count) => { // mulberry32
    state = (state + 0x6d2b79f5) | 0;
    let bits = Math.imul(state ^ (state >>> 15), state | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return ((bits ^ (bits >>> 14)) >>> 0) % count;
  };
  const pick = (choices) => choices[below(choices.length)];
  const times = (count, make) => Array.from({ length: count }, (_, at) => make(at));
  const declarations = [];
  const declare = (text) => {
    const name = `T${declarations.length}`;
    declarations.push(text(name));
    return name;
  };

  const scalar = (spelling, values) => ({ spelling, make: () => pick(values), change: () => pick(values), normal: (value) => value });
  const pieces = ["", "a", "+", "NaN", "é", "è", "😀", "😁", '"\\', "\n\0", "__proto__", "constructor", "0", "a long piece of text "];
  const text = {
    spelling: "String",
    make: () => times(below(3), () => pick(pieces)).join(""),
    change: (value) => pick([() => value + pick(pieces), () => [...value].slice(0, -1).join("") + pick(pieces), text.make])(),
    normal: (value) => value,
  };
  const enumeration = () => scalar(declare((name) => `enum ${name} { Red, @json("dark green") Green, Blue }`), ["Red", "dark green", "Blue"]);
  const keys = [
    () => text, enumeration,
    () => scalar("i64", [0, 1, -1, 7, 2 ** 53 - 1, 1 - 2 ** 53]),
    () => scalar("u8", [0, 1, 255]),
    () => scalar("u64", ["0", "1", `${2n ** 64n - 1n}`]),
    () => scalar("i128", ["0", "-5", `${-(2n ** 127n)}`, `${2n ** 127n - 1n}`]),
    () => scalar("bool", [true, false]),
  ];
  const scalars = [...keys, () => text,
    () => scalar("i32", [0, -(2 ** 31), 2 ** 31 - 1]),
    () => scalar("f64", [0, 0.1, -2.5, 1e300, 5e-324, 2 ** 60, NaN, Infinity, -Infinity]),
    () => { const made = pick(keys)(); return { ...made, spelling: declare((name) => `type ${name} = unique ${made.spelling}`) }; },
    () => scalar(declare((name) => `@json(tag: "kind")\nenum ${name} { On, Off }`), [{ kind: "On" }, { kind: "Off" }]),
    () => scalar("f32", [0, 0.5, -1024, NaN, Infinity]),
    () => scalar("char", ["a", "é", "😀"]),
    () => scalar("Bytes", ["", "AA==", "AAEC", "AAEC/w=="]),
    () => scalar("Timestamp", [0, -1, 1700000000000.123]),
    () => scalar("Duration", [0, 1.5, -20, 86400000]),
    () => scalar("JsonValue", [null, 1, "NaN", [], [[]], [1, 2, []], ["+", "a"], {}, { a: [] }, { a: { b: 1 } },
      JSON.parse('{"a": 1, "__proto__": {"b": 1}}'), JSON.parse('{"__proto__": {"b": 2}}')]),
    () => scalar(declare((name) => `flags ${name} { Read, Write }`), ["none", "Read", "Write", "Read | Write"]),
  ];

  const option = (inner) => ({
    spelling: `?${inner.spelling}`,
    make: () => below(3) ? inner.make() : null,
    change: (value) => value === null ? inner.make() : below(4) ? inner.change(value) : null,
    normal: (value) => value === null ? null : inner.normal(value),
  });

  function list(spelling, element) {
    const make = () => times(below(5), element.make);
    const change = (value) => {
      const at = below(value.length + 1);
      return pick([
        () => [...value, ...times(1 + below(2), element.make)],
        () => [...value.slice(1), element.make()],
        () => value.slice(at),
        () => value.slice(0, at),
        () => [...value.slice(0, at), element.make(), ...value.slice(at)],
        () => value.map((one, other) => other === at ? element.change(one) : one),
        () => [...value].reverse(),
      ])().slice(-8);
    };
    return { spelling, make, change, normal: (value) => value.map(element.normal) };
  }

  const set = (element) => ({ ...list(`Set[${element.spelling}]`, element), normal: (value) => [...new Set(value)].sort() });

  function map(name, key, element) {
    const make = () => Object.fromEntries(times(below(4), () => [key.make(), element.make()]));
    const change = (value) => {
      const entries = Object.entries(value), at = below(entries.length + 1);
      return Object.fromEntries(pick([
        () => [...entries, [key.make(), element.make()]],
        () => entries.filter((_, other) => other !== at),
        () => entries.map(([name, one], other) => [name, other === at ? element.change(one) : one]),
      ])());
    };
    const normal = (value) => Object.fromEntries(Object.entries(value).map(([name, one]) => [name, element.normal(one)]));
    return { spelling: `${name}[${key.spelling}, ${element.spelling}]`, make, change, normal };
  }

  // A tuple, an array or a struct. `build` makes a value from its parts, and `take` returns one.
  function product(spelling, parts, build, take) {
    return {
      spelling,
      make: () => build(parts.map((part) => part.make())),
      change: (value) => build(parts.map((part, at) => below(parts.length) ? take(value, at) : part.change(take(value, at)))),
      normal: (value) => build(parts.map((part, at) => part.normal(take(value, at)))),
    };
  }
  const sequence = (spelling, parts) => product(spelling, parts, (values) => values, (value, at) => value[at]);
  const spellings = (parts) => parts.map((part) => part.spelling).join(", ");

  function fields(parts) {
    const names = parts.map((_, at) => below(5) ? `f${at}` : `field ${at}`);
    const written = parts.map((part, at) => `${names[at] === `f${at}` ? "" : `@json("${names[at]}") `}f${at}: ${part.spelling}`);
    return product(`{ ${written.join(", ")} }`, parts, (values) => Object.fromEntries(values.map((one, at) => [names[at], one])), (value, at) => value[names[at]]);
  }

  function union(depth) {
    const isTagged = below(2) === 0;
    const cases = times(2 + below(2), (at) => {
      const name = `C${at}`, parts = times(below(3) + (at === 0), () => type(depth - 1));
      const isNamed = isTagged || below(2) === 0;
      const payload = isNamed ? fields(parts) : parts.length === 1 ? parts[0] : sequence("", parts);
      const spelling = !parts.length ? name
        : isTagged && below(2) ? `${name}(${declare((struct) => `struct ${struct} ${payload.spelling}`)})`
        : isNamed ? `${name} ${payload.spelling}` : `${name}(${spellings(parts)})`;
      const wrap = (inner) => isTagged ? { kind: name, ...inner } : parts.length ? { [name]: inner } : name;
      const has = (value) => isTagged ? value.kind === name : value === name || Object.hasOwn(Object(value), name);
      const apply = (action, value) => wrap(payload[action](isTagged ? value : value[name]));
      return { spelling, has, apply, make: () => wrap(payload.make()) };
    });
    const apply = (action, value) => cases.find((one) => one.has(value)).apply(action, value);
    return {
      spelling: declare((name) => `${isTagged ? '@json(tag: "kind")\n' : ""}enum ${name} { ${spellings(cases)} }`),
      make: () => pick(cases).make(),
      change: (value) => below(3) ? apply("change", value) : pick(cases).make(),
      normal: (value) => apply("normal", value),
    };
  }

  function chain(element) {
    const self = { make: () => below(2) ? node.make() : null, change: (value) => value && below(5) ? node.change(value) : self.make(), normal: (value) => value && node.normal(value) };
    const node = product(declare((name) => `struct ${name} { item: ${element.spelling}, next: ?${name} }`), [element, self],
      ([item, next]) => ({ item, next }), (value, at) => at ? value.next : value.item);
    return node;
  }

  function type(depth) {
    if (depth === 0) return pick(scalars)();
    const inner = () => type(below(4) ? depth - 1 : 0);
    const struct = () => {
      const made = fields(times(1 + below(4), inner));
      return { ...made, spelling: declare((name) => `struct ${name} ${made.spelling}`) };
    };
    return pick([
      struct, struct, () => union(depth), () => union(depth), () => chain(inner()),
      () => { const made = inner(); return /^(\?|JsonValue)/.test(made.spelling) ? made : option(made); },
      () => { const made = inner(); return list(`[${made.spelling}]`, made); },
      () => { const made = inner(); return list(`Deque[${made.spelling}]`, made); },
      () => set(pick(keys)()),
      () => map("HashMap", pick(keys)(), inner()),
      () => map("SortedMap", text, inner()),
      () => { const parts = times(2 + below(2), inner); return sequence(`(${spellings(parts)})`, parts); },
      () => { const made = inner(); return sequence(`[2]${made.spelling}`, [made, made]); },
    ])();
  }

  return { below, declarations, type };
}

module.exports = { generator };
