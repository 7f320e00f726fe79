// The fields of each kind of entry.
import { html, nothing } from "lit";
import "../components/code-editor.js";
import { checkbox, filterField } from "../components/lists.js";
import { loaded, valueOf } from "../components/widgets.js";
import { matches, number } from "../core/format.js";
import { link, param, route } from "../core/router.js";
import { ACL_READ, NEW } from "./kinds.js";

/** @import { Entry, Link } from "./kinds.js" */
/** @import { View } from "../core/view.js" */
/** @import { Finding } from "../components/code-editor.js" */
/** @typedef {{ entry: Entry, edit: (edits: Entry) => void, isNew: boolean, view: View, findings: Finding[] }} Form */

/** More policies or roles than this are searched for. */
const MAX_CHOICES = 20;

/** @type {Record<string, (form: Form) => unknown[]>} */
export const FORMS = {
  tokens: (form) => [
    textField(form, "Description"),
    linkField(form, "Policies"),
    linkField(form, "Roles"),
    identityFields(form),
    form.isNew ? newTokenFields(form) : nothing,
  ],
  policies: (form) => [
    html`<div class="pair">${textField(form, "Name")}${textField(form, "Description")}</div>`,
    codeField("Rules", "hcl", form.entry.Rules ?? "", form.findings, (Rules) => form.edit({ Rules })),
    listField("Only in datacenters", form.entry.Datacenters ?? [], (Datacenters) => form.edit({ Datacenters })),
  ],
  roles: (form) => [
    textField(form, "Name"),
    textField(form, "Description"),
    linkField(form, "Policies"),
    identityFields(form),
  ],
  "auth-methods": (form) => [
    form.isNew
      ? [textField(form, "Name"), textField(form, "Type", "Type (jwt, oidc, kubernetes or aws-iam)")]
      : nothing,
    textField(form, "DisplayName", "Display name"),
    textField(form, "Description"),
    textField(form, "MaxTokenTTL", "Token lifetime (such as 8h)"),
    configField(form),
  ],
};

/**
 * @param {Form} form
 * @param {keyof Entry} field
 * @param {string} [label]
 */
function textField({ entry, edit }, field, label = field) {
  /** @param {Event} event */
  const onInput = (event) => edit({ [field]: valueOf(event) || undefined });
  const required = field === "Name" || field === "Type";
  return html`<label>${label} <input .value=${entry[field] ?? ""} ?required=${required} @input=${onInput} /></label>`;
}

/**
 * @param {string} label
 * @param {string[]} names
 * @param {(names: string[]) => void} change
 */
function listField(label, names, change) {
  /** @param {Event} event */
  const onChange = (event) => change(valueOf(event).match(/[^\s,]+/g) ?? []);
  return html`<label>
    ${label}
    <input
      placeholder="Names, separated by commas"
      .value=${names.join(", ")}
      @input=${() => change(names)}
      @change=${onChange}
    />
  </label>`;
}

/**
 * @param {string} label
 * @param {string} language
 * @param {string} text
 * @param {Finding[]} findings
 * @param {(text: string) => void} change
 */
function codeField(label, language, text, findings, change) {
  /** @param {Event} event */
  const onInput = (event) => change(valueOf(event));
  return html`<div class="field">
    ${label}
    <code-editor
      label=${label}
      language=${language}
      .value=${text}
      .findings=${findings}
      @input=${onInput}
    ></code-editor>
    <div role="status">${findings.map(finding)}</div>
  </div>`;
}

/** @param {Finding} finding */
function finding({ status, text, line }) {
  /** @param {{ target: HTMLElement }} event */
  const onClick = ({ target }) =>
    /** @type {any} */ (target.closest(".field")?.querySelector("code-editor")).selectLine(line);
  return html`<div class="notice finding ${status}">
    <p>${text}</p>
    ${line ? html`<button type="button" class="small" @click=${onClick}>Go to line ${line}</button>` : nothing}
  </div>`;
}

/** @param {Entry} method */
export const configText = ({ Config = {} }) => (typeof Config === "string" ? Config : JSON.stringify(Config, null, 2));

/** @param {Form} form */
function configField({ entry, edit, findings }) {
  return codeField("Configuration", "json", configText(entry), findings, (Config) => edit({ Config }));
}

/**
 * @param {Form} form
 * @param {"Policies" | "Roles"} field
 */
function linkField({ entry, edit, view }, field) {
  const linked = entry[field] ?? [];
  const kind = field.toLowerCase();
  /** @param {Link} candidate */
  const choice = ({ ID, Name }) => {
    const others = linked.filter((other) => other.ID !== ID);
    const isLinked = others.length < linked.length;
    return checkbox(Name, isLinked, () => edit({ [field]: isLinked ? others : [...others, { ID, Name }] }));
  };
  const none = html`<p class="muted">There are none yet. <a href=${link(kind, NEW)}>Create one</a></p>`;
  /** @param {Link[]} links */
  const choices = (links) => {
    const sorted = links.toSorted(byName);
    if (links.length <= MAX_CHOICES) return html`<div class="choices">${sorted.map(choice)}</div>`;
    const ids = new Set(linked.map(({ ID }) => ID));
    const chosen = sorted.filter(({ ID }) => ids.has(ID));
    const found = sorted.filter(({ ID, Name }) => !ids.has(ID) && matches(param(kind), [Name]));
    return html`${filterField(`Search ${number(links.length)} ${kind}`, kind)}
      <div class="choices">${[...chosen, ...found.slice(0, MAX_CHOICES)].map(choice)}</div>`;
  };
  const all = view.watch({ path: `acl/${kind}`, needs: ACL_READ });
  return html`<fieldset>
    <legend>${field}</legend>
    ${loaded(all, (links) => (links.length > 0 ? choices(links) : none))}
  </fieldset>`;
}

/** @type {(a: Link, b: Link) => number} */
const byName = (a, b) => a.Name.localeCompare(b.Name);

/**
 * Identities that stay keep their datacenters.
 * @param {Form} form
 */
function identityFields({ entry, edit }) {
  const services = Map.groupBy(entry.ServiceIdentities ?? [], (identity) => identity.ServiceName);
  const nodes = Map.groupBy(entry.NodeIdentities ?? [], (identity) => identity.NodeName);
  const Datacenter = route.datacenter;
  return [
    listField("Service identities", [...services.keys()], (names) =>
      edit({ ServiceIdentities: names.flatMap((ServiceName) => services.get(ServiceName) ?? { ServiceName }) }),
    ),
    listField("Node identities", [...nodes.keys()], (names) =>
      edit({ NodeIdentities: names.flatMap((NodeName) => nodes.get(NodeName) ?? { NodeName, Datacenter }) }),
    ),
  ];
}

/** @param {Form} form */
function newTokenFields(form) {
  const { Local = false } = form.entry;
  return [
    textField(form, "ExpirationTTL", "Expires after (such as 24h; empty for never)"),
    checkbox("Valid only in this datacenter", Local, () => form.edit({ Local: !Local })),
  ];
}
