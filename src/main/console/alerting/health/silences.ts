/** The silences of all clusters, persisted across restarts. */
import { randomBytes } from 'node:crypto'
import * as v from 'valibot'
import type { CommonErrorCode } from '../../../../contract/define'
import type { AlertState } from '../../../../contract/health'
import {
  isSilenceActive,
  SILENCE_LIMITS,
  silenceSchema,
  type NewSilence,
  type Silence,
} from '../../../../contract/silences'
import { fail, ok, type Result } from '../../../../core/base'
import { writeList, type StoredList } from './stored-list'

const listSchema: v.GenericSchema<unknown, Silence[]> = v.array(silenceSchema)
const latestFirst = (one: Silence, other: Silence): number => other.fromMs - one.fromMs

export class Silences {
  private readonly stored: StoredList<Silence>
  private readonly nowMs: () => number
  private all: readonly Silence[]

  /** `onChange` is called when another server has changed them. */
  constructor(
    open: (name: 'silences', schema: typeof listSchema) => StoredList<Silence>,
    nowMs: () => number,
    onChange: () => void,
  ) {
    this.stored = open('silences', listSchema)
    this.nowMs = nowMs
    this.all = this.stored.get().toSorted(latestFirst)
    this.stored.onChange?.(() => {
      this.all = this.stored.get().toSorted(latestFirst)
      onChange()
    })
  }

  list(): readonly Silence[] {
    return this.all
  }

  active(): readonly Silence[] {
    const nowMs = this.nowMs()
    return this.all.filter((each) => isSilenceActive(each, nowMs))
  }

  add({ replaces, ...requested }: NewSilence, createdBy?: string): Result<Silence, CommonErrorCode> {
    const nowMs = this.nowMs()
    const silence = {
      id: randomBytes(4).toString('hex'),
      ...requested,
      fromMs: Math.max(nowMs, requested.fromMs ?? 0),
      createdAtMs: nowMs,
      ...(createdBy !== undefined && { createdBy }),
    }
    if (silence.untilMs <= nowMs)
      return fail('invalid-input', 'The silence would end in the past.', 'Choose a later time.')
    if (silence.untilMs <= silence.fromMs)
      return fail('invalid-input', 'The silence would end before it begins.', 'Choose a later end.')
    if (silence.untilMs > nowMs + SILENCE_LIMITS.aheadMsMax)
      return fail('invalid-input', 'A silence ends within a year.', 'Choose an earlier end, or disable the rule.')
    const others = this.withSilenceEnded(replaces, nowMs)
    if (others.filter(({ untilMs }) => untilMs > nowMs).length >= SILENCE_LIMITS.silencesMax) {
      return fail('too-large', `There are already ${SILENCE_LIMITS.silencesMax} silences.`, 'End some of them first.')
    }
    const persisted = this.save([silence, ...others])
    return persisted.ok ? ok(silence) : persisted
  }

  end(silenceId: string): Result<null, CommonErrorCode> {
    const nowMs = this.nowMs()
    if (!this.all.some(({ id, untilMs }) => id === silenceId && untilMs > nowMs))
      return fail('not-found', 'There is no such silence.', 'It may have expired already.')
    return this.save(this.withSilenceEnded(silenceId, nowMs))
  }

  forget(clusterId: string): void {
    if (this.all.some((each) => each.clusterId === clusterId))
      this.save(this.all.filter((each) => each.clusterId !== clusterId))
  }

  /** Migrates the silences of earlier versions, which were per alert and stored in the alert. */
  migrateLegacySilences(alerts: readonly AlertState[]): void {
    if (!this.stored.isNew) return
    for (const { clusterId, nodeId, code, silencedUntilMs: untilMs } of alerts) {
      if (untilMs !== null)
        this.add({
          clusterId,
          members: nodeId === null ? [] : [nodeId],
          rule: code,
          reason: 'Set in an earlier version',
          fromMs: null,
          untilMs,
        })
    }
  }

  private withSilenceEnded(silenceId: string | undefined, nowMs: number): Silence[] {
    return this.all.flatMap((each) =>
      each.id !== silenceId ? [each] : each.fromMs > nowMs ? [] : [{ ...each, untilMs: Math.min(each.untilMs, nowMs) }],
    )
  }

  private save(silences: readonly Silence[]): Result<null, 'internal'> {
    const next = [...silences]
      .sort((one, other) => other.untilMs - one.untilMs)
      .slice(0, 2 * SILENCE_LIMITS.silencesMax)
      .sort(latestFirst)
    const written = writeList(this.stored, next)
    if (written.ok) this.all = next
    return written
  }
}
