import { html, nothing } from "lit";
import { filterField, pagedTable } from "../components/lists.js";
import { empty, heading, loaded, tags } from "../components/widgets.js";
import { matches } from "../core/format.js";
import { link, param, route } from "../core/router.js";
import { agent } from "../core/state.js";
import { View } from "../core/view.js";
import { ACL_READ, KINDS, NEW, labelsOf, nameOf } from "./kinds.js";
import { expiry } from "./secret.js";

/** @type {import("../components/lists.js").Column<import("./kinds.js").Entry>} */
const EXPIRES = {
  title: "Expires",
  style: "numeric",
  cell: expiry,
  sortBy: (token) => Date.parse(token.ExpirationTime ?? "9999"),
};

/** All tokens, policies, roles or auth methods. */
export default class AclListPage extends View {
  #section = route.section;
  #kind = KINDS[route.section];

  render() {
    const { title, noun } = this.#kind;
    if (!agent.aclEnabled) return [heading(title), empty("ACLs are disabled. Set acl.enabled to enable them.")];
    const entries = this.watch({ path: `acl/${this.#section}`, needs: ACL_READ });
    const create = html`<a class="button primary" href=${link(this.#section, NEW)}>New ${noun}</a>`;
    return html`
      ${heading(title, { actions: this.mayWrite("acl") ? create : nothing })}
      <div class="row">${filterField(`Search ${title.toLowerCase()}`)}</div>
      ${loaded(entries, (all) => this.#list(all))}
    `;
  }

  /** @param {import("./kinds.js").Entry[]} entries */
  #list(entries) {
    const { id, title, noun, purpose, labelsTitle } = this.#kind;
    const shown = entries
      .filter((entry) => matches(param("search"), [entry[id], entry.Name, entry.Description, ...labelsOf(entry)]))
      .sort((a, b) => nameOf(a).localeCompare(nameOf(b)));
    if (shown.length === 0)
      return empty(entries.length > 0 ? `No ${noun} matches` : `No ${title.toLowerCase()} yet. ${purpose}`);
    return pagedTable(shown, (entry) => entry[id] ?? "", [
      {
        title: "Name",
        sortBy: nameOf,
        cell: (entry) => html`<a href=${link(this.#section, entry[id])}>${nameOf(entry)}</a>`,
      },
      id === "AccessorID"
        ? { title: "Accessor ID", cell: (entry) => html`<code>${entry.AccessorID}</code>` }
        : { title: "Description", cell: (entry) => entry.Description || entry.DisplayName },
      { title: labelsTitle, cell: (entry) => tags(labelsOf(entry)) },
      ...(id === "AccessorID" ? [EXPIRES] : []),
    ]);
  }
}
customElements.define("acl-list-page", AclListPage);
