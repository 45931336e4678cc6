/** How plans and runs are displayed. */
import type { Plan, Run, RunState } from '#contract/plans'

export const RUN_TONES = {
  running: 'accent',
  'rolling-back': 'risk',
  interrupted: 'lost',
  done: 'ok',
  'rolled-back': 'risk',
  failed: 'lost',
  halted: 'lost',
  unknown: 'unknown',
  abandoned: 'unknown',
} as const satisfies Record<RunState, string>

export const memberNameIn = ({ members }: Plan, memberId: string): string => members[memberId] ?? memberId

/** A plan may have several points of no return. One that precedes the latest write pause does not count. */
export function isPastPointOfNoReturn({ plan, steps }: Run): boolean {
  const sent = plan.steps.filter((_step, at) => steps[at] === 'sent' || steps[at] === 'done')
  return (
    sent.findLast(({ pausesWrites, isPointOfNoReturn }) => pausesWrites ?? isPointOfNoReturn)?.isPointOfNoReturn ===
    true
  )
}

export const stepsDone = ({ steps }: Run): number => steps.filter((status) => status === 'done').length
