import { execSync } from "node:child_process";
import { chromium } from "playwright-core";
import { MANAGEMENT, TIMEOUT_MILLIS } from "./agent.js";

/** Prefers the headless shell: the same engine, without the cost of rendering a browser window for each profile. */
export function launchBrowser() {
  const find = "command -v chromium-headless-shell || command -v chromium";
  const executablePath = process.env.CHROMIUM ?? execSync(find, { encoding: "utf8" }).trim();
  return chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
}

/** A browser profile with an empty cache. Its tabs are logged in with the token, unless that is empty. */
export async function newProfile(browser, url, token = MANAGEMENT) {
  const context = await browser.newContext({ baseURL: `${url}/ui/`, viewport: { width: 1280, height: 800 } });
  context.setDefaultTimeout(TIMEOUT_MILLIS);
  const logIn = ([key, secret]) => location.protocol === "http:" && sessionStorage.setItem(key, secret);
  if (token) await context.addInitScript(logIn, [`${url}/v1/ token`, token]);
  return context;
}

// Actions find elements as users of screen readers do: by role and name.

export const button = (scope, name) => scope.getByRole("button", { name, exact: true });
export const field = (scope, name) => scope.getByLabel(name, { exact: true });
export const press = (scope, name) => button(scope, name).click();
export const follow = (scope, name) => scope.getByRole("link", { name, exact: true }).first().click();
export const see = (scope, text) => scope.getByText(text).first().waitFor();
export const gone = (scope, text) => scope.getByText(text).first().waitFor({ state: "detached" });
export const row = (page, text) => page.locator("tbody tr", { hasText: text });

/** Fills the fields of the open dialog or the login page, by parts of their labels, and submits it. */
export async function submit(page, action, values = {}) {
  const dialog = page.getByRole("dialog").or(page.getByRole("form", { name: "Log in" }));
  for (const [label, value] of Object.entries(values)) await dialog.getByLabel(label).fill(value);
  await press(dialog, action);
}

/** Saves the key in the editor, and confirms the difference. */
export async function save(page, values) {
  await press(page, "Save");
  await submit(page, "Save", values);
}

/** Returns the path of the file that the action downloads. */
export async function downloaded(page, action) {
  const [download] = await Promise.all([page.waitForEvent("download"), action()]);
  return download.path();
}
