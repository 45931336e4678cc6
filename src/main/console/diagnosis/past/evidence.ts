/** What is known of a period that no poll has seen. All times are on the console's clock. Pure. */
import type { LogEntry } from '#contract/logs'
import { knownOr, type GroupObservation, type NodeObservation } from '#core/observation'
import type { CauseTable, PastLines } from '../../engines/cause-table'
import { copiedIdsOf, spanAfter } from '../causes/copies'
import { byTime, type Member } from '../causes/finding'
import { isOwn, recognise, type Line } from '../causes/lines'
import type { Evidence } from '../runs/run'

type Optional = 'host' | 'hostStates' | 'unread' | 'logSpan' | 'before' | 'after' | 'foldedIds'

export interface PastMember extends Pick<Evidence, 'nodeId' | 'name'>, Partial<Pick<Evidence, Optional>> {
  /** Without `logSpan`, any line may be missing. */
  readonly entries: readonly LogEntry[]
  /** The failure that its host has recorded. It may end after the period. */
  readonly failure?: { readonly downAtMs: number; readonly backAtMs: number | null } | undefined
}

export interface PastEvidence {
  readonly clusterId: string
  readonly engine: string
  readonly table: CauseTable | undefined
  readonly fromMs: number
  readonly toMs: number
  readonly members: readonly PastMember[]
  /** The time that clients are given to find a new leader, if not the default. */
  readonly reconnectMs?: number
}

export type Period = Pick<PastEvidence, 'fromMs' | 'toMs'>

/** A time without a leader. It began between its first two times, and ended between the other two. */
export interface Vacancy {
  readonly workedAtMs: number | null
  readonly stoppedAtMs: number | null
  readonly lastedUntilMs: number | null
  /** Null if it lasts. */
  readonly resumedAtMs: number | null
}

/** A member whose lines have been recognised. */
export type Witness = Member & PastMember

const cache = new WeakMap<PastEvidence, readonly Witness[]>()

export function witnessesOf(evidence: PastEvidence): readonly Witness[] {
  const witnesses = cache.get(evidence) ?? recogniseAll(evidence)
  cache.set(evidence, witnesses)
  return witnesses
}

function recogniseAll({ clusterId, engine, table, toMs, members }: PastEvidence): Witness[] {
  const logs = members.map(({ entries }) => entries)
  const copiedIds = copiedIdsOf(logs, table)
  return members.map((member) => {
    const entries = member.entries.filter(({ id }) => !copiedIds.has(id))
    const copies = member.entries.filter(({ id }) => copiedIds.has(id))
    return {
      clusterId,
      engine,
      table,
      host: null,
      hostStates: [],
      unread: [],
      readAtMs: toMs,
      wasLeader: false,
      downtime: null,
      sessions: null,
      sockets: null,
      hostSilentAtMs: null,
      ...member,
      logSpan: spanAfter(copies, member.logSpan ?? null),
      entries,
      lines: entries
        .filter(({ atMs }) => atMs <= toMs)
        .map((entry) => recognise(entry, table))
        .sort(byTime),
    }
  })
}

const SIGNS = [
  'leads',
  'follows',
  'closed',
  'handsOver',
  'discards',
  'loads',
  'seeds',
  'flushes',
] as const satisfies (keyof PastLines)[]
export type Sign = (typeof SIGNS)[number]

const isSign = (entry: LogEntry, sign: Sign, table: CauseTable | undefined): boolean =>
  isOwn(entry) && !entry.isClientText && table?.past?.[sign]?.test(entry.message) === true

export const signsOf = ({ lines, table }: Member, sign: Sign): Line[] =>
  lines.filter((line) => isSign(line, sign, table))

const SHARED_LANDMARKS = ['signal', 'shutdown', 'panic', 'main process exited', 'killed process', 'no space left']
const DEFAULT_LANDMARKS = ['start', 'stopping', 'leader', 'controller', 'is ready']

/** Lower-case phrases that find the starts, ends and promotions in a log that is too long to read whole. */
export const landmarksOf = (table: CauseTable | undefined): string[] => [
  ...SHARED_LANDMARKS,
  ...(table?.past?.landmarks ?? DEFAULT_LANDMARKS),
]

/** Returns the group that gives a member its role. A member can have a different role in each partition or queue. */
export const groupOf = (observation: NodeObservation | undefined): GroupObservation | undefined =>
  observation?.groups.find(
    ({ kind = 'data', rule }) => rule !== 'isr' && !['partition', 'queue', 'stream', 'consumer'].includes(kind),
  )

/** Converts a time that a member has reported to the console's clock. */
export const correctedMs = ({ vitals }: NodeObservation, atMs: number): number =>
  Math.round(atMs - knownOr(vitals?.['clock-offset-ms'] ?? 0, 0))

/** A manager goes on responding while its server is down. */
export const isAbsent = ({ reachability, readings = [], isUnpolled, isUntimed }: NodeObservation): boolean =>
  reachability === 'ok'
    ? readings.some(({ rule }) => rule.endsWith('.not-running'))
    : !isUnpolled && (['refused', 'ended'].includes(reachability) || (reachability === 'timeout' && !isUntimed))

/** Returns the last run of lines that follow each other within `pauseMs`. */
export const lastBurstOf = (lines: readonly Line[], pauseMs: number): Line[] =>
  lines.slice(lines.findLastIndex(({ atMs }, at) => atMs - (lines[at - 1]?.atMs ?? -Infinity) > pauseMs))
