import { existsSync } from 'node:fs'
import path from 'node:path'
import vue from '@vitejs/plugin-vue'
import { defineConfig } from 'electron-vite'
import { build, parseSync, Visitor } from 'vite'
import type { Plugin } from 'vite'

// Syntax both for the oldest engine the tests run on (Electron 33: Chromium 130, Node 20.18) and for the newest.
const NODE_TARGET = 'node20.18'
const CHROME_TARGET = 'chrome130'

// A slow machine is no fault of a plugin.
const checks = { pluginTimings: false }
const root = import.meta.dirname
const source = (file: string): string => path.join(root, 'src', file)

const mainEntries = {
  index: source('main/index.ts'),
  utility: source('main/desktop/utility-main.ts'),
  console: source('main/console/utility.ts'),
  serve: source('main/serve/main.ts'),
  cli: source('main/cli/main.ts'),
  'check-worker': source('main/cli/managed/check/worker.ts'),
  'history-worker': source('main/console/history-worker.ts'),
  'integrity-worker': source('main/console/doctor/integrity-worker.ts'),
  'sim-worker': source('main/cli/managed/sim/worker.ts'),
}
/** Each is one file without imports of packages, because it is copied to other hosts as it is. */
const singleFiles = {
  agent: source('main/agent/main.ts'),
  keeper: source('main/console/hosts/remote/main.ts'),
  entrance: source('main/console/hosts/remote/bootstrap.ts'),
  function: source('main/console/functions/module-main.ts'),
}
const preloadEntry = source('preload/index.ts')
const rendererPage = source('renderer/index.html')

const present = (entries: Record<string, string>): Record<string, string> =>
  Object.fromEntries(Object.entries(entries).filter(([, file]) => existsSync(file)))

function bundleSingleFiles(): Plugin {
  return {
    name: 'quorate:bundle-single-files',
    apply: 'build',
    async writeBundle({ dir: outDir }) {
      if (outDir === undefined) return
      for (const [name, file] of Object.entries(singleFiles))
        await build({
          root,
          configFile: false,
          logLevel: 'warn',
          publicDir: false,
          plugins: [asciiTemplates],
          ssr: { noExternal: true },
          build: {
            ssr: true,
            outDir,
            emptyOutDir: false,
            target: NODE_TARGET,
            minify: false,
            reportCompressedSize: false,
            rolldownOptions: {
              checks,
              input: { [name]: file },
              output: { format: 'es', entryFileNames: '[name].js', codeSplitting: false },
            },
          },
        })
    },
  }
}

const WORKER_PREFIX = '\0shared:'

/**
 * Vite gives a worker a bundle of its own. As an entry of the page's bundle, it shares the simulator and the core with
 * the page.
 */
const workersShareChunks: Plugin = {
  name: 'quorate:workers-share-chunks',
  apply: 'build',
  enforce: 'pre',
  resolveId: {
    filter: { id: /\?worker&url$/ },
    async handler(id, importer) {
      const worker = await this.resolve(id.replace(/\?.*/, ''), importer)
      return worker && WORKER_PREFIX + worker.id
    },
  },
  load: {
    filter: { id: /shared:/ },
    handler(id) {
      return `export default import.meta.ROLLUP_FILE_URL_${this.emitFile({ type: 'chunk', id: id.slice(WORKER_PREFIX.length), name: 'worker' })}`
    },
  },
}

/**
 * Puts what the first screen imports into two files, since the desktop's main process pays for each request. Workers
 * have no DOM, so the part that they share stays apart. The entry, which paints before those load, is a third.
 */
function firstScreenChunks(): Plugin {
  const ofEntry = new Set<string>()
  const ofPage = new Set<string>()
  const ofWorkers = new Set<string>()
  const groups = [
    // A worker must not load the entry, which starts the page.
    { name: 'texts', test: (id: string) => ofEntry.has(id) && ofWorkers.has(id) },
    { name: 'start', test: (id: string) => ofEntry.has(id) },
    { name: 'shared', test: (id: string) => ofPage.has(id) && ofWorkers.has(id) },
    { name: 'shell', test: (id: string) => ofPage.has(id) },
  ]
  return {
    name: 'quorate:first-screen-chunks',
    apply: 'build',
    config: () => ({ build: { rolldownOptions: { output: { codeSplitting: { groups } } } } }),
    buildEnd() {
      for (const id of this.getModuleIds()) {
        if (id.endsWith('/index.html')) ofEntry.add(id)
        if (id.endsWith('/app/main.ts')) ofPage.add(id)
        if (id.startsWith(WORKER_PREFIX)) ofWorkers.add(id.slice(WORKER_PREFIX.length))
      }
      for (const ids of [ofEntry, ofPage])
        for (const id of ids) for (const each of this.getModuleInfo(id)?.importedIds ?? []) ids.add(each)
      for (const id of ofWorkers) {
        const { importedIds = [], dynamicallyImportedIds = [] } = this.getModuleInfo(id) ?? {}
        for (const each of [...importedIds, ...dynamicallyImportedIds]) ofWorkers.add(each)
      }
    },
  }
}

/** Libraries try to load optional native add-ons, and would look for them outside the package. */
const withoutAddons: Plugin = {
  name: 'quorate:without-addons',
  enforce: 'pre',
  resolveId: {
    filter: { id: /^(cpu-features|bufferutil|utf-8-validate)$|\.node$/ },
    handler: (id) => `\0absent:${path.basename(id)}.cjs`,
  },
  load: { filter: { id: /absent:/ }, handler: () => 'module.exports = null; throw new Error("Not in this package.")' },
}

/** `asciiOnly` leaves tagged templates alone, since an escape would change their raw text. */
const asciiTemplates: Plugin = {
  name: 'quorate:ascii-templates',
  transform: {
    filter: { id: /\.ts$/, code: /[^\s!-~]/ },
    handler(code, id) {
      const characters = code.split('')
      new Visitor({
        TaggedTemplateExpression({ tag, quasi }) {
          const isRaw = code.slice(tag.start, tag.end) === 'String.raw'
          for (const { start, end } of quasi.quasis)
            for (const { 0: character, index } of code.slice(start, end).matchAll(/(?<!\\)[\u0080-\uffff]/g)) {
              const escape = `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
              characters[start + index] = isRaw ? `\${'${escape}'}` : escape
            }
        },
      }).visit(parseSync(id, code).program)
      return characters.join('')
    },
  },
}

const main = {
  plugins: [withoutAddons, asciiTemplates, bundleSingleFiles()],
  build: {
    target: NODE_TARGET,
    // Only `dependencies` stay packages, which is better-sqlite3 with its native module. All other libraries are
    // bundled.
    externalizeDeps: true,
    license: { fileName: 'licences.md' },
    rolldownOptions: {
      checks,
      input: present(mainEntries),
      // Both `core` folders are pure, so a process need not load all that their index files export.
      treeshake: { moduleSideEffects: [{ test: /[\\/]src[\\/](managed[\\/])?core[\\/].*\.ts$/, sideEffects: false }] },
      output: {
        format: 'es' as const,
        entryFileNames: '[name].js',
        chunkFileNames: 'chunks/[name]-[hash].js',
        // V8 keeps the source in memory, at two bytes a character if a single one is Chinese. Names and lines stay readable.
        comments: false,
        minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
      },
    },
  },
}

const preload = {
  build: {
    target: NODE_TARGET,
    externalizeDeps: false,
    // A sandboxed preload script is CommonJS and one file.
    rolldownOptions: {
      checks,
      input: { index: preloadEntry },
      output: { format: 'cjs' as const, entryFileNames: '[name].cjs', codeSplitting: false },
    },
  },
}

const renderer = {
  root: source('renderer'),
  plugins: [vue(), workersShareChunks, firstScreenChunks()],
  define: {
    __VUE_OPTIONS_API__: 'true',
    __VUE_PROD_DEVTOOLS__: 'false',
    __VUE_PROD_HYDRATION_MISMATCH_DETAILS__: 'false',
  },
  build: {
    target: CHROME_TARGET,
    minify: true,
    // Kilobytes. The largest chunks are the first screen and the simulator.
    chunkSizeWarningLimit: 1_000,
    // Of the libraries and fonts that are bundled; packages carry them.
    license: { fileName: 'licences.md' },
    // Fonts and pictures stay files: the content security policy knows no data: for fonts.
    assetsInlineLimit: 0,
    rolldownOptions: { checks, input: rendererPage },
  },
}

// A part whose source is absent, and the page where it was asked for, is left out of the build.
const withWindow = existsSync(rendererPage) && process.env['QUORATE_BUILD_WITHOUT_WINDOW'] === undefined
export default defineConfig({
  ...(Object.keys(main.build.rolldownOptions.input).length > 0 ? { main } : {}),
  ...(existsSync(preloadEntry) ? { preload } : {}),
  ...(withWindow ? { renderer } : {}),
})
