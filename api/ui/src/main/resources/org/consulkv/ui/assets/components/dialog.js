// Modal forms, confirmations of success, and downloads.
import { html, nothing } from "lit";
import { ApiError } from "../core/api.js";
import { changes } from "../core/state.js";
import { View } from "../core/view.js";
import { problem } from "./widgets.js";

const TOAST_MILLIS = 6000;

/**
 * @typedef {object} DialogOptions
 * @property {string} title
 * @property {(dialog: FormDialog) => unknown} content
 * @property {string} [action] the label of the button that submits
 * @property {string} [pending] is shown while the action runs
 * @property {boolean} [destructive]
 * @property {boolean} [isLogin] other dialogs offer a login if the token has ceased to exist
 * @property {(dialog: FormDialog) => boolean} [isRefused] disables the action; the content must say why
 * @property {string} [confirmation] text that the user must type
 * @property {(form: FormData, dialog: FormDialog) => Promise<string | void>} [submit] returns the message of success
 */

export class FormDialog extends View {
  #options;
  #progress = "";
  #isStoppable = false;
  #closed = new AbortController();

  /** Aborted when the dialog closes. Long actions stop then. */
  signal = this.#closed.signal;

  /** @param {DialogOptions} options */
  constructor(options) {
    super();
    this.#options = options;
    this.dataset.title = options.title;
  }

  firstUpdated() {
    this.querySelector("dialog")?.showModal();
    // The action belongs to the page, and above all to the datacenter, that it was opened on.
    addEventListener("hashchange", () => this.#close(), { signal: this.signal });
  }

  /** Offers Cancel while the action runs. Only an action that obeys the signal may: a request cannot be taken back. */
  allowCancel() {
    this.#isStoppable = true;
    this.requestUpdate();
  }

  /** @param {string} text */
  report(text) {
    this.#progress = text;
    this.requestUpdate();
  }

  render() {
    const { title, content, action, destructive, confirmation, pending = "Working…" } = this.#options;
    const mustWait = this.busy && !this.#isStoppable;
    const confirmationField = html`<label>
      <span>Type <code>${confirmation}</code> to confirm</span>
      <input name="confirmation" autocomplete="off" required />
    </label>`;
    const submit = html`<button
      class=${destructive ? "danger" : "primary"}
      ?disabled=${this.busy || this.#options.isRefused?.(this)}
    >
      ${action}
    </button>`;
    const lacksToken = this.failure instanceof ApiError && this.failure.isUnknownToken && !this.#options.isLogin;
    const logIn = html`<button type="button" @click=${() => changes.dispatchEvent(new Event("login"))}>
      Log in again
    </button>`;
    const close = html`<button type="button" @click=${this.#close}>${action ? "Cancel" : "Close"}</button>`;
    return html`<dialog aria-label=${title} closedby=${mustWait ? "none" : "closerequest"} @close=${this.#close}>
      <form class="stack" @submit=${this.#submit}>
        <h2>${title}</h2>
        ${content(this)} ${confirmation ? confirmationField : nothing} ${problem(this.failure)}
        <div class="row">
          <span class="grow muted" role="status">${mustWait ? pending : this.#progress}</span>
          ${lacksToken ? logIn : nothing} ${mustWait ? nothing : close} ${action ? submit : nothing}
        </div>
      </form>
    </dialog>`;
  }

  /** @param {SubmitEvent} event */
  async #submit(event) {
    event.preventDefault();
    const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
    const { confirmation, submit, title } = this.#options;
    await this.act(async () => {
      this.#isStoppable = false;
      if (confirmation && form.get("confirmation") !== confirmation)
        throw new Error("The confirmation does not match.");
      const message = await submit?.(form, this);
      this.#close();
      if (message) toast(message);
    });
    if (this.failure && this.signal.aborted) toast(`${title}: not finished. ${this.#progress}`);
  }

  #close() {
    this.#closed.abort();
    this.querySelector("dialog")?.close();
    this.remove();
  }
}
customElements.define("form-dialog", FormDialog);

/**
 * Does nothing if the dialog is open already, as after a double click.
 * @param {DialogOptions} options
 */
export function openDialog(options) {
  const isOpen = document.querySelector(`form-dialog[data-title="${CSS.escape(options.title)}"]`);
  if (!isOpen) document.body.append(new FormDialog(options));
}

/**
 * Makes a double click, or an Enter that is held, act once. Its rest would submit a form again, or hit a button of the
 * dialog that has just opened, or of the page behind the one that has just closed.
 */
export function ignoreRepeatedGestures() {
  let beganInDialog = false;
  /** @param {MouseEvent} event */
  const onClick = (event) => {
    const target = /** @type {Element} */ (event.target);
    const isInDialog = target.closest("dialog") !== null;
    const button = target.closest("button");
    if (event.detail <= 1) {
      beganInDialog = isInDialog;
    } else if (isInDialog !== beganInDialog || (button?.form && button.type === "submit")) {
      event.preventDefault();
      event.stopPropagation();
    }
  };
  /** @param {KeyboardEvent} event */
  const onKeyDown = (event) => {
    if (event.key === "Enter" && event.repeat && !(event.target instanceof HTMLTextAreaElement)) event.preventDefault();
  };
  addEventListener("click", onClick, { capture: true });
  addEventListener("keydown", onKeyDown, { capture: true });
}

/** @param {string} message */
export function toast(message) {
  const element = Object.assign(document.createElement("p"), { textContent: message });
  document.querySelector(".toasts")?.replaceChildren(element);
  setTimeout(() => element.remove(), TOAST_MILLIS);
}

/**
 * @param {string} name of the file
 * @param {BlobPart[]} parts
 */
export function download(name, parts) {
  const href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
