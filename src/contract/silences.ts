/** Silences: for a given time and reason, matching alerts are not counted and send no notifications. */
import * as v from 'valibot'
import { call, stream, type Sees } from './define'
import { clusterId, timeMs } from './fields'
import type { AlertState } from './health'
import { marked } from './marks'

export const SILENCE_LIMITS = {
  /** The most silences that are active or scheduled. The same number of expired ones is retained. */
  silencesMax: 200,
  membersMax: 100,
  reasonCharactersMax: 500,
  /** A silence ends at most this long from now. */
  aheadMsMax: 366 * 24 * 3_600_000,
} as const

const nonEmptyText = (charactersMax: number) => v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(charactersMax))

const silenceFields = {
  /** Null: every cluster. */
  clusterId: v.nullable(clusterId),
  /** Ids or names. Empty: every member, and the cluster as a whole. */
  members: marked(v.pipe(v.array(nonEmptyText(256)), v.maxLength(SILENCE_LIMITS.membersMax), v.readonly()), 'audited'),
  /** The code of a rule. Null: every rule. */
  rule: v.nullable(marked(nonEmptyText(64), 'audited')),
  reason: marked(nonEmptyText(SILENCE_LIMITS.reasonCharactersMax), 'audited'),
  untilMs: marked(timeMs, 'audited'),
}

export const silenceSchema = v.object({
  id: nonEmptyText(64),
  ...silenceFields,
  fromMs: timeMs,
  createdAtMs: timeMs,
  /** Absent if the console or an earlier version created it. */
  createdBy: v.exactOptional(v.string()),
  /** Who changed it last. */
  changedBy: v.exactOptional(v.string()),
  /** Its first start, if its effect has changed since. `fromMs` is then the time of that change. */
  beganAtMs: v.exactOptional(timeMs),
  /** False: it silences nothing. */
  enabled: v.exactOptional(v.boolean()),
})
export type Silence = Readonly<v.InferOutput<typeof silenceSchema>>
export type SilenceScope = Pick<Silence, 'clusterId' | 'members' | 'rule'>

/** A null `fromMs` means now. With `replaces`, that silence is changed, unless it has expired. */
const newSilenceSchema = v.object({
  ...silenceFields,
  fromMs: v.nullable(timeMs),
  replaces: v.exactOptional(marked(nonEmptyText(64), 'text')),
})
export type NewSilence = v.InferOutput<typeof newSilenceSchema>

export const isSilenceActive = ({ fromMs, untilMs, enabled }: Silence, atMs: number): boolean =>
  enabled !== false && fromMs <= atMs && atMs < untilMs
/** True if the silence was scheduled in advance, as a maintenance window. */
export const isMaintenance = ({ fromMs, beganAtMs = fromMs, createdAtMs }: Silence): boolean => beganAtMs > createdAtMs

export type Silenceable = Pick<AlertState, 'clusterId' | 'members' | 'peerId'> & { readonly code: string | null }

/**
 * Returns until when an alert is silenced, or null if it is not. A link alert is silenced if either end is. An alert
 * about several members is silenced only if all of them are: maintenance on one member must not hide that a second one
 * is cut off too.
 */
export function silenceEndMs(
  silences: readonly (SilenceScope & Pick<Silence, 'untilMs'>)[],
  alert: Silenceable,
): number | null {
  const matching = silences.filter(
    (each) => (each.clusterId ?? alert.clusterId) === alert.clusterId && (each.rule ?? alert.code) === alert.code,
  )
  const latest = (matches: (members: readonly string[]) => boolean): number =>
    Math.max(0, ...matching.flatMap((each) => (matches(each.members) ? [each.untilMs] : [])))
  const ends = alert.members.map(({ id, name }) => latest((members) => members.includes(id) || members.includes(name)))
  const ofMembers = alert.peerId === null && ends.length > 0 ? [Math.min(...ends)] : ends
  return (
    Math.max(
      latest((members) => members.length === 0),
      ...ofMembers,
    ) || null
  )
}

/** A silence of all clusters applies to the caller's too. */
const visibleSilences = (silences: readonly Silence[], sees: Sees): readonly Silence[] =>
  silences.filter((each) => each.clusterId === null || sees(each.clusterId))

export const silencesContract = {
  /** Lists scheduled, active and recently expired silences, latest start first. */
  'silences.list': call<readonly Silence[]>('read', { scope: visibleSilences })(v.object({}), []),
  /** `warning` says that the silence holds only in memory. */
  'silences.add': call<Silence & { readonly warning?: string }>('operate', { scope: 'cluster' })(newSilenceSchema, []),
  /** Expires a silence now. A scheduled one is removed. */
  'silences.end': call<null>('operate', { scope: 'cluster' })(
    v.object({ silenceId: marked(nonEmptyText(64), 'audited') }),
    [],
  ),
  'silences.watch': stream<readonly Silence[]>('read', { scope: visibleSilences })(v.object({}), {
    policy: 'coalesce',
    itemsMax: 1,
  }),
} as const
