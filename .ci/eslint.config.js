// ESLint's recommended rules for the page's scripts, which browsers load as ES modules. .ci/lint selects the files.
import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  { languageOptions: { ecmaVersion: 'latest', sourceType: 'module', globals: globals.browser } },
];
