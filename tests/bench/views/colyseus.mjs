// The room of room.jan and the zone of world.jan in Colyseus, which stores nothing.
// It prints its port.
import { Room, Server } from "@colyseus/core";
import { Encoder, StateView, schema, t } from "@colyseus/schema";
import { WebSocketTransport } from "@colyseus/ws-transport";

Encoder.BUFFER_SIZE = 1024 * 1024;
const Unit = schema({ name: t.string(), x: t.number(), y: t.number() });
const states = {
  All: schema({ units: t.map(Unit) }),
  Near: schema({ units: t.map(Unit).view() }),
};

const roomOf = (view) => class extends Room {
  onCreate() {
    this.state = new states[view]();
    for (let number = 0; number < 100; ++number) {
      this.state.units.set(`u${number}`, new Unit({ name: `unit ${number}`, x: 0, y: 0 }));
    }
    let ticks = 0;
    this.setSimulationInterval(() => {
      ++ticks;
      for (let tens = 0; tens < 10; ++tens) {
        const unit = this.state.units.get(`u${tens * 10 + (ticks % 10)}`);
        unit.x = ticks;
        unit.y = ticks * 2;
      }
      this.broadcastPatch();
    }, 50);
    this.patchRate = null;
  }

  onJoin(client, { first }) {
    if (view === "Near") {
      client.view = new StateView();
      for (let offset = 0; offset < 20; ++offset) {
        client.view.add(this.state.units.get(`u${(first + offset) % 100}`));
      }
    }
  }
};

const Spot = schema({ x: t.number(), y: t.number() });
const Spots = schema({ spots: t.map(Spot).view() });

class Zone extends Room {
  bodies = [];

  onCreate() {
    this.state = new Spots();
    this.onMessage("steer", (client, { dx }) => { client.userData.dx = Math.max(-10, Math.min(10, dx)); });
    this.setSimulationInterval(() => this.tick(), 100);
    this.patchRate = null;
  }

  onJoin(client, { number }) {
    client.view = new StateView();
    client.userData = {
      x: 10 + (number * 29) % 80, y: 10 + (number * 47) % 79, dx: 5, dy: number % 2 ? -3 : 3, facing: 1,
      view: client.view, seen: new Set(), spot: new Spot({ x: 0, y: 0 }),
    };
    this.state.spots.set(`${number}`, client.userData.spot);
    this.bodies.push(client.userData);
  }

  tick() {
    for (const body of this.bodies) {
      body.x += body.dx * body.facing / 10;
      body.y += body.dy / 10;
      if (Math.abs(body.x - 50) > 40) body.facing = (50 - body.x) * body.dx > 0 ? 1 : -1;
      if (Math.abs(body.y - 50) > 40) body.dy = body.y > 50 ? -3 : 3;
      body.spot.x = Math.trunc(body.x * 10);
      body.spot.y = Math.trunc(body.y * 10);
    }
    for (const { x, y, view, seen } of this.bodies) {
      for (const other of this.bodies) {
        const sees = Math.abs(x - other.x) < 30 && Math.abs(y - other.y) < 30;
        if (sees === seen.has(other)) continue;
        if (sees) seen.add(other), view.add(other.spot);
        else seen.delete(other), view.remove(other.spot);
      }
    }
    this.broadcastPatch();
  }
}

const transport = new WebSocketTransport();
const server = new Server({ transport, greet: false });
for (const view of Object.keys(states)) server.define(view, roomOf(view));
server.define("Zone", Zone).filterBy(["zone"]);
await server.listen(0, "127.0.0.1");
console.log(transport.server.address().port);
