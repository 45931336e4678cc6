// The release gate: the entries that must all pass before a release. Their seeds are fixed, so a rerun asks nothing new.
import { SetupFailure } from '../setup/failure.mjs'
import { say } from '../setup/say.mjs'
import { cleanCommitOf, readRuns } from './results.mjs'
import { runEntries } from './run.mjs'

export const GATE = [
  // A broken upgrade
  'upgrade/single',
  'upgrade/ha',
  // A false page, or a missing one
  'replay',
  'service/bad-days',
  'service/ha-alerts',
  'service/waking',
  // Data lost in an operation or through a route
  'nemesis/mariadb',
  'nemesis/mysql',
  'nemesis/patroni',
  'nemesis/postgres',
  'nemesis/sentinel',
  'nemesis-outages/redis',
  'cases/late-commands',
  'service/ha-operations',
  // Data lost in a repair
  'nemesis-installations/mariadb',
  'nemesis-installations/postgres',
  'cases/gate',
  'compose/postgres',
  'rejoin/etcd',
  'rejoin/mysql-copies',
  'rejoin/patroni',
  'rejoin/redis',
  // Data lost by Quorate's own clusters and history
  'damage',
  'histories',
  'kills',
]

/** The exit code when nothing failed, but not every entry has a pass that counts. */
const INCOMPLETE = 3

export function requireCleanCommit(root) {
  const commit = cleanCommitOf(root)
  if (commit !== null) return commit
  throw new SetupFailure(
    'The gate vouches for a commit, and this is no clean checkout of one.',
    'run it in a clone, and commit what git status lists.',
  )
}

/** The entries whose last whole run on the commit is missing, failed, or skipped a test. */
function remaining(entries, root, commit) {
  const runs = readRuns(root).filter((run) => run.commit === commit && run.narrowedBy.length === 0)
  return entries.filter(({ name }) => {
    const last = runs.findLast((run) => run.name === name)
    return last?.result !== 'passed' || last.tests?.skipped !== 0
  })
}

/** Runs what has not yet passed on the commit. Returns the exit code, which is 0 only if everything has. */
export async function runGate(entries, root, commit) {
  const code = await runEntries(remaining(entries, root, commit), root)
  const left = remaining(entries, root, commit).map(({ name }) => name)
  say.note(`The gate on ${commit.slice(0, 9)}: ${entries.length - left.length} of ${entries.length} have passed.`)
  if (left.length === 0) return code
  say.done(`Left: ${left.join(', ')}`)
  return code || INCOMPLETE
}
