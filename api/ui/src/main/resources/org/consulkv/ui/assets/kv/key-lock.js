import { html, nothing } from "lit";
import { openDialog } from "../components/dialog.js";
import { icon } from "../components/icons.js";
import { facts, readOnlyNote } from "../components/widgets.js";
import { rule, write } from "../core/api.js";
import { link } from "../core/router.js";
import { View } from "../core/view.js";

/** @typedef {{ ID: string, Name: string, Node: string, TTL: string, Behavior: string, LockDelay: number }} Session */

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
        Node: session && html`<a href=${link("nodes", session.Node)}>${session.Node}</a>`,
        "TTL of the session": session?.TTL,
        "When it ends": session && `The key is ${effectOf(session)}`,
        Session: html`<code>${this.session}</code>`,
      })}
      ${isHidden ? html`<p class="muted">To see the holder, you need <code>session:read</code> on its node.</p>` : nothing}
    </section>`;
  }

  /** @param {Session} session */
  #action(session) {
    const writable = this.mayWrite("session", session.Node);
    if (writable) return html`<button @click=${() => openEnd(session)}>End session</button>`;
    return writable === false ? readOnlyNote(rule("session", session.Node, "write")) : nothing;
  }
}
customElements.define("key-lock", KeyLock);

/** @param {Session} session */
const effectOf = ({ Behavior }) => (Behavior === "delete" ? "deleted" : "released");

/** @param {Session} session */
function openEnd(session) {
  const { ID, Name, Node, LockDelay } = session;
  openDialog({
    title: `End the session ${Name || ID}`,
    action: "End session",
    destructive: true,
    content: () => html`
      <p>
        <strong>All keys that this session has locked are ${effectOf(session)}.</strong>
        ${LockDelay > 0 ? `Nobody can lock them for ${LockDelay / 1e9} s.` : nothing}
      </p>
      <p>This does not stop the program that holds the lock. It may continue until it notices the loss.</p>
    `,
    async submit() {
      await write({ path: `session/destroy/${ID}`, needs: rule("session", Node, "write") });
      return "Ended the session";
    },
  });
}
