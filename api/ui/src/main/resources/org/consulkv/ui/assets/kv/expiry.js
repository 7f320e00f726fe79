// The TTL of keys: durations and the countdown.
import { html } from "lit";
import { dateTime, shortDuration } from "../core/format.js";

/** @typedef {{ TTL?: string, ExpiresIn?: string, expiresAt?: number }} Expiry */

/** @type {Record<string, number>} */
const UNIT_MILLIS = { h: 3_600_000, m: 60_000, s: 1000, ms: 1, us: 1e-3, µs: 1e-3, ns: 1e-6 };
const DURATION = "(\\d+(\\.\\d+)?(h|m|s|ms|us|µs|ns))+";
const LEAST_REFRESH_MILLIS = 2000;
const MOST_REFRESH_MILLIS = 15_000;

/** @param {unknown} value */
export const isDuration = (value) => typeof value === "string" && new RegExp(`^${DURATION}$`).test(value);

/**
 * @param {string} label
 * @param {string} name
 * @param {{ value?: string, placeholder?: string }} content without a placeholder, a value is required
 */
export function durationField(label, name, { value = "", placeholder }) {
  return html`<label>
    ${label}
    <input
      name=${name}
      value=${shortDuration(value)}
      placeholder=${placeholder ?? ""}
      pattern=${DURATION}
      title="A duration such as 30s, 15m or 1h30m"
      autocomplete="off"
      ?required=${!placeholder}
    />
  </label>`;
}

/**
 * Adds the time of expiry by the browser's clock. Call it when the response arrives.
 * @template {Expiry} T
 * @param {T} entry
 * @returns {T & Expiry}
 */
export function withExpiry(entry) {
  if (!entry.TTL) return entry;
  const parts = [...(entry.ExpiresIn ?? "").matchAll(/([\d.]+)([^\d.]+)/g)];
  return { ...entry, expiresAt: parts.reduce((at, [, amount, unit]) => at + +amount * UNIT_MILLIS[unit], Date.now()) };
}

/** The results for which a refresh is scheduled. @type {WeakSet<object>} */
const scheduled = new WeakSet();

/**
 * Repeats a query from time to time, and when a countdown ends, because renewals wake no watcher.
 * @param {import("../core/live.js").Live<any>} live
 * @param {Expiry[]} entries of its result
 */
export function followRenewals(live, entries) {
  const { data } = live;
  const first = Math.min(...entries.map(({ expiresAt }) => expiresAt ?? Infinity));
  if (first === Infinity || scheduled.has(data)) return;
  scheduled.add(data);
  const delay = Math.max(LEAST_REFRESH_MILLIS, Math.min(MOST_REFRESH_MILLIS, first - Date.now()));
  setTimeout(() => live.data === data && !document.hidden && live.refresh(), delay);
}

/** @param {number} millis */
function remaining(millis) {
  const seconds = Math.max(0, Math.ceil(millis / 1000));
  const [hours, minutes] = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60];
  if (hours >= 48) return `${Math.floor(hours / 24)} days`;
  if (hours > 0) return `${hours} h ${minutes} min ${seconds % 60} s`;
  return minutes > 0 ? `${minutes} min ${seconds % 60} s` : `${seconds} s`;
}

class CountDown extends HTMLElement {
  #until = 0;
  /** @type {ReturnType<typeof setInterval> | undefined} */
  #timer;

  /** @param {number} time */
  set until(time) {
    this.#until = time;
    this.title = dateTime(time);
    this.#show();
  }

  connectedCallback() {
    this.#timer = setInterval(() => this.#show(), 1000);
  }

  disconnectedCallback() {
    clearInterval(this.#timer);
  }

  #show() {
    this.textContent = remaining(this.#until - Date.now());
  }
}
customElements.define("count-down", CountDown);

/** @param {Expiry} entry that has a TTL */
export const countdown = ({ expiresAt }) => html`<count-down role="timer" .until=${expiresAt}></count-down>`;
