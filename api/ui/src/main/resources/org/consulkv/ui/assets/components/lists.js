// Tables, their filters and their pages. No list renders more than 100 rows, whatever its length.
import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { repeat } from "lit/directives/repeat.js";
import { number } from "../core/format.js";
import { param, setParam } from "../core/router.js";
import { icon } from "./icons.js";
import { valueOf } from "./widgets.js";

export const PAGE_ROWS = 100;
const COLLATOR = new Intl.Collator("en", { numeric: true });

/**
 * The order of lists. Numbers within text count by their value, so `web-2` precedes `web-10`.
 * @param {string | number} a
 * @param {string | number} b
 */
export const compare = (a, b) =>
  typeof a === "number" && typeof b === "number" ? a - b || 0 : COLLATOR.compare(String(a), String(b));

/**
 * @template T
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: T) => unknown} cell
 * @property {"narrow" | "wide" | "numeric"} [style]
 * @property {(row: T) => string | number} [sortBy] lets the user sort a `pagedTable` by this column
 */

/**
 * @template T
 * @param {T[]} rows
 * @param {(row: T) => string} idOf keeps the focus and open details with their row when the order changes
 * @param {Column<T>[]} columns
 */
export function table(rows, idOf, columns) {
  /** @param {T} row */
  const cells = (row) =>
    columns.map(({ cell, style, title }) => html`<td class=${style} data-title=${title}>${cell(row)}</td>`);
  return html`<div class="card flush">
    <table>
      <thead>
        <tr>
          ${columns.map(header)}
        </tr>
      </thead>
      <tbody>
        ${repeat(
          rows,
          idOf,
          (row) =>
            html`<tr>
              ${cells(row)}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}

/**
 * The direction in which the route sorts by a column, if it does.
 * @param {Column<any>} column
 */
function directionOf({ title, sortBy }) {
  const name = title.toLowerCase();
  if (sortBy && param("sort") === name) return "ascending";
  return sortBy && param("sort") === `-${name}` ? "descending" : undefined;
}

/**
 * A click sorts in ascending order, the next in descending order, and the third restores the order of the page.
 * @param {Column<any>} column
 */
function header(column) {
  const { title, style, sortBy } = column;
  const direction = directionOf(column);
  const next = direction === "descending" ? "" : `${direction ? "-" : ""}${title.toLowerCase()}`;
  const label = sortBy ? html`<button class="sort" @click=${() => setParam("sort", next)}>${title}</button>` : title;
  return html`<th scope="col" class=${style} aria-sort=${direction ?? nothing}>${label}</th>`;
}

/** @type {typeof table} */
export function pagedTable(rows, idOf, columns) {
  const column = columns.find(directionOf);
  const sortBy = column?.sortBy;
  const sign = column && directionOf(column) === "descending" ? -1 : 1;
  const sorted = sortBy ? rows.toSorted((a, b) => sign * compare(sortBy(a), sortBy(b))) : rows;
  return html`${table(pageOf(sorted), idOf, columns)}${pager(rows.length)}`;
}

/**
 * The rows of the page that the route names.
 * @template T
 * @param {T[]} rows
 */
export function pageOf(rows) {
  const start = pageOffset(rows.length);
  return rows.slice(start, start + PAGE_ROWS);
}

/** The position of the first row of the page that the route names. */
export function pageOffset(total = Number.MAX_SAFE_INTEGER) {
  const page = Math.min(parseInt(param("page")) || 1, Math.ceil(total / PAGE_ROWS));
  return Math.max(0, page - 1) * PAGE_ROWS;
}

/** @param {number} total */
export function pager(total) {
  if (total <= PAGE_ROWS) return nothing;
  const start = pageOffset(total);
  const page = start / PAGE_ROWS + 1;
  const pages = Math.ceil(total / PAGE_ROWS);
  /** @param {Event} event */
  const onChange = (event) => goToPage(valueOf(event));
  return html`<nav class="pager row" aria-label="Pages">
    <span class="grow muted"
      >${`${number(start + 1)}–${number(Math.min(total, start + PAGE_ROWS))} of ${number(total)}`}</span
    >
    <button ?disabled=${page === 1} @click=${() => goToPage(page - 1)}>Previous</button>
    <input type="number" aria-label="Page number" min="1" max=${pages} .value=${String(page)} @change=${onChange} />
    <button ?disabled=${page === pages} @click=${() => goToPage(page + 1)}>Next</button>
  </nav>`;
}

/** @param {number | string} page */
function goToPage(page) {
  setParam("page", String(page));
  scrollTo(0, 0);
}

/**
 * A text field for a parameter of the route.
 * @param {string} label
 */
export function filterField(label, name = "search") {
  /** @param {Event} event */
  const onInput = (event) => setParam(name, valueOf(event));
  const input = html`<input
    type="search"
    aria-label=${label}
    placeholder=${label}
    .value=${live(param(name))}
    @input=${onInput}
  />`;
  return name === "search" ? html`<span class="search">${icon("search")}${input}</span>` : input;
}

/**
 * A checkbox for a parameter of the route.
 * @param {string} label
 * @param {string} name
 */
export const filterToggle = (label, name) =>
  checkbox(label, param(name) !== "", () => setParam(name, param(name) ? "" : "1"));

/**
 * @param {string} label
 * @param {boolean} checked
 * @param {() => void} toggle
 */
export function checkbox(label, checked, toggle) {
  return html`<label class="check"
    ><input type="checkbox" .checked=${live(checked)} @change=${toggle} />${label}</label
  >`;
}
