/** A span of the epoch timeline, positioned within a time range. */
import { isUnknown, type Epoch, type Measured } from '#core/observation'
import { formatEpoch } from '../epoch/epoch'
import type { EpochTimeline, TimelineMark, TimelineSpan } from '#core/observe/types'

export interface LaneSpan extends TimelineSpan {
  /** Fraction of the range, from 0 to 1. */
  readonly start: number
  readonly end: number
}

export interface Lane {
  readonly nodeId: string
  readonly name: string
  readonly spans: readonly LaneSpan[]
  readonly marks: readonly (TimelineMark & { readonly at: number })[]
}

export interface TimeRange {
  readonly fromMs: number
  readonly toMs: number
}

export function lanesOf(
  timeline: EpochTimeline,
  members: readonly { readonly id: string; readonly name: string }[],
  range: TimeRange,
): readonly Lane[] {
  const span = Math.max(1, range.toMs - range.fromMs)
  const share = (atMs: number): number => Math.min(1, Math.max(0, (atMs - range.fromMs) / span))
  return members.map(({ id, name }) => ({
    nodeId: id,
    name,
    spans: timeline.spans
      .filter((one) => one.nodeId === id && one.toMs > range.fromMs && one.fromMs < range.toMs)
      .map((one) => ({ ...one, start: share(one.fromMs), end: share(one.toMs) })),
    marks: timeline.marks
      .filter((one) => one.nodeId === id && one.atMs >= range.fromMs && one.atMs <= range.toMs)
      .map((one) => ({ ...one, at: share(one.atMs) })),
  }))
}

export type SpanKind = 'leading' | 'following' | 'candidate' | 'learning' | 'stopped' | 'unreachable' | 'unknown'

/** Returns the pattern that a span is drawn with. */
export function spanKindOf(span: Pick<TimelineSpan, 'role' | 'reachability'>): SpanKind {
  if (span.reachability === 'unknown' || span.reachability === 'stopped') return span.reachability
  if (span.reachability !== 'ok') return 'unreachable'
  if (isUnknown(span.role)) return 'unknown'
  switch (span.role) {
    case 'leader':
    case 'primary':
      return 'leading'
    case 'candidate':
      return 'candidate'
    case 'learner':
    case 'observer':
    case 'watcher':
    case 'witness':
      return 'learning'
    case 'follower':
    case 'standby':
    case 'replica':
      return 'following'
  }
}

/** Returns a member's span at a time; undefined in a gap. */
export function spanAt(lane: Lane, atMs: number): LaneSpan | undefined {
  return (
    lane.spans.find((span) => span.fromMs <= atMs && atMs < span.toMs) ??
    (lane.spans.at(-1)?.toMs === atMs ? lane.spans.at(-1) : undefined)
  )
}

/** Counts the distinct epochs in which a leader was elected. */
export function countElections(lanes: readonly Lane[]): number {
  const won = lanes.flatMap((lane) => lane.marks.filter((mark) => mark.kind === 'leader-elected'))
  return new Set(won.map((mark) => `${epochText(mark.fence) ?? mark.atMs}`)).size
}

/**
 * Counts how often leadership moved to another member. Leader terms are ordered by epoch, since a deposed leader may
 * still claim leadership.
 */
export function countLeaderChanges(lanes: readonly Lane[]): number {
  const leaderTerms = lanes.flatMap(({ nodeId, spans }) =>
    spans.flatMap((span) =>
      spanKindOf(span) === 'leading' && !isUnknown(span.fence) ? [{ nodeId, epoch: Number(span.fence.value) }] : [],
    ),
  )
  return leaderTerms
    .sort((one, other) => one.epoch - other.epoch)
    .filter(({ nodeId }, at) => at > 0 && nodeId !== leaderTerms[at - 1]?.nodeId).length
}

export function epochText(measuredEpoch: Measured<Pick<Epoch, 'value' | 'label'>>): string | null {
  return isUnknown(measuredEpoch) ? null : formatEpoch(measuredEpoch)
}

/** Returns the time of the next or previous change in any lane, for keyboard navigation; null if there is none. */
export function nextChange(lanes: readonly Lane[], atMs: number, direction: -1 | 1): number | null {
  const changes = lanes.flatMap((lane) => [
    ...lane.spans.map((span) => span.fromMs),
    ...lane.marks.map((mark) => mark.atMs),
  ])
  const beyond = changes.filter((change) => (direction === 1 ? change > atMs : change < atMs))
  if (beyond.length === 0) return null
  return direction === 1 ? Math.min(...beyond) : Math.max(...beyond)
}
