// The kinds of entries of access control, by their section in routes.

/** @typedef {{ ID: string, Name: string }} Link */

/**
 * A token, policy, role or auth method. Fields that are not listed here are written back as they were read.
 * @typedef {object} Entry
 * @property {string} [ID]
 * @property {string} [AccessorID]
 * @property {string} [SecretID]
 * @property {string} [Name]
 * @property {string} [DisplayName]
 * @property {string} [Description]
 * @property {string} [Rules]
 * @property {string} [Type]
 * @property {string} [AuthMethod]
 * @property {string} [MaxTokenTTL]
 * @property {string} [ExpirationTTL]
 * @property {string} [ExpirationTime]
 * @property {boolean} [Local]
 * @property {object | string} [Config] its text while it is edited
 * @property {string[] | null} [Datacenters]
 * @property {Link[]} [Policies]
 * @property {Link[]} [Roles]
 * @property {{ ServiceName: string }[]} [ServiceIdentities]
 * @property {{ NodeName: string, Datacenter: string }[]} [NodeIdentities]
 * @property {{ TemplateName: string }[]} [TemplatedPolicies]
 */

/**
 * @typedef {object} Kind
 * @property {string} title
 * @property {string} noun
 * @property {string} purpose
 * @property {string} path of one entry in the API
 * @property {"ID" | "AccessorID" | "Name"} id
 * @property {string} labelsTitle the heading of the column with the results of labelsOf
 */

/** @type {Record<string, Kind>} */
export const KINDS = {
  tokens: {
    title: "Tokens",
    noun: "token",
    purpose: "A token identifies a person or a program.",
    path: "acl/token",
    id: "AccessorID",
    labelsTitle: "Grants",
  },
  policies: {
    title: "Policies",
    noun: "policy",
    purpose: "A policy is a list of rules.",
    path: "acl/policy",
    id: "ID",
    labelsTitle: "Only in datacenters",
  },
  roles: {
    title: "Roles",
    noun: "role",
    purpose: "A role gives several tokens the same policies.",
    path: "acl/role",
    id: "ID",
    labelsTitle: "Grants",
  },
  "auth-methods": {
    title: "Auth methods",
    noun: "auth method",
    purpose: "An auth method exchanges a login at your identity provider for a token.",
    path: "acl/auth-method",
    id: "Name",
    labelsTitle: "Type",
  },
};

/** The path of a new entry in routes. No ID or name contains a tilde. */
export const NEW = "~new";

export const ACL_READ = 'acl = "read"';
export const ACL_WRITE = 'acl = "write"';

/** @param {Entry} entry */
export const nameOf = (entry) => entry.Name || entry.Description || "Token without description";

/** @param {Entry} entry */
export function labelsOf(entry) {
  return [
    entry.Type,
    entry.Datacenters,
    entry.Policies?.map(({ Name }) => Name),
    entry.Roles?.map(({ Name }) => `role: ${Name}`),
    entry.ServiceIdentities?.map(({ ServiceName }) => `service: ${ServiceName}`),
    entry.NodeIdentities?.map(({ NodeName }) => `node: ${NodeName}`),
    entry.TemplatedPolicies?.map(({ TemplateName }) => TemplateName),
  ].flatMap((labels) => labels ?? []);
}
