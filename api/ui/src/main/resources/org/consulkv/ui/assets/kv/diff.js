import { html, nothing } from "lit";
import { count } from "../core/format.js";

/** Larger changes are compared line by line, without looking for moved lines. */
const MAX_COMPARISONS = 1_000_000;
const SHOWN_LINES = 200;
const SHOWN_CHARS = 2000;

/** @typedef {{ added: boolean, line: number, text: string }} Change */

/**
 * The removed and added lines, from the longest common subsequence.
 * @param {string[]} before
 * @param {string[]} after
 */
export function changedLines(before, after) {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && before[head] === after[head]) head++;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const a = before.slice(head, before.length - tail);
  const b = after.slice(head, after.length - tail);
  const common = a.length * b.length <= MAX_COMPARISONS ? commonLengths(a, b) : undefined;
  /** @type {Change[]} */
  const changes = [];
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    if (a[i] === b[j]) {
      i++;
      j++;
    } else if (j === b.length || (i < a.length && (common ? common[i + 1][j] >= common[i][j + 1] : i <= j))) {
      changes.push({ added: false, line: head + i + 1, text: a[i++] });
    } else {
      changes.push({ added: true, line: head + j + 1, text: b[j++] });
    }
  }
  return changes;
}

/**
 * For each pair of positions, the length of the longest common subsequence of what follows.
 * @param {string[]} a
 * @param {string[]} b
 */
function commonLengths(a, b) {
  const lengths = Array.from({ length: a.length + 1 }, () => new Uint16Array(b.length + 1));
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      lengths[i][j] = a[i] === b[j] ? lengths[i + 1][j + 1] + 1 : Math.max(lengths[i + 1][j], lengths[i][j + 1]);
    }
  }
  return lengths;
}

/**
 * @param {string | null} before null for a missing key
 * @param {string | null} after
 */
export function diff(before, after) {
  const changes = changedLines(before?.split("\n") ?? [], after?.split("\n") ?? []);
  const more = changes.length - SHOWN_LINES;
  return html`<div class="diff" role="group" aria-label="Their changes" tabindex="0">
    ${changes.slice(0, SHOWN_LINES).map(changedLine)} ${more > 0 ? `and ${count(more, "more line")}` : nothing}
  </div>`;
}

/** @param {Change} change */
function changedLine({ added, line, text }) {
  const shown = text.length > SHOWN_CHARS ? `${text.slice(0, SHOWN_CHARS)}…` : text;
  return added ? html`<ins data-line=${line}>+ ${shown}</ins>` : html`<del data-line=${line}>− ${shown}</del>`;
}
