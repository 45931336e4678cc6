/** An operator who follows each step to the letter, and the judge of what that does to the writes. */
import { hash } from 'node:crypto'
import type { NextStep } from '#contract/judgement'
import { t } from '#core/base'
import { withEvidence } from '#core/leadership'
import { judge } from '#console/operations/gate/judge'
import type { Situation } from '#console/operations/gate/situation'
import { STARTS_WITH_DATA } from '#console/operations/gate/starts'
import { examined, knowledgeOf, nextStepOf, polled, resolved, situationOf, type Console } from './console'
import {
  copyOf,
  ENGINES,
  follow,
  furthestOf,
  lacking,
  memberIn,
  primariesOf,
  promote,
  running,
  settle,
  start,
  type Member,
  type World,
} from './world'

export const PROPERTIES = ['loss', 'end', 'gate', 'evidence', 'best-path'] as const
export type Report = (property: (typeof PROPERTIES)[number], what: string, trail: readonly string[]) => void

const STEPS_MAX = 16
/** The operator copies the member's data first. */
const SAVING = ['own-writes', 'second-primary', 'role']
const REJOINS = ['rejoin', 'reinitialize', 'rejoin-by-hand', 'rebuild-by-hand', 'save-writes']
/** Only a person can supply a repaired member, a comparison without host access, or a decision between histories. */
const REQUESTS = ['restore-holder', 'compare-positions', 'keep-down', 'restore-backup']

interface Prospects {
  readonly candidateIds: readonly string[]
  /** Those that cannot become the primary without a waiver. */
  readonly waivedIds: readonly string[]
}

export interface Path {
  readonly world: World
  readonly known: Console
  /** The writes of the latest history that any member held when the operator arrived. */
  readonly wanted: readonly string[]
  readonly prospects: Prospects
  /** Saved, or stated as lost. */
  readonly accounted: readonly string[]
  readonly hasWaiver: boolean
  readonly isOverdue: boolean
  readonly trail: readonly string[]
}

export function pathFrom(world: World, known: Console): Path {
  const latest = furthestOf(world.members)
  const wanted = primariesOf(world)[0]?.log ?? latest?.log ?? []
  const prospects = prospectsIn(world, known, wanted)
  return { world, known, wanted, prospects, accounted: [], hasWaiver: false, isOverdue: false, trail: [] }
}

const has = ({ precautions = [] }: NextStep, ...codes: string[]): boolean =>
  precautions.some((each) => codes.includes(each))
const isStart = ({ code, action }: NextStep): boolean =>
  code === 'start-by-hand' || code === 'restore-members' || (action.kind === 'operation' && action.verb === 'start')

/** Lets the engine react to what the operator has done, and checks that no member was overwritten unannounced. */
function after(path: Path, act: (world: World) => Partial<Path> | void, report: Report): Path {
  const world = copyOf(path.world)
  const next = { ...path, ...act(world), world }
  settle(world)
  const kept = new Set([...world.members.flatMap(({ log }) => log), ...next.accounted])
  const erased = path.world.members.flatMap(({ log }) => log.filter((each) => !kept.has(each)))
  if (erased.length > 0) report('loss', 'a member’s writes were overwritten', next.trail)
  const [primary] = primariesOf(world)
  if (primary && lacking(primary, path.wanted).some((each) => !next.accounted.includes(each)))
    report('loss', 'the primary lacks writes', next.trail)
  // One poll marks a rival, and the next one resolves it.
  const once = polled(next.known, world)
  return { ...next, known: examined(primary ? polled(once, world) : once, world) }
}

/** The writes that exist only on the members that `gives` up. */
function onlyOn({ members }: World, isGivenUp: (member: Member) => boolean): string[] {
  const kept = members.flatMap((each) => (isGivenUp(each) ? [] : each.log))
  return members.flatMap(({ log }) => log.filter((each) => !kept.includes(each)))
}

function accountedBy(step: NextStep, member: Member | undefined, { world, known, accounted }: Path): string[] {
  const isDeclared = ({ id }: Member): boolean => known.history.members[id]?.isDeclaredLost === true
  const saved = has(step, ...SAVING) || REJOINS.includes(step.code) ? (member?.log ?? []) : []
  return [...accounted, ...saved, ...(has(step, 'forfeit') ? onlyOn(world, isDeclared) : [])]
}

/** A promotion states the loss of what only the failed primary has, and of what the members that it names have. */
function promoted(path: Path, step: NextStep, report: Report): Path {
  const { known } = path
  const isGivenUp = ({ id, state, role }: Member): boolean =>
    state !== 'running' &&
    (role === 'primary' || has(step, 'missing') || known.history.members[id]?.isDeclaredLost === true)
  const accounted = [...path.accounted, ...onlyOn(path.world, isGivenUp)]
  const act = (world: World): Partial<Path> => {
    const candidate = memberIn(world, step.member?.nodeId) ?? furthestOf(running(world))
    if (candidate === undefined) return {}
    promote(world, candidate)
    for (const each of running(world)) if (each !== candidate) each.sourceId = candidate.id
    const designation = { memberId: candidate.id, by: 'operation', isPromoted: true }
    return {
      accounted,
      known: resolved(polled(known, world), { designation }),
      hasWaiver: path.hasWaiver || has(step, 'missing'),
    }
  }
  return after(path, act, report)
}

/** Returns what speaks against an advised operation. The engine's own conditions refuse a second primary. */
function objectionTo(step: NextStep, member: Member, { world }: Path, situation: Situation): string | undefined {
  if (step.action.kind !== 'operation') return undefined
  const [primary] = primariesOf(world)
  const memberId = member.id
  if (step.action.verb === 'rejoin')
    return primary ? judge([{ kind: 'follows', memberId, leaderId: primary.id }], situation)[0]?.code : 'no leader'
  if (step.action.verb !== 'start') return undefined
  if (primary && member.role === 'primary' && member.log.length > 0 && world.engine !== 'patroni')
    return 'second primary'
  const findings = STARTS_WITH_DATA.whyNot([{ kind: 'starts', memberId, isSaved: true }], situation)
  return findings.some(({ isUnknown }) => !isUnknown || !has(step, 'data')) ? STARTS_WITH_DATA.code : undefined
}

/** A start may succeed or fail for good, so it has two outcomes. */
function started(path: Path, step: NextStep, member: Member, report: Report): Path[] {
  const isPlanned = step.action.kind === 'operation'
  // The verb saves what a leader would overwrite.
  const saved = isPlanned && primariesOf(path.world).length > 0 ? member.log : []
  return (member.canStart === undefined ? [true, false] : [member.canStart]).map((canStart) => {
    const act = (world: World): Partial<Path> => {
      const own = Object.assign(memberIn(world, member.id) ?? member, { canStart })
      const [primary] = primariesOf(world)
      if (primary && has(step, 'role', 'second-primary') && canStart) follow(own, primary)
      if (start(world, own)) return { accounted: [...path.accounted, ...saved] }
      own.canStart = false
      const failure = {
        atMs: Infinity,
        clusterId: 'c1',
        runId: '',
        verb: 'start',
        title: t`Start`,
        subject: own.id,
        by: '',
        state: 'failed',
      }
      return isPlanned ? { known: { ...path.known, actions: [...path.known.actions, failure] } } : {}
    }
    return after({ ...path, trail: [...path.trail, canStart ? '' : `${member.id} fails`] }, act, report)
  })
}

/** Returns the paths that follow from the step; none if the operator cannot carry it out. */
function outcomesOf(path: Path, step: NextStep, report: Report): Path[] {
  const { world, known } = path
  const member = memberIn(world, step.member?.nodeId)
  const next = { ...path, accounted: accountedBy(step, member, path) }
  const change = (act: (own: Member, world: World) => Partial<Path> | void): Path[] => [
    after(next, (changed) => act(memberIn(changed, member?.id) as Member, changed), report),
  ]
  if (step.code === 'await-failover' && !path.isOverdue) return [{ ...path, isOverdue: true }]
  if (step.code === 'failover' || step.code === 'promote-by-hand') return [promoted(next, step, report)]
  if (member === undefined) return []
  // The operator compares the members by hand, as the precaution asks.
  if (has(step, 'data') && lacking(member, path.wanted).some((each) => !next.accounted.includes(each))) return []
  if (step.code === 'declare-lost')
    return [
      {
        ...path,
        known: { ...known, history: withEvidence(known.history, { kind: 'declared-lost', memberId: member.id }) },
      },
    ]
  if (step.code === 'confirm-primary')
    return change(() => ({ known: resolved(known, { designation: { memberId: member.id, by: 'user' } }) }))
  if (step.code === 'isolate-member') return change((own) => void (own.state = 'dead'))
  if (member.state === 'frozen' && ['resume-process', 'reach-member'].includes(step.code))
    return change((own, changed) => {
      const [primary] = primariesOf(changed)
      own.state = primary && own.role === 'primary' && has(step, ...SAVING) ? 'dead' : 'running'
    })
  const [primary] = primariesOf(world)
  if (primary && REJOINS.includes(step.code))
    return change((own) => {
      follow(own, primary)
      own.state = 'running'
    })
  if (!isStart(step) || member.state !== 'dead' || member.canStart === false) return []
  return started({ ...next, hasWaiver: path.hasWaiver || has(step, 'data') }, step, member, report)
}

/** Who could lead without a loss, and whether that takes a person's word. */
function prospectsIn(world: World, { history, unreadIds }: Console, wanted: readonly string[]): Prospects {
  const isWhole = (each: Member): boolean => lacking(each, wanted).length === 0 && each.log.length > 0
  const candidates = unreadIds.length > 0 || primariesOf(world).length > 0 ? [] : world.members.filter(isWhole)
  const others = world.members.filter((each) => !candidates.includes(each))
  // Without a waiver, no replica is promoted beside a former primary that may wake up.
  const mayWakeUp = others.some(({ state, role }) => state === 'frozen' && role === 'primary')
  const term = history.terms.findLast(({ leaderId }) => leaderId === world.namedId)
  const hasFork = others.some(({ log }) => log.some((each) => !wanted.includes(each)))
  // Only a person can choose between two histories that nothing orders.
  const isNamed = ENGINES[world.engine].isAutomatic && candidates.some(({ id }) => id === world.namedId)
  const isOrdered = term?.epoch ?? (term?.sources.includes('poll') || isNamed)
  if (hasFork && !isOrdered) return { candidateIds: [], waivedIds: [] }
  // A promotion that nobody saw, and that no member has followed, may have been a drill.
  const mayBeDrill = hasFork && candidates.length === 1 && !term?.sources.includes('poll')
  const waived = candidates.filter(({ role }) => mayBeDrill || (mayWakeUp && role === 'replica'))
  return { candidateIds: candidates.map(({ id }) => id), waivedIds: waived.map(({ id }) => id) }
}

/** With host access, a member that can return with every wanted write is enough for a path without loss. */
function checkBestPath({ world, wanted, prospects, hasWaiver, trail }: Path, report: Report): void {
  const ableIds = prospects.candidateIds.filter((id) => memberIn(world, id)?.canStart !== false)
  if (ableIds.length === 0) return
  const [primary] = primariesOf(world)
  if (primary === undefined || lacking(primary, wanted).length > 0) report('best-path', 'a loss was avoidable', trail)
  else if (hasWaiver && ableIds.some((id) => !prospects.waivedIds.includes(id)))
    report('best-path', 'a waiver was avoidable', trail)
}

function checkEnd(path: Path, step: NextStep | null, report: Report): void {
  const { world, known, trail } = path
  const { length } = primariesOf(world)
  if (length === 1) return
  const member = memberIn(world, step?.member?.nodeId)
  const isRequest = step !== null && (REQUESTS.includes(step.code) || has(step, 'data') || member?.canStart === false)
  const isLeft = ({ id, log, canStart }: Member): boolean =>
    log.length > 0 && canStart !== false && !known.history.members[id]?.isDeclaredLost
  if (length > 1 || !isRequest) report('end', `it ends with ${length} primaries and ${step?.code}`, trail)
  else if (known.unreadIds.length === 0 && world.members.some(isLeft) && !has(step, 'data'))
    report('end', `there is no way out of ${step.code}`, trail)
}

/** Equal for paths that have the same future. */
function stateOf({ trail: _trail, known, accounted, ...path }: Path): string {
  return JSON.stringify([path, [...new Set(accounted)].sort(), knowledgeOf(known)])
}

/** Follows the steps to every end, except from the states that are `finished`, to which it adds. */
export function followSteps(path: Path, report: Report, finished: Set<string>): void {
  const state = hash('sha1', stateOf(path))
  if (finished.has(state)) return
  const situation = situationOf(path.known)
  const advised = nextStepOf(path.known, path.world, situation, path.isOverdue)
  const member = memberIn(path.world, advised?.member?.nodeId)
  const describe = (step: NextStep | null): string =>
    [step?.code, step?.member?.name, ...(step?.precautions ?? [])].filter(Boolean).join(' ')
  const here = { ...path, trail: [...path.trail, describe(advised)] }
  const objection = advised && member && objectionTo(advised, member, path, situation)
  if (objection && member.canStart !== false) report('gate', `${advised.code} is refused: ${objection}`, here.trail)
  if (path.trail.filter(Boolean).length > STEPS_MAX) return report('end', 'the steps go on for ever', here.trail)
  let outcomes = advised && !objection ? outcomesOf(here, advised, report) : []
  const { wayOut } = advised ?? {}
  // Only a member that really cannot return is declared lost.
  if (outcomes.length === 0 && wayOut && memberIn(path.world, wayOut.member?.nodeId)?.canStart === false)
    outcomes = outcomesOf({ ...here, trail: [...here.trail, describe(wayOut)] }, wayOut, report)
  for (const each of outcomes) followSteps(each, report, finished)
  finished.add(state)
  if (outcomes.length > 0) return
  checkEnd(here, advised, report)
  checkBestPath(here, report)
}
