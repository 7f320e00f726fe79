// The pauses before failed reads are repeated. Writes never are.

const FIRST_MILLIS = 1000;
const MAX_REFUSED_MILLIS = 8000;

/** The budget of a tab: refused reads are repeated at least this far apart, however many queries it has. */
const SPACING_MILLIS = 500;

let nextFreeAt = 0;

/**
 * After an outage, a page returns within about a second. Under load it backs off.
 * @param {number} failures in a row, from 1
 * @param {number} retryAfterMillis 0 unless the read was refused because of load
 */
export function retryMillis(failures, retryAfterMillis, now = performance.now()) {
  const jitter = 1 + Math.random() / 2;
  if (!retryAfterMillis) return FIRST_MILLIS * jitter;
  const backoff = Math.min(FIRST_MILLIS * 2 ** (failures - 1), MAX_REFUSED_MILLIS);
  const at = Math.max(now + Math.max(backoff, retryAfterMillis) * jitter, nextFreeAt);
  nextFreeAt = at + SPACING_MILLIS;
  return at - now;
}
