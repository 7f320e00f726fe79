// The secret and the other properties of a token.
import { html } from "lit";
import { copyButton } from "../components/copy.js";
import { openDialog } from "../components/dialog.js";
import { badge, facts } from "../components/widgets.js";
import { DAY_MILLIS, dateTime } from "../core/format.js";
import { ACL_WRITE } from "./kinds.js";

/** @import { Entry } from "./kinds.js" */

/** Stands for the secret in answers to callers that may only read tokens. */
const HIDDEN = "<hidden>";

/** @param {string} secret */
const secretText = (secret) =>
  html`<div class="secret-id row"><code>${secret}</code>${copyButton("secret ID", secret)}</div>`;

/** @param {string} secret of a token that the user has just created */
export function newSecret(secret) {
  return html`<section class="notice new-secret" aria-label="Secret ID">
    <h2>The token is ready. Copy its secret ID</h2>
    ${secretText(secret)}
    <p>
      Programs send it as <code>CONSUL_HTTP_TOKEN</code> or in the header <code>X-Consul-Token</code>, and people log in
      with it. Treat it like a password.
    </p>
  </section>`;
}

/** @param {Entry} token */
export function expiry({ ExpirationTime }) {
  if (!ExpirationTime) return html`<span class="muted">never</span>`;
  const time = new Date(ExpirationTime);
  const text = dateTime(ExpirationTime);
  return time.getTime() - Date.now() < DAY_MILLIS ? badge("warning", text) : text;
}

/** @param {Entry} token */
export function tokenDetails(token) {
  const { SecretID = HIDDEN } = token;
  const reveal = () => openDialog({ title: "Secret ID", content: () => secretText(SecretID) });
  const secret =
    SecretID === HIDDEN
      ? html`<span class="muted">To see it, you need <code>${ACL_WRITE}</code></span>`
      : html`<div class="row">
          <span aria-hidden="true">••••••••••••</span>
          <button class="small" aria-label="Show the secret ID" @click=${reveal}>Show</button>
          ${copyButton("secret ID", SecretID)}
        </div>`;
  return html`<div class="card stack">
    ${facts({ "Secret ID": secret })}
    ${facts({
      "Accessor ID (a name, not for logging in)": html`<code>${token.AccessorID}</code>`,
      Scope: token.Local ? "local" : "global",
      Expires: expiry(token),
      "Auth method": token.AuthMethod,
    })}
  </div>`;
}
