import path from 'node:path'
import { build, type Plugin as BundlerPlugin } from 'rolldown'
import type { Plugin } from 'vite'
import { plantedBugs } from './planted/plugin'

/**
 * Hands each test file to Vitest as one bundle. Vitest turns every use of an import into a call of a getter, which a
 * simulation pays millions of times.
 */
export const bundledTests = (): Plugin => ({
  name: 'bundled-tests',
  enforce: 'pre',
  // The cache knows only the test file, and would miss a change of the code under test.
  configureVitest: ({ defineCacheKeyGenerator }) => {
    defineCacheKeyGenerator(({ id }) => (id.endsWith('.test.ts') ? false : undefined))
  },
  async load(id) {
    if (!id.endsWith('.test.ts')) return null
    const {
      output: [{ code, map }],
    } = await build({
      input: id,
      platform: 'node',
      write: false,
      plugins: [plantedBugs() as BundlerPlugin],
      logLevel: 'silent',
      external: (name) => !/^[.#]/.test(name) && !path.isAbsolute(name),
      output: { dir: path.dirname(id), sourcemap: 'hidden', codeSplitting: false },
    })
    return { code, map }
  },
})
