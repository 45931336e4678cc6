/** Silences: for a time and for a reason, some alerts are in no count and reach nobody. */
import * as v from 'valibot'
import { call, stream } from './define'
import { clusterId, timeMs } from './fields'
import { membersOf, type AlertState } from './health'

export const SILENCE_LIMITS = {
  /** In force or planned at a time. As many that are over are kept besides. */
  silencesMax: 200,
  membersMax: 100,
  reasonCharactersMax: 500,
  /** A silence ends at most this long from now. */
  aheadMsMax: 366 * 24 * 3_600_000,
} as const

const word = (charactersMax: number) => v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(charactersMax))

const wanted = {
  /** Null: every cluster. */
  clusterId: v.nullable(clusterId),
  /** Ids or names. Empty: every member, and the cluster as a whole. */
  members: v.pipe(v.array(word(256)), v.maxLength(SILENCE_LIMITS.membersMax), v.readonly()),
  /** The code of a rule. Null: every rule. */
  rule: v.nullable(word(64)),
  reason: word(SILENCE_LIMITS.reasonCharactersMax),
  untilMs: timeMs,
}

export const silenceSchema = v.object({ id: word(64), ...wanted, fromMs: timeMs, createdAtMs: timeMs })
export type Silence = Readonly<v.InferOutput<typeof silenceSchema>>
export type SilenceScope = Pick<Silence, 'clusterId' | 'members' | 'rule'>

/** `fromMs` null: from now on. With `replaces`, that silence ends in the same step. */
const newSilenceSchema = v.object({ ...wanted, fromMs: v.nullable(timeMs), replaces: v.exactOptional(word(64)) })
export type NewSilence = v.InferOutput<typeof newSilenceSchema>

export const isInForce = ({ fromMs, untilMs }: Silence, atMs: number): boolean => fromMs <= atMs && atMs < untilMs
/** A silence that was planned ahead is a maintenance window. */
export const isMaintenance = ({ fromMs, createdAtMs }: Silence): boolean => fromMs > createdAtMs

export type Silenceable = Pick<AlertState, 'clusterId' | 'nodeId' | 'peerId' | 'members'> & {
  readonly code: string | null
}

/**
 * Returns until when silences quiet an alert, or null if it rings. A link is quiet with either of its ends. An alert
 * about several members is quiet only with all of them: work on one member must not hide that a second one is cut off
 * too.
 */
export function quietUntilMs(
  silences: readonly (SilenceScope & Pick<Silence, 'untilMs'>)[],
  alert: Silenceable,
): number | null {
  const fitting = silences.filter(
    (each) => (each.clusterId ?? alert.clusterId) === alert.clusterId && (each.rule ?? alert.code) === alert.code,
  )
  const latest = (fits: (members: readonly string[]) => boolean): number =>
    Math.max(0, ...fitting.flatMap((each) => (fits(each.members) ? [each.untilMs] : [])))
  const ends = membersOf(alert).map(({ id, name }) =>
    latest((members) => members.includes(id) || members.includes(name)),
  )
  const ofMembers = alert.peerId === null && ends.length > 0 ? [Math.min(...ends)] : ends
  return (
    Math.max(
      latest((members) => members.length === 0),
      ...ofMembers,
    ) || null
  )
}

export const silencesContract = {
  /** Planned ones, those in force and the latest that are over; the latest start first. */
  'silences.list': call<readonly Silence[]>()(v.object({}), []),
  'silences.add': call<Silence>()(newSilenceSchema, []),
  /** Ends a silence now. A planned one is removed. */
  'silences.end': call<null>()(v.object({ silenceId: word(64) }), []),
  'silences.watch': stream<readonly Silence[]>()(v.object({}), { policy: 'coalesce', itemsMax: 1 }),
} as const
