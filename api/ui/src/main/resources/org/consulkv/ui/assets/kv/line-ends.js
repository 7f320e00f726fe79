// The line endings of a value. A text area turns all of them into LF, so they are kept beside its text.
import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { valueOf } from "../components/widgets.js";

/** @typedef {{ first: string, areMixed: boolean }} Found */

/**
 * @param {string} text
 * @returns {Found | undefined} undefined for a single line
 */
export function lineEndsOf(text) {
  if (!/[\r\n]/.test(text)) return undefined;
  return {
    first: /^[^\n]*\r\n/.test(text) ? "CRLF" : "LF",
    areMixed: text.includes("\r") && /\r(?!\n)|(?<!\r)\n/.test(text),
  };
}

/** Decides what an editor saves: the user's choice, or else what the stored value has, or else what was pasted. */
export class LineEnds {
  /** @type {Found | undefined} */
  stored;
  /** @type {Found | undefined} */
  #pasted;
  /** @type {string | undefined} */
  #chosen;

  get #found() {
    return this.stored ?? this.#pasted;
  }

  get name() {
    return this.#chosen ?? this.#found?.first ?? "LF";
  }

  /** Whether the user's choice alone changes the stored value. */
  get areConverted() {
    return Boolean(this.#chosen && this.stored && (this.stored.areMixed || this.stored.first !== this.#chosen));
  }

  /** Whether a summary of the change must name them. @param {string} text */
  areNotable(text) {
    return text.includes("\n") && (this.areConverted || this.name !== "LF");
  }

  /** @param {string} text of a text area */
  applyTo(text) {
    return this.name === "CRLF" ? text.replaceAll("\n", "\r\n") : text;
  }

  reset() {
    this.#chosen = undefined;
    this.#pasted = undefined;
  }

  /** Notes the line endings of inserted text, unless the rest has some. @param {InputEvent} event "beforeinput" */
  noticeInput({ data, target }) {
    const inserted = lineEndsOf(data ?? "");
    if (!inserted) return;
    const { value, selectionStart, selectionEnd } = /** @type {HTMLTextAreaElement} */ (target);
    if (!(value.slice(0, selectionStart) + value.slice(selectionEnd)).includes("\n")) this.#pasted = inserted;
  }

  /**
   * @param {boolean} isEdited
   * @param {boolean | undefined} writable
   * @param {() => void} onChoice
   */
  field(isEdited, writable, onChoice) {
    const names = this.stored?.areMixed && !isEdited ? ["Mixed", "LF", "CRLF"] : ["LF", "CRLF"];
    const shown = names.includes("Mixed") ? "Mixed" : this.name;
    /** @param {Event} event */
    const onChange = (event) => {
      this.#chosen = valueOf(event);
      onChoice();
    };
    return html`<select aria-label="Line endings" title="Line endings" ?disabled=${!writable} @change=${onChange}>
      ${names.map((name) => html`<option value=${name} .selected=${live(name === shown)}>${name}</option>`)}
    </select>`;
  }

  warning() {
    return this.#found?.areMixed
      ? html`<p class="notice warning">Saving changes all line endings of this value to ${this.name}.</p>`
      : nothing;
  }
}
