// What git knows of the working tree. The ledger is left out, since every run writes it.
import { spawnSync } from 'node:child_process'
import { LEDGER } from './ledger.mjs'

const PATHS = ['--', '.', `:!${LEDGER}`]

/** Null if git fails. */
function git(cwd, ...args) {
  const { status, stdout } = spawnSync('git', args, { cwd, encoding: 'utf8', maxBuffer: Infinity })
  return status === 0 ? stdout.trim() : null
}

/** Outside a repository, the commit is null and the tree counts as dirty. */
export const checkoutOf = (root) => ({
  commit: git(root, 'rev-parse', '--short=8', 'HEAD'),
  isDirty: git(root, 'status', '--porcelain', '--untracked-files=all', ...PATHS) !== '',
})

/** The files that differ from a commit's, a moved one under both names. Null if the commit is unknown. */
export function changesSince(root, commit) {
  if (!/^[0-9a-f]{7,}$/.test(commit)) return null
  const lists = [
    git(root, 'diff', '--name-only', '--no-renames', '--relative', '-z', `${commit}^{commit}`, ...PATHS),
    git(root, 'ls-files', '--others', '--exclude-standard', '-z', ...PATHS),
  ]
  return lists.includes(null) ? null : lists.flatMap((list) => list.split('\0')).filter(Boolean)
}
