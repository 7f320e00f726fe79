import { html, nothing } from "lit";
import { activityButton } from "../activity/log.js";
import "../components/code-editor.js";
import { download, toast } from "../components/dialog.js";
import { detectLanguage, syntaxError, syntaxFindings } from "../components/syntax.js";
import { tabs } from "../components/tabs.js";
import {
  badge,
  empty,
  facts,
  heading,
  keyBadge,
  loaded,
  problem,
  readOnlyNote,
  valueOf,
} from "../components/widgets.js";
import { rule } from "../core/api.js";
import { Debounced } from "../core/debounced.js";
import { bytes, shortDuration } from "../core/format.js";
import { encodePath, link, route } from "../core/router.js";
import { View } from "../core/view.js";
import { shortened } from "../health/checks.js";
import { CheckAdoption, bindingOf, healthRequest } from "./bindings.js";
import { currentEntry } from "./bulk.js";
import { openDelete, openTransfer, openTtl } from "./dialogs.js";
import { diff } from "./diff.js";
import { countdown, followRenewals, withExpiry } from "./expiry.js";
import { ageOf } from "./history.js";
import "./key-health.js";
import "./key-history.js";
import "./key-lock.js";
import { baseName, breadcrumbs, decodeBase64, displayName, parseWithFlags } from "./keys.js";
import { LineEnds, lineEndsOf } from "./line-ends.js";
import { requireUnlocked } from "./locks.js";
import { compareAndSet, openSave } from "./save.js";

/** @import { Language } from "../components/syntax.js" */
/** @typedef {ReturnType<typeof parseEntry>} Stored */
/** @typedef {{ Flags: string, TTL?: string, Health?: import("./bindings.js").Health }} Attributes */

/**
 * @typedef {object} Draft
 * @property {string} text
 * @property {string | null} base the stored text that it started from: null if the key did not exist
 * @property {string} [message]
 */

const LANGUAGES = { text: "Plain text", json: "JSON", yaml: "YAML", hcl: "HCL" };

/** Shows and edits one value. It follows the stored value until the user types; later changes are a conflict. */
export default class KeyPage extends View {
  #key = this.path.replace(/\/edit$/, "");
  #apiPath = `kv/${encodePath(this.#key)}`;
  #isKey = this.path.endsWith("/edit");
  #syntax = new Debounced(syntaxError);
  #lineEnds = new LineEnds();

  /** @type {Draft | undefined} */
  #draft;
  /** @type {Language | undefined} */
  #chosenLanguage;
  /** The TTL that the user has typed for a missing key. @type {string | undefined} */
  #typedTtl;
  /** What the key had when it was last seen. It keeps that if it vanishes during an edit. @type {Attributes | undefined} */
  #lastSeen;
  /** @type {import("../core/live.js").Live<Stored> | undefined} */
  #live;

  get #newTtl() {
    return this.#typedTtl ?? shortDuration(this.#lastSeen?.TTL ?? "");
  }

  /** False while the key is loading, or the token cannot read it. */
  get #isKnown() {
    return this.#live?.data !== undefined;
  }

  get #storedText() {
    return this.#live?.data?.text ?? null;
  }

  get #text() {
    return this.#draft?.text ?? this.#storedText ?? "";
  }

  get #language() {
    return this.#chosenLanguage ?? detectLanguage(this.#key, this.#storedText || this.#text);
  }

  get #hasConflict() {
    return this.#isKnown && this.#draft !== undefined && this.#draft.base !== this.#storedText;
  }

  get #differs() {
    return this.#text !== this.#storedText || this.#lineEnds.areConverted;
  }

  get #canSave() {
    return this.#isKnown && !this.#hasConflict && this.#differs;
  }

  isDirty() {
    return this.#draft !== undefined;
  }

  willUpdate() {
    this.#live = this.watch({
      path: this.#apiPath,
      params: { details: "" },
      needs: rule("key", this.#key, "read"),
      parse: parseEntry,
    });
    if (this.#live.data) this.#lineEnds.stored = this.#live.data.lineEnds;
    if (!this.#differs) this.#draft = undefined;
    if (!this.#live.data) return;
    if (!this.#draft) this.#typedTtl = undefined;
    followRenewals(this.#live, [this.#live.data]);
    const { Flags, TTL, Health } = this.#live.data;
    // Only this query has the definitions, and it may be the first to notice a deletion.
    const checks = Health && (this.watch(healthRequest(this.#key)).data?.[0] ?? this.#lastSeen?.Health ?? Health);
    this.#lastSeen = { Flags, TTL, Health: checks };
  }

  /** An address without "/edit" means the folder if there is no such key. Returns true until that is decided. */
  #mayBeFolder() {
    if (this.#isKey || this.#live?.data === undefined) return false;
    if (this.#live.data === null) {
      const prefix = `${this.#key}/`;
      const { data, error } = this.watch({ path: "internal/ui/folder", params: { prefix }, pauseMillis: 1000 });
      if (data?.Exists && route.path === this.path)
        location.replace(link("kv", prefix) + (route.params.size > 0 ? `?${route.params}` : ""));
      if (data ? data.Exists : !error) return true;
    }
    this.#isKey = true;
    return false;
  }

  render() {
    if (this.#mayBeFolder()) return html`<p class="loading" role="status">Loading…</p>`;
    const stored = this.#live?.data;
    const writable = this.mayWrite("key", this.#key);
    const title = heading(displayName(baseName(this.#key)), {
      above: breadcrumbs(this.#key),
      below: stored === null ? this.#absence() : stored && summary(stored),
      actions: [activityButton("key", this.#key), stored && this.#actions(stored, writable)],
    });
    const absence = this.#live && stored === undefined ? loaded(this.#live, () => nothing) : nothing;
    if (stored === undefined && !this.#draft) return [title, absence];
    return [
      title,
      absence,
      tabs([
        { id: "value", title: "Value", show: () => this.#value(stored, writable) },
        { id: "history", title: "History", show: () => html`<key-history .key=${this.#key}></key-history>` },
        ...(stored
          ? [
              {
                id: "health",
                title: "Health",
                show: () =>
                  html`<key-health class="stack" .key=${this.#key} .index=${stored.ModifyIndex}></key-health>`,
              },
            ]
          : []),
      ]),
    ];
  }

  /** Says when a missing key was deleted, if its history has that. */
  #absence() {
    /** @type {import("./history.js").Version | undefined} */
    const last = this.watch({ path: `kv-history/${encodePath(this.#key)}`, params: { limit: 1 }, pollMillis: 60_000 })
      .data?.[0];
    if (!last?.Time || last.KV) return "This key does not exist. Saving creates it.";
    return html`This key does not exist: it was deleted ${ageOf(last)}. Saving creates it, or
      <a href="#/${route.id}?tab=history">restore a version</a>.`;
  }

  /**
   * @param {Stored | null | undefined} stored
   * @param {boolean | undefined} writable
   */
  #value(stored, writable) {
    const isBinary = stored?.isBinary && !this.#draft;
    return html`
      ${stored?.Session ? html`<key-lock .session=${stored.Session}></key-lock>` : nothing}
      ${this.#hasConflict && !this.busy ? this.#conflict() : nothing} ${problem(this.failure)}
      ${isBinary ? empty("This value is binary and cannot be edited here") : this.#editor(writable)}
      ${this.#draft ? this.#lineEnds.warning() : nothing} ${stored ? details(stored) : nothing}
    `;
  }

  /**
   * @param {Stored} stored
   * @param {boolean | undefined} writable
   */
  #actions(stored, writable) {
    const changes = html`
      <button @click=${() => openTtl(stored, () => this.#live?.refresh())}>
        ${stored.TTL ? "Change TTL" : "Set TTL"}
      </button>
      <button ?disabled=${this.isDirty()} @click=${() => openTransfer(stored, "Duplicate")}>Duplicate</button>
      <button ?disabled=${this.isDirty()} @click=${() => openTransfer(stored, "Rename")}>Rename</button>
      <button @click=${() => openDelete(stored)}>Delete</button>
    `;
    return html`
      <button @click=${() => download(baseName(this.#key), [stored.content])}>Download</button>
      ${writable ? changes : nothing}
    `;
  }

  #conflict() {
    return html`<div class="notice warning" role="alert">
      <strong>Someone else ${this.#storedText === null ? "deleted" : "changed"} this key while you were editing</strong>
      <p>Your text is still in the editor and is not saved. These are their changes:</p>
      ${diff(this.#draft?.base ?? null, this.#storedText)}
      <div class="row">
        <button @click=${this.#discard}>Use their version</button>
        <button @click=${this.#save}>Overwrite with mine</button>
      </div>
    </div>`;
  }

  /** @param {boolean | undefined} writable */
  #editor(writable) {
    const options = Object.entries(LANGUAGES).map(
      ([id, name]) => html`<option value=${id} .selected=${id === this.#language}>${name}</option>`,
    );
    const onTtl = (/** @type {Event} */ event) => (this.#typedTtl = valueOf(event).trim());
    const ttl = html`<label class="new-ttl">
      TTL <input placeholder="None, or 30s, 15m, 24h" autocomplete="off" .value=${this.#newTtl} @input=${onTtl} />
    </label>`;
    const buttons = html`
      ${this.#live?.data === null || this.#typedTtl ? ttl : nothing}
      <button ?disabled=${!this.isDirty()} @click=${this.#discard}>Discard</button>
      <button class="primary" ?disabled=${!this.#canSave} @click=${this.#save}>Save</button>
    `;
    return html`
      <code-editor
        label="Value"
        .value=${this.#text}
        .language=${this.#language}
        .findings=${this.#text ? syntaxFindings(this.#syntax.of(this.#text, this.#language)) : []}
        ?readonly=${!writable}
        @beforeinput=${(/** @type {InputEvent} */ event) => this.#lineEnds.noticeInput(event)}
        @input=${this.#onInput}
        @keydown=${this.#onKeyDown}
      ></code-editor>
      <div class="row">
        <select aria-label="Language" @change=${this.#onLanguage}>
          ${options}
        </select>
        ${this.#lineEnds.field(this.isDirty(), writable, () => this.#edit(this.#text))}
        <span class="grow" role="status">${this.#validity()}</span>
        ${writable === false ? readOnlyNote(rule("key", this.#key, "write")) : buttons}
      </div>
    `;
  }

  #validity() {
    const language = this.#language;
    const error = this.#syntax.of(this.#text, language);
    if (error === undefined || !this.#text || (language !== "json" && language !== "yaml")) return nothing;
    const name = LANGUAGES[language];
    return error ? badge("critical", `Invalid ${name}: ${error}`) : badge("passing", `Valid ${name}`);
  }

  /** @param {Event} event */
  #onInput(event) {
    this.#edit(valueOf(event));
  }

  /** @param {string} text */
  #edit(text) {
    this.#draft = { base: this.#storedText, ...this.#draft, text };
    this.requestUpdate();
  }

  /** @param {Event} event */
  #onLanguage(event) {
    this.#chosenLanguage = /** @type {Language} */ (valueOf(event));
    this.requestUpdate();
  }

  /** @param {KeyboardEvent} event */
  #onKeyDown(event) {
    if (event.key === "s" && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      if (this.#canSave) void this.#save();
    }
  }

  #discard() {
    this.#draft = undefined;
    this.#typedTtl = undefined;
    this.#lineEnds.reset();
    this.failure = undefined;
    this.requestUpdate();
  }

  async #save() {
    const [text, seen] = [this.#text, this.#live?.data];
    const hasVanished = seen === null && typeof this.#draft?.base === "string";
    const former = hasVanished ? this.#lastSeen : undefined;
    const error = await syntaxError(text, this.#language);
    const change = {
      key: this.#key,
      before: seen?.text ?? null,
      after: text,
      lineEnds: this.#lineEnds.areNotable(text) ? this.#lineEnds.name : undefined,
      language: LANGUAGES[this.#language],
      error,
    };
    const adoption = new CheckAdoption();
    openSave(change, this.#draft ?? {}, adoption, async (message) => {
      const checks = bindingOf({ Key: this.#key, Health: former?.Health });
      if (former?.Health?.Checks.some(({ Role, Definition }) => Role === "own" && !Definition))
        throw new Error("The key vanished before its check was read. Copy your text, and restore the key in History.");
      const binding = checks && (await adoption.writable(this.#key, checks));
      await this.act(() => this.#compareAndSet(text, seen, { ...(seen ?? former), binding }, message));
    });
  }

  /**
   * @param {string} text
   * @param {Stored | null | undefined} seen the version that the user agreed to replace
   * @param {Partial<Attributes> & { binding?: import("./bindings.js").Binding }} kept
   * @param {string} message
   */
  async #compareAndSet(text, seen, { Flags, binding }, message) {
    if (seen && this.#typedTtl) await requireUnlocked(seen);
    const change = {
      key: this.#key,
      value: this.#lineEnds.applyTo(text),
      flags: Flags,
      binding,
      ttl: seen && !this.#typedTtl ? (await currentEntry(this.#key))?.TTL : this.#newTtl || undefined,
      modifyIndex: seen?.ModifyIndex ?? 0,
    };
    const saved = await compareAndSet(change, message).finally(() => this.#live?.refresh());
    if (!saved) throw new Error("Not saved: the key was changed meanwhile.");
    if (this.#draft) this.#draft = { text: this.#draft.text, base: text }; // the user may have typed on
    this.#typedTtl = undefined;
    this.#lineEnds.reset();
    toast("Saved");
  }
}
customElements.define("key-page", KeyPage);

/**
 * The health of the key with the cause of a failure, and its expiry, if it has any.
 * @param {Stored} stored
 */
function summary(stored) {
  const { Health, TTL } = stored;
  if (!Health && !TTL) return undefined;
  const cause = Health?.Checks.find(({ Status }) => Status !== "passing" && Status === Health.Status)?.Output.trim();
  return html`<span class="key-summary">
    ${Health ? html`<a href="#/${route.id}?tab=health">${keyBadge(Health)}</a>` : nothing}
    ${TTL ? html`<span>Expires in <strong>${countdown(stored)}</strong> · TTL ${shortDuration(TTL)}</span>` : nothing}
    ${cause ? html`<code>${shortened(cause)}</code>` : nothing}
  </span>`;
}

/** @param {Stored} stored */
function details({ content, Flags, Fence, CreateIndex, ModifyIndex }) {
  return facts({
    Size: bytes(content.length),
    Flags,
    "Fencing number": Fence,
    "Created at index": CreateIndex,
    "Modified at index": ModifyIndex,
  });
}

/** @param {string} response of GET /v1/kv/:key */
function parseEntry(response) {
  /** @type {import("./bulk.js").Entry & { Session?: string, Fence?: number, CreateIndex: number }} */
  const entry = parseWithFlags(response)[0];
  const content = decodeBase64(entry.Value ?? "");
  const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(content);
  return {
    ...withExpiry(entry),
    Locked: Boolean(entry.Session),
    content,
    text: text.replace(/\r\n?/g, "\n"), // as text areas do
    lineEnds: lineEndsOf(text),
    isBinary: /[\0\ufffd]/.test(text),
  };
}
