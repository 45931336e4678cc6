// The results of nightly runs: one line of JSON for each run of an entry, so that a retry hides no failure.
import { spawnSync } from 'node:child_process'
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { SetupFailure } from '../setup/failure.mjs'

export const RESULTS = 'test-results/nightly.ndjson'

/** The commit that the working tree equals. Null if it has changes, or is no repository. */
export function cleanCommitOf(root) {
  const git = (...args) => spawnSync('git', args, { cwd: root, encoding: 'utf8' })
  const [head, changes] = [git('rev-parse', 'HEAD'), git('status', '--porcelain', '--untracked-files=normal')]
  return head.status === 0 && changes.status === 0 && changes.stdout === '' ? head.stdout.trim() : null
}

export function recordRun(root, run) {
  const file = path.join(root, RESULTS)
  mkdirSync(path.dirname(file), { recursive: true })
  appendFileSync(file, `${JSON.stringify(run)}\n`)
}

/** Oldest first. */
export function readRuns(root) {
  const file = path.join(root, RESULTS)
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : []
  try {
    return lines.map((line) => JSON.parse(line))
  } catch (error) {
    throw new SetupFailure(`${RESULTS} cannot be read: ${error.message}`, 'delete the damaged line, or the file.')
  }
}
