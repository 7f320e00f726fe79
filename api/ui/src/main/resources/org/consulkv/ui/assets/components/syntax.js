// Highlighting, line by line, and validation.
import { html } from "lit";

/** @typedef {"json" | "yaml" | "hcl" | "text"} Language */

const STRING = /"(?:[^"\\]|\\.)*"/.source;
const LITERAL = /(?<![\w./-])(?:-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)(?![\w./-])/.source;

/** @param {Record<string, string>} patterns by the name of their style; the first that matches wins */
function grammar(patterns) {
  const groups = Object.entries(patterns).map(([style, pattern]) => `(?<${style}>${pattern})`);
  return new RegExp(groups.join("|"), "g");
}

const GRAMMARS = {
  json: grammar({ name: `${STRING}(?=\\s*:)`, string: STRING, literal: LITERAL }),
  yaml: grammar({
    comment: "(?<!\\S)#.*",
    name: "(?<![\\w./-])[\\w./-]+(?=:(?:\\s|$))",
    string: `${STRING}|'[^']*'`,
    literal: LITERAL,
  }),
  hcl: grammar({ comment: "(?:#|//).*", name: '\\b\\w+(?=\\s*[="{])', string: STRING, literal: LITERAL }),
};

/**
 * @param {string} line
 * @param {Language} language
 */
export function highlight(line, language) {
  if (language === "text") return [line];
  const parts = [];
  let end = 0;
  for (const { 0: text, index, groups = {} } of line.matchAll(GRAMMARS[language])) {
    const style = Object.keys(groups).find((name) => groups[name]);
    parts.push(line.slice(end, index), html`<span class="syntax-${style}">${text}</span>`);
    end = index + text.length;
  }
  return [...parts, line.slice(end)];
}

/**
 * Guesses the language of a value from its key and its beginning.
 * @param {string} key
 * @param {string} text
 * @returns {Language}
 */
export function detectLanguage(key, text) {
  const start = text.slice(0, 1000);
  if (/\.ya?ml$/i.test(key)) return "yaml";
  if (/\.json$/i.test(key) || /^\s*(\{\s*["}]|\[\s*["{[\]\d])/.test(start)) return "json";
  if (/\.(hcl|tf)$/i.test(key)) return "hcl";
  return /^(#.*\r?\n)*(---|[\w.-]+:)\s/.test(start) ? "yaml" : "text";
}

/**
 * Returns the first syntax error of JSON or YAML; empty if there is none.
 * @param {string} text
 * @param {Language} language
 */
export async function syntaxError(text, language) {
  try {
    if (language === "json") JSON.parse(text);
    if (language === "yaml") (await import("js-yaml")).loadAll(text);
    return "";
  } catch (error) {
    return /** @type {Error} */ (error).message.split("\n\n")[0];
  }
}
