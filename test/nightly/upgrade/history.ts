/** The previous release in git history. */
import { spawnSync } from 'node:child_process'
import type * as fs from 'node:fs'
import path from 'node:path'

export const COMMIT = 'eb12da35f'
export const ROOT = path.join(import.meta.dirname, '../../..')

const git = (...argv: string[]) => spawnSync('git', argv, { cwd: ROOT, encoding: 'utf8' })

export const hasHistory = git('cat-file', '-e', `${COMMIT}^{commit}`).status === 0
if (!hasHistory) console.warn(`SKIPPED: the upgrade needs commit ${COMMIT}. Use a clone with the whole history.`)

/** The names of the pages that `previousPage` has returned. */
export const pagesRead = new Set<string>()

/** Returns a page of the manual as it was then, empty if it is new. Undefined for any other file. */
export function previousPage(file: string): string | undefined {
  const name = path.relative(ROOT, file)
  if (!hasHistory || !name.startsWith('docs/')) return undefined
  pagesRead.add(path.basename(name, '.md'))
  return git('show', `${COMMIT}:${name}`).stdout
}

/** A mock of `node:fs`. The bed takes its grants from the manual, and so gets those of the previous release. */
export const withPreviousManual = (actual: typeof fs) => ({
  ...actual,
  readFileSync: (file: string, encoding: BufferEncoding) =>
    previousPage(String(file)) ?? actual.readFileSync(file, encoding),
})
