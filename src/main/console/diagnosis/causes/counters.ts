/** Reads a member's counters, and presents them as lines, so that they are judged and quoted like its log. */
import type { LogEntry } from '#contract/logs'
import { oneLine, redactMessage, truncate } from '#core/base'
import { isUnknown, positionLabel } from '#core/observation'
import type { CauseTable, CounterRule, CounterSource } from '../../engines/cause-table'
import { metricAtLeast, SLOW_FLUSH_MS } from '../../engines/counters'
import type { CapturedMember, SavedCounter } from './capture'

const TEXT_MAX = 400

/** A finding has a count only if the engine's own counter of rejections has risen. */
const rejectedConnections: CounterRule = ({ observation }) =>
  (observation.progress?.findings ?? [])
    .filter(({ kind, count }) => kind === 'connect' && count !== undefined)
    .map(({ count, detail = '' }) => ({ kind: 'connection-limit', text: `connections-rejected=${count} ${detail}` }))

const logWentBack: CounterRule = ({ observation: { groups, atMs } }) =>
  groups.flatMap(({ ineligible = [], log }) => {
    const why = ineligible.find(({ hasSourceGoneBack }) => hasSourceGoneBack)
    const position = isUnknown(log.applied) ? [] : `applied=${positionLabel(log.applied)}`
    return why ? { kind: 'log-went-back', atMs, text: [position, why.setting].flat().join(' ') } : []
  })

/** An error of the clients says more. */
const slowStatement: CounterRule = ({ slowness, observation }) => {
  if (observation.clientWrites?.failure) return []
  const { holdup, client, statement, table, plan } = slowness ?? {}
  const work = [client?.application || client?.user, plan, statement ?? table].filter(Boolean)
  return holdup === 'own' && (statement ?? table) ? [{ kind: 'slow-statement', text: work.join(': ') }] : []
}

const SHARED_COUNTERS = [
  metricAtLeast('slow-disk', 'flush-sustained-ms', SLOW_FLUSH_MS),
  rejectedConnections,
  logWentBack,
  slowStatement,
]

/** Returns the first counter of each kind so far. A read that fails ends no state. */
export async function readCounters(
  saved: readonly SavedCounter[],
  table: CauseTable | undefined,
  source: CounterSource,
): Promise<SavedCounter[]> {
  const rules = [...(table?.counters ?? []), ...SHARED_COUNTERS]
  const results = await Promise.allSettled(rules.map(async (rule) => rule(source)))
  const isWhole = results.every(({ status }) => status === 'fulfilled')
  const counters = new Map(
    saved.map((each) => [each.kind, isWhole && each.isPresent ? { ...each, isPresent: false } : each]),
  )
  for (const counter of results.flatMap((each) => (each.status === 'fulfilled' ? each.value : []))) {
    const text = oneLine(redactMessage(truncate(counter.text, TEXT_MAX)))
    const first = counters.get(counter.kind) ?? { atMs: source.observation.atMs, ...counter, text }
    counters.set(counter.kind, counter.atMs === undefined ? { ...first, isPresent: true } : first)
  }
  return [...counters.values()]
}

export const entryOfCounter = (
  { clusterId, nodeId, engine }: CapturedMember,
  { kind, atMs, text }: SavedCounter,
): LogEntry => ({
  id: `${clusterId} ${nodeId} ${kind}`,
  atMs,
  isTimeEstimated: false,
  clusterId,
  nodeId,
  source: 'engine',
  program: engine,
  pid: null,
  severity: null,
  code: null,
  message: text,
  fields: {},
  detail: '',
  isClientText: false,
})
