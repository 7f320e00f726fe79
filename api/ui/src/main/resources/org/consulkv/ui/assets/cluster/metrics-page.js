import { html, nothing } from "lit";
import { badge, empty, figure, heading, loaded } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { bytes, count, number, rounded } from "../core/format.js";
import { agent } from "../core/state.js";
import { View } from "../core/view.js";
import "./time-chart.js";

/** @import { Chart, History } from "./time-chart.js" */

/** @param {number} value */
const perSecond = (value) => `${rounded(value)}/s`;

/** @param {number} value */
const millis = (value) => `${rounded(value)} ms`;

/** The share of the capacity from which operators should act. */
const NEARLY_FULL = 0.8;

/** @type {Chart[]} */
const CHARTS = [
  { title: "Requests", format: perSecond, series: { http_requests: "HTTP", dns_queries: "DNS", rpc_requests: "RPC" } },
  {
    title: "Reads and writes",
    format: perSecond,
    series: { reads: "Reads", writes: "Writes", rpc_errors: "RPC errors" },
  },
  { title: "Mean latency", format: millis, series: { kv_write_ms: "Key write", txn_ms: "Transaction", dns_ms: "DNS" } },
  { title: "Replication", format: millis, series: { commit_ms: "Commit", leader_contact_ms: "Last contact" } },
  { title: "Memory", format: bytes, series: { heap_used_bytes: "Used", heap_bytes: "Heap", store_bytes: "Data" } },
  { title: "Log size on disk", format: bytes, series: { log_bytes: "Log and its snapshots" } },
  { title: "Concurrency", format: rounded, series: { blocking_queries: "Blocking queries", threads: "Threads" } },
  { title: "Catalog", format: rounded, series: { service_instances: "Service instances", nodes: "Nodes" } },
];

/** Graphs of the last hour, from the agent that serves this page. */
export default class MetricsPage extends View {
  render() {
    const needs = rule("agent_prefix", "", "read");
    const history = this.watch({ path: "agent/metrics/history", params: { dc: undefined }, needs, pollMillis: 5000 });
    const below = history.data && `Up to one hour of the agent ${history.data.Node} in ${agent.datacenter}`;
    return html`
      <link rel="stylesheet" href="assets/lib/uplot/dist/uPlot.min.css" />
      ${heading("Metrics", { below })} ${loaded(history, charts)}
    `;
  }
}
customElements.define("metrics-page", MetricsPage);

/** @param {History} history */
function charts(history) {
  if (history.Times.length === 0) return empty("The first values appear ten seconds after the agent's start");
  return html`${storedData(history)}
    <div class="grid two">
      ${CHARTS.map((chart) => html`<time-chart class="card" .chart=${chart} .history=${history}></time-chart>`)}
    </div>`;
}

/**
 * Only servers store data.
 * @param {History} history
 */
function storedData({ Series }) {
  /** @param {string} name */
  const latest = (name) => Series[name].at(-1) ?? 0;
  const [used, capacity] = [latest("store_bytes"), latest("store_capacity_bytes")];
  if (used === 0) return nothing;
  const room = html`${used >= capacity * NEARLY_FULL ? badge("warning", "Nearly full") : nothing} of ${bytes(capacity)};
  then writes are refused`;
  return html`<div class="grid">
    ${figure("Stored data", bytes(used), room)} ${figure("Keys", number(latest("keys")), nothing)}
    ${figure("Service instances", number(latest("service_instances")), `on ${count(latest("nodes"), "node")}`)}
  </div>`;
}
