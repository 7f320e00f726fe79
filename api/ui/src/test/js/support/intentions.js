// The intentions of the example shop.

/** Creates or replaces an intention. */
export const putIntention = (agent, source, destination, content) =>
  agent.put(`connect/intentions/exact?${new URLSearchParams({ source, destination })}`, content);

const INTENTIONS = [
  ["web", "checkout", "allow", "Orders from the shop"],
  ["gateway", "checkout", "allow", "Orders from the app"],
  ["search", "checkout", "deny", "Blocked after the load test of May"],
  ["checkout", "payments", "allow", "Charges cards"],
  ["checkout", "postgres", "allow", ""],
  ["checkout", "inventory", "allow", "Reserves stock"],
  ["orders", "payments", "allow", ""],
  ["payments", "fraud", "allow", "Scores each charge"],
  ["payments", "postgres", "allow", ""],
  ["billing", "payments", "allow", "Refunds"],
  ["*", "payments", "deny", "Card data: only named callers"],
  ["*", "redis", "allow", "Shared cache"],
  ["prometheus", "*", "allow", "Scrapes metrics"],
];

export async function addIntentions(agent) {
  for (const [source, destination, Action, Description] of INTENTIONS) {
    await putIntention(agent, source, destination, { Action, Description });
  }
}
