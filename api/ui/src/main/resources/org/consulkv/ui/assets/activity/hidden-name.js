import { html } from "lit";
import { empty } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { matches } from "../core/format.js";
import { agent } from "../core/state.js";
import { View } from "../core/view.js";
import { onlyServiceNames } from "../health/empty-catalog.js";
import { ANY_SERVER, READ_NODES } from "../health/health.js";

/** Says which rule is missing if ACLs can be the reason that a service or node is not listed. */
class HiddenName extends View {
  static properties = { kind: {}, name: {}, offers: {}, otherwise: {} };

  constructor() {
    super();
    this.kind = "";
    this.name = "";
    /** Links to similar names. @type {unknown} */
    this.offers = undefined;
    /** What to show if the token could see the name. @type {unknown} */
    this.otherwise = undefined;
  }

  render() {
    const { kind, name } = this;
    if (!agent.aclEnabled) return this.otherwise;
    // The names of services need no rule for nodes.
    const services = this.watch({ path: "catalog/services", params: ANY_SERVER, pauseMillis: 1000 });
    const access = this.watchAccess(kind, name, "read");
    if ([services, access].some(({ data, error }) => data === undefined && !error))
      return html`<p class="loading" role="status">Loading…</p>`;
    const names = kind === "service" ? Object.keys(services.data ?? {}) : [];
    if (this.offers ? names.includes(name) : matches(name, names)) return onlyServiceNames();
    if (access.data?.[0].Allow !== false) return this.otherwise;
    const needs = rule(kind, name, "read") + (kind === "service" ? `\n${READ_NODES}` : "");
    return html`<div class="stack">${empty(`You may not read a ${kind} named “${name}”`, needs)} ${this.offers}</div>`;
  }
}
customElements.define("hidden-name", HiddenName);
