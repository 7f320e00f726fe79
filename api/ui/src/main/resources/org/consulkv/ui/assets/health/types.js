// Types of the catalog's responses. Browsers do not load this file.

/** @import { Status } from "../components/widgets.js" */

/**
 * @typedef {object} Check
 * @property {string} Node
 * @property {string} CheckID
 * @property {string} Name
 * @property {string} Status
 * @property {string} Output
 * @property {string} Notes
 * @property {string} ServiceName
 * @property {string} [ServiceID]
 */

/** @typedef {Check & { Since?: string }} Failure */
/** @typedef {{ Name: string, Status: Status, Failures: Failure[] }} Row */
/** @typedef {Row & { Address: string, Instances: number }} NodeRow */
/** @typedef {{ Passing: number, Warning: number, Critical: number }} InstanceCounts */
/** @typedef {Row & InstanceCounts & { Tags: string[], Nodes: string[] }} ServiceRow */
/** @typedef {{ Nodes: NodeRow[], Services: ServiceRow[], Failures: Failure[] }} Summary */

/** @typedef {Record<string, string> | null} Meta */
/** @typedef {{ ID: string, Service: string, Address: string, Port: number, Tags?: string[], Meta: Meta }} Service */
/** @typedef {{ ID: string, Node: string, Address: string, Meta: Meta }} Node */
/** @typedef {{ Node: Node, Service: Service, Checks: Check[] }} Instance */
/** @typedef {Node & { Services: Service[] | null, Checks: Check[] | null }} NodeDetails */

export {};
