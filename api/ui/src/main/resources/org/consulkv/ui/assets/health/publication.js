// What an instance publishes about its configuration: JSON in the notes of an extra check, as
// docs/reference/rollouts.md describes it. Any token that may register an instance can choose that text.

/**
 * @typedef {object} Publication
 * @property {string} prefix
 * @property {string} version
 * @property {{ version: string, reason: string }} [refusal]
 * @property {string} proven the version that it would return to while it is on probation; otherwise empty
 * @property {string[]} alsoRefused the versions of earlier refusals, and of those of its peers
 * @property {string} fault a local problem that keeps it from loading changes; empty without one
 * @property {string} [stop] why the rollout has stopped before this instance
 */

/** @param {unknown} value */
const textOf = (value) => (typeof value === "string" ? value : "");

/**
 * Returns undefined for a health check, even if it has the same ID.
 * @param {import("./types.js").Check} check
 * @returns {Publication | undefined}
 */
export function publicationIn({ CheckID, ServiceID, Notes }) {
  if (CheckID !== `service:${ServiceID}:config`) return undefined;
  const { Prefix, Version, Refused, Stopped, Proven, AlsoRefused, Fault } = parsed(Notes) ?? {};
  if (typeof Prefix !== "string" || typeof Version !== "string") return undefined;
  return {
    prefix: Prefix,
    version: Version,
    refusal: Refused ? { version: textOf(Refused.Version), reason: textOf(Refused.Reason) } : undefined,
    proven: Proven?.Version === Version ? "" : textOf(Proven?.Version),
    alsoRefused: Array.isArray(AlsoRefused) ? AlsoRefused.map((it) => textOf(it?.Version)).filter(Boolean) : [],
    fault: textOf(Fault),
    stop: Stopped ? textOf(Stopped.Reason) : undefined,
  };
}

/** @param {string} text */
function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined; // ordinary notes
  }
}

/** @param {import("./types.js").Check} check */
export const isPublication = (check) => publicationIn(check) !== undefined;

/** @param {import("./types.js").Instance} instance */
export const publicationOf = ({ Service, Checks }) =>
  Checks.filter((check) => check.ServiceID === Service.ID)
    .map(publicationIn)
    .find(Boolean);
