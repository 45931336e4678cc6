import { createHash } from 'node:crypto'
import path from 'node:path'
import type { Plugin } from 'vite'
import type {} from 'vitest/node'
import { PLANTED_BUGS } from './index'
import { withBugs } from './edits'

const root = path.resolve(import.meta.dirname, '../../..')
const SWITCH = path.join(import.meta.dirname, 'switch.ts')
const DIGEST = createHash('sha1').update(JSON.stringify(PLANTED_BUGS)).digest('hex')

/** The bundler plugin that injects the planted bugs. For test bundles only. */
export const plantedBugs = (): Plugin => ({
  name: 'planted-bugs',
  enforce: 'pre',
  // Vitest caches transformed files across runs, and must redo them when a bug is added or changed.
  configureVitest: ({ defineCacheKeyGenerator }) => {
    defineCacheKeyGenerator(() => DIGEST)
  },
  transform: (code, id) =>
    withBugs(path.relative(root, id.split('?')[0] ?? id).replaceAll(path.sep, '/'), code, PLANTED_BUGS, SWITCH),
})
