// The room of room.jan in Colyseus, which stores nothing. It prints its port.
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

const transport = new WebSocketTransport();
const server = new Server({ transport, greet: false });
for (const view of Object.keys(states)) server.define(view, roomOf(view));
await server.listen(0, "127.0.0.1");
console.log(transport.server.address().port);
