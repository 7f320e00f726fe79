// The members of a datacenter's gossip pool, and their releases.
import { html } from "lit";

/**
 * @typedef {object} Agent
 * @property {string} Name
 * @property {string} Address
 * @property {number} Status 1 alive, 2 leaving, 3 left, 4 failed
 * @property {boolean} [Restarting] in a graceful restart, whatever its status is
 * @property {boolean} Server
 * @property {string} Version the version for clients, followed by a colon
 * @property {string} Release
 * @property {string} Commit
 */

export const AGENTS = { path: "internal/ui/agents", pollMillis: 5000 };

export const SERVERS = { ...AGENTS, params: { filter: "Server == true" } };

export const [ALIVE, LEAVING, LEFT, FAILED] = [1, 2, 3, 4];

/**
 * Agents of HashiCorp Consul announce only their version.
 * @param {Agent} agent
 */
function releaseOf({ Release, Commit, Version }) {
  if (Release !== "unknown") return { number: Release, commit: Commit };
  return { number: Version ? `Consul API ${Version.split(":")[0]}` : "unknown", commit: "" };
}

/** @param {Agent} agent */
export const releaseText = (agent) => Object.values(releaseOf(agent)).join(" ").trim();

/** @param {Agent} agent */
export function release(agent) {
  const { number, commit } = releaseOf(agent);
  return html`${number} <code class="muted" title="Commit">${commit}</code>`;
}
