/** Restarts PostgreSQL through Patroni: the standbys one at a time, and the primary after a hand-over or in place. */
import { joined, listedNames, present, t, TextError } from '#core/base'
import { stopAfter } from '#console/operations/restart/hand-over'
import { inPlaceWarning, inTurn, RESTART_VERB, type MemberRestart } from '#console/operations/restart/rolling'
import { namesOf } from '#console/operations/members'
import type { ClusterSnapshot, Condition, Procedure, Step, Verb, VerbRequest } from '#console/operations/verb'
import { retry, sleep } from '#console/platform/time/wait'
import { casualtyWarnings, type Casualties } from '../../postgres/operations/casualties'
import { chooseCandidate, type Choice } from './candidate'
import { databaseOf, UNCHECKED } from './casualties'
import { ask, formatChange, mayChange, rejection } from './control'
import type { Change, Member, PatroniContext, PatroniControl } from './control'
import { blocksCommits, canBeSpared, downtimeWarnings, hasRestarted, notWorking } from './downtime'
import { rejoinStep, rememberStart, turnOf, whyNotSpare, workingMembers, type Restarted } from './downtime'
import { EXPECTED_PAUSE_MS, guardHandOver, handOverConditions, handOverSteps } from './hand-over'
import { handOverWarnings, PROMOTE_STEP, successorOf, type HandOver } from './hand-over'
import { allOf, CHECK_TIMEOUT_MS, inspectTopology, leaderUnchanged, othersRespond } from './members'
import { canCommit, CATCH_UP, haveCaughtUp } from './members'
import { toleranceWithoutOne, whyChanged, without, type Leader, type Standby, type Topology } from './members'
import { describePending, leaderHasLowered, ORDER_CONDITION, readPending, replayStep } from './pending-settings'
import { standbysHaveRaised, verifyStep, type Pending } from './pending-settings'
import { SLOW_BYSTANDER } from './switchover'

/** Patroni's default primary_start_timeout. */
const TIMEOUT_MS = 300_000
const DEMOTION = { timeoutMs: 30_000, intervalMs: 500 }
const NO_UNDO = t`A restart does not need to be undone.`
/** Patroni declines it if the member has become the primary meanwhile. */
const AS_STANDBY: Change = { method: 'POST', path: '/restart', body: { role: 'replica' } }

interface Facts {
  readonly topology: Topology
  /** Null unless the leader hands over. */
  readonly choice: Choice | null
  readonly pending: Pending
  readonly casualties: Casualties
  /** The ids of the members that `--all` means. Default: all. */
  readonly among?: readonly string[]
}

const restartStep = (member: Restarted, change = AS_STANDBY): Step<PatroniControl> => ({
  id: `restart-${turnOf(member)}`,
  memberId: member.id,
  title: t`Restart PostgreSQL on ${member.name}`,
  command: formatChange(change),
  stopsMember: true,
  isPointOfNoReturn: true,
  timeoutMs: TIMEOUT_MS,
  isDone: (context) => hasRestarted(context, member),
  async send(context) {
    await rememberStart(context, member)
    // A former primary streams before Patroni has finished its demotion, and declines a restart until then.
    const answer = await retry(
      () => context.control(member.id).send(change),
      ({ reason }) => reason.includes('demote already in progress'),
      { ...DEMOTION, signal: context.signal },
    )
    const isUnderWay = /still starting|^restart already in progress/.test(answer.reason)
    // A gateway's error says nothing about the restart.
    if (answer.status === 200 || isUnderWay || [502, 504].includes(answer.status)) return
    const hasFailed = answer.reason.includes('restart failed')
    // Patroni keeps trying to start the server.
    if (hasFailed && context.rescue) return context.rescue(member.id)
    throw rejection(member, answer, !hasFailed)
  },
})

const allWork = (topology: Topology): Condition<PatroniControl> => ({
  code: 'members-caught-up',
  text: t`Every standby is replicating and keeping up`,
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const working = await workingMembers(context, topology, topology.leader)
    const broken = allOf(topology).filter((each) => !working.includes(each))
    return broken.length === 0 ? null : notWorking(broken)
  },
})

type Turn = MemberRestart<PatroniControl>
type Restart = Procedure<PatroniControl>

function standbyTurn(
  topology: Topology,
  member: Restarted,
  leaderOf: (context: PatroniContext) => Leader = () => topology.leader,
): Turn {
  const [restart, standby] = [restartStep(member), topology.standbys.find(({ id }) => id === member.id)]
  return {
    steps: [restart, rejoinStep(topology, member, leaderOf, TIMEOUT_MS)],
    warnings: standby ? downtimeWarnings(topology, standby) : [],
    async guard(context, { id }) {
      if (id !== restart.id) return null
      const leader = leaderOf(context)
      const whyNot =
        (await whyChanged(context, topology, leader)) ?? (await whyNotSpare(context, topology, leader, member))
      // Without the DCS, Patroni drops the request unanswered, and the step would wait in vain until its timeout.
      if (whyNot === null) await ask(member, () => context.control(member.id).cluster())
      return whyNot
    },
  }
}

/** Patroni keeps the lock during the restart, so no standby is promoted. */
function inPlaceTurn(topology: Topology): Turn {
  const { leader, standbys } = topology
  const streaming = standbys.filter(({ isStreaming }) => isStreaming)
  const restart: Step<PatroniControl> = {
    ...restartStep(leader, { ...AS_STANDBY, body: {} }),
    pausesWrites: true,
    resumesWrites: true,
    async isDone(context) {
      if (!(await hasRestarted(context, leader))) return false
      const control = context.control(leader.id)
      if (streaming.length === 0 || canCommit(topology, await control.status(), await control.cluster())) return true
      await sleep(CATCH_UP.intervalMs, context.signal)
      throw new TextError(t`commits on ${leader.name} are waiting for a synchronous standby`)
    },
  }
  const follow: Step<PatroniControl> = {
    id: 'follow',
    memberId: null,
    title: t`Wait until the standbys stream again`,
    command: '',
    isSafePoint: true,
    timeoutMs: TIMEOUT_MS,
    isDone: (context) => haveCaughtUp(context, topology, leader, streaming),
  }
  return {
    steps: standbys.length === 0 ? [restart] : [restart, follow],
    guard: async (context, { id }) => (id === restart.id ? whyChanged(context, topology) : null),
  }
}

const synchronousLast = ({ standbys }: Topology, among?: readonly string[]): Standby[] =>
  standbys
    .filter(({ id }) => among?.includes(id) ?? true)
    .toSorted((a, b) => Number(a.isSynchronous) - Number(b.isSynchronous))

function planStandby(snapshot: ClusterSnapshot, { topology, pending }: Facts, standby: Standby): Restart {
  const { during, after } = toleranceWithoutOne(snapshot)
  return {
    ...inTurn([standbyTurn(topology, standby)]),
    summary: t`PostgreSQL will restart on the standby ${standby.name}.`,
    risk: blocksCommits(topology, standby) ? 'pauses-writes' : 'none',
    tolerates: { during: standby.isStreaming ? during : after, after },
    undo: NO_UNDO,
    conditions: [
      mayChange([standby]),
      leaderUnchanged(topology),
      canBeSpared(topology, standby),
      ...(pending.lowered.length > 0 ? [leaderHasLowered(topology)] : []),
    ],
  }
}

/** Standbys raise a setting before the primary, and lower one after it. For both, they restart twice. */
function planInPlace(
  snapshot: ClusterSnapshot,
  { all }: VerbRequest,
  { topology, pending, casualties, among }: Facts,
): Restart {
  const [{ leader }, { lowered, raising }] = [topology, pending]
  const standbys = all ? synchronousLast(topology, among) : []
  const before = standbys.filter(({ id }) => lowered.length === 0 || raising.includes(id))
  const after =
    lowered.length === 0 ? [] : standbys.toSorted((a, b) => Number(a.isFedFromArchive) - Number(b.isFedFromArchive))
  const order = namesOf([...before, leader, ...after])
  return {
    ...inTurn([
      ...before.map((each) => standbyTurn(topology, { ...each, round: 'first-' })),
      {
        ...inPlaceTurn(topology),
        warnings: [
          ...(lowered.length > 0 && topology.standbys.length > 0 ? [inPlaceWarning(leader.name, lowered)] : []),
          // Unlogged tables survive a clean restart.
          ...casualtyWarnings({ ...casualties, unlogged: { count: 0, names: [], unchecked: [] } }, leader.name),
        ],
      },
      ...after.flatMap((each) => [
        { steps: each.isFedFromArchive ? [replayStep(topology, each, TIMEOUT_MS)] : [] },
        standbyTurn(topology, each),
      ]),
    ]),
    summary: t`PostgreSQL will restart on ${listedNames(order)}. No standby will take over, so writes will pause until ${leader.name} is back.`,
    tolerates: toleranceWithoutOne(snapshot),
    pause: { expectedMs: EXPECTED_PAUSE_MS },
    undo: NO_UNDO,
    conditions: [
      mayChange([leader, ...standbys]),
      leaderUnchanged(topology),
      ...(topology.standbys.length === 0 ? [] : [all ? allWork(topology) : standbysHaveRaised(topology)]),
    ],
  }
}

function planWithHandOver(
  snapshot: ClusterSnapshot,
  request: VerbRequest,
  { topology, casualties, among }: Facts,
  { candidate, why }: Choice,
): Restart {
  const { leader, standbys, synchronousMode } = topology
  const first = request.all ? synchronousLast(topology, among) : []
  // Restarting the synchronous standby makes Patroni choose another, and only that one can be promoted.
  const alternatives =
    synchronousMode === 'off' ? [] : without(first, candidate).filter((each) => !each.isFedFromArchive)
  const handOver: HandOver = { topology, candidates: [candidate, ...alternatives] }
  const order = namesOf([...first, leader])
  const successor = { memberId: candidate.id, why }
  const last = standbyTurn(topology, leader, (context) => ({ ...successorOf(context, handOver), timeline: null }))
  return {
    ...inTurn([
      ...first.map((each) => standbyTurn(topology, each)),
      {
        steps: handOverSteps(handOver),
        warnings: handOverWarnings(handOver, casualties),
        guard: async (context, { id }) =>
          id === PROMOTE_STEP
            ? ((await whyNotSpare(context, topology, leader, leader)) ?? guardHandOver(context, handOver))
            : null,
      },
      {
        ...last,
        steps: last.steps.map((step) => (step.stopsMember ? stopAfter({ candidate: successor }, step) : step)),
      },
    ]),
    summary: t`PostgreSQL will restart on ${listedNames(order)}. ${leader.name} will hand over the primary role before its restart, and will remain a standby.`,
    ...(alternatives.length === 0 && { candidate: successor }),
    tolerates: toleranceWithoutOne(snapshot),
    pause: { expectedMs: EXPECTED_PAUSE_MS },
    undo: t`To make ${leader.name} the primary again, switch over.`,
    conditions: [
      mayChange([...first, leader]),
      leaderUnchanged(topology),
      ...handOverConditions(snapshot, handOver, request),
      ...(request.all
        ? [allWork(topology)]
        : [canBeSpared(topology, leader), othersRespond(without(standbys, candidate), SLOW_BYSTANDER)]),
    ],
  }
}

/** The check belongs to the last turn: after its safe point, a failure would count as rolled back. */
function verified({ steps, ...procedure }: Restart, members: readonly Member[], pending: Pending): Restart {
  const { isSafePoint: _isSafePoint, ...last } = present(steps.at(-1), 'a restart has steps')
  return { ...procedure, steps: [...steps.slice(0, -1), last, verifyStep(members, pending)] }
}

/** `lowered` stands in for the pending settings that the leader must lower first. */
async function inspect(
  context: PatroniContext,
  snapshot: ClusterSnapshot,
  { member, all }: Pick<VerbRequest, 'member' | 'all'>,
  { among, lowered }: { readonly among?: readonly string[]; readonly lowered?: readonly string[] } = {},
): Promise<Facts> {
  const inspected = await inspectTopology(context, snapshot)
  const { topology } = inspected
  const pending = lowered ? { settings: {}, lowered, raising: [] } : await readPending(context, snapshot, inspected)
  const stopsLeader = among?.includes(topology.leader.id) ?? (all === true || member === topology.leader.id)
  const handsOver =
    stopsLeader && pending.lowered.length === 0 && topology.standbys.some((each) => !each.isFedFromArchive)
  const [choice, casualties] = await Promise.all([
    handsOver ? chooseCandidate(context, snapshot, inspected, undefined) : null,
    stopsLeader ? context.control(topology.leader.id).casualties(databaseOf(snapshot, topology.leader.id)) : UNCHECKED,
  ])
  return { topology, pending, choice, casualties, ...(among && { among }) }
}

/**
 * Restarts some members for values that are not written yet. Patroni's flag may be stale, so the caller verifies them.
 */
export const restartOf = (
  among: readonly string[],
  lowered: readonly string[],
): Pick<Verb<PatroniControl, Facts>, 'inspect' | 'plan'> => ({
  inspect: (context, snapshot, request) => inspect(context, snapshot, request, { among, lowered }),
  plan(snapshot, request, facts) {
    const { topology, choice } = facts
    if (among.includes(topology.leader.id))
      return choice ? planWithHandOver(snapshot, request, facts, choice) : planInPlace(snapshot, request, facts)
    const standbys = synchronousLast(topology, among)
    return {
      ...inTurn(standbys.map((each) => standbyTurn(topology, each))),
      summary: t`PostgreSQL will restart on ${listedNames(namesOf(standbys))}.`,
      risk: standbys.some((each) => blocksCommits(topology, each)) ? 'pauses-writes' : 'none',
      tolerates: toleranceWithoutOne(snapshot),
      undo: NO_UNDO,
      conditions: [leaderUnchanged(topology), allWork(topology)],
    }
  },
})

export const RESTART: Verb<PatroniControl, Facts> = {
  ...RESTART_VERB,
  description: t`Restarts PostgreSQL through Patroni on one or all members, in the order that the pending settings require.`,
  inspect: (context, snapshot, request) => inspect(context, snapshot, request),
  plan(snapshot, request, facts) {
    const { topology, choice, pending } = facts
    const standby = topology.standbys.find(({ id }) => id === request.member)
    const procedure = standby
      ? planStandby(snapshot, facts, standby)
      : choice
        ? planWithHandOver(snapshot, request, facts, choice)
        : planInPlace(snapshot, request, facts)
    if (standby && request.waive.includes(ORDER_CONDITION)) return procedure
    const members = request.all ? allOf(topology) : [standby ?? topology.leader]
    return {
      ...verified(procedure, members, pending),
      summary: joined(procedure.summary, describePending(pending, members)),
    }
  },
}
