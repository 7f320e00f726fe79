// The parts of a page of which one is shown. The address holds the choice.
import { html, nothing } from "lit";
import { param, route } from "../core/router.js";

/** @typedef {{ id: string, title: unknown, show: () => unknown }} Tab */

/**
 * Links to all tabs, and the content of the one that the parameter `tab` names, or else of the first.
 * @param {Tab[]} all
 */
export function tabs(all) {
  const current = all.find(({ id }) => id === param("tab")) ?? all[0];
  /** @param {Tab} tab */
  const item = (tab) =>
    html`<a
      href="#/${route.id}${tab === all[0] ? "" : `?tab=${tab.id}`}"
      aria-current=${tab === current ? "page" : nothing}
      >${tab.title}</a
    >`;
  return html`<nav class="tabs" aria-label="Parts of this page">${all.map(item)}</nav>
    ${current.show()}`;
}
