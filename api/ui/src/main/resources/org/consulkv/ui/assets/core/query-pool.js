// Runs the streams and blocking queries of all tabs on three connections. Browsers open only six for each host, and
// the others must stay free for saving. This file is also the script of the shared worker, where the import map does
// not apply.

const CONNECTIONS = 3;

export const NDJSON = "application/x-ndjson";

/** If there are more queries than connections, they share them in time slices of this length. */
const TURN_MILLIS = 500;

/** Longer than any query waits. Ends queries on dead connections, and those of tabs that crashed. */
const TIMEOUT_MILLIS = 25_000;

/**
 * @typedef {object} Reply
 * @property {number} status
 * @property {string | null} [kind] of an error
 * @property {number} [retryAfterMillis] above 0 if the request was refused because of load
 * @property {string | null} index
 * @property {boolean} hasLeader
 * @property {number} [ageMillis]
 * @property {string} text
 */
/** @typedef {{ url: string, headers: Record<string, string>, signal: AbortSignal }} PooledQuery */

/** @type {(() => void)[]} */
const waiting = [];
let free = CONNECTIONS;

/**
 * @param {Response} response
 * @returns {Promise<Reply>}
 */
export async function toReply(response) {
  return {
    status: response.status,
    kind: response.headers.get("X-Consul-Error-Kind"),
    retryAfterMillis: 1000 * (Number(response.headers.get("Retry-After")) || 0),
    index: response.headers.get("X-Consul-Index"),
    hasLeader: response.headers.get("X-Consul-KnownLeader") !== "false",
    ageMillis: Number(response.headers.get("X-Consul-LastContact")),
    text: await response.text(),
  };
}

/** @returns {Promise<void>} */
async function acquire() {
  if (free === 0) return new Promise((resolve) => waiting.push(resolve));
  free--;
}

function release() {
  const next = waiting.shift();
  if (next) next();
  else free++;
}

/**
 * @param {PooledQuery} query
 * @param {(line: string) => void} onEvent receives the events of a stream
 * @returns {Promise<Reply | null>} null after a failure or the end of a stream: a plain read finds the reason
 */
async function run({ url, headers, signal }, onEvent) {
  while (!signal.aborted) {
    await acquire();
    const turn = new AbortController();
    let partialEvent = "";
    const timer = setInterval(() => waiting.length > 0 && !partialEvent && turn.abort(), TURN_MILLIS);
    try {
      const response = await fetch(url, { headers, cache: "no-store", signal: AbortSignal.any([signal, turn.signal]) });
      if (!response.body || response.headers.get("Content-Type") !== NDJSON) {
        clearInterval(timer);
        return await toReply(response);
      }
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
        const lines = (partialEvent + chunk.value).split("\n");
        partialEvent = lines.pop() ?? "";
        for (const line of lines) {
          const { ID } = JSON.parse(line);
          if (ID) headers["Last-Event-ID"] = ID; // the next turn continues here
          onEvent(line);
        }
      }
      return null;
    } catch {
      if (!turn.signal.aborted) return null;
    } finally {
      clearInterval(timer);
      release();
    }
  }
  return null;
}

/**
 * Serves one tab. Each query comes with its own port, which receives the events of a stream as strings, and then the
 * reply. The tab confirms each event with "alive", and ends the query with "cancel".
 * @param {MessagePort} tab
 */
export function serve(tab) {
  tab.onmessage = async ({ data, ports: [port] }) => {
    const cancel = new AbortController();
    let timer = setTimeout(() => cancel.abort(), TIMEOUT_MILLIS);
    port.onmessage = (message) => {
      clearTimeout(timer);
      if (message.data === "cancel") cancel.abort();
      else timer = setTimeout(() => cancel.abort(), TIMEOUT_MILLIS);
    };
    port.postMessage(await run({ ...data, signal: cancel.signal }, (line) => port.postMessage(line)));
    clearTimeout(timer);
    port.close();
  };
}

addEventListener("connect", (event) => serve(/** @type {MessageEvent} */ (event).ports[0]));
