import { html, nothing } from "lit";
import { table } from "../components/lists.js";
import { problem, readOnlyNote } from "../components/widgets.js";
import { rule, send } from "../core/api.js";
import { count } from "../core/format.js";
import { encodePath } from "../core/router.js";
import { View } from "../core/view.js";
import { contentDiff } from "./diff.js";
import { Disclosures, SHOWN_VERSIONS, ageOf, authorOf, changeTag, loadedHistory, timeOf } from "./history.js";
import { displayName, keyLink, parseWithFlags } from "./keys.js";
import { openRollback } from "./rollback.js";

/** @typedef {import("./history.js").Version & { Key: string, Change: import("./history.js").Change }} Row */

/** @param {Row} row */
const idOf = ({ Index, Key }) => `${Index} ${Key}`;

/** The latest changes below a folder, live. */
class FolderChanges extends View {
  folder = "";
  #disclosures = new Disclosures();

  render() {
    const changes = this.watch({
      path: `kv-history/${encodePath(this.folder)}`,
      params: { recurse: "", limit: SHOWN_VERSIONS },
      needs: rule("key_prefix", this.folder, "list"),
      parse: parseWithFlags,
      pauseMillis: 1000,
    });
    const none = "Changes of the keys that you may read appear here as they happen.";
    return loadedHistory(changes, (rows) => this.#show(rows), none);
  }

  /** @param {Row[]} rows the newest first */
  #show(rows) {
    const { folder } = this;
    const writable = this.mayWrite("key", folder);
    // The rows of one transaction follow each other. Only the first shows what they share.
    const firsts = new Set(rows.filter(({ Index }, at) => Index !== rows[at - 1]?.Index));
    /** @type {(cell: (row: Row) => unknown) => (row: Row) => unknown} */
    const once = (cell) => (row) => (firsts.has(row) ? cell(row) : nothing);
    const message = once(({ Message }) => (Message ? html`<p><strong>${Message}</strong></p>` : nothing));
    /** @param {Row} row */
    const rollback = (row) => {
      const description = `To the state before the change of ${timeOf(row)}. All later changes are undone, too.`;
      const open = () => openRollback({ folder }, { index: row.Index - 1, description });
      return html`<button class="small" @click=${open}>Roll back to before</button>`;
    };
    /** @type {import("../components/lists.js").Column<Row>[]} */
    const columns = [
      { title: "When", style: "narrow", cell: once(ageOf) },
      { title: "Change", style: "wide", cell: (row) => [message(row), this.#change(row)] },
      { title: "By", cell: once(authorOf) },
    ];
    if (writable) columns.push({ title: "Undo", style: "narrow", cell: once(rollback) });
    const time = new Date(Math.floor((Date.parse(rows[0].Time ?? "") - 1) / 1000) * 1000);
    const toTime = html`<button @click=${() => openRollback({ folder }, { time })}>Roll back to a time</button>`;
    const amount = count(rows.length, "retained change");
    return html`
      <div class="row">
        <p class="grow muted">
          ${rows.length === SHOWN_VERSIONS ? `The latest ${amount}` : amount} in this folder and below.
        </p>
        ${writable ? toTime : nothing}
        ${writable === false ? readOnlyNote(rule("key_prefix", folder, "write")) : nothing}
      </div>
      ${table(rows, idOf, columns)}
    `;
  }

  /** @param {Row} row */
  #change(row) {
    const name = displayName(row.Key.slice(this.folder.length) || row.Key);
    const content = async () => html`
      ${await difference(row)}
      <a href="${keyLink(row.Key)}?tab=history&version=${row.Index}">History of this key</a>
    `;
    return this.#disclosures.line(idOf(row), html`${changeTag(row.Change)} ${name}`, content);
  }
}
customElements.define("folder-changes", FolderChanges);

/** @param {Row} row */
async function difference({ Key, Index, Change, KV }) {
  if (Change === "created") return contentDiff(null, KV);
  try {
    const needs = rule("key", Key, "read");
    const response = await send({ path: `kv/${encodePath(Key)}`, params: { at: Index - 1 }, needs });
    return contentDiff(parseWithFlags(await response.text())[0], KV);
  } catch (error) {
    return problem(error);
  }
}
