// Checks in the rows of lists: a line for each, with its output. check-cards.js shows all that is known about them.
import { html, nothing } from "lit";
import { copyButton } from "../components/copy.js";
import { icon } from "../components/icons.js";
import { elapsed } from "../components/widgets.js";
import { count, number } from "../core/format.js";
import { link } from "../core/router.js";
import { statusOf, worstFirst } from "./health.js";
import { instanceLink } from "./links.js";
import { isPublication, publicationIn } from "./publication.js";

/** @import { Check, Failure } from "./types.js" */

const FAILURES_IN_A_ROW = 3;
const KEPT_START = 70;
const KEPT_END = 80;
/** Punctuation after an address belongs to the sentence. */
const WEB_ADDRESS = /(\bhttps?:\/\/[^\s<>"]*[^\s<>"'.,;:!?)\]])/i;

/** @param {{ CheckID: string }} check */
export const isMaintenance = ({ CheckID }) => /^(_node_maintenance$|_service_maintenance:)/i.test(CheckID);

/** @param {{ CheckID: string, Status: string }} check */
export const kindOf = (check) => (isMaintenance(check) ? "maintenance" : statusOf(check));

/** @param {{ CheckID: string, Name: string }} check */
export const checkName = (check) => (isMaintenance(check) ? "Maintenance" : check.Name || check.CheckID);

/** @param {Failure} failure */
export const failingFor = ({ Since }) => (Since ? elapsed(Since) : html`an unknown time`);

/**
 * Joins the lines of a text, and leaves out the middle of a long one: errors have their cause at the end.
 * @param {string} text
 */
export function shortened(text) {
  const lines = text.trim().split("\n");
  const whole = joined(text);
  if (whole.length <= KEPT_START + KEPT_END) return whole;
  const [first, last] = [joined(lines[0]), joined(lines[lines.length - 1])];
  const start = first.length <= KEPT_START ? first : whole.slice(0, KEPT_START).replace(/ \S{0,20}$/, "");
  const isOwnLine = last.length <= KEPT_END && /\w \w/.test(last); // not a closing bracket or tag
  const end = isOwnLine ? last : whole.slice(-KEPT_END).replace(/^\S{0,20} /, "");
  return `${start} … ${end}`.toWellFormed();
}

/** @param {string} text */
const joined = (text) => text.trim().replace(/\s+/g, " ");

/**
 * Text in which web addresses are links, except one that the summary has cut.
 * @param {string} text
 */
const withLinks = (text) =>
  text
    .split(WEB_ADDRESS)
    .map((part, at) =>
      at % 2 && !part.includes("…")
        ? html`<a href=${part} target="_blank" rel="noopener noreferrer">${part}</a>`
        : part,
    );

/** @param {Check} check */
export function notes(check) {
  const published = publicationIn(check);
  const text = published ? `Runs version ${published.version} of ${published.prefix || "/"}` : check.Notes.trim();
  return text ? html`<p class="notes">${withLinks(text)}</p>` : nothing;
}

/**
 * The output as one line. If that is not all of it, it opens to the whole text.
 * @param {Failure} check
 */
export function output(check) {
  const { Output, OutputShortened } = check;
  const text = Output.trim();
  const line = shortened(text);
  if (text === "") return nothing;
  if (line === text && !OutputShortened) return html`<pre class="output">${text}</pre>`;
  return html`<details class="output">
    <summary>${line}</summary>
    ${OutputShortened ? outputEnds(check) : wholeOutput(Output)}
  </details>`;
}

/**
 * The summary has only the ends of a long output. A copy of them would pass for the whole.
 * @param {Failure} check
 */
function outputEnds({ Output, Node, ServiceName, ServiceID }) {
  const page = ServiceID ? instanceLink(ServiceName, Node, ServiceID) : `${link("nodes", Node)}?tab=checks`;
  return html`<div class="whole-output"><pre tabindex="0">${Output.trim()}</pre></div>
    <a href=${page}>Show the whole output</a>`;
}

/**
 * A long output is scrolled to its end.
 * @param {string} text
 */
export const wholeOutput = (text) =>
  html`<div class="whole-output">
    <pre tabindex="0">${text.trim()}</pre>
    ${copyButton("output", text)}
  </div>`;

/**
 * The shape of a check's status.
 * @param {{ CheckID: string, Status: string }} check
 */
export function statusMark(check) {
  const status = kindOf(check);
  return html`<span class="mark ${status}" role="img" aria-label=${status}>${icon(status)}</span>`;
}

/**
 * @param {Failure} failure
 * @param {string} place the node or service, if the row does not name it
 */
function failureItem(failure, place) {
  return html`<li>
    ${statusMark(failure)} ${checkName(failure)}
    <span class="muted">${place} · for ${failingFor(failure)}</span>
    ${output(failure)} ${notes(failure)}
  </li>`;
}

/**
 * The first failures of a service, instance or node.
 * @param {Failure[]} failures
 * @param {(failure: Failure) => string} placeOf
 */
function failureList(failures, placeOf) {
  if (failures.length === 0) return nothing;
  const more = failures.length - FAILURES_IN_A_ROW;
  return html`<ul class="checks">
    ${failures.slice(0, FAILURES_IN_A_ROW).map((failure) => failureItem(failure, placeOf(failure)))}
    ${more > 0 ? html`<li class="muted">and ${number(more)} more</li>` : nothing}
  </ul>`;
}

/**
 * The failures among some checks, or else their number.
 * @param {Check[]} checks
 * @param {(failure: Failure) => string} placeOf
 */
export function checkList(checks, placeOf) {
  const failures = worstFirst(checks.filter((check) => statusOf(check) !== "passing"));
  if (failures.length > 0) return failureList(failures, placeOf);
  const passing = checks.filter((check) => !isPublication(check)).length;
  return html`<span class="muted">${passing > 0 ? count(passing, "passing check") : "No checks"}</span>`;
}
