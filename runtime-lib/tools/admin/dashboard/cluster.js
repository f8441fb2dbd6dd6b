// Turns the counters in successive responses of /api/cluster into rates, percentiles and the
// history for the charts. The nodes keep no history, so it begins when the page is opened.

const tableWindowMs = 10e3;
const chartWindowMs = 2e3;
const maxHistoryPoints = 300;
const formerNodeMs = 15 * 60e3; // how long a node that has ended stays on the page

export const sum = (items, measure) => items.reduce((total, item) => total + (measure(item) ?? 0), 0);

// Interpolates within a bucket, as `histogram_quantile` of Prometheus does.
function percentile(share, counts, bounds) {
  let rank = share * sum(counts, (count) => count);
  if (rank === 0) return null;
  for (const [index, count] of counts.entries()) {
    if (rank <= count && index < bounds.length) {
      const low = bounds[index - 1] ?? 0;
      return low + (bounds[index] - low) * rank / count;
    }
    rank -= count;
  }
  return bounds.at(-1);
}

// Returns what a node has done in each second of about the last `windowMs`, or null if its
// `reports` do not show that yet.
function activity(reports, windowMs) {
  const last = reports.at(-1);
  const first = reports.findLast((report) => report.uptime_ms <= last.uptime_ms - windowMs) ?? reports[0];
  const seconds = (last.uptime_ms - first.uptime_ms) / 1000;
  if (seconds === 0) return null;
  const perSecond = (now, before) => ((now ?? 0) - (before ?? 0)) / seconds;
  const types = Object.entries(last.types).map(([name, now]) => {
    const before = first.types[name] ?? {};
    const errors = perSecond(now.crashed, before.crashed);
    const latencies = (now.latency_counts ?? [])
      .map((count, index) => perSecond(count, before.latency_counts?.[index]));
    return { name, errors, calls: errors + perSecond(now.handled, before.handled), latencies };
  });
  const groups = (last.details?.groups.largest ?? []).map((group) => {
    const inReport = (report) => report.details?.groups.largest
      .find(({ type, name }) => type === group.type && name === group.name);
    const earliest = reports.find(inReport);
    const published = Math.max(group.published - inReport(earliest).published, 0);
    return { ...group, rate: published * 1000 / (last.uptime_ms - earliest.uptime_ms) };
  });
  const cores = perSecond(last.cpu_ms, first.cpu_ms) / 1000;
  const [http, commits] = ["http_latency_counts", "commit_latency_counts"].map((field) => {
    const latencies = last[field].map((count, index) => perSecond(count, first[field][index]));
    return { latencies, calls: sum(latencies, (count) => count) };
  });
  const [failedCalls, lateTicks] = ["failed_calls", "late_ticks"]
    .map((field) => perSecond(last.clients?.[field], first.clients?.[field]));
  return { ...last.clients, failedCalls, lateTicks, types, groups, cores, http, commits, calls: sum(types, (type) => type.calls) };
}

function totalsOf(types, bounds) {
  if (types.length === 0) return {};
  const latencies = [...bounds, Infinity].map((_, index) => sum(types, (type) => type.latencies[index]));
  return {
    calls: sum(types, (type) => type.calls),
    errors: sum(types, (type) => type.errors),
    median: percentile(0.5, latencies, bounds),
    p99: percentile(0.99, latencies, bounds),
  };
}

export class Cluster {
  response = null;
  nodes = [];
  types = [];
  history = [];
  #reports = new Map(); // the recent reports of each member, by its id

  update(response) {
    this.response = response;
    const isLive = (node) => node.ended_at_ms === undefined;
    const isShown = (node, index) => isLive(node) || (response.now_ms - node.ended_at_ms < formerNodeMs &&
      !response.nodes.slice(index + 1).some((later) => later.name === node.name));
    const byName = new Intl.Collator("en", { numeric: true });
    this.nodes = response.nodes.filter(isShown)
      .map((node) => ({ ...node, isLive: isLive(node), ...this.#measure(node) }))
      .sort((one, other) => byName.compare(one.name, other.name));
    for (const id of this.#reports.keys()) {
      if (!this.nodes.some((node) => node.id === id)) this.#reports.delete(id);
    }

    const bounds = this.reporting[0]?.report.latency_bounds_seconds ?? [];
    const recent = this.nodes.flatMap((node) => node.recent?.types ?? []);
    const names = new Set(this.reporting.flatMap((node) => Object.keys(node.report.types)));
    this.types = [...names].map((name) => ({
      name,
      active: sum(this.reporting, (node) => node.report.types[name]?.active),
      ...totalsOf(recent.filter((type) => type.name === name), bounds),
    }));
    this.history = [...this.history.slice(1 - maxHistoryPoints), {
      time: response.now_ms / 1000,
      nodes: new Map(this.nodes.map((node) => [node.name, node.now])),
      http: totalsOf(this.nodes.flatMap((node) => node.now?.http ?? []), bounds),
      commits: totalsOf(this.nodes.flatMap((node) => node.now?.commits ?? []), bounds),
      ...totalsOf(this.nodes.flatMap((node) => node.now?.types ?? []), bounds),
    }];
  }

  #measure({ id, report }) {
    if (!report) return {};
    const earlier = (this.#reports.get(id) ?? []).filter((one) => one.uptime_ms < report.uptime_ms);
    const reports = [...earlier.slice(-tableWindowMs / 1000), report];
    this.#reports.set(id, reports);
    return {
      now: activity(reports, chartWindowMs * 0.9),
      recent: activity(reports, tableWindowMs * 0.95),
      grains: sum(Object.values(report.types), (type) => type.active),
    };
  }

  get reporting() {
    return this.nodes.filter((node) => node.report);
  }

  // Returns the entries of one list in the details of all nodes, each with the name of its `node`,
  // in descending order of the field `by`.
  all(list, by) {
    return this.reporting
      .flatMap((node) => (node.report.details?.[list] ?? []).map((entry) => ({ ...entry, node: node.name })))
      .sort((one, other) => other[by] - one[by]);
  }
}
