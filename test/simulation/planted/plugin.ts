import { createHash } from 'node:crypto'
import path from 'node:path'
import type { Plugin } from 'vite'
import type {} from 'vitest/node'
import { PLANTED_BUGS } from './index'
import { withBugs } from './edits'

const root = path.resolve(import.meta.dirname, '../../..')
const SWITCH = path.join(import.meta.dirname, 'switch.ts')
const DIGEST = createHash('sha1').update(JSON.stringify(PLANTED_BUGS)).digest('hex')

/** For bundles that are tested, and for no others. */
export const plantedBugs = (): Plugin => ({
  name: 'planted-bugs',
  enforce: 'pre',
  // Vitest keeps transformed files from run to run, and must make them again when a bug is added or changed.
  configureVitest: ({ defineCacheKeyGenerator }) => {
    defineCacheKeyGenerator(() => DIGEST)
  },
  transform: (code, id) =>
    withBugs(path.relative(root, id.split('?')[0] ?? id).replaceAll(path.sep, '/'), code, PLANTED_BUGS, SWITCH),
})
