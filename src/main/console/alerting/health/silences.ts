/** The silences of all clusters, persisted across restarts. */
import { randomBytes } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import type { CommonErrorCode } from '#contract/define'
import type { AlertState } from '#contract/health'
import { isSilenceActive, SILENCE_LIMITS, type NewSilence, type Silence } from '#contract/silences'
import { fail, ok, t, type Result } from '#core/base'
import { isEnabled, type Collection } from '../../platform/resources'
import type { ExpiryClock } from '../../platform/time/clock'
import { silenceResource } from './silence-resource'

/** Without `enabled`, a change leaves that as it is. */
export type WantedSilence = Omit<NewSilence, 'replaces'> & Pick<Silence, 'enabled'>

const newId = (): string => randomBytes(4).toString('hex')
const latestFirst = (one: Silence, other: Silence): number => other.fromMs - one.fromMs
const effectOf = (silence: Silence): unknown => [silence.clusterId, silence.members, silence.rule, isEnabled(silence)]

/** Returns the part of a silence that has had an effect, if any. */
const elapsedPart = (silence: Silence, nowMs: number): Silence[] =>
  isSilenceActive(silence, nowMs) ? [{ ...silence, untilMs: nowMs }] : []

/**
 * Returns what replaces `previous`. No change reaches into the past: if the effect changes, the elapsed part stays as
 * an expired silence with an id of its own.
 */
function succeed(previous: Silence, next: Silence, nowMs: number): [Silence, ...Silence[]] {
  if (previous.fromMs > nowMs) return [next]
  const { fromMs, beganAtMs } = previous
  const elapsed = elapsedPart({ ...previous, id: newId() }, nowMs)
  if (next.fromMs > nowMs) return [next, ...elapsed]
  return isDeepStrictEqual(effectOf(previous), effectOf(next))
    ? [{ ...next, fromMs, ...(beganAtMs !== undefined && { beganAtMs }) }]
    : [{ ...next, beganAtMs: beganAtMs ?? fromMs }, ...elapsed]
}

function whyInvalid({ fromMs, untilMs }: Silence, nowMs: number): Result<never, 'invalid-input'> | null {
  if (untilMs <= nowMs) return fail('invalid-input', t`The silence would end in the past.`, t`Choose a later time.`)
  if (untilMs <= fromMs)
    return fail('invalid-input', t`The silence would end before it begins.`, t`Choose a later end time.`)
  return untilMs > nowMs + SILENCE_LIMITS.aheadMsMax
    ? fail('invalid-input', t`A silence must end within a year.`, t`Choose an earlier end time, or disable the rule.`)
    : null
}

export class Silences {
  private readonly stored: Collection<Silence>
  private readonly nowMs: ExpiryClock
  private all: readonly Silence[]

  constructor(stored: Collection<Silence>, nowMs: ExpiryClock, onChange: () => void) {
    this.stored = stored
    this.nowMs = nowMs
    this.all = stored.all().toSorted(latestFirst)
    stored.watch(() => {
      this.all = stored.all().toSorted(latestFirst)
      onChange()
    })
  }

  list(): readonly Silence[] {
    return this.all
  }

  /** Without those that have expired, but whose end a clock that was set back shows as still to come. */
  listable(): readonly Silence[] {
    return this.all.filter(({ untilMs }) => untilMs <= this.nowMs() || untilMs > this.nowMs(untilMs))
  }

  unexpired(): readonly Silence[] {
    return this.all.filter(({ untilMs }) => untilMs > this.nowMs(untilMs))
  }

  active(): readonly Silence[] {
    return this.all.filter((each) => isSilenceActive(each, this.nowMs(each.untilMs)))
  }

  /** Adds a silence, or changes `previous`, which has not expired. */
  put(wanted: WantedSilence, previous?: Silence, by?: string): Result<Silence, CommonErrorCode> {
    const { clusterId, members, rule, reason, untilMs, fromMs, enabled = previous?.enabled } = wanted
    const nowMs = this.nowMs()
    const { id, createdAtMs, createdBy } = previous ?? { id: newId(), createdAtMs: nowMs, createdBy: by }
    const silence: Silence = {
      id,
      clusterId,
      members,
      rule,
      reason,
      untilMs,
      fromMs: Math.max(nowMs, fromMs ?? 0),
      createdAtMs,
      ...(createdBy !== undefined && { createdBy }),
      ...(previous && by !== undefined && { changedBy: by }),
      ...(enabled === false && { enabled }),
    }
    if (!previous && this.unexpired().length >= SILENCE_LIMITS.silencesMax)
      return fail(
        'too-large',
        t`There are already ${SILENCE_LIMITS.silencesMax} silences.`,
        t`End some silences first.`,
      )
    const parts = previous ? succeed(previous, silence, nowMs) : ([silence] as const)
    const saved = whyInvalid(silence, nowMs) ?? this.replace(id, parts)
    return saved.ok ? ok(parts[0]) : saved
  }

  end(silenceId: string): Result<null, CommonErrorCode> {
    const silence = this.unexpired().find(({ id }) => id === silenceId)
    return silence
      ? this.replace(silenceId, elapsedPart(silence, this.nowMs()))
      : fail('not-found', t`There is no such silence.`, t`The silence may have expired already.`)
  }

  /** Migrates the silences of earlier versions, which were per alert and stored in the alert. */
  migrateLegacySilences(alerts: readonly AlertState[]): void {
    if (!this.stored.isNew) return
    for (const { clusterId, nodeId, code, silencedUntilMs: untilMs } of alerts) {
      if (untilMs !== null)
        this.put({
          clusterId,
          members: nodeId === null ? [] : [nodeId],
          rule: code,
          reason: 'Set in an earlier version',
          fromMs: null,
          untilMs,
        })
    }
  }

  /** Those that expired first make room. */
  private replace(silenceId: string, parts: readonly Silence[]): Result<null, 'internal'> {
    return this.stored.update((stored) =>
      [...parts, ...stored.filter(({ id }) => id !== silenceId)]
        .sort((one, other) => other.untilMs - one.untilMs)
        .slice(0, silenceResource.countMax),
    )
  }
}
