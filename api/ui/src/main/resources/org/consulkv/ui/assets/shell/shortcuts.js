import { html } from "lit";
import { openDialog } from "../components/dialog.js";
import { checkbox } from "../components/lists.js";
import { link } from "../core/router.js";
import { prefers, togglePreference } from "../core/state.js";
import { SECTIONS } from "./sections.js";

export function installShortcuts() {
  let previousKey = "";
  addEventListener("keydown", (event) => {
    const target = /** @type {Element} */ (event.target);
    const isTyping = target.closest("input:not([type=checkbox]), textarea, select, dialog");
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey || prefers("no-shortcuts")) return;
    const section = previousKey === "g" && SECTIONS.find(({ shortcut }) => shortcut === event.key);
    const search = document.querySelector(".search input");
    previousKey = event.key;
    if (section) {
      location.hash = link(section.id);
    } else if (event.key === "?") {
      openShortcutHelp();
    } else if (event.key === "/" && search instanceof HTMLElement) {
      event.preventDefault();
      search.focus();
    }
  });
}

export function openShortcutHelp() {
  const jumps = SECTIONS.flatMap(({ title, shortcut }) => (shortcut ? [[`Go to ${title}`, `g ${shortcut}`]] : []));
  const shortcuts = [["Search", "/"], ["Save a value", "Ctrl+S"], ...jumps];
  openDialog({
    title: "Keyboard shortcuts",
    content: () => html`
      ${shortcuts.map(([name, keys]) => html`<p class="row"><span class="grow">${name}</span><kbd>${keys}</kbd></p>`)}
      ${checkbox("Turn off single-key shortcuts", prefers("no-shortcuts"), () => togglePreference("no-shortcuts"))}
    `,
  });
}
