// The sections of the navigation and their pages. Except for the first, pages are loaded when they are opened.
import OverviewPage from "../health/overview-page.js";

/**
 * @typedef {object} Section
 * @property {string} id its name in routes
 * @property {string} title
 * @property {import("../components/icons.js").IconName} icon
 * @property {string} [group] the heading above it
 * @property {string} [shortcut] the key that follows "g"
 * @property {(path: string) => Promise<{ default: new () => HTMLElement }>} load
 */

/** @type {Section["load"]} */
const loadAcl = (path) => (path ? import("../acl/entry-page.js") : import("../acl/list-page.js"));

/** @type {Section[]} */
export const SECTIONS = [
  { id: "overview", title: "Overview", icon: "overview", shortcut: "o", load: async () => ({ default: OverviewPage }) },
  {
    id: "activity",
    title: "Activity",
    icon: "activity",
    shortcut: "a",
    load: () => import("../activity/activity-page.js"),
  },
  {
    id: "services",
    title: "Services",
    icon: "services",
    shortcut: "s",
    load: (path) => (path ? import("../health/service-page.js") : import("../health/services-page.js")),
  },
  {
    id: "nodes",
    title: "Nodes",
    icon: "nodes",
    shortcut: "n",
    load: (path) => (path ? import("../health/node-page.js") : import("../health/nodes-page.js")),
  },
  {
    id: "kv",
    title: "Keys",
    icon: "folder",
    shortcut: "k",
    load: (path) => (path && !path.endsWith("/") ? import("../kv/key-page.js") : import("../kv/folder-page.js")),
  },
  {
    id: "servers",
    title: "Servers",
    icon: "servers",
    group: "Cluster",
    load: () => import("../cluster/servers-page.js"),
  },
  { id: "agents", title: "Agents", icon: "agents", load: () => import("../cluster/agents-page.js") },
  { id: "metrics", title: "Metrics", icon: "metrics", shortcut: "m", load: () => import("../cluster/metrics-page.js") },
  { id: "load", title: "Load", icon: "load", load: () => import("../cluster/load-page.js") },
  { id: "latency", title: "Latency", icon: "latency", load: () => import("../cluster/latency-page.js") },
  { id: "snapshots", title: "Snapshots", icon: "snapshots", load: () => import("../cluster/snapshots-page.js") },
  {
    id: "intentions",
    title: "Intentions",
    icon: "intentions",
    group: "Service identity",
    shortcut: "i",
    load: () => import("../identity/intentions-page.js"),
  },
  {
    id: "certificates",
    title: "Certificates",
    icon: "certificates",
    load: () => import("../identity/certificates-page.js"),
  },
  { id: "tokens", title: "Tokens", icon: "key", group: "Access control", shortcut: "t", load: loadAcl },
  { id: "policies", title: "Policies", icon: "shield", load: loadAcl },
  { id: "roles", title: "Roles", icon: "person", load: loadAcl },
  { id: "auth-methods", title: "Auth methods", icon: "login", load: loadAcl },
];
