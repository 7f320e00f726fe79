// Login with a token or with OpenID Connect. Tokens are checked in the agent's own datacenter.
import { html } from "lit";
import { openDialog } from "../components/dialog.js";
import { problem } from "../components/widgets.js";
import { fetchJson, send } from "../core/api.js";
import { setToken, storageKey } from "../core/state.js";

/** The same as in Consul, so that existing redirect URIs stay valid. */
export const CALLBACK_PATH = "oidc/callback";

const LOCAL = { dc: undefined };
const PENDING_LOGIN = storageKey("oidc");

/** A stale read, so that users can log in while there is no leader. */
export const OWN_TOKEN = { path: "acl/token/self", params: { ...LOCAL, stale: "" } };

/**
 * What must survive the visit to the identity provider.
 * @typedef {{ method: string, nonce: string, keep: boolean, returnTo: string, response?: string }} PendingLogin
 */

export function openLogin() {
  openDialog({
    title: "Log in",
    action: "Log in",
    content: (dialog) => html`
      <label>Secret ID of your token <input name="secret" type="password" autocomplete="off" required /></label>
      <label class="check"><input name="keep" type="checkbox" />Stay logged in until this tab is closed</label>
      ${oidcButtons(dialog)}
    `,
    async submit(form) {
      const token = String(form.get("secret")).trim();
      await send({ ...OWN_TOKEN, token });
      setToken(token, form.has("keep"));
    },
  });
}

/** @param {boolean} revoke whether a login created the token, so that it is deleted now */
export async function logOut(revoke) {
  const revocation = revoke && send({ path: "acl/logout", method: "POST", params: LOCAL });
  setToken("", false);
  try {
    await revocation;
  } catch (error) {
    openDialog({ title: "Logged out, but the token was not deleted", content: () => problem(error) });
  }
}

/** @param {import("../components/dialog.js").FormDialog} dialog */
function oidcButtons(dialog) {
  const query = { path: "internal/ui/oidc-auth-methods", params: LOCAL, token: "", pollMillis: 30_000 };
  /** @type {{ Name: string, DisplayName?: string }[]} */
  const methods = dialog.watch(query).data ?? [];
  return methods.map(({ Name, DisplayName }) => {
    const start = () => dialog.act(() => startOidcLogin(Name, dialog.querySelector("[name=keep]:checked") !== null));
    return html`<button type="button" @click=${start}>Continue with ${DisplayName || Name}</button>`;
  });
}

/**
 * @param {string} step
 * @param {object} body
 */
function oidcRequest(step, body) {
  return fetchJson({ path: `acl/oidc/${step}`, method: "POST", params: LOCAL, token: "", body: JSON.stringify(body) });
}

/**
 * @param {string} method
 * @param {boolean} keep
 */
async function startOidcLogin(method, keep) {
  const nonce = crypto.getRandomValues(new Uint32Array(4)).join("-");
  const RedirectURI = new URL(CALLBACK_PATH, document.baseURI).href;
  const { AuthURL } = await oidcRequest("auth-url", { AuthMethod: method, RedirectURI, ClientNonce: nonce });
  sessionStorage.setItem(PENDING_LOGIN, JSON.stringify({ method, nonce, keep, returnTo: location.hash }));
  location.assign(AuthURL);
}

/** @returns {PendingLogin | null} */
function takePendingLogin() {
  const pending = JSON.parse(sessionStorage.getItem(PENDING_LOGIN) ?? "null");
  sessionStorage.removeItem(PENDING_LOGIN);
  return pending;
}

/** Keeps the provider's response, if this tab asked for it, and returns the route on which the login began. */
export function keepOidcResponse() {
  const pending = takePendingLogin();
  if (pending) sessionStorage.setItem(PENDING_LOGIN, JSON.stringify({ ...pending, response: location.search }));
  return pending?.returnTo ?? "";
}

/** Exchanges a kept response for a token. */
export async function finishOidcLogin() {
  const pending = takePendingLogin();
  if (!pending?.response) return;
  const { state, code, error, error_description } = Object.fromEntries(new URLSearchParams(pending.response));
  try {
    if (error) throw new Error(`The identity provider refused the login: ${error_description ?? error}`);
    const body = { AuthMethod: pending.method, State: state, Code: code, ClientNonce: pending.nonce };
    setToken((await oidcRequest("callback", body)).SecretID, pending.keep);
  } catch (failure) {
    openDialog({ title: "Login failed", content: () => problem(failure) });
  }
}
