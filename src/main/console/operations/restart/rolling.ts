/** A rolling restart, whatever restarts one member: host commands, the engine's manager, or this console. */
import { text, type Procedure, type Verb } from '../verb'
import { mergeConditions } from './hand-over'

export const RESTART_VERB = {
  id: 'restart',
  title: text('Restart', '重启'),
  risk: 'pauses-writes',
  inputs: { member: 'optional', all: 'optional', maxPauseMs: 'optional' },
} as const satisfies Partial<Verb<unknown>>

type Shared<Control> = Required<Pick<Procedure<Control>, 'steps' | 'conditions' | 'warnings' | 'guard'>>

/** One member's turn, which ends at a safe point. Its guard is asked only about its own steps. */
export type MemberRestart<Control> = Pick<Shared<Control>, 'steps'> & Partial<Shared<Control>>

/** Joins the turns in their order. Each warning and condition appears once. */
export const inTurn = <Control>(turns: readonly MemberRestart<Control>[]): Shared<Control> => ({
  steps: turns.flatMap(({ steps }) => steps),
  conditions: mergeConditions(turns.flatMap(({ conditions = [] }) => conditions)),
  warnings: [...new Map(turns.flatMap(({ warnings = [] }) => warnings.map((each) => [each.en, each]))).values()],
  guard: async (context, step) =>
    (await turns.find(({ steps }) => steps.some(({ id }) => id === step.id))?.guard?.(context, step)) ?? null,
})

/** Why a leader does not hand over. `settings` are those that a standby cannot have lower than its primary. */
export const inPlaceWarning = (name: string, settings: readonly string[]) =>
  text(
    `${name} restarts before its standbys and without a hand-over, because they can lower these settings only after it: ${settings.join(', ')}. Writes stop until it is back, whatever --max-pause says.`,
    `${name} 会先于备库原地重启且不做切换，因为备库只能在它之后调低这些设置：${settings.join('、')}。在它恢复之前写入会停止，不受 --max-pause 限制。`,
  )
