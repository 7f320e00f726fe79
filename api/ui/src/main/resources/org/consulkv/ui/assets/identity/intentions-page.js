import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { filterField, filterToggle, pagedTable } from "../components/lists.js";
import { empty, heading, loaded, problem, tags, valueOf } from "../components/widgets.js";
import { fetchJson, rule } from "../core/api.js";
import { Debounced } from "../core/debounced.js";
import { count, matches } from "../core/format.js";
import { link, param, setParam } from "../core/router.js";
import { prefers, token } from "../core/state.js";
import { View } from "../core/view.js";
import { openCreate, openEdit } from "./dialogs.js";
import { ANY, allows, allowsByDefault, deciding, intentionRule, applyingTo } from "./intentions.js";
import { suggestions, titleOf, verdict } from "./intentions.js";

/** @import { Intention } from "./intentions.js" */

/** All intentions, and the answer to "may A call B?". */
export default class IntentionsPage extends View {
  #answer = new Debounced(ask);

  render() {
    const intentions = this.watch({ path: "connect/intentions" });
    const create = html`<button class="primary" @click=${() => openCreate(param("from"), param("to"))}>
      New intention
    </button>`;
    return html`
      ${heading("Intentions", {
        below: this.#summary(intentions.data),
        actions: prefers("read-only") ? nothing : create,
      })}
      ${loaded(intentions, (all) => html`${this.#question(all)}${list(all)}`)}
    `;
  }

  /** @param {Intention[] | undefined} all */
  #summary(all) {
    // The list hides * → * from a token that may read no intentions; this query is denied then.
    const isComplete = this.watch({ ...applyingTo(ANY), pollMillis: 30_000 }).data !== undefined;
    const isAllowed = all && isComplete && !deciding(all, ANY, ANY) ? allowsByDefault(this, ANY) : undefined;
    const rest = isAllowed === undefined ? "" : ` Calls without an intention are ${isAllowed ? "allowed" : "denied"}.`;
    return `Which service may call which.${rest}`;
  }

  /** @param {Intention[]} all */
  #question(all) {
    /** @type {(label: string, name: string) => unknown} */
    const nameField = (label, name) =>
      html`<input
          aria-label=${label}
          placeholder="service"
          autocomplete="off"
          list="names-${name}"
          .value=${live(param(name))}
          @input=${(/** @type {Event} */ event) => setParam(name, valueOf(event))}
        />${suggestions(this, `names-${name}`, param(name))}`;
    const [source, destination] = [param("from").trim(), param("to").trim()];
    const isComplete = source !== "" && destination !== "";
    const answer = isComplete ? this.#answer.of(source, destination, all, token) : undefined;
    return html`<section class="card question" aria-label="Test a call">
      <div class="row">
        <strong>May</strong> ${nameField("Calling service", "from")}
        <strong>call</strong> ${nameField("Called service", "to")} <strong>?</strong>
      </div>
      <div class="row" role="status">${answer ? explain(answer) : nothing}</div>
      ${isComplete ? problem(this.#answer.error) : nothing}
    </section>`;
  }
}
customElements.define("intentions-page", IntentionsPage);

/**
 * The server decides. The reason is missing if the token may not read the destination's intentions.
 * @param {string} source
 * @param {string} destination
 * @param {unknown[]} _causes values whose change may change the answer
 */
async function ask(source, destination, ..._causes) {
  const needs = rule("service", destination, "read");
  const { Allowed } = await fetchJson({ path: "connect/intentions/check", params: { source, destination }, needs });
  const [found] = await Promise.allSettled([fetchJson(applyingTo(destination))]);
  const isExplained = found.status === "fulfilled";
  const intention = isExplained ? deciding(Object.values(found.value)[0] ?? [], source, destination) : undefined;
  return { source, destination, isAllowed: Boolean(Allowed), isExplained, intention };
}

/** @param {Awaited<ReturnType<typeof ask>>} answer */
function explain({ source, destination, isAllowed, isExplained, intention }) {
  const reason = intention ? `the intention ${titleOf(intention)}` : "the default policy";
  const sentence = `${source} may ${isAllowed ? "" : "not "}call ${destination}${isExplained ? `, by ${reason}` : ""}.`;
  return html`${verdict(isAllowed)} <span>${sentence}</span>`;
}

/** @param {Intention[]} all */
function list(all) {
  if (all.length === 0) {
    return empty("No intentions. Create one to allow or deny calls between two services.", intentionRule(ANY, "read"));
  }
  const shown = all.filter(
    (it) =>
      matches(param("search"), [it.SourceName, it.DestinationName, it.Description]) && !(param("denied") && allows(it)),
  );
  return html`
    <div class="row">${filterField("Search services and descriptions")} ${filterToggle("Only denied", "denied")}</div>
    ${shown.length === 0 ? empty("No intention matches") : html`<div class="stack intentions">${table(shown)}</div>`}
  `;
}

/** @param {Intention[]} rows */
function table(rows) {
  return pagedTable(rows, (it) => JSON.stringify([it.SourceName, it.DestinationName]), [
    { title: "Source", sortBy: (it) => it.SourceName, cell: (it) => serviceLink(it.SourceName) },
    { title: "Destination", sortBy: (it) => it.DestinationName, cell: (it) => serviceLink(it.DestinationName) },
    { title: "Calls", style: "narrow", sortBy: (it) => Number(allows(it)), cell: (it) => verdict(allows(it)) },
    {
      title: "Description",
      cell: ({ Description, Permissions }) =>
        html`${Permissions ? tags([count(Permissions.length, "HTTP rule")]) : nothing}
          <span class="muted">${Description}</span>`,
    },
    { title: "Precedence", style: "numeric", sortBy: (it) => it.Precedence, cell: (it) => it.Precedence },
    {
      title: "Change",
      style: "narrow",
      cell: (it) =>
        html`<button class="small" aria-label="Edit ${titleOf(it)}" @click=${() => openEdit(it)}>Edit</button>`,
    },
  ]);
}

/** @param {string} name */
const serviceLink = (name) =>
  name === ANY
    ? html`<span class="muted">All services (*)</span>`
    : html`<a href="${link("services", name)}?tab=connections">${name}</a>`;
