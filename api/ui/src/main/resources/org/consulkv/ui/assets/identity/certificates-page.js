import { html, nothing } from "lit";
import { download } from "../components/dialog.js";
import { table } from "../components/lists.js";
import { badge, facts, heading, loaded, problem } from "../components/widgets.js";
import { DAY_MILLIS, HOUR_MILLIS, MINUTE_MILLIS, count, dateTime } from "../core/format.js";
import { route } from "../core/router.js";
import { agent } from "../core/state.js";
import { View } from "../core/view.js";
import { parseCertificate } from "./x509.js";

/**
 * @typedef {object} Root
 * @property {string} RootCert
 * @property {boolean} Active
 * @property {string[] | null} IntermediateCerts
 * @property {string} PrivateKeyType
 * @property {number} PrivateKeyBits
 */
/**
 * @typedef {object} Row
 * @property {string} name
 * @property {string} purpose
 * @property {number} notAfter
 * @property {number} [notBefore]
 * @property {number} [warningMillis]
 * @property {string} [pem]
 */

const WARNING_MILLIS = 30 * DAY_MILLIS;
/** With auto_encrypt, the certificate of a client agent lasts three days, and is renewed 21 hours early or more. */
const CLIENT_WARNING_MILLIS = 18 * HOUR_MILLIS;

/** The certificates of the authority for services and of this agent, with their expiry. */
export default class CertificatesPage extends View {
  render() {
    const authority = this.watch({ path: "connect/ca/roots" });
    /** @type {Root[]} */
    const roots = authority.data?.Roots ?? [];
    const save = () =>
      download(
        "roots.pem",
        roots.map((root) => root.RootCert),
      );
    const rows = [...roots.flatMap(rowsOf), ...this.#agentRows()].sort((a, b) => a.notAfter - b.notAfter);
    return html`
      ${heading("Certificates", {
        below: "The first to expire is at the top",
        actions: roots.length > 0 ? html`<button @click=${save}>Download the roots</button>` : nothing,
      })}
      ${rows.length > 0 ? list(rows) : nothing}
      ${loaded(authority, ({ TrustDomain }) => this.#facts(TrustDomain, roots))}
    `;
  }

  /** @returns {Row[]} */
  #agentRows() {
    if (route.datacenter !== agent.datacenter) return [];
    const metrics = this.watch({ path: "agent/metrics", params: { dc: undefined }, pollMillis: 60_000 });
    /** @type {{ Name: string, Value: number }[]} */
    const gauges = metrics.data?.Gauges ?? [];
    const seconds = gauges.find(({ Name }) => Name.endsWith("agent.tls.cert.expiry"))?.Value;
    if (seconds === undefined) return [];
    const self = this.watch({ path: "agent/self", params: { dc: undefined }, pollMillis: 60_000 }).data?.Config;
    if (!self) return [];
    const notAfter = metrics.confirmedAt + seconds * 1000;
    const warningMillis = self.Server ? WARNING_MILLIS : CLIENT_WARNING_MILLIS;
    return [{ name: `Agent ${self.NodeName}`, purpose: "Secures RPC to other agents", notAfter, warningMillis }];
  }

  /**
   * @param {string} trustDomain
   * @param {Root[]} roots
   */
  #facts(trustDomain, roots) {
    const active = roots.find((root) => root.Active);
    const settings = this.watch({ path: "connect/ca/configuration", pollMillis: 60_000 });
    const life = settings.error?.isDenied
      ? html`Needs <code>operator = "write"</code>`
      : settings.data?.Config.LeafCertTTL;
    return html`<section class="card stack">
      <h2>Service CA</h2>
      ${facts({
        "Trust domain": html`<code>${trustDomain}</code>`,
        Key: active && `${active.PrivateKeyType.toUpperCase()}, ${active.PrivateKeyBits} bits`,
        "Service certificate lifetime": life,
      })}
      ${settings.error?.isDenied ? nothing : problem(settings.error)}
      <p class="muted">Each agent keeps and renews the certificates of its services, so they are not listed here.</p>
    </section>`;
  }
}
customElements.define("certificates-page", CertificatesPage);

/**
 * @param {Root} root
 * @returns {Row[]}
 */
function rowsOf({ RootCert, Active, IntermediateCerts }) {
  const root = { pem: RootCert, ...parseCertificate(RootCert) };
  const chain = (IntermediateCerts ?? []).map((pem) => {
    const certificate = { pem, ...parseCertificate(pem) };
    return certificate.publicKey === root.publicKey
      ? { ...certificate, name: "Cross-signed root", purpose: "For peers that know only the previous root" }
      : { ...certificate, name: "Intermediate", purpose: `Signs the certificates of services in ${route.datacenter}` };
  });
  const names = Active
    ? { name: "Active root", purpose: "All services trust it" }
    : { name: "Previous root", purpose: "Trusted for a limited time after the rotation" };
  return [{ ...root, ...names }, ...chain];
}

/** @param {Row[]} rows */
function list(rows) {
  return table(rows, (row) => row.pem ?? row.name, [
    { title: "Status", style: "narrow", cell: status },
    {
      title: "Certificate",
      cell: ({ name, purpose }) =>
        html`<strong>${name}</strong>
          <p class="muted">${purpose}</p>`,
    },
    {
      title: "Expiry",
      cell: ({ notAfter }) =>
        html`<strong>${relative(notAfter)}</strong>
          <p class="muted">${dateTime(notAfter)}</p>`,
    },
    { title: "Lifetime used", cell: lifeUsed },
  ]);
}

/** Generated certificates are renewed after half of their life, so a short life alone is no warning. @param {Row} row */
function status({ notBefore = -Infinity, notAfter, warningMillis = WARNING_MILLIS }) {
  const left = notAfter - Date.now();
  if (left <= 0) return badge("critical", "Expired");
  const isSoon = left < Math.min(warningMillis, (notAfter - notBefore) / 3);
  return isSoon ? badge("warning", "Expires soon") : badge("passing", "Valid");
}

/** @param {Row} row */
function lifeUsed({ notBefore, notAfter }) {
  if (notBefore === undefined) return nothing;
  const percent = Math.max(0, Math.min(100, Math.floor((100 * (Date.now() - notBefore)) / (notAfter - notBefore))));
  return html`<span class="life" aria-hidden="true"><span .style=${`width: ${percent}%`}></span></span> ${percent}%
    <p class="muted">since ${dateTime(notBefore)}</p>`;
}

/** @param {number} millis */
function relative(millis) {
  const distance = Math.abs(millis - Date.now());
  /** @type {[string, number][]} */
  const units = [
    ["day", DAY_MILLIS],
    ["hour", HOUR_MILLIS],
  ];
  const [unit, length] = units.find(([, length]) => distance >= 2 * length) ?? ["minute", MINUTE_MILLIS];
  const text = count(Math.floor(distance / length), unit);
  return millis > Date.now() ? `in ${text}` : `${text} ago`;
}
