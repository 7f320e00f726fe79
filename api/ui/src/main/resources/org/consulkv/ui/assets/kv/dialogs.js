// The dialogs of keys and folders.
import { html, nothing } from "lit";
import { download, openDialog } from "../components/dialog.js";
import { UndoGuard, reportsSnapshot, showSafetySnapshot } from "../components/safety-snapshot.js";
import { count } from "../core/format.js";
import { encodePath, leaveTo, link, route } from "../core/router.js";
import { CheckAdoption } from "./bindings.js";
import { exportFolder, remove, setTtl } from "./bulk.js";
import { durationField } from "./expiry.js";
import { keepsHistory } from "./history.js";
import { asFolder, baseName, checked, isAddressable, keyLink, parentOf } from "./keys.js";
import { LockedError, breakLocksField, requireUnlocked } from "./locks.js";
import { ATTRIBUTES, SeenKey } from "./seen-key.js";
import { transfer } from "./transfer.js";

/** @import { Entry } from "./bulk.js" */

/**
 * Counts keys and shows the number in the dialog, where it stays if the operation fails. Cancel stops the operation.
 * @param {import("../components/dialog.js").FormDialog} dialog
 * @param {string} verb
 */
export function progressIn(dialog, verb) {
  dialog.allowCancel();
  let done = 0;
  const summary = () => `${verb} ${count(done, "key")}`;
  /** @param {number} keys */
  const advance = (keys) => {
    done += keys;
    dialog.report(`${summary()} so far`);
  };
  return { signal: dialog.signal, advance, summary };
}

/** @param {string} folder */
export function openCreate(folder) {
  openDialog({
    title: "New key",
    action: "Continue",
    content: () => html`
      <label>Name <input name="name" autocomplete="off" required /></label>
      <p class="muted">Slashes create folders${folder && ` below ${folder}`}.</p>
    `,
    async submit(form) {
      const name = checked(folder + form.get("name"));
      leaveTo(name.endsWith("/") ? link("kv", name) : keyLink(name));
    },
  });
}

/**
 * @param {string | Entry} source a folder or a key
 * @param {"Duplicate" | "Rename"} action
 */
export function openTransfer(source, action) {
  const isFolder = typeof source === "string";
  const from = isFolder ? source : source.Key;
  const move = action === "Rename";
  const adoption = new CheckAdoption();
  const undo = new UndoGuard();
  openDialog({
    title: `${action} ${from}`,
    action,
    content: () => html`
      <label>New path <input name="to" value=${from} autocomplete="off" required /></label>
      <p class="muted">
        Existing keys are never replaced. TTLs and checks are kept, and start again.
        ${isFolder ? "All keys that you may read are written at once." : "End the path with a slash to keep the name of the key."}
      </p>
      ${adoption.field()} ${undo.field()}
    `,
    async submit(form, dialog) {
      const name = checked(String(form.get("to")));
      const to = isFolder ? asFolder(name) : name + (name.endsWith("/") ? baseName(from) : "");
      if (isFolder && (to.startsWith(from) || from.startsWith(to)))
        throw new Error("Neither folder may contain the other.");
      const how = { from, to, isFolder, move, adoption, undo };
      const { written, omitted } = await transfer(how, progressIn(dialog, "Read"));
      leaveTo(isFolder ? link("kv", to) : keyLink(to));
      const rest = omitted > 0 ? `, and left ${count(omitted, "key")} of sessions, locks or rollouts in ${from}` : "";
      return `${move ? "Renamed" : "Duplicated"} ${count(written, "key")}${rest}`;
    },
  });
}

/** @param {string | Entry} target a folder or a key */
export function openDelete(target) {
  const isFolder = typeof target === "string";
  const Key = isFolder ? target : target.Key;
  const guard = new UndoGuard();
  let isLocked = !isFolder && target.Locked;
  /** @param {import("../core/view.js").View} dialog */
  const content = (dialog) => {
    const query = { path: `kv/${encodePath(Key)}`, params: { recurse: "", count: "" }, pollMillis: 5000 };
    const keys = isFolder && isAddressable(Key) ? dialog.watch(query).data?.Count : undefined;
    const folder = `the folder with ${keys === undefined ? "all its keys" : count(keys, "key")}`;
    const history = isAddressable(Key) ? keepsHistory(dialog, Key) : undefined;
    const undo = `You can roll it back ${isFolder ? 'with "Undo deletion" in the tab Changes' : "in the tab History"}, within the limits of the history.`;
    return html`<p>This deletes ${isFolder ? folder : "the key"} in ${route.datacenter}.</p>
      <p>${history ? undo : history === false ? "It cannot be undone, because the history is off." : ""}</p>
      ${isLocked ? breakLocksField() : nothing} ${guard.field()}`;
  };
  openDialog({
    title: `Delete ${Key}`,
    action: "Delete",
    destructive: true,
    confirmation: isFolder ? Key : undefined,
    content,
    async submit(form) {
      const response = await remove(target, form.has("break-locks"), guard).catch((error) => {
        isLocked ||= error instanceof LockedError;
        throw error;
      });
      // A change of the page closes dialogs, so the report opens after it.
      const parent = link("kv", parentOf(Key));
      const isLeaving = location.hash !== parent;
      const report = () => reportsSnapshot(response) && showSafetySnapshot(response);
      if (isLeaving) addEventListener("hashchange", report, { once: true });
      else report();
      leaveTo(parent);
      return `Deleted ${Key}`;
    },
  });
}

/**
 * @param {Entry} stored
 * @param {() => unknown} refresh
 */
export function openTtl(stored, refresh) {
  const seen = new SeenKey(stored, "TTL");
  let isLocked = stored.Locked;
  const lockWarning = html`<p class="notice warning">When the key expires, a session loses its lock.</p>
    ${breakLocksField()}`;
  openDialog({
    title: `TTL of ${stored.Key}`,
    action: "Apply",
    content: () => html`
      ${durationField("Delete the key after", "ttl", { value: stored.TTL, placeholder: "Never" })}
      <p class="muted">
        For example 30s, 15m or 48h. The time starts now, and again when you save the value. Leave the field empty to
        keep the key. ${seen.entry.TTL ? `Its TTL is ${ATTRIBUTES.TTL(seen.entry)}.` : "It has no TTL."}
      </p>
      ${isLocked ? lockWarning : nothing}
    `,
    async submit(form) {
      const ttl = String(form.get("ttl"));
      try {
        const entry = await seen.reread();
        if (ttl && !form.has("break-locks")) await requireUnlocked(entry);
        await setTtl(entry, ttl);
      } catch (error) {
        isLocked ||= error instanceof LockedError;
        throw error;
      }
      await refresh();
      return ttl ? `The key expires in ${ttl}` : "The key does not expire";
    },
  });
}

/** @param {string} folder */
export function openExport(folder) {
  openDialog({
    title: `Export ${folder || "all keys"}`,
    action: "Export",
    content: () => html`<p>Downloads the keys that you may read, in the format of <code>consul kv export</code>.</p>`,
    async submit(_, dialog) {
      const progress = progressIn(dialog, "Exported");
      download(`${baseName(folder).slice(0, -1) || route.datacenter}.json`, await exportFolder(folder, progress));
      return progress.summary();
    },
  });
}
