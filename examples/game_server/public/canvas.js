// Draws the world. Updates arrive ten times a second, and figures glide between them.
const ZONE_SIZE = 1000, SIGHT = 400;
const GLIDE_MS = 150; // This exceeds a tick, so that a late update does not stop a figure.
const FADE_MS = 250;

export const COLOURS = ["#f4587a", "#f5a93c", "#35cf9b", "#4aa3fa", "#b583f7"];
export const nameOf = (id) => id.split(":")[0];
export const zoneName = (zone, side) => String.fromCharCode(65 + zone % side) + (1 + Math.floor(zone / side));

/** Where the canvas shows the own player, in CSS pixels. */
export const onScreen = { x: 0, y: 0 };

const hueOf = (id) => parseInt(id.slice(-4), 16) % 360;
const noise = (x, y) => Math.abs(Math.sin(x * 12.9898 + y * 78.233) * 43758.5453) % 1;

function position({ from, to, since }, now) {
  const share = Math.max(0, Math.min((now - since) / GLIDE_MS, 1));
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
}

// Aims the sprites at their new places. Those that are out of sight fade away.
function follow(sprites, places) {
  const now = performance.now();
  for (const [id, sprite] of sprites) sprite.isSeen = id in places;
  for (const [id, to] of Object.entries(places)) {
    const old = sprites.get(id);
    sprites.set(id, { from: old ? position(old, now) : to, to, since: now, isSeen: true, alpha: old?.alpha ?? 0 });
  }
}

/** Draws on the canvas from now on. Returns the function that takes each new scene. */
export function animate(canvas, ownId, side) {
  const pen = canvas.getContext("2d"), players = new Map(), gems = new Map();
  let own, camera, zone, before = 0;

  function disc(x, y, radius, colour) {
    pen.fillStyle = colour;
    pen.beginPath();
    pen.arc(x, y, radius, 0, 2 * Math.PI);
    pen.fill();
  }

  function polygon(colour, ...corners) {
    pen.fillStyle = colour;
    pen.beginPath();
    for (const [x, y] of corners) pen.lineTo(x, y);
    pen.fill();
  }

  const zoneColour = (number, lightness) => `hsl(${165 + number * 47 % 110} 38% ${lightness}%)`;
  const corner = (number) => [number % side * ZONE_SIZE, Math.floor(number / side) * ZONE_SIZE];

  function drawZone(number) {
    const [left, top] = corner(number);
    if (Math.abs(left + ZONE_SIZE / 2 - camera.x) > 1800 || Math.abs(top + ZONE_SIZE / 2 - camera.y) > 1400) return;
    pen.fillStyle = zoneColour(number, 13);
    pen.fillRect(left, top, ZONE_SIZE, ZONE_SIZE);
    if (number === zone) {
      pen.save();
      pen.beginPath();
      pen.rect(left, top, ZONE_SIZE, ZONE_SIZE);
      pen.clip();
      disc(own.x, own.y, SIGHT + 24, zoneColour(number, 16));
      disc(own.x, own.y, SIGHT, zoneColour(number, 21));
      pen.restore();
    }
    for (let x = left; x < left + ZONE_SIZE; x += 100) {
      for (let y = top; y < top + ZONE_SIZE; y += 100) {
        pen.fillStyle = "#ffffff05";
        if ((x + y) % 200 === 0) pen.fillRect(x, y, 100, 100);
        if (noise(x, y) > 0.45) continue;
        const u = x + 15 + noise(y, x) * 70, v = y + 20 + noise(x + 1, y) * 70;
        polygon("#ffffff17", [u - 5, v], [u - 9, v - 10], [u - 2, v - 4], [u, v - 14], [u + 2, v - 4], [u + 9, v - 10], [u + 5, v]);
      }
    }
    pen.strokeStyle = "#ffffff30";
    pen.lineWidth = 2;
    pen.strokeRect(left, top, ZONE_SIZE, ZONE_SIZE);
  }

  function drawGem(id, now) {
    const colour = COLOURS[id % COLOURS.length];
    disc(0, 0, 21, colour + "1c");
    pen.translate(0, 2 * Math.sin(now / 350 + id % 7));
    polygon(colour, [-7, -10], [7, -10], [13, -2], [0, 13], [-13, -2]);
    polygon("#fff6", [-7, -10], [7, -10], [13, -2], [-13, -2]);
    polygon("#0002", [0, -10], [7, -10], [13, -2], [0, 13]);
  }

  function drawPlayer(id, now, { from, to }) {
    const length = Math.hypot(to.x - from.x, to.y - from.y) + 4;
    const x = (to.x - from.x) / length, y = (to.y - from.y) / length;
    disc(0, 5, 20, "#0004");
    if (id === ownId) disc(0, 0, 23, "#fff");
    disc(0, 0, 19, id === ownId ? "#6d66f6" : `hsl(${hueOf(id)} 62% 64%)`);
    for (const eye of [-7, 7]) {
      disc(eye + 4 * x, 4 * y - 2, 5.5, "#fff");
      disc(eye + 6.5 * x, 6.5 * y - 2, 2.8, "#1a1f2b");
    }
    pen.font = "600 16px system-ui, sans-serif";
    const width = pen.measureText(nameOf(id)).width + 16;
    pen.fillStyle = id === ownId ? "#fff" : "#0b0f1aaa";
    pen.beginPath();
    pen.roundRect(-width / 2, -53, width, 24, 8);
    pen.fill();
    pen.fillStyle = id === ownId ? "#1a1f2b" : "#e7eaf0";
    pen.fillText(nameOf(id), 0, -35);
  }

  function drawSprites(sprites, draw, now) {
    for (const [id, sprite] of sprites) {
      sprite.alpha = Math.min(sprite.alpha + (sprite.isSeen ? 1 : -1) * (now - before) / FADE_MS, 1);
      if (sprite.alpha < 0) {
        sprites.delete(id);
        continue;
      }
      const { x, y } = position(sprite, now);
      pen.save();
      pen.globalAlpha = sprite.alpha;
      pen.translate(x, y);
      draw(id, now, sprite);
      pen.restore();
    }
  }

  function drawMap(right, bottom) {
    const size = 108, cell = size / side;
    pen.translate(right - size - 14, right < 480 ? bottom - size - 14 : 14);
    pen.fillStyle = "#0b0f1acc";
    pen.beginPath();
    pen.roundRect(-4, -4, size + 8, size + 8, 8);
    pen.fill();
    pen.font = "11px system-ui, sans-serif";
    for (let number = 0; number < side * side; number++) {
      const [x, y] = corner(number).map((one) => one / ZONE_SIZE * cell);
      pen.fillStyle = zoneColour(number, number === zone ? 36 : 19);
      pen.fillRect(x + 1, y + 1, cell - 2, cell - 2);
      pen.fillStyle = "#fff8";
      if (side <= 5) pen.fillText(zoneName(number, side), x + cell / 2, y + cell / 2 + 4);
    }
    disc(own.x / ZONE_SIZE * cell, own.y / ZONE_SIZE * cell, 3, "#fff");
  }

  function frame(now) {
    requestAnimationFrame(frame);
    if (!players.has(ownId)) return;
    own = position(players.get(ownId), now);
    const { clientWidth: width, clientHeight: height } = canvas;
    canvas.width = width * devicePixelRatio;
    canvas.height = height * devicePixelRatio;
    pen.scale(devicePixelRatio, devicePixelRatio);
    pen.textAlign = "center";
    pen.save();
    const zoom = Math.max(Math.min(width, height) / (2 * SIGHT + 60), 0.65);
    // The camera follows the player, but stops shortly beyond the edge of the world.
    const centre = (at, pixels) => {
      const margin = Math.min(pixels / 2 / zoom - 70, side * ZONE_SIZE / 2);
      return Math.max(margin, Math.min(at, side * ZONE_SIZE - margin));
    };
    camera = { x: centre(own.x, width), y: centre(own.y, height) };
    onScreen.x = width / 2 + (own.x - camera.x) * zoom;
    onScreen.y = height / 2 + (own.y - camera.y) * zoom;
    pen.transform(zoom, 0, 0, zoom, width / 2 - camera.x * zoom, height / 2 - camera.y * zoom);
    for (let number = 0; number < side * side; number++) drawZone(number);
    drawSprites(gems, drawGem, now);
    drawSprites(players, drawPlayer, now);
    pen.restore();
    drawMap(width, height);
    before = now;
  }

  requestAnimationFrame(frame);
  return (number, scene) => {
    zone = number;
    follow(players, scene.players);
    follow(gems, scene.gems);
  };
}
