import { html, nothing } from "lit";
import { icon } from "../components/icons.js";
import { facts, readOnlyNote } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { View } from "../core/view.js";
import { nodeLink } from "../health/agentless.js";
import { effectOnKeys, openEndSession } from "../health/sessions.js";

/** @import { Session } from "../health/sessions.js" */

/** The session that holds the lock of a key. */
class KeyLock extends View {
  static properties = { session: {} };

  constructor() {
    super();
    /** Its ID. */
    this.session = "";
  }

  render() {
    const { data, error } = this.watch({ path: `session/info/${this.session}` });
    /** @type {Session | undefined} */
    const session = data?.[0];
    const isHidden = !session && (data !== undefined || error?.isDenied);
    return html`<section class="notice" aria-label="Lock">
      <div class="row">
        <strong class="grow">${icon("lock")} Locked by ${session?.Name || "a session"}</strong>
        ${session ? this.#action(session) : nothing}
      </div>
      ${facts({
        Node: session && nodeLink(session.Node),
        "Session TTL": session?.TTL,
        "When it ends": session && `The key is ${effectOnKeys(session)}`,
        Session: html`<code>${this.session}</code>`,
      })}
      ${isHidden ? html`<p class="muted">To see the holder, you need <code>session:read</code> on its node.</p>` : nothing}
    </section>`;
  }

  /** @param {Session} session */
  #action(session) {
    const writable = this.mayWrite("session", session.Node);
    if (writable) return html`<button @click=${() => openEndSession(session)}>End session</button>`;
    return writable === false ? readOnlyNote(rule("session", session.Node, "write")) : nothing;
  }
}
customElements.define("key-lock", KeyLock);
