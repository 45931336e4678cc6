/** Judges a consumer group from its offsets over time: one that has stalled is still `Stable`. Pure. */
import type { ConsumedPartition, ConsumerGroup, Reading } from '#core/observation'
import { slopePerSecond } from '#core/observe/lag'
import type { GroupOffsets } from './consumer-requests'

export interface GroupMemory {
  readonly atMs: number
  /** By partition: since when records wait behind this offset, and whether it had a consumer meanwhile. */
  readonly waiting: ReadonlyMap<
    string,
    { readonly committed: bigint; readonly sinceMs: number; readonly isOwned: boolean }
  >
  readonly lags: readonly { readonly atMs: number; readonly value: number }[]
  /** The sum of its offsets. */
  readonly position: bigint | undefined
  /** It was seen to have members or to commit, so it is not merely left over. */
  readonly wasActive: boolean
  readonly wasEmpty: boolean
}

export interface JudgedGroup {
  readonly group: ConsumerGroup
  readonly readings: readonly Reading[]
  readonly memory: GroupMemory
}

/** By partition id. */
export type LogBounds = Readonly<Record<'starts' | 'ends', ReadonlyMap<string, bigint>>>

/** A transaction's marker takes an offset that many clients never commit. */
const MARKER_LAG = 1
/** Clients commit every 5 s by default. */
const STILL_MS_MIN = 10_000
const TREND = { windowMs: 120_000, pointsMin: 3 } as const
const NAME_CHARACTERS_MAX = 255
/** Kafka's own tools leave such groups behind. */
const THROWAWAY = /^(console|perf)-consumer-\d+$/

export const worstFirst = (one: Pick<ConsumerGroup, 'stillForMs' | 'lag'>, other: typeof one): number =>
  other.stillForMs - one.stillForMs || (other.lag ?? 0) - (one.lag ?? 0)

export function judgeGroup(
  read: GroupOffsets,
  { starts, ends }: LogBounds,
  before: GroupMemory | undefined,
  atMs: number,
): JudgedGroup {
  const { state, protocol, members, consumers, committed: offsets } = read
  const name = read.name.slice(0, NAME_CHARACTERS_MAX)
  // An assignment is complete only while the group is stable. Offsets outside it are of former subscriptions.
  const isAssigned = state === 'Stable' && consumers !== null
  const waiting = new Map(offsets === null ? before?.waiting : [])
  const partitions = Array.from(
    new Set([...(offsets?.keys() ?? []), ...(consumers?.keys() ?? [])]),
    (partition): ConsumedPartition => {
      const id = partition.groupId
      const [committed, end, consumer] = [
        offsets?.get(partition) ?? null,
        ends.get(id) ?? null,
        consumers?.get(partition) ?? null,
      ]
      // The end is read last, so an offset beyond it is one of a log that was cut back or recreated.
      const lag = committed === null || end === null || committed > end ? null : Number(end - committed)
      const known = before?.waiting.get(id)
      const was = known?.committed === committed ? known : undefined
      if (committed !== null && (lag === null ? was !== undefined : lag > MARKER_LAG)) {
        const isOwned = isAssigned ? consumer !== null : (was?.isOwned ?? true)
        // The stall timer restarts when an unassigned partition is assigned to a consumer.
        const isTakenUp = (isOwned && !was?.isOwned) || (members !== 0 && before?.wasEmpty)
        waiting.set(id, { committed, isOwned, sinceMs: was && !isTakenUp ? was.sinceMs : atMs })
      }
      const wait = waiting.get(id)
      const forMs = wait?.isOwned ? Math.round(atMs - wait.sinceMs) : 0
      return { id, committed, end, lag, consumer, stillForMs: forMs < STILL_MS_MIN ? 0 : forMs }
    },
  ).sort(worstFirst)

  const isLowerBound = partitions.some(({ committed, end }) => committed !== null && end === null)
  const lag = partitions.reduce<number | null>((sum, each) => (each.lag === null ? sum : (sum ?? 0) + each.lag), null)
  const isComplete = lag !== null && !isLowerBound
  const lags = [...(before?.lags ?? []), ...(isComplete ? [{ atMs, value: lag }] : [])].filter(
    (each, at, all) => atMs - each.atMs <= TREND.windowMs || at >= all.length - TREND.pointsMin,
  )
  const slope = isComplete ? slopePerSecond(lags) : null
  const position = offsets === null ? before?.position : [...offsets.values()].reduce((sum, each) => sum + each, 0n)
  const wasActive = before?.wasActive === true || members !== 0 || (position ?? 0n) > (before?.position ?? Infinity)
  const [worst] = partitions
  const stillForMs = worst?.stillForMs ?? 0
  const [oldest] = partitions
    .filter(({ id }) => waiting.get(id)?.isOwned && (starts.get(id) ?? 0n) > 0n)
    .map((each) => ({
      detail: each.id,
      value: Math.min(1, (each.lag ?? 0) / Math.max(1, Number((each.end ?? 0n) - (starts.get(each.id) ?? 0n)))),
    }))
    .sort((one, other) => other.value - one.value)
  const readings: Reading[] = []
  if (wasActive && !THROWAWAY.test(name)) {
    const rule = members === 0 ? 'kafka.consumer-stopped' : 'kafka.consumer-stalled'
    if (oldest) readings.push({ rule: 'kafka.consumer-retention', about: null, subject: name, ...oldest })
    if (worst && stillForMs > 0)
      readings.push({ rule, about: null, subject: name, value: stillForMs, detail: worst.id })
  }
  return {
    group: {
      name,
      state,
      protocol,
      members,
      lag,
      isLowerBound,
      stillForMs,
      partitions,
      partitionCount: partitions.length,
      trendPerSecond: slope === null ? null : Math.round(slope * 10) / 10 || 0,
    },
    readings,
    memory: { atMs, waiting, lags, position, wasActive, wasEmpty: members === 0 },
  }
}
