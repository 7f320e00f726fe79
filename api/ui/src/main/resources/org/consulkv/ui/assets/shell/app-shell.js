import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { icon } from "../components/icons.js";
import { checkbox } from "../components/lists.js";
import { badge, heading, problem, valueOf } from "../components/widgets.js";
import { liveQueries } from "../core/live.js";
import { link, route } from "../core/router.js";
import { agent, prefers, togglePreference, token } from "../core/state.js";
import { View } from "../core/view.js";
import { LoginPage, OWN_TOKEN, logOut, needsLogin, openLogin } from "./login.js";
import { SECTIONS } from "./sections.js";
import { openShortcutHelp } from "./shortcuts.js";

/** The frame around every page: navigation, datacenter, state of the connection, and login. */
export class AppShell extends View {
  /** @type {string | undefined} */
  #routeId;
  /** @type {unknown} */
  #page = nothing;
  /** On narrow screens, a menu has the navigation and the settings. */
  #isMenuOpen = false;
  /** @type {boolean | undefined} */
  #needsLogin;

  willUpdate() {
    this.#needsLogin = needsLogin(this);
    if (this.#needsLogin !== false) this.#closePage();
    else if (this.#routeId !== route.id) void this.#openPage();
  }

  /** Nothing that the previous token could read stays behind the login. */
  #closePage() {
    this.#routeId = undefined;
    if (!this.#needsLogin) this.#page = html`<p class="loading" role="status">Loading…</p>`;
    else if (!(this.#page instanceof LoginPage)) this.#page = new LoginPage();
    if (this.#needsLogin) document.title = "Log in · consul-kv";
  }

  async #openPage() {
    const { id, path, datacenter } = route;
    const section = SECTIONS.find((candidate) => candidate.id === route.section);
    this.#routeId = id;
    this.#isMenuOpen = false;
    this.#page = nothing;
    this.#focusPage();
    document.title = [path.replace(/\/edit$/, ""), section?.title, datacenter, "consul-kv"].filter(Boolean).join(" · ");
    const [loading] = await Promise.allSettled([section?.load(path)]);
    if (id !== this.#routeId) return;
    if (loading.status === "rejected") {
      this.#page = problem(`Failed to load this page. Reload it to try again. ${loading.reason}`);
    } else {
      this.#page = loading.value ? new loading.value.default() : heading("Page not found");
    }
    this.requestUpdate();
  }

  /** @param {boolean} isOpen */
  #showMenu(isOpen) {
    this.#isMenuOpen = isOpen;
    this.requestUpdate();
  }

  #focusPage() {
    this.querySelector("main")?.focus({ preventScroll: true });
  }

  render() {
    // The loss of the leader does not end blocking queries.
    const leader = this.watch({ path: "status/leader", pollMillis: 3000 }).data;
    const connection = connectionState(leader !== "");
    return html`
      <header class="row">
        <button class="skip" @click=${this.#focusPage}>Skip to content</button>
        <button class="menu" aria-expanded=${this.#isMenuOpen} @click=${() => this.#showMenu(!this.#isMenuOpen)}>
          ${icon("menu")} Menu
        </button>
        ${this.#datacenters()}
        <span class="grow" role="status"
          >${this.#needsLogin === false || connection.warning ? connection.badge : nothing}</span
        >
        ${checkbox("Read-only", prefers("read-only"), () => togglePreference("read-only"))}
        ${agent.aclEnabled && this.#needsLogin === false ? this.#account() : nothing}
      </header>
      <nav class="sidebar" aria-label="Sections" @click=${() => this.#showMenu(false)}>
        <span class="brand"><img src="assets/logo.svg" alt="" width="26" height="26" />consul-kv</span>
        ${SECTIONS.map(navigationItem)}
        <button class="help" @click=${openShortcutHelp}>Shortcuts <kbd>?</kbd></button>
        <span class="release">consul-kv ${agent.release} (commit&nbsp;${agent.commit})</span>
      </nav>
      <main class="stack" tabindex="-1">
        ${connection.warning ? html`<p class="notice warning sticky" role="alert">${connection.warning}</p>` : nothing}
        ${this.#page}
      </main>
      <div class="toasts" role="status"></div>
    `;
  }

  #datacenters() {
    const known = this.watch({ path: "catalog/datacenters", params: { dc: undefined }, pollMillis: 30_000 }).data ?? [];
    const names = [...new Set([agent.datacenter, route.datacenter, ...known])].sort();
    /** @param {Event} event */
    const onChange = (event) => {
      location.hash = `${link(route.section, route.path, valueOf(event))}?${route.params}`;
      this.requestUpdate(); // resets the selection if the user stays because of unsaved changes
    };
    return html`<label class="row datacenter">
      <span class="muted">Datacenter</span>
      <select @change=${onChange}>
        ${names.map((name) => html`<option .selected=${live(name === route.datacenter)}>${name}</option>`)}
      </select>
    </label>`;
  }

  #account() {
    const own = token ? this.watch(OWN_TOKEN) : undefined;
    if (!own || own.error?.isUnknownToken) return html`<button class="primary" @click=${openLogin}>Log in</button>`;
    return html`
      <button class="account" title="Use another token" @click=${openLogin}>
        ${icon("person")} <span>${own.data?.Description || "Token"}</span>
      </button>
      <button @click=${() => logOut(Boolean(own.data?.AuthMethod))}>Log out</button>
    `;
  }
}
customElements.define("app-shell", AppShell);

/** @param {import("./sections.js").Section} section */
function navigationItem(section) {
  return html`
    ${section.group ? html`<span class="group">${section.group}</span>` : nothing}
    <a href=${link(section.id)} aria-current=${section.id === route.section ? "page" : nothing}>
      ${icon(section.icon)} ${section.title}
    </a>
  `;
}

/**
 * Data that may be out of date is never shown without a warning.
 * @param {boolean} hasLeader
 */
function connectionState(hasLeader) {
  const queries = [...liveQueries];
  const failed = queries.find((query) => query.error?.isTemporary);
  if (failed) {
    const since = failed.confirmedAt ? `Last update at ${new Date(failed.confirmedAt).toLocaleTimeString()}.` : "";
    const warning = `This page may be out of date. ${since} Retrying after this error: ${failed.error?.message}`;
    return { badge: badge("critical", "Reconnecting"), warning };
  }
  if (!hasLeader || queries.some((query) => !query.hasLeader)) {
    const warning = "The cluster has no leader. This page shows the last state that a server knows.";
    return { badge: badge("warning", "No leader"), warning };
  }
  return { badge: badge("passing", "Live"), warning: "" };
}
