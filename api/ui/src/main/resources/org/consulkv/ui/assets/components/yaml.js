// Validation of YAML. It accepts more than YAML 1.2 does, because the programs that read the values do.
import * as yaml from "js-yaml";

const SCHEMA = yaml.CORE_SCHEMA.withTags(
  yaml.legacyMapTag, // takes a collection as a key, as in the template `a: {{ b }}`
  yaml.mergeTag,
  yaml.timestampTag,
  yaml.binaryTag,
  yaml.omapTag,
  yaml.pairsTag,
  yaml.setTag,
);

/** How many characters the repeated attempts may parse, so that the editor stays responsive. */
const PARSING_BUDGET = 5_000_000;

/**
 * Throws the first error of the text. Lines within brackets or quotes may have any indentation, such as a closing
 * bracket below its key. js-yaml has no option for that, so each line that it refuses is indented for another attempt.
 * @param {string} text
 */
export function validateYaml(text) {
  const lines = text.split(/\r\n?|\n/);
  const padding = 1 + lines.reduce((deepest, line) => Math.max(deepest, line.search(/[^ ?:-]|$/)), 0);
  const indented = new Set();
  for (let parsed = 0; ;) {
    const attempt = lines.join("\n");
    parsed += attempt.length;
    try {
      yaml.loadAll(attempt, { schema: SCHEMA });
      return;
    } catch (error) {
      if (!(error instanceof yaml.YAMLException) || !error.mark) throw error;
      const { line, column } = error.mark;
      if (error.reason !== "deficient indentation" || indented.has(line) || parsed > PARSING_BUDGET) {
        const typedColumn = indented.has(line) ? Math.max(0, column - padding) : column;
        throw new SyntaxError(`${error.reason} (${line + 1}:${typedColumn + 1})`, { cause: error });
      }
      if (lines[line].includes("\t")) {
        lines[line] = lines[line].replaceAll("\t", " "); // js-yaml gives the same reason for a tab before a bracket
      } else {
        lines[line] = " ".repeat(padding) + lines[line];
        indented.add(line);
      }
    }
  }
}
