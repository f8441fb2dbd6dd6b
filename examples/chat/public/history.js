// Shows the pages of a room's history that are near the screen. Each page is a live view, so it
// follows edits, and the browser holds only a few pages however far the user scrolls.

const MARGIN = 800; // how many pixels beyond the screen are loaded

export function showHistory(box, room, { draw, onChange, onError }) {
  let pages = [], isFollowing = false;
  const below = () => box.scrollHeight - box.scrollTop - box.clientHeight;
  const bounds = (node) => node.getBoundingClientRect();
  const rowOf = (number) => box.querySelector(`[data-number="${number}"]`);

  // Makes a change without moving the lines on the screen, unless the user follows the latest one.
  function steadily(change) {
    isFollowing = below() < 8 && (isFollowing || pages.at(-1).value?.newer === null);
    const rows = [...box.querySelectorAll("[data-number]")].filter((row) => bounds(row).bottom > bounds(box).top);
    const places = rows.map((row) => [row.dataset.number, bounds(row).top]);
    change();
    const [number, top] = places.find(([number]) => rowOf(number)) ?? [];
    if (isFollowing) box.scrollTop = box.scrollHeight;
    else if (number) box.scrollTop += bounds(rowOf(number)).top - top;
  }

  function load(number, side, onLoad) {
    const page = { node: document.createElement("section") };
    box[side](page.node);
    pages = side === "prepend" ? [page, ...pages] : [...pages, page];
    const stop = room.read({ number }).subscribe(({ status, value, error }) => queueMicrotask(() => {
      if (status === "failed") onError(error);
      if (!value || value === page.value || !pages.includes(page)) return;
      steadily(() => page.node.replaceChildren(...value.lines.map(draw)));
      if (!page.value) onLoad?.();
      page.value = value;
      update();
    }));
    page.drop = () => {
      stop();
      page.node.remove();
      pages = pages.filter((other) => other !== page);
    };
  }

  function update() {
    if (!pages.length || !pages.every((page) => page.value)) return;
    const [first, last] = [pages[0], pages.at(-1)];
    steadily(() => {
      if (bounds(first.node).bottom < bounds(box).top - 2 * MARGIN) first.drop();
      if (bounds(last.node).top > bounds(box).bottom + 2 * MARGIN) last.drop();
    });
    if (first.value.older && box.scrollTop < MARGIN) load(first.value.older, "prepend");
    if (last.value.newer && below() < MARGIN) load(last.value.newer, "append");
    onChange({ isFollowing, newest: last.value.lines.at(-1)?.[0] ?? last.value.older });
  }
  box.onscroll = update;

  // The result scrolls to a line, or to the end of the history.
  return (number, { isLatest = false } = {}) => {
    for (const page of pages) page.drop();
    isFollowing = isLatest;
    load(number, "append", () => isLatest || rowOf(number)?.scrollIntoView({ block: "center" }));
  };
}
