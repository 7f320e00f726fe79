// The dialog that imports an export, with a preview of the keys that it writes.
import { html, nothing } from "lit";
import { openDialog } from "../components/dialog.js";
import { problem, valueOf } from "../components/widgets.js";
import { textOf } from "../core/files.js";
import { count, shortDuration } from "../core/format.js";
import { CheckAdoption } from "./bindings.js";
import { entriesOfExport, existing, importEntries } from "./bulk.js";
import { progressIn } from "./dialogs.js";
import { changeTag } from "./history.js";
import { asFolder, checked, commonFolder, displayName } from "./keys.js";
import { requireNoSemaphore, requireUnlocked } from "./locks.js";
import { ATTRIBUTES } from "./seen-key.js";

/** @import { FormDialog } from "../components/dialog.js" */
/** @import { Entry, FileEntry } from "./bulk.js" */
/** @typedef {{ entries?: FileEntry[], taken?: Map<string, Entry>, error?: unknown }} Preview */

const SHOWN_KEYS = 100;

/** @param {string} folder the open one; unless the user chooses another, nothing is written outside it */
export function openImport(folder) {
  const adoption = new CheckAdoption();
  /** @type {Promise<FileEntry[]> | undefined} */
  let file;
  let fileName = "";
  /** What the user has entered. @type {{ from?: string, into?: string }} */
  const typed = {};
  let proposed = { from: "", into: "" };
  let replace = false;
  /** @type {Preview} */
  let shown = {};
  let loading = new AbortController();

  /** @param {FormDialog} dialog */
  async function load(dialog) {
    loading.abort();
    loading = new AbortController();
    const signal = AbortSignal.any([loading.signal, dialog.signal]);
    /** @type {Preview} */
    const preview = (shown = {});
    dialog.failure = undefined;
    dialog.requestUpdate();
    if (!file) return;
    try {
      const entries = await file;
      signal.throwIfAborted();
      const common = commonFolder(entries.map(({ Key }) => Key));
      const into = common.startsWith(folder) ? "" : folder;
      proposed = { from: exportedFolder(common, fileName, asFolder(typed.into ?? into)), into };
      preview.entries = moved(entries, { ...proposed, ...typed });
      dialog.requestUpdate();
      preview.taken = await storedEntries(preview.entries, signal);
    } catch (error) {
      preview.error = error;
    }
    dialog.requestUpdate();
  }

  /** @param {FormDialog} dialog */
  function content(dialog) {
    /** @param {Event} event */
    const onFile = ({ target }) => {
      const chosen = /** @type {HTMLInputElement} */ (target).files?.[0];
      fileName = chosen?.name ?? "";
      file = chosen && textOf(chosen).then(entriesOfExport);
      return load(dialog);
    };
    /** @type {(name: "from" | "into") => (event: Event) => unknown} */
    const onInput = (name) => (event) => {
      typed[name] = valueOf(event);
      return load(dialog);
    };
    /** @param {Event} event */
    const onReplace = ({ target }) => {
      replace = /** @type {HTMLInputElement} */ (target).checked;
      dialog.requestUpdate();
    };
    const { from, into } = { ...proposed, ...typed };
    const prefix = html`<label>
      Prefix to remove <input autocomplete="off" .value=${from} @input=${onInput("from")} />
    </label>`;
    return html`
      <fieldset class="import stack" ?disabled=${dialog.busy}>
        <label>Exported file <input type="file" required @change=${onFile} /></label>
        <label>
          Into folder
          <input
            placeholder="Empty to keep the paths of the file, / for the top"
            autocomplete="off"
            .value=${into}
            @input=${onInput("into")}
          />
        </label>
        ${into ? prefix : nothing}
        <label class="check"><input type="checkbox" @change=${onReplace} />Replace existing keys</label>
      </fieldset>
      ${adoption.field()} ${isLoading() ? html`<p class="loading" role="status">Loading…</p>` : nothing}
      ${targets(shown, replace)} ${dialog.failure ? nothing : problem(shown.error)}
    `;
  }

  const isLoading = () => file !== undefined && !shown.taken && !shown.error;

  openDialog({
    title: "Import keys",
    action: "Import",
    content,
    isRefused: isLoading,
    async submit(form, dialog) {
      const { entries, taken, error } = shown;
      try {
        if (!entries || !taken) throw error;
        if (replace) {
          requireUnchanged(entries, taken, await storedEntries(entries, dialog.signal));
          await requireLocksKept(entries, taken);
          if (lossesOf(entries, taken).size > 0 && !form.has("accept-losses"))
            throw new Error(
              "The import would replace the TTL or checks of a key. Allow that, or choose another folder.",
            );
        }
        const progress = progressIn(dialog, "Imported");
        const how = { replaced: replace ? taken : undefined, adoption };
        await importEntries(entries, how, progressIn(dialog, "Checked"), progress);
        return progress.summary();
      } catch (failure) {
        await load(dialog); // the next attempt needs a current preview
        throw failure;
      }
    },
  });
}

/**
 * Guesses the folder that was exported, which the file does not record: all its keys may be in one subfolder. This
 * interface names the file after that folder. For other files, it is the one that is as deep as the target.
 * @param {string} common the innermost folder with all keys of the file
 * @param {string} fileName
 * @param {string} target
 */
function exportedFolder(common, fileName, target) {
  const segments = common.split("/").slice(0, -1);
  const folders = segments.map((_, at) => `${segments.slice(0, at + 1).join("/")}/`);
  const name = fileName.replace(/( ?\(\d+\))?\.json$/, ""); // browsers number repeated downloads
  const named = folders.find((folder, at) => segments[at] === name && !target.startsWith(folder));
  return named ?? folders[target.split("/").length - 2] ?? common;
}

/**
 * The keys that an import would replace, by their names.
 * @param {FileEntry[]} entries
 * @param {AbortSignal} signal
 */
async function storedEntries(entries, signal) {
  /** @type {Map<string, Entry>} */
  const stored = new Map();
  for await (const entry of existing([...new Set(entries.map(({ Key }) => Key))], signal))
    stored.set(entry.Key, { ...entry, Value: "" });
  return stored;
}

/**
 * Throws if a key differs from the preview. Check-and-set alone would miss TTLs and checks, and stop halfway.
 * @param {FileEntry[]} entries
 * @param {Map<string, Entry>} previewed
 * @param {Map<string, Entry>} current
 */
function requireUnchanged(entries, previewed, current) {
  /** @param {Entry | undefined} entry */
  const version = (entry) => entry && [entry.ModifyIndex, ATTRIBUTES.TTL(entry), ATTRIBUTES.checks(entry)].join();
  const changed = entries.find(({ Key }) => version(previewed.get(Key)) !== version(current.get(Key)));
  if (changed)
    throw new Error(`Nothing was imported, because ${changed.Key} was changed meanwhile. Check the new preview.`);
}

/**
 * Throws if the import would break a semaphore, or make a locked key expire.
 * @param {FileEntry[]} entries
 * @param {Map<string, Entry>} taken
 */
async function requireLocksKept(entries, taken) {
  for (const { Key, TTL } of entries) {
    const old = taken.get(Key);
    await (old && TTL && !old.TTL ? requireUnlocked(old) : requireNoSemaphore(Key));
  }
}

/**
 * Describes what keys would lose besides their values, by their names.
 * @param {FileEntry[]} entries
 * @param {Map<string, Entry>} taken
 */
function lossesOf(entries, taken) {
  /** @type {Map<string, string>} */
  const losses = new Map();
  for (const { Key, TTL, Binding } of entries) {
    const old = taken.get(Key);
    if (!old) continue;
    const [before, after] = [old.TTL, TTL].map((ttl) => shortDuration(ttl ?? ""));
    const notes = [
      before !== after && before && `loses its TTL of ${before}`,
      before !== after && after && `expires after ${after}`,
      old.Health && Object.keys(Binding ?? {}).length > 0 && "its checks are replaced",
    ].filter(Boolean);
    if (notes.length > 0) losses.set(Key, notes.join(", "));
  }
  return losses;
}

/**
 * Gives the entries the names under which they are written.
 * @param {FileEntry[]} entries
 * @param {{ from: string, into: string }} folders
 */
function moved(entries, { from, into }) {
  const [source, target] = [into && asFolder(from), into === "/" ? "" : asFolder(into)];
  return entries.flatMap((entry) => {
    if (!entry.Key.startsWith(source))
      throw new Error(`${entry.Key} is not in ${source}. Change the prefix to remove.`);
    const Key = target + entry.Key.slice(source.length);
    return Key ? [{ ...entry, Key: checked(Key) }] : []; // the top has no key of its own
  });
}

/**
 * @param {Preview} preview
 * @param {boolean} replace
 */
function targets({ entries, taken }, replace) {
  if (!entries || !taken) return nothing;
  const losses = lossesOf(replace ? entries : [], taken);
  const keys = [...new Set([...losses.keys(), ...taken.keys(), ...entries.map(({ Key }) => Key)])];
  const more = keys.length - SHOWN_KEYS;
  /** @param {string} key */
  const item = (key) => {
    const tag = taken.has(key) ? changeTag("updated", replace ? "replace" : "exists") : changeTag("created", "create");
    return html`<li>${tag} ${displayName(key)} <span class="muted">${losses.get(key)}</span></li>`;
  };
  const effect =
    replace || taken.size === 0
      ? `This creates ${count(keys.length - taken.size, "key")} and replaces ${count(taken.size, "key")}.`
      : `The import would replace ${count(taken.size, "key")}. Allow that, or choose another folder.`;
  const question = html`<label class="check">
    <input name="accept-losses" type="checkbox" />${`Replace the TTL or checks of ${count(losses.size, "key")}`}
  </label>`;
  return html`
    <ul class="import-targets" tabindex="0" aria-label="Keys to write">
      ${keys.slice(0, SHOWN_KEYS).map(item)}
      ${more > 0 ? html`<li class="muted">and ${count(more, "more key")}</li>` : nothing}
    </ul>
    <p><strong>${effect}</strong></p>
    ${losses.size > 0 ? question : nothing}
  `;
}
