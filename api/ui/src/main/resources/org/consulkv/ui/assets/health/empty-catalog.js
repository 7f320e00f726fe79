import { html } from "lit";
import { empty } from "../components/widgets.js";
import { agent } from "../core/state.js";
import { View } from "../core/view.js";
import { ANY_SERVER, READ_CATALOG, READ_NODES } from "./health.js";

export const onlyServiceNames = () =>
  empty("You may read services, but none of the nodes that they run on", READ_NODES);

/** Says which rule is missing when no instance is visible. The names of services need no rule for nodes. */
class EmptyCatalog extends View {
  text = "";

  render() {
    if (!agent.aclEnabled) return empty(this.text);
    const names = this.watch({ path: "catalog/services", params: ANY_SERVER, pauseMillis: 1000 });
    if (names.data === undefined && !names.error) return html`<p class="loading" role="status">Loading…</p>`;
    return Object.keys(names.data ?? {}).length > 0 ? onlyServiceNames() : empty(this.text, READ_CATALOG);
  }
}
customElements.define("empty-catalog", EmptyCatalog);

/** @param {string} text what to say if the token sees no service at all */
export const emptyCatalog = (text) => html`<empty-catalog .text=${text}></empty-catalog>`;
