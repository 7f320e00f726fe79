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
    if (language === "yaml") (await import("./yaml.js")).validateYaml(text);
    return "";
  } catch (error) {
    const message = /** @type {Error} */ (error).message.split("\n\n")[0];
    return language === "json" && !POSITION.test(message) ? `${message} (line ${jsonErrorLine(text)})` : message;
  }
}

/** As at the end of the messages of validateYaml, V8 and SpiderMonkey. */
const POSITION = /(?:\((\d+):\d+\)|\(line (\d+)(?: column \d+)?\)|at line (\d+) column \d+ of the JSON data)$/;

/**
 * Some errors have no position. The line is the first one up to which the text fails with the same kind of error.
 * @param {string} text that is not JSON
 */
function jsonErrorLine(text) {
  const lines = text.trimEnd().split("\n");
  /** @param {number} count */
  const errorOf = (count) => {
    try {
      JSON.parse(lines.slice(0, count).join("\n"));
      return "";
    } catch (error) {
      return /** @type {Error} */ (error).message.split(", ")[0]; // an excerpt follows
    }
  };
  const wanted = errorOf(lines.length);
  let [low, high] = [/\bend\b|EOF/.test(wanted) ? lines.length : 1, lines.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (errorOf(middle) === wanted) high = middle;
    else low = middle + 1;
  }
  return low;
}

/**
 * @param {string | undefined} error a result of syntaxError
 * @returns {import("./code-editor.js").Finding[]}
 */
export function syntaxFindings(error) {
  if (!error) return [];
  return [{ status: "critical", text: error, line: Number(POSITION.exec(error)?.slice(1).join("")) || undefined }];
}
