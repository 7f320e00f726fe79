// The versions of the configuration that instances run, their refusals, and stopped rollouts.
import { html, nothing } from "lit";
import { badge } from "../components/widgets.js";
import { number } from "../core/format.js";
import { instanceLink } from "./links.js";
import { publicationOf } from "./publication.js";

/** @import { InstanceRow } from "./types.js" */

const MAX_NAMES = 3;
const MAX_NOTICES = 3;

/** @type {import("../components/lists.js").Column<InstanceRow>} */
export const VERSION_COLUMN = {
  title: "Configuration",
  sortBy: (row) => publicationOf(row)?.version ?? "",
  cell(row) {
    const published = publicationOf(row);
    if (!published) return nothing;
    const refused = published.refusal ? badge("warning", "refused a change") : nothing;
    const fault = published.fault ? badge("warning", "cannot load changes") : nothing;
    return html`<code>${published.version}</code> ${published.proven ? "on probation" : nothing} ${refused} ${fault}`;
  },
};

/**
 * The version and its folder; empty if the instance publishes none.
 * @param {InstanceRow} row
 */
export function runningVersion(row) {
  const published = publicationOf(row);
  if (!published) return "";
  const probation = published.proven ? html`, on probation after <code>${published.proven}</code>` : nothing;
  return html`${versionOf(published.version, published.prefix)}${probation}`;
}

/**
 * @param {string} version
 * @param {string} prefix
 */
const versionOf = (version, prefix) => html`version <code>${version}</code> of <code>${prefix || "/"}</code>`;

/**
 * A notice for each refusal, local fault and stopped rollout. Instances that say the same share one.
 * @param {InstanceRow[]} rows
 */
export function rolloutNotices(rows) {
  const readers = rows.flatMap((row) => {
    const published = publicationOf(row);
    return published ? [{ row, ...published }] : [];
  });
  const refusals = readers.flatMap(({ row, prefix, refusal }) => (refusal ? [{ row, prefix, ...refusal }] : []));
  const explained = new Set(refusals.map((it) => JSON.stringify([it.prefix, it.version])));
  const earlier = readers.flatMap(({ prefix, alsoRefused }) =>
    alsoRefused.filter((it) => !explained.has(JSON.stringify([prefix, it]))).map((version) => ({ prefix, version })),
  );
  const faults = readers.filter((it) => it.fault);
  const stops = readers.flatMap(({ row, prefix, stop }) => (stop === undefined ? [] : [{ row, prefix, stop }]));
  return [
    notices(
      "Refused configuration",
      Map.groupBy(refusals, (it) => JSON.stringify([it.prefix, it.version, it.reason])),
      ({ prefix, version, reason }, who) =>
        html`<p><strong>${who} refused ${versionOf(version, prefix)}</strong></p>
          <p class="notes">${reason}</p>`,
    ),
    [...Map.groupBy(earlier, ({ prefix }) => prefix)].slice(0, MAX_NOTICES).map(([prefix, group]) => {
      const versions = [...new Set(group.map((it) => it.version))].join(", ");
      return html`<p class="notes">${`Versions of ${prefix || "/"} that stay refused: ${versions}`}</p>`;
    }),
    notices(
      "Local fault",
      Map.groupBy(faults, (it) => it.fault),
      ({ fault }, who) =>
        html`<p><strong>${who} cannot load changes</strong></p>
          <p class="notes">${fault}</p>`,
    ),
    notices(
      "Stopped rollout",
      Map.groupBy(stops, (it) => JSON.stringify([it.prefix, it.stop])),
      ({ prefix, stop }, who) =>
        html`<p>
            <strong>The rollout of <code>${prefix || "/"}</code> has stopped before ${who}</strong>
          </p>
          <p class="notes">${stop}</p>
          <p>Other files in the folder start a new one.</p>`,
    ),
  ];
}

/**
 * @template {{ row: InstanceRow }} T
 * @param {string} label
 * @param {Map<string, T[]>} groups
 * @param {(first: T, who: unknown) => unknown} describe
 */
function notices(label, groups, describe) {
  if (groups.size === 0) return nothing;
  const more = groups.size - MAX_NOTICES;
  return html`<section class="notice warning" aria-label=${label}>
    ${[...groups.values()].slice(0, MAX_NOTICES).map((group) => describe(group[0], names(group)))}
    ${more > 0 ? html`<p>And ${number(more)} more. The page of each instance has its reason.</p>` : nothing}
  </section>`;
}

/** @param {{ row: InstanceRow }[]} group */
function names(group) {
  const links = group.slice(0, MAX_NAMES).map(({ row: { Node, Service } }, at) => {
    const page = instanceLink(Service.Service, Node.Node, Service.ID);
    return html`${at > 0 ? ", " : ""}<a href=${page}>${Service.ID}</a>`;
  });
  return html`${links}${group.length > MAX_NAMES ? ` and ${number(group.length - MAX_NAMES)} more` : ""}`;
}
