// Formats numbers for people. A value that is unknown becomes a dash.

const threeDigits = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const orDash = (format) => (value) => (Number.isFinite(value) ? format(value) : "–");

export const count = orDash((value) => Math.round(value).toLocaleString("en"));
export const short = orDash((value) => compact.format(value));
export const rate = orDash((value) => {
  if (value >= 1e5) return short(value);
  return value >= 10 || value === 0 ? count(value) : Math.max(value, 0.1).toFixed(1);
});
export const percent = orDash((share) => {
  if (share > 0 && share < 0.001) return "<0.1%";
  return `${Number((share * 100).toFixed(share < 0.1 ? 1 : 0))}%`;
});

// `units` lists the name and the size of each unit, the largest first.
const inUnits = (units) => orDash((value) => {
  const [name, size] = units.find(([, least]) => value >= least) ?? units.at(-1);
  return value === 0 ? "0" : `${threeDigits.format(value / size)} ${name}`;
});
export const seconds = inUnits([["s", 1], ["ms", 1e-3], ["µs", 1e-6]]);
// The first bucket of the histograms ends at 10 µs, so smaller percentiles are not known.
export const latency = (value) => (value > 0 && value < 1e-5 ? "<10 µs" : seconds(value && Number(value.toPrecision(2))));
export const bytes = inUnits([["GB", 1e9], ["MB", 1e6], ["kB", 1e3], ["B", 1]]);

export const span = orDash((milliseconds) => {
  const units = [["d", 864e5], ["h", 36e5], ["min", 6e4], ["s", 1e3]];
  const [name, size] = units.find(([, least]) => milliseconds >= 2 * least) ?? units.at(-1);
  return `${Math.max(Math.floor(milliseconds / size), 0)} ${name}`;
});

export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? "" : "s"}`;
export const withoutModule = (type) => type.replace(/^[^[]*\./, "");
export const sentence = (text) => text[0].toUpperCase() + text.slice(1) + ".";
