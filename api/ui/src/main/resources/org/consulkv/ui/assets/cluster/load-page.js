import { html, nothing } from "lit";
import { openDialog } from "../components/dialog.js";
import { pagedTable, table } from "../components/lists.js";
import { empty, heading, loaded, problem } from "../components/widgets.js";
import { rule, write } from "../core/api.js";
import { bytes, count, number, rounded } from "../core/format.js";
import { link, param, setParam } from "../core/router.js";
import { View } from "../core/view.js";

const READ = 'operator = "read"';
const WRITE = 'operator = "write"';

/** @type {Record<string, string>} */
const UNNAMED = { address: "Clients without an address", system: "The servers", other: "All other callers" };

/**
 * @typedef {"Busy" | "Reads" | "Writes" | "Refused" | "Waiting"} Measure
 * @typedef {{ Kind: string, Name: string, Description: string, Limit: number } & Record<Measure, number>} Caller
 * @typedef {{ Callers: Caller[], Servers: { Node: string, Error: string }[] }} Load
 * @typedef {{ AccessorID: string, Description: string, Rate: number }} Limit
 * @typedef {{ Keys: number, Bytes: number, Partial: boolean }} Size
 * @typedef {Size & { Prefix: string }} Prefix
 */

/** Shows which callers cause the load and which prefixes hold the data, and limits the rates of tokens. */
export default class LoadPage extends View {
  render() {
    const load = this.watch({ path: "operator/top/callers", needs: READ, pollMillis: 2000 });
    const limits = this.watch({ path: "operator/token-limits", params: { stale: "" }, needs: READ, pollMillis: 5000 });
    const prefix = param("prefix");
    // Counting visits every key, so it is repeated rarely.
    const data = this.watch({
      path: "operator/top/prefixes",
      params: { prefix, stale: "" },
      needs: READ,
      pollMillis: 60_000,
    });
    const changed = this.mayWrite("operator") ? () => [load, limits].forEach((query) => query.refresh()) : undefined;
    const below = "The last 10 to 15 seconds, summed over all servers. Busy is the average of requests in progress.";
    return html`
      ${heading("Load", { below })} ${loaded(load, (found) => callers(found, changed))}
      <h2>Limited tokens</h2>
      ${loaded(limits, (found) => limitTable(found, changed))}
      <div class="row">
        <h2 class="grow">Largest folders and keys ${prefix ? html`in <code>${prefix}</code>` : nothing}</h2>
        ${prefix ? html`<button @click=${() => setParam("prefix", parentOf(prefix))}>Up one folder</button>` : nothing}
      </div>
      ${loaded(data, (found) => prefixes(found, prefix))}
    `;
  }
}
customElements.define("load-page", LoadPage);

/** @param {string} prefix */
const parentOf = (prefix) => prefix.replace(/[^/]*\/?$/, "");

/**
 * @param {Load} load
 * @param {(() => void) | undefined} changed reads the limits again; undefined if the user cannot change them
 */
function callers({ Callers, Servers }, changed) {
  /**
   * @param {Measure} measure
   * @returns {import("../components/lists.js").Column<Caller>}
   */
  const column = (measure, unit = "") => ({
    title: measure + unit,
    style: "numeric",
    cell: (row) => rounded(row[measure]),
    sortBy: (row) => -row[measure],
  });
  /** @type {import("../components/lists.js").Column<Caller>[]} */
  const columns = [
    { title: "Caller", style: "wide", cell: callerName },
    column("Busy"),
    column("Reads", "/s"),
    column("Writes", "/s"),
    column("Refused", "/s"),
    column("Waiting"),
    { title: "Limit", style: "numeric", cell: (row) => (row.Limit ? `${number(row.Limit)}/s` : "") },
  ];
  if (changed && Callers.some((row) => row.Kind === "token")) {
    columns.push({
      title: "Actions",
      style: "narrow",
      cell: ({ Kind, Name, Description, Limit }) =>
        Kind === "token" ? limitButton({ AccessorID: Name, Description, Rate: Limit }, changed) : nothing,
    });
  }
  return html`
    ${Servers.filter((server) => server.Error).map(({ Node, Error }) => problem(`${Node} is not included: ${Error}`))}
    ${Callers.length > 0 ? pagedTable(Callers, (row) => row.Kind + row.Name, columns) : empty("No recent requests")}
  `;
}

/** @param {Caller} caller */
function callerName({ Kind, Name, Description }) {
  if (Kind === "token") return tokenName(Name, Description);
  return Name ? html`<code>${Name}</code>` : (UNNAMED[Kind] ?? Kind);
}

/**
 * @param {string} accessor
 * @param {string} description
 */
const tokenName = (accessor, description) =>
  html`<a href=${link("tokens", accessor)}>${description || "Token"}</a> <code class="muted">${accessor}</code>`;

/**
 * @param {Limit[]} limits
 * @param {(() => void) | undefined} changed
 */
function limitTable(limits, changed) {
  /** @type {import("../components/lists.js").Column<Limit>[]} */
  const columns = [
    { title: "Token", style: "wide", cell: (row) => tokenName(row.AccessorID, row.Description) },
    { title: "On each server", style: "numeric", cell: (row) => `${number(row.Rate)}/s` },
  ];
  if (changed) columns.push({ title: "Actions", style: "narrow", cell: (row) => removeButton(row, changed) });
  if (limits.length === 0) return html`<p class="muted">No token has a limit.</p>`;
  return table(limits, (row) => row.AccessorID, columns);
}

/**
 * @param {Limit} limit with the rate 0 if the token has none
 * @param {() => void} changed
 */
function limitButton({ AccessorID, Description, Rate }, changed) {
  const name = Description || AccessorID;
  const open = () =>
    openDialog({
      title: `Limit ${name}`,
      action: "Set limit",
      content: () => html`
        <p>Further requests get status 429. Session renewals and check results are never limited.</p>
        <label>
          Requests per second on each server <input name="rate" type="number" min="1" value=${Rate || ""} required />
        </label>
      `,
      async submit(form) {
        const body = JSON.stringify({ Rate: Number(form.get("rate")) });
        await write({ path: `operator/token-limit/${AccessorID}`, body, needs: WRITE });
        changed();
        return `Limited ${name}`;
      },
    });
  return html`<button aria-label="Limit ${name}" @click=${open}>Limit</button>`;
}

/**
 * @param {Limit} limit
 * @param {() => void} changed
 */
function removeButton({ AccessorID, Description }, changed) {
  const name = Description || AccessorID;
  const open = () =>
    openDialog({
      title: `Remove the limit of ${name}`,
      action: "Remove",
      content: () => html`<p>The token can then send requests at any rate.</p>`,
      async submit() {
        await write({ path: `operator/token-limit/${AccessorID}`, method: "DELETE", needs: WRITE });
        changed();
        return `Removed the limit of ${name}`;
      },
    });
  return html`<button aria-label="Remove the limit of ${name}" @click=${open}>Remove</button>`;
}

/**
 * @param {Size & { Prefixes: Prefix[] }} data
 * @param {string} prefix
 */
function prefixes(data, prefix) {
  if (data.Keys === 0) return empty("No keys", rule("key_prefix", prefix, "read"));
  /** @param {Size} size */
  const bound = (size) => (size.Partial ? "more than " : "");
  /** @param {Prefix} row */
  const name = ({ Prefix }) =>
    Prefix.endsWith("/") && Prefix !== prefix
      ? html`<a href="${link("load")}?${new URLSearchParams({ prefix: Prefix })}">${Prefix}</a>`
      : html`<a href=${link("kv", Prefix)}>${Prefix}</a>`;
  return html`
    ${table(data.Prefixes, (row) => row.Prefix, [
      { title: "Prefix", style: "wide", cell: name },
      { title: "Keys", style: "numeric", cell: (row) => bound(row) + number(row.Keys) },
      { title: "Size", style: "numeric", cell: (row) => bound(row) + bytes(row.Bytes) },
    ])}
    <p class="muted">In total ${bound(data)}${count(data.Keys, "key")} with ${bytes(data.Bytes)}.</p>
  `;
}
