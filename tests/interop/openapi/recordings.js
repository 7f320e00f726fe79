// Compares an OpenAPI document with the scenarios in tests/conformance/: each request that Consul accepted must be described
// with its parameters and body, and each field of its response with the right type.
import { readdirSync, readFileSync } from "node:fs";
import Ajv from "ajv/dist/2020.js";

/** Differences that are intended. */
const INTENDED = [
  /\?(token|ns|cached|leader|dc|stale|consistent|index|wait)$/, // accepted everywhere, described where they matter
  /listCoordinates \?filter$|listEvents \?node$/, // recorded to show that they are ignored
  /^config\/bad.json: .* request \/Protocol/, // a number where a string belongs
];

/** What stands for a value of a type in a recording, besides <any>, <optional> and ${captured}. */
const PLACEHOLDERS = { integer: "index|num|port", number: "num", boolean: "bool" };

/** Returns a validator that accepts placeholders and, if `closed`, refuses fields that are not described. */
function validatorOf(document, closed) {
  const adapt = (schema) =>
    JSON.parse(JSON.stringify(schema), (_, part) => {
      if (part?.$ref) return { $ref: `api${part.$ref}` };
      if (!part?.type) return part;
      if (part.properties && closed) part.additionalProperties = false;
      const pattern = `^(<(${PLACEHOLDERS[part.type] ?? "any"}|any|optional)\\b.*>|\\$.*)$`;
      return { if: { type: "string", pattern }, else: part };
    });
  const ajv = new Ajv({ strict: false, validateFormats: false, validateSchema: false, inlineRefs: false });
  ajv.addSchema({ components: { schemas: adapt(document.components.schemas) } }, "api");
  const compiled = new Map();
  return (message, value) => {
    const schema = message?.content?.["application/json"]?.schema;
    if (!schema) return ["is not described as JSON"];
    if (!compiled.has(schema)) compiled.set(schema, ajv.compile(adapt(schema)));
    const validate = compiled.get(schema);
    if (validate(value)) return [];
    const [{ instancePath, message: text, params }] = validate.errors;
    return [`${instancePath} ${text} ${params.additionalProperty ?? ""}`.trim()];
  };
}

/** Returns a function that finds the operation of a request. The path with the most fixed text wins. */
function routerOf(document) {
  const fixedLength = (path) => path.replace(/{\w+}/g, "").length;
  const routes = Object.entries(document.paths)
    .sort(([a], [b]) => fixedLength(b) - fixedLength(a))
    .map(([path, methods]) => ({ pattern: new RegExp(`^${path.replace(/{\w+}/g, ".*")}$`), methods }));
  return (method, path) => routes.find(({ pattern }) => pattern.test(path))?.methods[method.toLowerCase()];
}

function* recordedSteps(folder) {
  for (const file of readdirSync(folder, { recursive: true }).filter((name) => name.endsWith(".json"))) {
    const text = readFileSync(`${folder}/${file}`, "utf8");
    const { steps } = JSON.parse(text, (_, value) => (value?.["<list-of>"] ? [value["<list-of>"]] : value));
    for (const step of steps) {
      const http = step.join ? steps.find(({ start }) => start === step.join).http : step.http;
      if (step.expect && http?.path.startsWith("/v1/") && http.method !== "OPTIONS") yield { ...step, http, file };
    }
  }
}

export function compareWithRecordings(document, folder) {
  const operationOf = routerOf(document);
  const checkRequest = validatorOf(document, false);
  const checkResponse = validatorOf(document, true);
  const differences = new Set();
  let steps = 0;
  for (const { http, expect, compare, file } of recordedSteps(folder)) {
    const body = "json" in expect ? expect.json : expect.shape;
    if (expect.status !== 200 && body === undefined) continue;
    steps++;
    const [path, query] = http.path.split("?");
    const operation = operationOf(http.method ?? "GET", path);
    const report = (text) => differences.add(`${file}: ${operation?.operationId ?? path} ${text}`);
    if (!operation) {
      report("is not described");
      continue;
    }
    for (const name of new URLSearchParams(query).keys()) {
      if (!operation.parameters.some((parameter) => parameter.name === name)) report(`?${name}`);
    }
    if (http.json && expect.status === 200) {
      checkRequest(operation.requestBody, http.json).forEach((text) => report(`request ${text}`));
    }
    if (body !== undefined && !compare?.pick) {
      checkResponse(operation.responses[expect.status], body).forEach((text) => report(`response ${text}`));
    }
  }
  return { steps, differences: [...differences].filter((text) => !INTENDED.some((known) => known.test(text))) };
}
