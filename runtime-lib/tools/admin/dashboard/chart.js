// Draws a chart over time with uPlot, in the colours of the present theme.
import { h } from "./dom.js";

const height = 128;
const minSeconds = 30;
const charts = new Map(); // by their elements

const cssValue = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
const clock = (time) => new Date(time * 1000).toLocaleTimeString("en-GB");

function options(element, lines, format) {
  const axis = {
    stroke: cssValue("--muted"),
    font: `11px ${cssValue("--sans")}`,
    ticks: { show: false },
    grid: { stroke: cssValue("--line"), width: 1 },
  };
  return {
    width: element.clientWidth,
    height,
    padding: [8, 8, 0, 0],
    cursor: { y: false, drag: { x: false }, sync: { key: "all" } },
    scales: {
      x: { range: (_, first, last) => [Math.min(first, last - minSeconds), last] },
      y: { range: (_, __, largest) => [0, largest > 0 ? largest * 1.15 : 1] },
    },
    axes: [
      { ...axis, size: 24, gap: 8, space: 80, grid: { show: false }, values: (_, times) => times.map(clock) },
      { ...axis, size: 52, space: 26, values: (_, values) => values.map(format) },
    ],
    series: [{}, ...lines.map(({ label, colour }) => ({
      label,
      stroke: cssValue(`--${colour}`),
      fill: lines.length <= 2 ? `${cssValue(`--${colour}`)}1c` : undefined,
      width: 1.75,
      points: { show: false },
      // The legend shows the latest values unless the pointer is on the chart.
      value: (plot, value, line, index) => format(index == null ? plot.data[line].at(-1) : value),
    }))],
  };
}

// Each of the `lines` has a `label`, the name of a `colour`, and a function that returns its
// `value` at a point of the history.
export function chart(title, history, lines, format) {
  const draw = (element) => {
    for (const [other, { plot }] of charts) {
      if (!other.isConnected) {
        plot.destroy();
        charts.delete(other);
      }
    }
    const data = [
      history.map((point) => point.time),
      ...lines.map((line) => history.map((point) => line.value(point) ?? null)),
    ];
    const look = JSON.stringify([cssValue("--line"), element.clientWidth, lines]);
    if (charts.get(element)?.look !== look) {
      charts.get(element)?.plot.destroy();
      charts.set(element, { look, plot: new uPlot(options(element, lines, format), data, element) });
    }
    charts.get(element).plot.setData(data);
  };
  return h("div", { class: "chart", key: title, role: "img", "aria-label": `${title} over time`, draw });
}
