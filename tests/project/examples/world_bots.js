// world_bots.js BOTS SIDE PORT...: plays examples/game_server with the generated client, api.mjs.
// world_kills.py sends one command on each line, and gets one line of JSON in reply.
const { createInterface } = require("node:readline");
const { setTimeout: pause } = require("node:timers/promises");
const WebSocket = require("ws");

const [count, side, ...ports] = process.argv.slice(2).map(Number);
// A crowd walks slowly, so that its pickups and crossings leave a small machine time to tick.
const SPEED = count > 200 ? 2 : 12;
const INPUT_MS = count > 200 ? 500 : 250;
const TRADE_MS = count > 200 ? 60000 : 4000;
// Decoding every update would take more CPU time than the server needs. So only this many bots,
// the observers, look at their zones and measure. The server cannot tell them from the others.
const OBSERVERS = Math.min(Math.ceil(count * 2 / 3), 80);

const bots = new Set(), everPlayed = [];
const totals = { pickups: 0, crossings: 0, trades: 0 };
let connect, latencies = [], outage;

const random = (limit) => Math.floor(Math.random() * limit);
// A binary frame begins with the id of its subscription as a varint, which here has at most two bytes.
const viewOf = (frame) => {
  const [low, high] = new Uint8Array(frame, 0, 2);
  return low < 128 ? low : low - 128 + 128 * high;
};
const urlOf = (port) => `http://127.0.0.1:${port}`;
const percentile = (share) => Math.round(latencies[Math.floor(latencies.length * share)]);

async function until(condition, describe) {
  const deadline = Date.now() + 60000;
  while (!await condition()) {
    if (Date.now() > deadline) throw new Error(`waited in vain until ${describe()}`);
    await pause(200);
  }
}

class Bot {
  async join(number) {
    const bot = this, token = `bot${number}:secret`;
    this.isObserver = number >= count - OBSERVERS;
    const urls = ports.map((_, index) => urlOf(ports[(number + index) % ports.length]));
    class Socket extends WebSocket {
      // A bot that turns back at a border uses its former subscription again.
      zonesById = new Map();

      constructor(url) {
        if (bot.hasVanished) throw new Error("this bot has vanished");
        super(url, { perMessageDeflate: false, generateMask() {} });
        Object.assign(bot, { socket: this, port: Number(new URL(url).port) });
      }

      send(frame) {
        const [, id, type, key] = frame.startsWith('["subscribe"') ? JSON.parse(frame) : [];
        if (type === "Zone") this.zonesById.set(id, key[0]);
        super.send(frame);
      }

      // The other bots replace each update of their zone with one that changes nothing.
      emit(event, data, isBinary) {
        const id = event === "message" && isBinary && !bot.isObserver && viewOf(data);
        if (!this.zonesById.has(id)) return super.emit(...arguments);
        if (this.zonesById.get(id) === bot.me.zone) bot.skippedAt = performance.now();
        return super.emit(event, `[${id},{}]`, false);
      }
    }
    const welcome = await fetch(`${urls[0]}/welcome`, { headers: { authorization: `Bearer ${token}` } });
    this.id = (await welcome.json()).id;
    this.api = connect(urls.map((url) => `${url}/api`), { token, WebSocket: Socket });
    this.player = this.api.Player(this.id);
    await this.player.play();
    this.player.me().subscribe(({ value }) => value && this.onProfile(value));
    this.turn();
    this.timer = setInterval(() => this.act(), INPUT_MS);
    bots.add(this);
    everPlayed.push({ id: this.id, token });
  }

  onProfile(me) {
    const old = this.me;
    this.me = me;
    if (old && me.bag.length > old.bag.length) totals.pickups++;
    if (me.offer && me.offer !== old?.offer) {
      const pay = me.bag.find((gem) => gem % 5 === me.offer.wants);
      if (pay) this.player.accept({ gem: me.offer.gem, pay }).then(() => totals.trades++, () => {});
    }
    if (me.zone === old?.zone) return;
    if (old) totals.crossings++;
    this.leaveZone?.();
    this.zone = this.api.Zone(me.zone);
    this.last = this.probe = undefined;
    this.leaveZone = this.zone.look().subscribe(({ status, value }) => this.isObserver && status === "live" && this.onScene(value));
  }

  onScene(scene) {
    const now = performance.now(), { last, probe } = this;
    if (scene.tick === last?.scene.tick) return;
    const isSpared = outage && !outage.hosted.has(this.me.zone) && last?.scene.node === scene.node && last.port !== outage.port;
    if (isSpared) {
      outage.spared.add(this.me.zone);
      outage.longestGap = Math.max(outage.longestGap, now - last.at);
    }
    this.last = { scene, at: now, port: this.port };
    if (probe && scene.heading.x === probe.heading.x && scene.heading.y === probe.heading.y) {
      latencies.push(now - probe.at);
      this.probe = undefined;
    }
  }

  turn() {
    const angle = Math.random() * 2 * Math.PI;
    this.course = { x: Math.round(SPEED * Math.cos(angle)), y: Math.round(SPEED * Math.sin(angle)) };
  }

  // Each input of an observer differs from the heading that the zone shows, and is repeated until it shows.
  act() {
    if (!this.me) return;
    if (random(10000 / INPUT_MS) === 0) this.turn();
    const { x, y } = this.course, scene = this.last?.scene;
    if (scene?.players[this.id]) {
      this.probe ??= { heading: { x, y: scene.heading.y === y ? y + 1 : y }, at: performance.now() };
    }
    this.zone.steer(this.probe?.heading ?? this.course);
    if (random(TRADE_MS / INPUT_MS) !== 0) return;
    this.player.propose({ to: everPlayed[random(everPlayed.length)].id, gem: this.me.bag[0], wants: random(5) }).catch(() => {});
  }

  playsSince(moment) {
    if (!this.isObserver) return this.skippedAt > moment;
    return this.last?.at > moment && this.id in this.last.scene.players;
  }

  // Ends like a tab that has crashed, without unsubscribing.
  vanish() {
    this.hasVanished = true;
    clearInterval(this.timer);
    this.socket.terminate();
    this.api.close();
    bots.delete(this);
  }
}

async function allPlay() {
  const moment = performance.now(), waiting = new Set(bots);
  await until(() => {
    for (const bot of waiting) if (bot.playsSince(moment + 200)) waiting.delete(bot);
    return waiting.size === 0;
  }, () => `${waiting.size} more bots play, such as ${[...waiting][0].id}`);
}

// A ghost is a body without a bot. Only the zones know it, because it may be out of every bot's sight.
async function noGhostRemains() {
  const api = connect(`${urlOf(ports[0])}/api`, { token: "census:secret" });
  let bodies;
  await until(async () => {
    const scenes = await Promise.all(Array.from({ length: side * side }, (_, zone) => api.Zone(zone).look().get()));
    bodies = scenes.reduce((sum, scene) => sum + scene.population, 0);
    await pause(side * side * 15); // to keep within the rate of one caller
    return bodies === bots.size;
  }, () => `${bots.size} bots have as many bodies, and not ${bodies}`);
}

function takeLatencies() {
  latencies.sort((a, b) => a - b);
  const result = { inputs: latencies.length, median: percentile(0.5), p99: percentile(0.99) };
  latencies = [];
  return result;
}

const commands = {
  async join() {
    let next = 0;
    await Promise.all(Array.from({ length: 8 }, async () => {
      while (next < count) await new Bot().join(next++);
    }));
    await allPlay();
    await noGhostRemains();
  },
  async measure() {
    takeLatencies();
    await until(() => latencies.length >= 25 * OBSERVERS, () => "each observer has made 25 inputs");
    return takeLatencies();
  },
  // Two bots vanish just before each kill, so that their grace periods must survive it.
  before_kill(node, port) {
    const hosted = new Set([...bots].filter((bot) => bot.last?.scene.node === node).map((bot) => bot.me.zone));
    for (const bot of [...bots].slice(0, 2)) bot.vanish();
    outage = { node, port: Number(port), hosted, spared: new Set(), longestGap: 0 };
    return hosted.size;
  },
  async recover() {
    const start = performance.now();
    await allPlay();
    const result = { ms: Math.round(performance.now() - start), spared: outage.spared.size, gap: Math.round(outage.longestGap) };
    outage = undefined;
    return result;
  },
  async finish() {
    const result = { ...totals, ...takeLatencies() };
    await noGhostRemains();
    for (const bot of bots) bot.vanish();
    await noGhostRemains();
    return result;
  },
  async bags() {
    const gems = [];
    for (const { id, token } of everPlayed) {
      gems.push(...(await connect(`${urlOf(ports[0])}/api`, { token }).Player(id).me().get()).bag);
    }
    return gems;
  },
};

(async () => {
  ({ connect } = await import(`${process.cwd()}/api.mjs`));
  for await (const line of createInterface({ input: process.stdin })) {
    const [number, command, ...words] = line.split(" ");
    console.log(number, JSON.stringify(await commands[command](...words) ?? null));
  }
})();
