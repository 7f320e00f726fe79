// check-search.mjs SITE: runs the site's own search, and fails unless each term finds its guide first.
import { readdirSync, readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";

const FIRST_RESULTS = {
  "leader election": "guides/locks/",
  failover: "guides/failover/",
  "rate limit": "guides/rate-limits/",
  backup: "guides/backup/",
  stale: "guides/outage/",
  consistency: "guides/guarantees/",
  "prepared queries": "guides/service-discovery/",
  watch: "guides/watches/",
  downgrade: "guides/upgrade/",
  helm: "guides/kubernetes/",
};
// The messages of the theme's search worker.
const SETUP = 0;
const QUERY = 2;

const site = process.argv[2];
const workers = `${site}/assets/javascripts/workers`;
let listener;
Object.assign(globalThis, { self: globalThis, addEventListener: (_, it) => (listener = it) });
const worker = readdirSync(workers).find((name) => /^search.*\.js$/.test(name));
runInThisContext(readFileSync(`${workers}/${worker}`, "utf8"));

function send(type, data) {
  return new Promise((resolve) => {
    globalThis.postMessage = resolve;
    listener({ data: { type, data } });
  });
}

const index = JSON.parse(readFileSync(`${site}/search/search_index.json`, "utf8"));
await send(SETUP, { ...index, options: { pipeline: ["trimmer", "stopWordFilter"], suggestions: false } });
for (const [term, page] of Object.entries(FIRST_RESULTS)) {
  const { data } = await send(QUERY, term);
  const found = data.items.slice(0, 3).map(([best]) => best.location);
  if (!found[0]?.startsWith(page)) {
    console.error(`A search for "${term}" should find ${page} first, but finds: ${found.join(" ")}`);
    process.exitCode = 1;
  }
}
