// tests/lint/check selects the files. The patterns are relative to the root of the repository.
import js from "@eslint/js";
import globals from "globals";

const WEB_INTERFACE = "api/ui/src/main/**";
const BROWSER_TESTS = "api/ui/src/test/**"; // run in Node.js, and pass functions to the page
const anyFile = () => true; // a pattern would omit scripts without an extension

export default [
  { ...js.configs.recommended, files: [anyFile] },
  { files: [WEB_INTERFACE, BROWSER_TESTS], languageOptions: { globals: globals.browser } },
  { ignores: [WEB_INTERFACE], languageOptions: { globals: globals.nodeBuiltin } },
];
