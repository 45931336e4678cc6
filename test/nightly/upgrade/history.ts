/** The previous release in git history. */
import { spawnSync } from 'node:child_process'
import type * as fs from 'node:fs'
import path from 'node:path'

export const COMMIT = '6c0e9b00'
export const ROOT = path.join(import.meta.dirname, '../../..')

const git = (...argv: string[]) => spawnSync('git', argv, { cwd: ROOT, encoding: 'utf8' })

export const hasHistory = git('cat-file', '-e', `${COMMIT}^{commit}`).status === 0
if (!hasHistory) console.warn(`SKIPPED: the upgrade needs commit ${COMMIT}. Use a clone with the whole history.`)

/** Returns a page of the manual as it was then, empty if it is new. Undefined for any other file. */
export function previousPage(file: string): string | undefined {
  const name = path.relative(ROOT, file)
  return hasHistory && name.startsWith('docs/') ? git('show', `${COMMIT}:${name}`).stdout : undefined
}

/** Returns the grants of an engine's page, which that release has on three pages. Undefined for any other file. */
function previousGrants(file: string): string | undefined {
  const engine = /docs\/reference\/engines\/(\w+)\.md$/.exec(file)?.[1]
  if (!hasHistory || engine === undefined) return undefined
  const sectionsOf = (page: string): string[] => previousPage(path.join(ROOT, 'docs', page))?.split('\n## ') ?? []
  return [
    '\n## Grants',
    ...sectionsOf('guide/privileges.md').filter((section) => section.toLowerCase().startsWith(engine)),
    ...sectionsOf(`reference/engines/${engine}.md`),
    '### Changes',
    ...sectionsOf(`reference/operations/${engine}.md`),
  ].join('\n')
}

/** A mock of `node:fs`. The bed takes its grants from the manual, and so gets those of the previous release. */
export const withPreviousManual = (actual: typeof fs) => ({
  ...actual,
  readFileSync: (file: string, encoding: BufferEncoding) =>
    previousGrants(String(file)) ?? previousPage(String(file)) ?? actual.readFileSync(file, encoding),
})
