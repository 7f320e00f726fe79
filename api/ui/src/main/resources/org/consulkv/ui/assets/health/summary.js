// The health summary of a datacenter: the condition of each service and node, the worst first.

import { compare } from "../components/lists.js";

import { isVirtual } from "../core/nodes.js";
import { isMaintenance } from "./checks.js";
import { ANY_SERVER, statusOf, worstFirst } from "./health.js";
import { LOST, watchLostServers } from "./lost-servers.js";

/** @import { Check } from "./types.js" */
/** @import { Condition, Failure, InstanceCounts, Row, Summary } from "./summary-types.js" */

/** The worst first. @type {Condition[]} */
export const CONDITIONS = ["down", "degraded", "warning", "maintenance", "healthy"];

/**
 * @param {import("../core/view.js").View} view
 * @param {boolean} allNodes also those without failing checks, which takes long in a large datacenter
 * @returns {import("../core/live.js").Live<Summary>}
 */
export function watchSummary(view, allNodes) {
  const params = { ...ANY_SERVER, failing: allNodes ? undefined : "" };
  const live = view.watch({ path: "internal/ui/health", params, pauseMillis: 1000, parse });
  const lost = watchLostServers(view);
  if (live.data && lost.length > 0) markLost(live.data, lost);
  return live;
}

/**
 * Changes the summary, until the return of a leader replaces it. The service `consul` is down however many servers run.
 * @param {Summary} summary
 * @param {string[]} lost
 */
function markLost({ Services, Nodes }, lost) {
  /** @type {(row: Row, failed: number) => void} */
  const markDown = (row, failed) => {
    const Critical = Math.min(failed, total(row.Instances));
    row.Instances = { Passing: total(row.Instances) - Critical, Critical, Warning: 0, Maintenance: 0 };
    row.Condition = "down";
  };
  const consul = Services.filter(({ Name }) => Name === "consul");
  consul.forEach((service) => markDown(service, lost.length));
  for (const node of Nodes.filter(({ Name, Condition }) => lost.includes(Name) && Condition !== "down")) {
    const check = { Node: node.Name, CheckID: "serfHealth", Name: "Serf Health Status", Notes: "", ServiceName: "" };
    [node.Own, node.Failures].forEach((checks) => checks.unshift({ ...check, ...LOST }));
    markDown(node, Infinity);
    node.Affected = [...new Set([...consul, ...node.Affected])];
  }
  Services.sort(worstRowFirst);
  Nodes.sort(worstRowFirst);
}

/** @type {(a: Row, b: Row) => number} */
const worstRowFirst = (a, b) => rank(a) - rank(b) || compare(a.Name, b.Name);

/** @param {InstanceCounts} instances */
export const available = ({ Passing, Warning }) => Passing + Warning;

/** @param {InstanceCounts} instances */
export const total = ({ Passing, Warning, Critical, Maintenance }) => Passing + Warning + Critical + Maintenance;

/** @param {Row} row */
export const availableShare = ({ Instances }) => (total(Instances) ? available(Instances) / total(Instances) : 1);

/**
 * Lower is worse: the condition decides, then the share of instances that are unavailable, or else that warn.
 * @param {Row} row
 */
export function rank(row) {
  const { Passing, Warning } = row.Instances;
  const share = row.Condition === "warning" && Warning ? Passing / total(row.Instances) : availableShare(row);
  return CONDITIONS.indexOf(row.Condition) + share / 2;
}

/** @param {InstanceCounts} instances */
export function serviceCondition(instances) {
  if (available(instances) === 0) return "down";
  if (instances.Critical > 0) return "degraded";
  if (instances.Warning > 0) return "warning";
  return instances.Maintenance > 0 ? "maintenance" : "healthy";
}

/** @param {{ Own: Check[], Instances: InstanceCounts, Failures: Check[] }} node */
export function nodeCondition({ Own, Instances, Failures }) {
  if (Own.some(isMaintenance)) return "maintenance";
  if (Own.some((check) => statusOf(check) === "critical")) return "down";
  if (Instances.Critical > 0) return "degraded";
  if (Failures.some((check) => statusOf(check) === "warning")) return "warning";
  return Instances.Maintenance > 0 ? "maintenance" : "healthy";
}

/**
 * Replaces positions in the response by what they refer to, and sorts.
 * @param {string} text
 * @returns {Summary}
 */
function parse(text) {
  const summary = JSON.parse(text);
  const { Nodes, Services, Failures } = summary;
  /** @type {(positions: number[]) => Failure[]} */
  const failuresAt = (positions) => worstFirst(positions.map((at) => Failures[at]));
  summary.MachineCount = summary.NodeCount - (summary.HasVirtualNode ? 1 : 0);
  for (const node of Nodes) {
    const failures = failuresAt(node.Failures);
    Object.assign(node, { Failures: failures, Own: failures.filter((check) => !check.ServiceID), Affected: [] });
    // The failures of unrelated instances say nothing about the virtual node.
    node.Condition = isVirtual(node.Name, node.Address) ? "healthy" : nodeCondition(node);
  }
  for (const service of Services) {
    service.Own = failuresAt(service.Failures).filter((check) => check.ServiceID);
    service.Nodes = service.Nodes.map((/** @type {number} */ at) => Nodes[at]);
    service.Condition = serviceCondition(service.Instances);
  }
  Nodes.sort(worstRowFirst);
  for (const service of Services.sort(worstRowFirst)) {
    for (const node of service.Nodes) if (node.Own.length > 0) node.Affected.push(service);
  }
  return summary;
}
