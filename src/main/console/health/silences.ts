/** The silences of all clusters, kept across restarts. */
import { randomBytes } from 'node:crypto'
import type { CommonErrorCode } from '../../../contract/define'
import type { AlertState } from '../../../contract/health'
import { isInForce, SILENCE_LIMITS, silenceSchema, type NewSilence, type Silence } from '../../../contract/silences'
import { fail, ok, type Result } from '../../../core/base'
import { readList, writeList, type KeptList } from './kept-list'

export class Silences {
  private readonly kept: KeptList
  private readonly nowMs: () => number
  private all: readonly Silence[]

  constructor(kept: KeptList, nowMs: () => number) {
    this.kept = kept
    this.nowMs = nowMs
    this.all = readList(kept, silenceSchema)
  }

  list(): readonly Silence[] {
    return this.all
  }

  inForce(): readonly Silence[] {
    const nowMs = this.nowMs()
    return this.all.filter((each) => isInForce(each, nowMs))
  }

  add({ replaces, ...wanted }: NewSilence): Result<Silence, CommonErrorCode> {
    const nowMs = this.nowMs()
    const silence = {
      id: randomBytes(4).toString('hex'),
      ...wanted,
      fromMs: Math.max(nowMs, wanted.fromMs ?? 0),
      createdAtMs: nowMs,
    }
    if (silence.untilMs <= nowMs)
      return fail('invalid-input', 'The silence would end in the past.', 'Choose a later time.')
    if (silence.untilMs <= silence.fromMs)
      return fail('invalid-input', 'The silence would end before it begins.', 'Choose a later end.')
    if (silence.untilMs > nowMs + SILENCE_LIMITS.aheadMsMax)
      return fail('invalid-input', 'A silence ends within a year.', 'Choose an earlier end, or switch the rule off.')
    const others = this.afterEnding(replaces, nowMs)
    if (others.filter(({ untilMs }) => untilMs > nowMs).length >= SILENCE_LIMITS.silencesMax) {
      return fail('too-large', `There are ${SILENCE_LIMITS.silencesMax} silences already.`, 'End some of them first.')
    }
    const kept = this.keep([silence, ...others])
    return kept.ok ? ok(silence) : kept
  }

  end(silenceId: string): Result<null, CommonErrorCode> {
    const nowMs = this.nowMs()
    if (!this.all.some(({ id, untilMs }) => id === silenceId && untilMs > nowMs))
      return fail('not-found', 'There is no such silence.', 'It may be over already.')
    return this.keep(this.afterEnding(silenceId, nowMs))
  }

  forget(clusterId: string): void {
    if (this.all.some((each) => each.clusterId === clusterId))
      this.keep(this.all.filter((each) => each.clusterId !== clusterId))
  }

  /** Earlier versions silenced single alerts, and wrote that into the alert. */
  takeUp(alerts: readonly AlertState[]): void {
    if (!this.kept.isNew) return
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

  private afterEnding(silenceId: string | undefined, nowMs: number): Silence[] {
    return this.all.flatMap((each) =>
      each.id !== silenceId ? [each] : each.fromMs > nowMs ? [] : [{ ...each, untilMs: Math.min(each.untilMs, nowMs) }],
    )
  }

  private keep(silences: readonly Silence[]): Result<null, 'internal'> {
    const next = [...silences]
      .sort((one, other) => other.untilMs - one.untilMs)
      .slice(0, 2 * SILENCE_LIMITS.silencesMax)
      .sort((one, other) => other.fromMs - one.fromMs)
    const written = writeList(this.kept, next)
    if (written.ok) this.all = next
    return written
  }
}
