import { html, nothing } from "lit";
import { icon } from "../components/icons.js";
import { filterField, filterToggle, pageOffset, pager, table } from "../components/lists.js";
import { tabs } from "../components/tabs.js";
import { empty, heading, loaded, tags } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { Debounced } from "../core/debounced.js";
import { bytes } from "../core/format.js";
import { link, param } from "../core/router.js";
import { prefers } from "../core/state.js";
import { View } from "../core/view.js";
import { openCreate, openDelete, openExport, openImport, openTransfer } from "./dialogs.js";
import "./folder-changes.js";
import { asFolder, baseName, breadcrumbs, displayName, keyLink } from "./keys.js";

/** @typedef {{ Key: string, Folder?: boolean, Size?: number, Locked?: boolean, Match?: string }} Row */

/** One page of a folder, or of the results of a search below it. The server pages and searches. */
export default class FolderPage extends View {
  #folder = asFolder(this.path);
  #search = new Debounced(async (/** @type {string} */ text) => text);
  #firstSearch = param("search");
  /** The number of rows in the last result, which limits the page number. @type {number | undefined} */
  #total;

  render() {
    const prefix = this.#folder;
    return [
      heading(displayName(baseName(prefix)) || "Keys", {
        above: prefix && breadcrumbs(prefix),
        actions: this.#actions(),
      }),
      tabs([
        { id: "keys", title: "Keys", show: () => this.#keys() },
        { id: "changes", title: "Changes", show: () => html`<folder-changes .folder=${prefix}></folder-changes>` },
      ]),
    ];
  }

  #keys() {
    const prefix = this.#folder;
    const search = this.#search.of(param("search")) ?? this.#firstSearch;
    const page = this.watch({
      path: "internal/ui/folder",
      params: { prefix, search, values: param("values") || undefined, offset: pageOffset(this.#total) },
      needs: rule("key_prefix", prefix, "list"),
      pauseMillis: search ? 3000 : 1000,
    });
    if (page.data && page.data.Total !== this.#total) {
      this.#total = page.data.Total;
      queueMicrotask(() => this.requestUpdate());
    }
    const none = search ? empty("No key matches") : empty("No keys here", rule("key_prefix", prefix, "read"));
    return html`
      <div class="row">${filterField("Search this folder and below")} ${filterToggle("Also in values", "values")}</div>
      ${loaded(page, ({ Rows, Total }) => (Total > 0 ? [this.#table(Rows), pager(Total)] : none))}
    `;
  }

  /** Copies, imports and new keys may go to paths with other permissions, so they are always offered. */
  #actions() {
    const folder = this.#folder;
    const exportButton = html`<button @click=${() => openExport(folder)}>Export</button>`;
    if (prefers("read-only")) return exportButton;
    const changes = html`
      <button @click=${() => openTransfer(folder, "Rename")}>Rename</button>
      <button @click=${() => openDelete(folder)}>Delete</button>
    `;
    return html`
      ${exportButton}
      <button @click=${openImport}>Import</button>
      ${folder ? html`<button @click=${() => openTransfer(folder, "Copy")}>Copy</button>` : nothing}
      ${folder && this.mayWrite("key", folder) ? changes : nothing}
      <button class="primary" @click=${() => openCreate(folder)}>New key</button>
    `;
  }

  /** @param {Row[]} rows */
  #table(rows) {
    /** @param {Row} row */
    const name = ({ Key, Folder, Locked, Match }) => html`
      <a class="entry" href=${Folder ? link("kv", Key) : keyLink(Key)}>
        ${icon(Folder ? "folder" : "file")} ${displayName(Key.slice(this.#folder.length)) || "(value of the folder)"}
      </a>
      ${Locked ? tags(["locked"]) : nothing}
      ${Match ? html`<pre class="output">${Match.replace(/\s+/g, " ")}</pre>` : nothing}
    `;
    return table(rows, (row) => row.Key, [
      { title: "Name", cell: name },
      { title: "Size", style: "numeric", cell: ({ Size }) => (Size === undefined ? nothing : bytes(Size)) },
    ]);
  }
}
customElements.define("folder-page", FolderPage);
