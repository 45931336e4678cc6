/** The effects of a step: those that it declares, and those that follow from its marks and its commands. Pure. */
import { isRestarting } from '#contract/plans'
import { membersIn, ofKind, type Effect } from '../effects'
import { costOfStopping, responds } from '../restart/readiness'
import type { ClusterSnapshot, Step } from '../verb'

/** They stop a member to keep it from writing, while the cluster takes no writes. */
const FENCING_VERBS = ['failover', 'bootstrap']

export function runsCommand(
  { memberId, host, command }: Step<unknown>,
  kind: 'stop' | 'start',
  { services }: ClusterSnapshot,
): boolean {
  const service = host === undefined ? undefined : services[memberId ?? '']
  return service !== undefined && `\n${command}\n`.includes(`\n${service[kind]}\n`)
}

function directEffects(step: Step<unknown>, verb: string, planned: ClusterSnapshot): Effect[] {
  const { memberId, effects = [] } = step
  // A managed cluster runs no host commands, and its verbs ask its own members whether one can be spared.
  if (memberId === null || planned.info.isManaged) return [...effects]
  const runs = (kind: 'stop' | 'start'): boolean => runsCommand(step, kind, planned)
  const isFence = FENCING_VERBS.includes(verb) || (step.pausesWrites === true && !step.isPointOfNoReturn)
  const [declared] = ofKind(effects, 'stops')
  const all = effects.filter((each) => each !== declared)
  if (runs('stop') || runs('start')) all.push({ kind: 'runs-commands', memberId })
  if (isFence || !(step.stopsMember ?? runs('stop'))) return all
  const stop = declared ?? { kind: 'stops', memberId }
  if (!isRestarting(verb)) return [...all, stop]
  const pauses = step.pausesWrites ?? costOfStopping(planned, stop.successors?.[memberId] ?? memberId) === 'pause'
  return [...all, { ...stop, restart: pauses ? 'pausing' : 'unnoticed' }]
}

/** A member that is stopped or rebooted comes back sooner or later. */
function impliedStarts(step: Step<unknown>, effects: readonly Effect[], planned: ClusterSnapshot): Effect[] {
  const { memberId } = step
  const rejoins = ofKind(effects, 'follows').length > 0
  if (memberId !== null && !responds(planned.moment, memberId))
    return runsCommand(step, 'start', planned) ? [{ kind: 'starts', memberId, rejoins }] : []
  return ofKind(effects, 'stops', 'reboots').flatMap((effect) =>
    membersIn(effect).map((id): Effect => ({
      kind: 'starts',
      memberId: id,
      rejoins,
      handsOver: id in (effect.successors ?? {}),
    })),
  )
}

export function effectsOf(step: Step<unknown>, verb: string, planned: ClusterSnapshot): Effect[] {
  const effects = directEffects(step, verb, planned)
  const isDeclared = ofKind(effects, 'starts', 'retires').length > 0
  return isDeclared || planned.info.isManaged ? effects : [...effects, ...impliedStarts(step, effects, planned)]
}
