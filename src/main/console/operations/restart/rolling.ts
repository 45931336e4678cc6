/** A rolling restart, whatever restarts one member: host commands, the engine's manager, or this console. */
import { listed, remedy, t } from '#core/base'
import type { Procedure, Verb } from '../verb'
import { mergeConditions } from './hand-over'

export const RESTART_VERB = {
  id: 'restart',
  title: t`Restart`,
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
  t`${name} will restart before its standbys and without a switchover, because these settings must be lowered on the primary first: ${listed(settings)}. Writes will stop until it is back, regardless of ${remedy.flag('--max-pause')}.`
