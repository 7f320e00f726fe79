import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { accessibilityProblems } from "./shell.js";
import { MANAGEMENT, REPOSITORY, until } from "./support/agent.js";
import { field, follow, gone, press, row, see, submit } from "./support/browser.js";
import { range } from "./support/data.js";
import { agent, anonymousTest, browserTest, proxy, visit } from "./support/fixture.js";
import { startIdentityProvider } from "./support/identity-provider.js";

/** Waits until the editor marks this line and no other. */
const marked = (page, status, line) =>
  until(`a mark in line ${line}`, async () => {
    const marks = await page
      .locator("code-editor [data-line][class]")
      .evaluateAll((all) => all.map((mark) => `${mark.className} ${mark.dataset.line}`));
    return marks.join() === `${status} ${line}`;
  });

/** The rules of each policy in the guides for security and for integrations. */
function documentedPolicies() {
  const section = readFileSync(`${REPOSITORY}docs/guides/security.md`, "utf8")
    .split("## Policies for common uses")[1]
    .split("\n## ")[0];
  const rows = section
    .split("\n")
    .filter((line) => line.startsWith("|"))
    .map((line) => line.match(/(?<=`)\w+ (?:= "|")[^`]*/g));
  const files = readFileSync(`${REPOSITORY}docs/guides/integrations.md`, "utf8")
    .match(/^# [\w-]+-policy\.hcl\n[^`]*/gm)
    .map((file) => file.match(/^\w.*/gm));
  return [...rows.filter(Boolean), ...files].map((rules) => rules.join("\n"));
}

export function accessControlTests() {
  anonymousTest("log in, reload, open a link", async (page) => {
    const stored = (name) => page.evaluate((storage) => JSON.stringify(window[storage]), name);
    await page.goto("");
    await see(page.locator("h1"), "Log in");
    assert.equal(await page.locator(".badge.passing, .empty").count(), 0);
    assert.deepEqual(await accessibilityProblems(page, "login"), []);
    await submit(page, "Log in", { "Secret ID": MANAGEMENT });
    await see(page.locator("h1"), "Overview");
    await page.reload();
    await see(page.locator("h1"), "Overview");
    await page.goto("dc1/kv/shop/checkout/version/edit"); // a bookmark from Consul, which loads the page again
    await see(page, "2.14.1");
    assert.ok(!(await stored("localStorage")).includes(MANAGEMENT));
    assert.deepEqual(await page.context().cookies(), []);

    await press(page, "Log out");
    await see(page.locator("h1"), "Log in");
    await gone(page, "2.14.1");
    assert.ok(!(await stored("sessionStorage")).includes(MANAGEMENT));
    await submit(page, "Log in", { "Secret ID": MANAGEMENT });
    await see(page, "2.14.1");
  });

  anonymousTest("asks for no login if the anonymous token may read", async (page, test) => {
    const path = "acl/token/00000000-0000-0000-0000-000000000002";
    const anonymous = await agent.json(path);
    const { ID } = await agent.put("acl/policy", { Name: "public", Rules: 'key_prefix "" { policy = "read" }' });
    await agent.put(path, { ...anonymous, Policies: [{ ID }] });
    test.after(() => agent.call("DELETE", `acl/policy/${ID}`));
    await visit(page, "kv/shop/checkout/");
    await see(page, "settings.json");
  });

  anonymousTest("names missing permissions, and asks for a login when the token is deleted", async (page) => {
    const token = await agent.token("reader", 'key_prefix "shop/" { policy = "read" }');
    await visit(page, "kv/shop/checkout/version/edit");
    await press(page, "Continue without a token");
    await see(page, 'key "shop/checkout/version" { policy = "read" }');
    await press(page, "Log in");
    await submit(page, "Log in", { "Secret ID": "“pasted”" });
    await see(page, "This is not the secret ID");
    await submit(page, "Log in", { "Secret ID": "wrong" });
    await see(page, "The token does not exist");
    await submit(page, "Log in", { "Secret ID": token.SecretID });
    await see(page, 'key "shop/checkout/version" { policy = "write" }');
    assert.equal(await field(page, "Value").isEditable(), false);
    await visit(page, "servers");
    await see(page, 'operator = "read"');
    await visit(page, "metrics");
    await see(page, /agent.* policy = "read"/);

    await visit(page, "kv/shop/checkout/version/edit");
    await see(page, "2.14.1");
    await agent.call("DELETE", `acl/token/${token.AccessorID}`);
    await gone(page, "2.14.1");
    await page.reload();
    await see(page, "Your token has expired or was deleted");
  });

  browserTest("checks a policy while it is typed, and explains a token that has it through a role", async (page) => {
    await visit(page, "policies");
    await follow(page, "New policy");
    await field(page, "Name").fill("reports");
    await field(page, "Rules").fill('key "a" {\n  policy =\n}');
    await see(page, "At 3:1");
    await marked(page, "critical", 3);
    await field(page, "Rules").fill('key_prefx "a" { policy = "deny" }');
    await see(page, "a rule that restricts access would not work");
    await marked(page, "critical", 1);
    await field(page, "Rules").fill('key_prefx "a" { policy = "read" }');
    await see(page, 'line 1: "key_prefx" is not a kind of rule and has no effect; did you mean "key_prefix"?');
    await marked(page, "warning", 1);
    await field(page, "Rules").fill('key "a" {\n  policy = "raed"\n}');
    await see(page, 'Invalid key policy: "raed" in line 2');
    await field(page, "Rules").fill(`${"# comment\n".repeat(200)}key "a" { policy = "line 7" }\n`);
    await press(page, "Go to line 201");
    await marked(page, "critical", 201);
    assert.deepEqual(await accessibilityProblems(page, "invalid policy"), []);
    await field(page, "Rules").fill('key_prefix "r/" { policy = "write" }\nkey "r/secret" { policy = "deny" }');
    await press(page, "Save");
    await see(page.locator("h1"), "reports");

    await visit(page, "roles/~new");
    await field(page, "Name").fill("analyst");
    await field(page, "reports").check();
    await press(page, "Save");
    await see(page.locator("h1"), "analyst");

    await visit(page, "tokens/~new");
    await field(page, "Description").fill("Ada");
    await field(page, "analyst").check();
    await press(page, "Save");
    await page.getByRole("searchbox").fill("r/2026");
    await see(page, "key: write");
    await page.getByRole("searchbox").fill("r/secret");
    await see(page, "key: deny");
    await field(page, "Service identities").fill("reporting");
    await press(page, "Save");
    await see(page, "reporting-sidecar-proxy");
    await press(page, "Delete");
    await submit(page, "Delete");
    await see(page, "Anonymous Token");
    assert.ok((await agent.json("acl/tokens")).every((token) => token.Description !== "Ada"));
  });

  browserTest("offers the policies of the guides as templates", async (page) => {
    await visit(page, "policies/~new");
    const offered = [];
    for (const template of await page.getByRole("region", { name: "Templates" }).getByRole("button").all()) {
      await template.click();
      const rules = await field(page, "Rules").inputValue();
      const { Error, Warnings } = JSON.parse(await agent.call("POST", "internal/ui/check-rules", rules));
      assert.deepEqual([Error, Warnings], [undefined, []]);
      offered.push(rules.replace(/^#.*\n/gm, "").trim());
    }
    const documented = documentedPolicies();
    assert.equal(documented.length, offered.length - 1); // the guide recommends an identity for services
    assert.deepEqual(
      documented.filter((rules) => !offered.includes(rules)),
      [],
    );

    await field(page, "Name").fill("typed");
    await field(page, "Rules").fill('keyring = "read"');
    await press(page, "Operator");
    await press(page, "Save");
    await see(page.locator("h1"), "typed");
    const { ID, Rules } = await agent.json("acl/policy/name/typed");
    assert.equal(Rules, 'keyring = "read"\n\noperator = "write"\n');
    await visit(page, "policies");
    await agent.call("DELETE", `acl/policy/${ID}`);
  });

  browserTest("offers the secret of a new token for copying, and hides it afterwards", async (page) => {
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await visit(page, "policies");
    await follow(page, "checkout-team");
    await follow(page, "New token with this policy");
    await see(page.locator("h1"), "New token");
    await field(page, "Description").fill("Fresh");
    await press(page, "Save");
    await see(page, "Copy its secret ID");
    await page.keyboard.press("Enter");
    await see(page, "Copied the secret ID");
    const { AccessorID } = (await agent.json("acl/tokens")).find((token) => token.Description === "Fresh");
    const { SecretID, Policies } = await agent.json(`acl/token/${AccessorID}`);
    assert.equal(await page.evaluate(() => navigator.clipboard.readText()), SecretID);
    assert.deepEqual(
      Policies.map(({ Name }) => Name),
      ["checkout-team"],
    );
    assert.deepEqual(await accessibilityProblems(page, "new secret"), []);
    await visit(page, "tokens");
    await follow(page, "Fresh");
    await see(page, "Accessor ID (");
    assert.ok(!(await page.content()).includes(SecretID));
    await visit(page, "tokens");
    await agent.call("DELETE", `acl/token/${AccessorID}`);
  });

  browserTest("marks the line of an error in the value of a key", async (page) => {
    await agent.put("kv/marked.yaml", "a: 1\nb: 2\nb: 3\nc: 4");
    await visit(page, "kv/marked.yaml/edit");
    await marked(page, "critical", 3);
    await agent.call("DELETE", "kv/marked.yaml");
  });

  browserTest("searches among many roles, and keeps the chosen ones in view", async (page, test) => {
    const roles = await Promise.all(range(30).map((at) => agent.put("acl/role", { Name: `many-${at}` })));
    test.after(() => Promise.all(roles.map(({ ID }) => agent.call("DELETE", `acl/role/${ID}`))));
    await visit(page, "tokens/~new");
    const search = page.getByRole("searchbox", { name: /roles/ });
    await search.fill("many-9");
    await field(page, "many-9").click();
    await search.fill("many-8");
    await see(page, "many-8");
    assert.ok(await field(page, "many-9").isChecked());
    page.once("dialog", (question) => question.accept());
    await visit(page, "tokens");
  });

  browserTest("keeps the templated policies of a role, and shows a deleted token as missing", async (page, test) => {
    const TemplatedPolicies = [{ TemplateName: "builtin/service", TemplateVariables: { Name: "web" } }];
    const { ID } = await agent.put("acl/role", { Name: "templated", TemplatedPolicies });
    test.after(() => agent.call("DELETE", `acl/role/${ID}`));
    await visit(page, `roles/${ID}`);
    await field(page, "Description").fill("edited");
    await press(page, "Save");
    await until("the saved role", async () => (await agent.json(`acl/role/${ID}`)).Description === "edited");
    await page.getByRole("button", { name: "Save", disabled: true }).waitFor();
    assert.deepEqual((await agent.json(`acl/role/${ID}`)).TemplatedPolicies, TemplatedPolicies);

    await visit(page, `tokens/${ID}`);
    await see(page, "Not found");
  });

  browserTest("does not report a malformed ID as a lost connection", async (page) => {
    await visit(page, "tokens/cut-off");
    await see(page, "UUID must be");
    await gone(page, "This page may be out of date");
  });

  browserTest("edits an auth method and its binding rules", async (page) => {
    await visit(page, "auth-methods");
    await follow(page, "ci");
    const config = await field(page, "Configuration").inputValue();
    const errors = { '{\n"a": 1\n"b": 2\n}': 3, '{\n"a": [1,],\n"b": 2\n}': 2, '{\n"a":\n[\n[': 4 };
    for (const [text, line] of Object.entries(errors)) {
      await field(page, "Configuration").fill(text);
      await marked(page, "critical", line);
    }
    await field(page, "Configuration").fill(config);
    await field(page, "Display name").fill("Pipelines");
    await agent.put("acl/auth-method/ci", { ...(await agent.json("acl/auth-method/ci")), Description: "theirs" });
    await see(page, "Someone else changed this auth method");
    await press(page, "Save");
    await page.getByRole("button", { name: "Save", disabled: true }).waitFor();
    const { DisplayName, Description } = await agent.json("acl/auth-method/ci");
    assert.deepEqual([DisplayName, Description], ["Pipelines", "theirs"]);
    await press(page, "Add binding rule");
    await submit(page, "Add", { "With the name": "deployer" });
    await press(row(page, "role: deployer"), "Remove");
    await submit(page, "Remove");
    await gone(page, "deployer");
  });

  anonymousTest("logs in with OIDC, and deletes the token at the logout", async (page, test) => {
    const provider = await startIdentityProvider();
    test.after(provider.stop);
    const Config = {
      OIDCDiscoveryURL: provider.issuer,
      OIDCClientID: "ui",
      OIDCClientSecret: "secret",
      AllowedRedirectURIs: [`${proxy.url}/ui/oidc/callback`],
    };
    await agent.put("acl/auth-method", {
      Name: "sso",
      Type: "oidc",
      DisplayName: "Example",
      MaxTokenTTL: "1h",
      Config,
    });
    await agent.put("acl/binding-rule", { AuthMethod: "sso", BindType: "role", BindName: "developer" });
    await visit(page, "kv/shop/checkout/");
    await press(page, "Continue with Example");
    await see(page, "settings.json");
    await page.getByRole("button", { name: /login/ }).waitFor(); // the description of the token
    await press(page, "Log out");
    await see(page.locator("h1"), "Log in");
    await until("the token's deletion", async () => (await agent.json("acl/tokens?authmethod=sso")).length === 0);
  });
}
