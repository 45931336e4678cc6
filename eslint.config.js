// ESLint reads only components: oxlint (.oxlintrc.json), which lints all else, sees neither their templates nor types.
import { defineConfig } from 'eslint/config'
import vue from 'eslint-plugin-vue'
import tseslint from 'typescript-eslint'
import { scriptParser } from './tools/vue-scripts.js'

const ROOT = import.meta.dirname
const scripts = scriptParser(`${ROOT}/tsconfig.web.json`, `${ROOT}/src/renderer/**/*.vue`)

export default defineConfig(
  { ignores: ['**/*.{ts,js,mjs,cjs}', 'out/', 'dist/', 'test-results/'] },
  {
    files: ['**/*.vue'],
    extends: [tseslint.configs.recommendedTypeCheckedOnly, vue.configs['flat/recommended']],
    languageOptions: {
      parserOptions: {
        parser: { ts: scripts, '<template>': tseslint.parser },
        extraFileExtensions: ['.vue'],
        tsconfigRootDir: ROOT,
      },
    },
    rules: {
      '@typescript-eslint/require-await': 'off',
      '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
      'vue/block-lang': ['error', { script: { lang: 'ts' } }],
      'vue/component-api-style': ['error', ['script-setup']],
      'vue/no-v-html': 'error',
      'vue/multi-word-component-names': 'off',
      'vue/max-attributes-per-line': 'off',
      'vue/singleline-html-element-content-newline': 'off',
      'vue/multiline-html-element-content-newline': 'off',
      'vue/html-indent': 'off',
      'vue/html-self-closing': 'off',
      'vue/html-closing-bracket-newline': 'off',
      'vue/first-attribute-linebreak': 'off',
      'vue/require-default-prop': 'off',
      'vue/attributes-order': 'off',
    },
  },
)
