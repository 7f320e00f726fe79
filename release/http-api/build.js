// build.js DIRECTORY: writes the site's page for the HTTP API, with Swagger UI and the description that an agent serves.
// The agent has ACLs, because only then does it describe the permissions of all operations.
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { Agent } from "../../api/ui/src/test/js/support/agent.js";

const VIEWER = ["swagger-ui.css", "swagger-ui-bundle.js", "swagger-ui-bundle.js.LICENSE.txt", "LICENSE", "NOTICE"];
const directory = process.argv[2];

mkdirSync(directory, { recursive: true });
copyFileSync(`${import.meta.dirname}/index.html`, `${directory}/index.html`);
for (const name of VIEWER) {
  copyFileSync(`${import.meta.dirname}/node_modules/swagger-ui-dist/${name}`, `${directory}/${name}`);
}

const agent = await new Agent().start();
try {
  await agent.ready();
  writeFileSync(`${directory}/openapi.json`, await agent.call("GET", "agent/openapi.json"));
} finally {
  agent.stop();
}
