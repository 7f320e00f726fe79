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
 * @typedef {object} Summary
 * @property {NodeRow[]} Nodes all, or those with failing checks
 * @property {number} NodeCount of all nodes
 * @property {number} MachineCount the same without the virtual node
 * @property {ServiceRow[]} Services
 * @property {Failure[]} Failures
 */

export {};
