import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { readOnlyNote, valueOf } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { encodePath, param, setParam } from "../core/router.js";
import { View } from "../core/view.js";
import { contentDiff } from "./diff.js";
import { SHOWN_VERSIONS, ageOf, authorOf, changeTag, loadedHistory, timeOf } from "./history.js";
import { parseWithFlags } from "./keys.js";
import { openRollback } from "./rollback.js";

/** @import { Version } from "./history.js" */

/** The versions of a key, and the difference between the two that the parameters `version` and `base` name. */
class KeyHistory extends View {
  key = "";
  /** Large values take too long to compare for each rendering. @type {{ id: string, shown: unknown } | undefined} */
  #compared;

  render() {
    const versions = this.watch({
      path: `kv-history/${encodePath(this.key)}`,
      params: { limit: SHOWN_VERSIONS },
      needs: rule("key", this.key, "read"),
      parse: parseWithFlags,
      pauseMillis: 500,
    });
    return loadedHistory(versions, (all) => this.#show(all), "Each write of this key will add a version here.");
  }

  /** @param {Version[]} all the newest first */
  #show(all) {
    /** @param {string} name */
    const named = (name) => all.find(({ Index }) => String(Index) === param(name));
    const version = named("version") ?? all[0];
    const previous = all.at(all.indexOf(version) + 1);
    const base = named("base") ?? previous;
    const isGone = ["version", "base"].some((name) => param(name) && !named(name));
    const isCut = all.length === SHOWN_VERSIONS;
    return html`
      ${isGone ? html`<p class="notice warning">The version in the address is no longer in this list.</p>` : nothing}
      <div class="history">
        <section class="card flush versions" aria-label="Versions">
          <ol>
            ${repeat(
              all,
              ({ Index }) => Index,
              (each) => item(each, each === version, each === all[0]),
            )}
          </ol>
          ${isCut ? html`<p class="muted">For older versions, run <code>consul kv history</code>.</p>` : nothing}
        </section>
        <section class="card stack" aria-label="Selected version">
          <div class="row">
            <div class="grow">
              <h2>${timeOf(version)}</h2>
              <p class="muted parts"><span>Index ${version.Index}</span>${authorOf(version)}</p>
            </div>
            ${version === all[0] ? this.#rollback(previous, "Undo this change") : this.#rollback(version, "Roll back to this version")}
          </div>
          ${version.Message ? html`<p>${version.Message}</p>` : nothing}
          ${all.length > 1 ? baseChoice(all, version, base) : nothing} ${this.#difference(version, base)}
        </section>
      </div>
    `;
  }

  /**
   * @param {Version} version
   * @param {Version | undefined} base
   */
  #difference(version, base) {
    const id = `${version.Index} ${base?.Index}`;
    if (this.#compared?.id !== id) this.#compared = { id, shown: difference(version, base) };
    return this.#compared.shown;
  }

  /**
   * @param {Version | undefined} target
   * @param {string} label
   */
  #rollback(target, label) {
    const writable = this.mayWrite("key", this.key);
    if (writable === undefined) return nothing;
    if (!writable) return readOnlyNote(rule("key", this.key, "write"));
    if (!target) return nothing;
    const description = `To the version with index ${target.Index}${target.Time ? `, of ${timeOf(target)}` : ""}.`;
    const open = () => openRollback({ key: this.key }, { index: target.Index, description });
    return html`<button class="primary" @click=${open}>${label}</button>`;
  }
}
customElements.define("key-history", KeyHistory);

/** @param {Version} version */
const isCreation = ({ KV, Index }) => KV?.CreateIndex === Index;

/**
 * @param {Version} version
 * @param {boolean} isSelected
 * @param {boolean} isCurrent
 */
function item(version, isSelected, isCurrent) {
  const select = () => {
    setParam("base", "");
    setParam("version", isCurrent ? "" : String(version.Index));
  };
  return html`<li>
    <button aria-current=${isSelected} @click=${select}>
      <span class="row">
        <strong class="grow">${ageOf(version)}</strong>
        ${version.KV ? nothing : changeTag("deleted")} ${isCreation(version) ? changeTag("created") : nothing}
        ${isCurrent && version.KV ? html`<span class="tag">current</span>` : nothing}
      </span>
      <span class="muted parts"><span>Index ${version.Index}</span>${authorOf(version, { linked: false })}</span>
      ${version.Message ? html`<span>${version.Message}</span>` : nothing}
    </button>
  </li>`;
}

/**
 * @param {Version[]} all
 * @param {Version} version
 * @param {Version | undefined} base
 */
function baseChoice(all, version, base) {
  /** @param {Version} each */
  const option = (each) =>
    html`<option value=${each.Index} .selected=${each === base}>
      ${timeOf(each)} · index ${each.Index}${each === all[0] ? " (current)" : ""}
    </option>`;
  /** @param {Event} event */
  const onChange = (event) => setParam("base", valueOf(event));
  return html`<div class="row">
    <label class="muted" for="base-version">Compared with</label>
    <select id="base-version" @change=${onChange}>
      ${version === all.at(-1) ? html`<option value="" .selected=${!base}>nothing</option>` : nothing}
      ${repeat(
        all.filter((each) => each !== version),
        ({ Index }) => `${version.Index} ${Index}`,
        option,
      )}
    </select>
    ${base && base.Index > version.Index ? html`<span class="muted">Shows what has changed since.</span>` : nothing}
  </div>`;
}

/**
 * Always reads from the older version to the newer one.
 * @param {Version} version
 * @param {Version | undefined} base
 */
function difference(version, base) {
  if (!base) return contentDiff(isCreation(version) ? null : version.KV, version.KV);
  return base.Index < version.Index ? contentDiff(base.KV, version.KV) : contentDiff(version.KV, base.KV);
}
