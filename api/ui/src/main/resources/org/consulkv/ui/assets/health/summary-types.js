// Types of the health summary. Browsers do not load this file.

/** @typedef {"down" | "degraded" | "warning" | "maintenance" | "healthy"} Condition */
/** @typedef {import("./types.js").Failure} Failure */
/** @typedef {{ Passing: number, Warning: number, Critical: number, Maintenance: number }} InstanceCounts */

/**
 * @typedef {object} Row
 * @property {string} Name
 * @property {Condition} Condition
 * @property {InstanceCounts} Instances
 * @property {Failure[]} Own of a node without those of its services; of a service without those of its nodes
 */

/** @typedef {Row & { Tags: string[], Sidecars?: string[], Nodes: NodeRow[] }} ServiceRow */
/** @typedef {Row & { Address: string, Failures: Failure[], Affected: ServiceRow[] }} NodeRow */

/**
 * @typedef {object} Change
 * @property {string} Node
 * @property {string} CheckID
 * @property {string} Name
 * @property {string} ServiceName
 * @property {string} ServiceID
 * @property {string} Status
 * @property {string} Output
 * @property {string} Time
 * @property {string} [Previous] the status before
 * @property {string} [PreviousTime] when that began
 */

/**
 * @typedef {object} Summary
 * @property {NodeRow[]} Nodes all, or those with failing checks
 * @property {number} NodeCount of all nodes
 * @property {ServiceRow[]} Services
 * @property {Failure[]} Failures
 * @property {Change[]} Changes the latest first
 * @property {boolean} ChangesTruncated
 */

export {};
