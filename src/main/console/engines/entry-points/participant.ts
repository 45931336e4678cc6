/** After a write pause, waits for the entry points to the primary, and measures the pause through them. */
import { listed, t } from '#core/base'
import { isEntryFault, type EntryReport } from '#core/observation'
import type { Participant, ParticipantContext } from '../../operations'
import { PAUSED_THROUGH_KEY } from '../../operations/progress'
import { waitUntil } from '../../platform/time/wait'
import type { EntryWatcher } from './watcher'

/** As long as the rule `entry-failing` lets a proxy take. */
const FOLLOW = { timeoutMs: 20_000, intervalMs: 250 } as const
/** One that has not worked for this long before the pause was broken already. */
const BROKEN_MS = 15_000

async function follow(watchers: readonly EntryWatcher[], context: ParticipantContext): Promise<void> {
  const { pausedAtMs, outcome, signal } = context
  if (pausedAtMs === null || outcome !== 'done') return
  const isBehind = ({ result, rightAtMs = 0 }: EntryReport): boolean =>
    isEntryFault(result) && rightAtMs >= pausedAtMs - BROKEN_MS
  const probeAll = (): Promise<unknown> => Promise.all(watchers.map((each) => each.probe()))
  const haveFollowed = async (): Promise<boolean> => {
    await context.observe()
    await probeAll()
    return watchers.every(({ report }) => !isBehind(report))
  }
  // A probe that is under way may be older than the change.
  await probeAll()
  await waitUntil(haveFollowed, { ...FOLLOW, signal })
  const reports = watchers.map(({ report }) => report)
  for (const { address } of reports.filter(isBehind))
    context.report(t`Applications cannot write through ${address}: it has not followed the change.`)
  const [slowest] = reports
    .filter(({ result, sinceMs }) => result === 'right' && sinceMs > pausedAtMs)
    .sort((one, other) => other.sinceMs - one.sinceMs)
  if (slowest === undefined || reports.some(isBehind)) return
  context.remember(
    PAUSED_THROUGH_KEY,
    JSON.stringify({ address: slowest.address, aboutMs: Math.round(slowest.sinceMs - pausedAtMs) }),
  )
}

export function entryPointsParticipant(watchersOf: (clusterId: string) => readonly EntryWatcher[]): Participant {
  // Routes have steps of their own, which also measure the pause.
  const toPrimary = (clusterId: string): EntryWatcher[] =>
    watchersOf(clusterId).filter(({ entry }) => entry.to === 'primary' && !entry.route)
  return {
    name: 'entry-points',
    steps({ cluster, pausesWrites }) {
      const addresses = toPrimary(cluster.info.id).map(({ entry }) => entry.address)
      if (!pausesWrites || addresses.length === 0) return []
      const title = t`Wait until the primary is reachable through ${listed(addresses)}`
      return [{ id: 'follow', at: 'after', title, command: '', timeoutMs: 2 * FOLLOW.timeoutMs, isRequired: false }]
    },
    run: (_step, context) => follow(toPrimary(context.plan.clusterId), context),
  }
}
