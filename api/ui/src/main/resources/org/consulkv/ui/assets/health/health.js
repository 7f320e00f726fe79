// The statuses of checks, and what all pages of the catalog share.
import { rule } from "../core/api.js";

/** @import { Status } from "../components/widgets.js" */

/** @type {Status[]} */
const WORST_FIRST = ["critical", "warning", "passing"];

export const READ_NODES = rule("node_prefix", "", "read");
export const READ_CATALOG = `${rule("service_prefix", "", "read")}\n${READ_NODES}`;

/** Health is read from any server, because it matters most when there is no leader. */
export const ANY_SERVER = { stale: "" };

/**
 * The catalog accepts any text as a status. Unknown ones count as critical.
 * @param {{ Status: string }} item
 * @returns {Status}
 */
export const statusOf = ({ Status }) => (Status === "passing" || Status === "warning" ? Status : "critical");

/** @param {{ Status: string }[]} items */
export const worstOf = (items) =>
  WORST_FIRST.find((status) => items.some((item) => statusOf(item) === status)) ?? "passing";

/**
 * @template {{ Status: string }} T
 * @param {T[]} items
 */
export const worstFirst = (items) =>
  items.toSorted((a, b) => WORST_FIRST.indexOf(statusOf(a)) - WORST_FIRST.indexOf(statusOf(b)));

/**
 * @param {import("./types.js").Service} service
 * @param {string} nodeAddress
 */
export function addressOf({ Address, Port }, nodeAddress) {
  const host = Address || nodeAddress;
  return Port ? `${host.includes(":") ? `[${host}]` : host}:${Port}` : host;
}
