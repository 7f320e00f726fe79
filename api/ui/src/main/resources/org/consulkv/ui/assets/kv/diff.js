// The difference between two texts, or two stored values.
import { html, nothing } from "lit";
import { bytes, count } from "../core/format.js";
import { decodeBase64 } from "./keys.js";

/** Larger changes are compared line by line, without looking for moved lines. */
const MAX_COMPARISONS = 1_000_000;
const SHOWN_LINES = 400;
const SHOWN_CHARS = 2000;
const CONTEXT_LINES = 3;
const CONTEXT_CHARS = 200;

/**
 * @typedef {object} Line
 * @property {"same" | "removed" | "added"} kind
 * @property {number} number in the first text if it was removed, and otherwise in the second
 * @property {string} text
 * @property {string} [other] the line that replaced it, or that it replaced
 */
/** @typedef {{ Value: string | null, Flags: string }} Content */

/**
 * All lines of both texts, from the longest common subsequence.
 * @param {string[]} before
 * @param {string[]} after
 */
function alignedLines(before, after) {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && before[head] === after[head]) head++;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const a = before.slice(head, before.length - tail);
  const b = after.slice(head, after.length - tail);
  const common = a.length * b.length <= MAX_COMPARISONS ? commonLengths(a, b) : undefined;
  /** @type {(at: number) => Line} */
  const same = (at) => ({ kind: "same", number: at + 1, text: after[at] });
  const lines = Array.from({ length: head }, (_, at) => same(at));
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    if (a[i] === b[j]) {
      lines.push(same(head + j++));
      i++;
    } else if (j === b.length || (i < a.length && (common ? common[i + 1][j] >= common[i][j + 1] : i <= j))) {
      lines.push({ kind: "removed", number: head + i + 1, text: a[i++] });
    } else {
      lines.push({ kind: "added", number: head + j + 1, text: b[j++] });
    }
  }
  for (let at = after.length - tail; at < after.length; at++) lines.push(same(at));
  return lines;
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
 * Pairs each run of removed lines with the added lines that follow it.
 * @param {Line[]} lines
 */
function pairReplacements(lines) {
  /** @type {Line[]} */
  let removed = [];
  let paired = 0;
  for (const line of lines) {
    if (line.kind === "same") [removed, paired] = [[], 0];
    else if (line.kind === "removed") removed.push(line);
    else if (paired < removed.length) {
      line.other = removed[paired].text;
      removed[paired++].other = line.text;
    }
  }
}

/**
 * The changed lines with those around them. Equal texts are shown whole.
 * @param {string | null} before null for a missing key
 * @param {string | null} after
 */
export function diff(before, after, label = "Their changes") {
  const lines = alignedLines(before?.split("\n") ?? [], after?.split("\n") ?? []);
  pairReplacements(lines);
  /** @param {number} at */
  const isNearChange = (at) =>
    lines.slice(Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1).some(({ kind }) => kind !== "same");
  const rows = [];
  let skipped = 0;
  let at = 0;
  for (; at < lines.length && rows.length < SHOWN_LINES; at++) {
    if (before === after || isNearChange(at)) {
      if (skipped > 0) rows.push(gap(skipped, "unchanged line"));
      rows.push(line(lines[at]));
      skipped = 0;
    } else {
      skipped++;
    }
  }
  return html`<div class="diff" role="group" aria-label=${label} tabindex="0">
    ${rows}${gap(skipped, "unchanged line")}${gap(lines.length - at, "more line")}
  </div>`;
}

/**
 * @param {number} lines
 * @param {string} noun
 */
const gap = (lines, noun) => (lines > 0 ? html`<p class="gap">${count(lines, noun)}</p>` : nothing);

/** @param {Line} line */
function line({ kind, number, text, other }) {
  const shown = other === undefined ? cutEnd(text, SHOWN_CHARS) : marked(text, other);
  if (kind === "same") return html`<div class="same" data-line=${number}>${shown}</div>`;
  return kind === "added"
    ? html`<ins data-line=${number}>+ ${shown}</ins>`
    : html`<del data-line=${number}>− ${shown}</del>`;
}

/**
 * @param {string} text
 * @param {number} length
 */
const cutEnd = (text, length) => (text.length > length ? `${text.slice(0, length)}…` : text);

/**
 * Marks the words in which a line differs from another. A long line is cut around them.
 * @param {string} text
 * @param {string} other
 */
function marked(text, other) {
  const [own, others] = [text, other].map((line) => line.match(/\w{1,40}|[^]/gu) ?? []);
  const shorter = Math.min(own.length, others.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && own[head] === others[head]) head++;
  while (head + tail < shorter && own.at(-1 - tail) === others.at(-1 - tail)) tail++;
  const start = own.slice(0, head).join("");
  const middle = own.slice(head, own.length - tail).join("");
  const end = own.slice(own.length - tail).join("");
  return [
    start.length > CONTEXT_CHARS ? `…${start.slice(-CONTEXT_CHARS)}` : start,
    middle && html`<mark>${cutEnd(middle, SHOWN_CHARS)}</mark>`,
    cutEnd(end, CONTEXT_CHARS),
  ];
}

/**
 * The difference of values and flags. It names those that lines cannot show.
 * @param {Content | null} before null for a missing key
 * @param {Content | null} after
 */
export function contentDiff(before, after) {
  const [old, now] = [before, after].map((content) => content && decode(content.Value ?? ""));
  const [oldFlags, flags] = [before?.Flags ?? "0", after?.Flags ?? "0"];
  const isSame = (before?.Value ?? "") === (after?.Value ?? "");
  const isBinary = old?.isBinary || now?.isBinary;
  const notes = [
    !old && !now && "The key does not exist.",
    old && now && before !== after && isSame && "The value is the same.",
    old && now && !isSame && !isBinary && old.text === now.text && "Only the line endings differ.",
    isBinary && `Binary value: ${[old, now].map((value) => (value ? bytes(value.size) : "none")).join(" → ")}.`,
    after && oldFlags !== flags && `Flags: ${oldFlags} → ${flags}.`,
  ].filter(Boolean);
  return [
    notes.length > 0 ? html`<p class="muted">${notes.join(" ")}</p>` : nothing,
    isBinary || (!old && !now) ? nothing : diff(old?.text ?? null, now?.text ?? null, "Difference"),
  ];
}

/** @param {string} base64 */
function decode(base64) {
  const content = decodeBase64(base64);
  const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(content);
  return { text: text.replaceAll("\r\n", "\n"), size: content.length, isBinary: /[\0\ufffd]/.test(text) };
}
