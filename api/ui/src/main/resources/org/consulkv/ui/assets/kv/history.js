// The parts that the history of a key, that of a folder and a rollback share.
import { html, nothing } from "lit";
import { elapsed, loaded } from "../components/widgets.js";
import { ApiError, fetchJson } from "../core/api.js";
import { dateTime } from "../core/format.js";
import { encodePath, link, route } from "../core/router.js";
import { agent, notify, token } from "../core/state.js";

/**
 * @typedef {object} Version
 * @property {number} Index
 * @property {string} [Time] missing if the change that wrote it is not retained
 * @property {string} [AccessorID]
 * @property {string} [Author] the token's name at that time; needs acl:read
 * @property {string} [Message]
 * @property {(import("./diff.js").Content & { CreateIndex: number }) | null} KV null for a deletion
 */
/** @typedef {"created" | "updated" | "deleted"} Change */

export const SHOWN_VERSIONS = 100;

/** @param {import("../core/live.js").Live<unknown>} live */
export const isOff = (live) => live.error?.kind === "disabled";

/**
 * Whether the history is on; undefined until that is known, or if the token may not read the key.
 * @param {import("../core/view.js").View} view
 * @param {string} key
 */
export function keepsHistory(view, key) {
  const live = view.watch({ path: `kv-history/${encodePath(key)}`, params: { limit: 1 }, pollMillis: 60_000 });
  if (live.data !== undefined) return true;
  return isOff(live) ? false : undefined;
}

/**
 * Shows a result of /v1/kv-history, or how to switch the history on.
 * @template T
 * @param {import("../core/live.js").Live<T>} live
 * @param {(data: T) => unknown} show
 * @param {string} none the advice if there is no change
 */
export function loadedHistory(live, show, none) {
  if (isOff(live)) {
    return html`<div class="card empty">
      <strong>History is off</strong>
      <p>
        To compare and roll back versions, add this to the configuration of each server and restart them one by one:
      </p>
      <pre class="output">kv_history { enabled = true }</pre>
      <p>Changes are recorded from then on. A token that may write a key may also read all its previous values.</p>
    </div>`;
  }
  const missing = html`<div class="card empty">
    <strong>No recorded changes</strong>
    <p>${none}</p>
  </div>`;
  return loaded(live, show, missing);
}

/** @param {Version} version */
export const timeOf = ({ Time }) => (Time ? dateTime(Time) : "Time unknown");

/** @param {Omit<Version, "KV">} version */
export const ageOf = ({ Time }) => (Time ? html`${elapsed(Time)} ago` : "Time unknown");

/** @param {Change} change */
export const changeTag = (change, text = String(change)) => html`<span class="tag change ${change}">${text}</span>`;

/** Lines that open. The content of each is computed when it opens, and kept until it closes. */
export class Disclosures {
  /** @type {Map<string, unknown>} */
  #contents = new Map();

  /**
   * @param {string} id
   * @param {unknown} summary
   * @param {() => unknown} content may return a promise
   */
  line(id, summary, content, isOpen = false) {
    /** @param {Event} event */
    const onToggle = async ({ target }) => {
      if (/** @type {HTMLDetailsElement} */ (target).open) this.#contents.set(id, await content());
      else this.#contents.delete(id);
      notify();
    };
    return html`<details class="key-change" ?open=${isOpen} @toggle=${onToggle}>
      <summary>${summary}</summary>
      <div>${this.#contents.get(id)}</div>
    </details>`;
  }
}

/** Looks up the descriptions of tokens, once each. Without acl:read, only the user's own is known. */
class Authors {
  /** @type {Map<string, { name: string, isReadable: boolean } | undefined>} */
  #known = new Map();
  #isDenied = false;
  /** One request at a time, so that a denial is not repeated. */
  #queue = this.#lookUp("self");

  /** @param {string} accessor */
  get(accessor) {
    if (!this.#known.has(accessor)) {
      this.#known.set(accessor, undefined);
      this.#queue = this.#queue.then(() => (this.#isDenied ? undefined : this.#lookUp(accessor)));
    }
    return this.#known.get(accessor);
  }

  /** @param {string} id */
  async #lookUp(id) {
    try {
      const { AccessorID, Description } = await fetchJson({ path: `acl/token/${id}` });
      this.#known.set(AccessorID, { name: Description, isReadable: id !== "self" });
      notify();
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (id !== "self") this.#isDenied = error.isDenied; // the accessor stands for a token that cannot be read
    }
  }
}

/** @type {{ id: string, authors: Authors } | undefined} */
let cache;

/**
 * The name of the token that wrote a version, as stored or as it is now, or else the start of its accessor.
 * @param {Omit<Version, "KV">} version
 */
export function authorOf({ Time, AccessorID, Author }, { linked = true } = {}) {
  if (!Time || !agent.aclEnabled) return nothing;
  if (!AccessorID) return html`<span title="For example by a TTL, or the end of a session">automatic</span>`;
  const id = `${route.datacenter} ${token}`;
  if (cache?.id !== id) cache = { id, authors: new Authors() };
  const author = cache.authors.get(AccessorID);
  const name = Author || author?.name || `token ${AccessorID.slice(0, 8)}`;
  return linked && author?.isReadable
    ? html`<a href=${link("tokens", AccessorID)} title=${AccessorID}>${name}</a>`
    : html`<span title=${AccessorID}>${name}</span>`;
}
