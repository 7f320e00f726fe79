// The dialog that previews a rollback, and applies exactly what it shows.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { openDialog } from "../components/dialog.js";
import { UndoGuard, reportsSnapshot, showSafetySnapshot } from "../components/safety-snapshot.js";
import { problem, valueOf } from "../components/widgets.js";
import { ApiError, rule, send } from "../core/api.js";
import { count, shortDuration } from "../core/format.js";
import { encodePath } from "../core/router.js";
import { notify } from "../core/state.js";
import { contentDiff } from "./diff.js";
import { Disclosures, changeTag } from "./history.js";
import { displayName, parseWithFlags } from "./keys.js";
import { breakLocksField } from "./locks.js";

/**
 * @typedef {object} Step
 * @property {string} Key
 * @property {import("./history.js").Change} Change
 * @property {string | null} OldValue
 * @property {string | null} Value
 * @property {string} OldFlags
 * @property {string} Flags
 * @property {string} [OldTTL]
 * @property {string} [TTL]
 * @property {boolean} [Locked]
 * @property {boolean} [RestoresChecks]
 * @property {boolean} [ValuesOmitted]
 */
/** @typedef {{ At: number, Index: number, Written: number, Deleted: number, Skipped?: number }} Counts */
/** @typedef {Counts & { EndedLock?: string, Changes: Step[] }} Preview */

const VERBS = { created: "restore", updated: "change", deleted: "delete" };

/**
 * @param {{ key: string } | { folder: string }} scope
 * @param {{ index: number, description: string } | { time: Date }} target the user can change a time
 */
export function openRollback(scope, target) {
  const isFolder = "folder" in scope;
  const name = isFolder ? scope.folder : scope.key;
  const path = `kv-rollback/${encodePath(name)}`;
  const recurse = isFolder ? "" : undefined;
  /** @param {string} access */
  const needs = (access) => rule(isFolder ? "key_prefix" : "key", name, access);
  let at = "time" in target ? target.time.toISOString() : target.index;
  /** The latest request; the answer to an earlier one is not shown. @type {{ preview?: Preview, error?: unknown }} */
  let shown = {};
  const disclosures = new Disclosures();
  const undo = new UndoGuard();

  async function load() {
    /** @type {typeof shown} */
    const request = (shown = {});
    notify();
    try {
      const response = await send({ path, params: { at, recurse }, needs: needs("read") });
      request.preview = parseWithFlags(await response.text());
    } catch (error) {
      request.error = error;
    }
    notify();
  }

  /** @param {Event} event */
  function onTime(event) {
    at = new Date(valueOf(event)).toJSON() ?? "";
    if (at) return load();
    shown = { error: "Enter a date and a time." };
    notify();
  }

  void load();
  openDialog({
    title: `Roll back ${displayName(name) || "all keys"}`,
    destructive: true,
    get action() {
      return shown.preview?.Changes.length ? "Roll back" : undefined;
    },
    content: () =>
      html`<div class="rollback stack">
        ${"time" in target ? timeField(target.time, onTime) : html`<p>${target.description}</p>`}
        ${shown.preview ? steps(shown.preview, isFolder ? name : "", disclosures) : nothing} ${problem(shown.error)}
        ${skippedNote(shown.preview?.Skipped)} ${undo.field()}
        ${shown.preview || shown.error ? nothing : html`<p class="loading" role="status">Loading…</p>`}
      </div>`,
    async submit(form) {
      const { preview } = shown;
      if (!preview?.Changes.length) throw new Error("There is nothing to roll back.");
      try {
        const asked = { all: name ? undefined : "", "break-locks": form.has("break-locks") ? "" : undefined };
        const params = { at: preview.At, cas: preview.Index, recurse, ...asked };
        // Without `needs`, a denial shows the server's reason, which may be a probe of a deleted key.
        const response = await undo.send({ path, params });
        const { Written, Deleted } = await response.json();
        if (reportsSnapshot(response)) showSafetySnapshot(response);
        return `Rolled back ${count(Written + Deleted, "key")}`;
      } catch (error) {
        if (!(error instanceof ApiError && error.status === 409)) throw error;
        if (error.kind === "locked" || error.kind === "no-undo") throw error;
        await load();
        throw new Error("Nothing was rolled back, because a key was changed meanwhile. Check the new preview.");
      }
    },
  });
}

/**
 * @param {Date} time
 * @param {(event: Event) => void} onChange
 */
function timeField(time, onChange) {
  const local = new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
  /** Enter ends the input. It must not apply a preview that has just arrived. @param {KeyboardEvent} event */
  const onKeyDown = (event) => event.key === "Enter" && event.preventDefault();
  return html`<label>
    To the state at (your local time)
    <input type="datetime-local" step="1" value=${local} @input=${onChange} @keydown=${onKeyDown} />
  </label>`;
}

/**
 * @param {Preview} preview
 * @param {string} folder
 * @param {Disclosures} disclosures
 */
function steps({ At, Index, Written, Deleted, Skipped, EndedLock, Changes }, folder, disclosures) {
  if (Changes.length === 0 && Skipped) return nothing;
  if (Changes.length === 0)
    return html`<p class="notice">Nothing to roll back: values and flags are as they were then.</p>`;
  /** @param {Step} step */
  const idOf = ({ Key }) => `${At} ${Index} ${Key}`;
  /** @type {(step: Step) => unknown} */
  const item = (step) => {
    const summary = html`${changeTag(step.Change, VERBS[step.Change])}
    ${displayName(step.Key.slice(folder.length) || step.Key)}
    ${sideEffects(step).map((text) => html`<span class="muted">· ${text} </span>`)}`;
    return html`<li>${disclosures.line(idOf(step), summary, () => difference(step), Changes.length === 1)}</li>`;
  };
  const more = Written + Deleted - Changes.length;
  const effects = [Written && `writes ${count(Written, "key")}`, Deleted && `deletes ${count(Deleted, "key")}`];
  return html`
    <ul>
      ${repeat(Changes, idOf, item)} ${more > 0 ? html`<li class="muted">and ${count(more, "more key")}</li>` : nothing}
    </ul>
    ${EndedLock ? lockWarning(EndedLock) : nothing}
    <p>
      <strong>This ${effects.filter(Boolean).join(" and ")}.</strong>
      <span class="muted">It is one atomic change.</span>
    </p>
  `;
}

/** @param {number | undefined} skipped */
const skippedNote = (skipped) =>
  skipped ? html`<p class="notice">This skips ${count(skipped, "key")} of sessions with Behavior=delete.</p>` : nothing;

/** @param {string} key */
const lockWarning = (key) =>
  html`<p class="notice warning">A session would lose its lock on ${displayName(key)}.</p>
    ${breakLocksField()}`;

/** @param {Step} step */
function sideEffects({ Change, OldTTL, TTL, Locked, RestoresChecks }) {
  return [
    Locked && "locked",
    TTL && `expires after ${shortDuration(TTL)}`,
    OldTTL && !TTL && Change === "updated" && `loses its TTL of ${shortDuration(OldTTL)}`,
    RestoresChecks && "gets its checks back",
  ].filter(Boolean);
}

/** @param {Step} step */
function difference({ Change, OldValue, OldFlags, Value, Flags, ValuesOmitted }) {
  if (ValuesOmitted)
    return html`<p class="muted">The values are too large for this preview. See the history of the key.</p>`;
  return contentDiff(
    Change === "created" ? null : { Value: OldValue, Flags: OldFlags },
    Change === "deleted" ? null : { Value, Flags },
  );
}
