// Only a leader records in the catalog that a server has failed. Without one, the pages take that from gossip.
import { FAILED, SERVERS } from "../cluster/agents.js";
import { cluster } from "../core/state.js";

/** The fields of the check `serfHealth` that a leader would have written. */
export const LOST = { Status: "critical", Output: "Gossip reports this server as failed", Since: undefined };

/**
 * The names of the failed servers; none while there is a leader. Each of the two sources needs another permission, and a
 * client agent may be unable to check the token for the first.
 * @param {import("../core/view.js").View} view
 */
export function watchLostServers(view) {
  if (!cluster.lacksLeader) return [];
  /** @type {import("../cluster/agents.js").Agent[]} */
  const members = view.watch(SERVERS).data ?? [];
  /** @type {{ Node: string, Unreachable?: boolean }[]} */
  const peers = view.watch({ path: "operator/raft/configuration", pollMillis: 5000 }).data?.Servers ?? [];
  const failed = members.flatMap(({ Status, Name }) => (Status === FAILED ? Name : []));
  const unreachable = peers.flatMap(({ Unreachable, Node }) => (Unreachable ? Node : []));
  return (unreachable.length > failed.length ? unreachable : failed).sort();
}

/**
 * @template {import("./types.js").Check} T
 * @param {T[]} checks
 * @param {string[]} lost
 * @returns {T[]}
 */
export const withLost = (checks, lost) =>
  checks.map((it) =>
    it.CheckID === "serfHealth" && it.Status === "passing" && lost.includes(it.Node) ? { ...it, ...LOST } : it,
  );
