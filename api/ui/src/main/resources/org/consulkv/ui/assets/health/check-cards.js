// All that is known about checks: their definitions, notes, output and last changes.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { PAGE_ROWS, pageOffset, pager } from "../components/lists.js";
import { badge, elapsed, empty, facts } from "../components/widgets.js";
import { number } from "../core/format.js";
import { failingFor, notes, shortened, statusMark, wholeOutput } from "./checks.js";
import { statusOf, worstFirst } from "./health.js";

/** @import { DetailedCheck, StatusChange } from "./types.js" */

/** As in `consul health`. */
const FLAPPING_MILLIS = 10 * 60_000;

/** The beginnings of the agent's outputs that name a target. */
const TARGETS = [
  /^HTTP [A-Z]+ (https?:\S+): /,
  /^[A-Z][a-z]+ "(https?:[^"\s]+)": /,
  /^(?:TCP connect|UDP connect|dial tcp|dial udp|gRPC check) (\S+): /,
  /^(?:gRPC|HTTP2 ping to) (\S+) (?:serving status|failed): /,
];

/**
 * A card for each check, the worst first. Those of failing checks are open.
 * @param {DetailedCheck[]} checks
 * @param {(check: DetailedCheck) => string} placeOf
 */
export function checkCards(checks, placeOf) {
  if (checks.length === 0) return empty("No checks");
  const start = pageOffset(checks.length);
  const shown = worstFirst(checks).slice(start, start + PAGE_ROWS);
  const cards = repeat(
    shown,
    (check) => check.CheckID,
    (check) => checkCard(check, placeOf(check)),
  );
  return html`<div class="card flush">${cards}</div>
    ${pager(checks.length)}`;
}

/**
 * @param {DetailedCheck} check
 * @param {string} place
 * @param {unknown} [footer] a card that has one starts open
 */
export function checkCard(check, place, footer) {
  const status = statusOf(check);
  const isFlapping = check.Flapping && Date.now() - Date.parse(check.Since ?? "") < FLAPPING_MILLIS;
  return html`<details class="check-card" ?open=${status !== "passing" || footer !== undefined}>
    <summary>
      ${statusMark(check)}
      <span class="grow"><strong>${check.Name || check.CheckID}</strong> <span class="muted">${place}</span></span>
      ${isFlapping ? badge("warning", "flapping") : nothing}
      <span class="muted">${status} for ${failingFor(check)}</span>
    </summary>
    <div class="stack">
      ${notes(check)} ${definition(check)} ${check.Output.trim() ? wholeOutput(check.Output) : nothing}
      ${changes(check)} ${footer}
    </div>
  </details>`;
}

/** @param {DetailedCheck} check */
function definition(check) {
  const { CheckID, Type, Definition = {} } = check;
  const target = targetOf(check);
  /** @param {"Interval" | "Timeout"} name */
  const duration = (name) => [check[name], Definition[name]].find((text) => text && text !== "0s");
  return facts({
    ID: CheckID && html`<code>${CheckID}</code>`,
    Type: Type || (CheckID === "serfHealth" ? "gossip" : ""),
    Target: target && html`<code>${target}</code>`,
    Interval: duration("Interval"),
    Timeout: duration("Timeout"),
  });
}

/**
 * Agents keep definitions to themselves, because these can hold secrets. Their outputs name the target.
 * @param {DetailedCheck} check
 */
function targetOf({ Definition = {}, Output, Changes }) {
  const { HTTP, TCP, UDP, GRPC, H2PING, OSService, AliasService, AliasNode, ScriptArgs } = Definition;
  const defined = HTTP || TCP || UDP || GRPC || H2PING || OSService || AliasService || AliasNode;
  if (defined || ScriptArgs) return defined || ScriptArgs?.join(" ");
  const outputs = [Output, ...(Changes ?? []).map((change) => change.Output)];
  return outputs.flatMap((text) => TARGETS.map((pattern) => pattern.exec(text)?.[1])).find(Boolean);
}

/** @param {DetailedCheck} check */
function changes({ Changes, ChangeCount }) {
  if (!Changes || Changes.length < 2) return nothing;
  const part = ChangeCount > Changes.length ? ` (${Changes.length} of ${number(ChangeCount)})` : "";
  return html`<div>
    <p class="label">Last changes${part}</p>
    <ul class="check-changes">
      ${Changes.map(change)}
    </ul>
  </div>`;
}

/** @param {StatusChange} change */
function change({ Time, Status, Output }) {
  const status = statusOf({ Status });
  return html`<li>
    <span class="muted">${Time ? html`${elapsed(Time)} ago` : "earlier"}</span>
    <span>${badge(status)}</span>
    <code>${shortened(Output ?? "")}</code>
  </li>`;
}
