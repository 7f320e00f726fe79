import { LitElement } from "lit";
import { Live } from "./live.js";
import { route, unsaved } from "./router.js";
import { agent, changes, prefers, token } from "./state.js";

/** @import { Query } from "./live.js" */

/** A part of the page that shows live data. It renders again whenever data or shared state changes. */
export class View extends LitElement {
  /** The path of the route that the view was created for. */
  path = route.path;
  /** Whether an action is running. */
  busy = false;
  /** Why the last action failed. @type {unknown} */
  failure;
  /** The interval at which a view with a time axis renders without a change; 0 for never. */
  redrawMillis = 0;

  /** @type {Map<string, { id: string, token: string, live: Live<any> }>} */
  #watches = new Map();
  #watched = new Set();
  #timer = 0;
  #onChange = () => this.requestUpdate();

  /** No shadow DOM: all views use the same style sheets. */
  createRenderRoot() {
    return this;
  }

  connectedCallback() {
    super.connectedCallback();
    changes.addEventListener("change", this.#onChange);
    if (this.redrawMillis) this.#timer = setInterval(this.#onChange, this.redrawMillis);
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    changes.removeEventListener("change", this.#onChange);
    clearInterval(this.#timer);
    unsaved.delete(this);
    this.#watches.forEach(({ live }) => live.stop());
    this.#watches.clear();
  }

  shouldUpdate() {
    return this.isConnected;
  }

  /**
   * Returns the current result of a query. Call it while rendering: the query runs as long as every rendering asks
   * for it. When only its parameters change, the previous result stays until the new one arrives.
   * @param {Query} query
   * @returns {Live<any>}
   */
  watch(query) {
    const id = JSON.stringify(query);
    const name = query.name ?? query.path;
    const known = this.#watches.get(name);
    this.#watched.add(name);
    if (known?.id === id && known.token === token) return known.live;
    known?.live.stop();
    const live = new Live(query);
    if (known?.token === token) live.data = known.live.data;
    this.#watches.set(name, { id, token, live });
    return live;
  }

  updated() {
    for (const [path, { live }] of this.#watches) {
      if (!this.#watched.has(path)) {
        live.stop();
        this.#watches.delete(path);
      }
    }
    this.#watched.clear();
    if (this.isDirty()) unsaved.add(this);
    else unsaved.delete(this);
  }

  /** Whether leaving the page would lose the user's input. */
  isDirty() {
    return false;
  }

  /**
   * Whether the token may write a resource and read-only mode is off; undefined until that is known.
   * @param {string} resource
   * @returns {boolean | undefined}
   */
  mayWrite(resource, name = "") {
    if (prefers("read-only")) return false;
    if (!agent.aclEnabled) return true;
    return this.watchAccess(resource, name, "write").data?.[0].Allow;
  }

  /**
   * @param {string} resource
   * @param {string} name
   * @param {"read" | "write"} access
   * @returns {Live<{ Allow: boolean }[]>}
   */
  watchAccess(resource, name, access) {
    const body = JSON.stringify([{ Resource: resource, Segment: name, Access: access }]);
    return this.watch({ name: body, path: "internal/acl/authorize", method: "POST", body, pollMillis: 15_000 });
  }

  /**
   * Runs an action of the user, unless one is running, and keeps `busy` and `failure` up to date.
   * @param {() => unknown} action
   */
  async act(action) {
    if (this.busy) return;
    this.busy = true;
    this.failure = undefined;
    this.requestUpdate();
    try {
      await action();
    } catch (error) {
      this.failure = error;
    }
    this.busy = false;
    this.requestUpdate();
  }
}
