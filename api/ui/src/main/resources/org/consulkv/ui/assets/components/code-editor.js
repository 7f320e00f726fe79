import { LitElement, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { repeat } from "lit/directives/repeat.js";
import { highlight } from "./syntax.js";

/** @typedef {{ status: "warning" | "critical", text: string, line?: number }} Finding */

/** As in code.css. */
const LINE_PIXELS = 20;
const HIGHLIGHTED_LINES = 100;

/** Text with longer lines is wrapped and not highlighted. */
const MAX_LINE_CHARS = 2000;

/**
 * A native text area with transparent text over a highlighted copy of the visible lines. Selection, undo and screen
 * readers work as usual, and the cost of highlighting does not depend on the length. Listen for "input".
 */
class CodeEditor extends LitElement {
  static properties = { value: {}, language: {}, label: {}, findings: {}, readonly: { type: Boolean } };

  #top = 0;
  #left = 0;
  #lines = [""];
  /** Counts the text areas. Each text that was not typed gets a new one, because browsers keep the steps to undo. */
  #generation = 0;

  constructor() {
    super();
    this.value = "";
    /** @type {import("./syntax.js").Language} */
    this.language = "text";
    this.label = "";
    this.readonly = false;
    /** Their lines are marked. @type {Finding[]} */
    this.findings = [];
  }

  createRenderRoot() {
    return this;
  }

  /** @param {Map<string, unknown>} changed */
  update(changed) {
    if (changed.has("value")) this.#lines = this.value.split("\n");
    const old = this.querySelector("textarea");
    if (!old || !changed.has("value") || old.value === this.value) return super.update(changed);
    const hadFocus = old === document.activeElement;
    this.#generation++;
    super.update(changed);
    const field = /** @type {HTMLTextAreaElement} */ (this.querySelector("textarea"));
    if (hadFocus) field.focus({ preventScroll: true });
    field.scrollTo(this.#left, this.#top);
    queueMicrotask(() => this.#onScroll({ target: field })); // a shorter text scrolls less, without an event
  }

  /**
   * Selects a line and scrolls to it.
   * @param {number} line from 1
   */
  selectLine(line) {
    const at = this.#clamp(line) - 1;
    const start = this.#lines.slice(0, at).reduce((sum, text) => sum + text.length + 1, 0);
    const field = /** @type {HTMLTextAreaElement} */ (this.querySelector("textarea"));
    field.setSelectionRange(start, start + this.#lines[at].length);
    field.focus();
    if (field.wrap === "off") field.scrollTo(0, at * LINE_PIXELS - field.clientHeight / 2);
  }

  /** @param {number} line which may be after the last one, if the text ends too early */
  #clamp(line) {
    return Math.min(line, this.#lines.length);
  }

  /**
   * @param {string} text
   * @param {number} number
   */
  #line(text, number) {
    const status = this.findings.find(({ line }) => line && this.#clamp(line) === number)?.status;
    return html`<div data-line=${number} class=${status ?? nothing}>${highlight(text, this.language)}</div>`;
  }

  render() {
    const plain = this.#lines.some((line) => line.length > MAX_LINE_CHARS);
    const first = Math.max(0, Math.floor(this.#top / LINE_PIXELS) - 1);
    const visible = plain ? [] : this.#lines.slice(first, first + HIGHLIGHTED_LINES);
    return html`
      <div
        class="lines"
        aria-hidden="true"
        .style=${`translate: ${-this.#left}px ${first * LINE_PIXELS - this.#top}px`}
      >
        ${visible.map((line, at) => this.#line(line, first + at + 1))}
      </div>
      ${repeat([this.#generation], Number, () => this.#textArea(plain))}
    `;
  }

  /** @param {boolean} plain */
  #textArea(plain) {
    return html`
      <textarea
        aria-label=${this.label}
        wrap=${plain ? "soft" : "off"}
        aria-invalid=${this.findings.some(({ status }) => status === "critical")}
        spellcheck="false"
        autocapitalize="off"
        ?readonly=${this.readonly}
        .value=${live(this.value)}
        @input=${this.#onInput}
        @scroll=${this.#onScroll}
      ></textarea>
    `;
  }

  /** @param {{ target: HTMLTextAreaElement }} event */
  #onInput({ target }) {
    this.value = target.value;
  }

  /** @param {{ target: HTMLTextAreaElement }} event */
  #onScroll({ target }) {
    this.#top = target.scrollTop;
    this.#left = target.scrollLeft;
    this.requestUpdate();
  }
}
customElements.define("code-editor", CodeEditor);
