/** Restarts PostgreSQL through Patroni: the standbys one at a time, and the primary after a hand-over. */
import { text } from '../../../../operations/verb'
import type { ClusterSnapshot, Condition, Procedure, Step, Verb, VerbRequest } from '../../../../operations/verb'
import { chooseCandidate, type Choice } from './candidate'
import { formatChange, mayChange, namesOf, rejection } from './control'
import type { Change, Member, PatroniContext, PatroniControl } from './control'
import { blocksCommits, canBeSpared, downtimeWarnings, hasRestarted, notWorking } from './downtime'
import { rejoinStep, rememberStart, whyNotSpare, workingMembers } from './downtime'
import { EXPECTED_PAUSE_MS, guardHandOver, handOverConditions, handOverSteps } from './hand-over'
import { handOverWarnings, PROMOTE_STEP, successorOf, type HandOver } from './hand-over'
import { allOf, CHECK_TIMEOUT_MS, inspectTopology, leaderUnchanged, othersRespond } from './members'
import { toleranceWithoutOne, whyChanged, without, type Leader, type Standby, type Topology } from './members'
import { SLOW_BYSTANDER } from './switchover'

/** Patroni's default primary_start_timeout. */
const TIMEOUT_MS = 300_000
const NO_UNDO = text('A restart needs no undo.', '重启无需撤销。')
/** Patroni declines it if the member has become the primary meanwhile. */
const AS_STANDBY: Change = { method: 'POST', path: '/restart', body: { role: 'replica' } }

const stepIdOf = ({ id }: Member): string => `restart-${id}`

const restartStep = (member: Member, change = AS_STANDBY): Step<PatroniControl> => ({
  id: stepIdOf(member),
  memberId: member.id,
  title: text(`Restart PostgreSQL on ${member.name}`, `重启 ${member.name} 上的 PostgreSQL`),
  command: formatChange(change),
  stopsMember: true,
  isPointOfNoReturn: true,
  timeoutMs: TIMEOUT_MS,
  isDone: (context) => hasRestarted(context, member),
  async send(context) {
    await rememberStart(context, member)
    const answer = await context.control(member.id).send(change)
    const isUnderWay = /still starting|^restart already in progress/.test(answer.reason)
    // A gateway's error says nothing about the restart.
    if (answer.status === 200 || isUnderWay || [502, 504].includes(answer.status)) return
    throw rejection(member, answer, !answer.reason.includes('restart failed'))
  },
})

const allWork = (topology: Topology): Condition<PatroniControl> => ({
  code: 'members-caught-up',
  text: text('Every standby streams and keeps up', '所有备库都在流复制且没有落后'),
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    const working = await workingMembers(context, topology, topology.leader)
    const broken = allOf(topology).filter((each) => !working.includes(each))
    return broken.length === 0 ? null : notWorking(broken)
  },
})

/** Returns the steps that restart a standby of `leaderOf`, and the check before them. */
function standbyRestart(topology: Topology, member: Member, leaderOf: (context: PatroniContext) => Leader) {
  const restart = restartStep(member)
  return {
    steps: [restart, rejoinStep(topology, member, leaderOf, TIMEOUT_MS)],
    guard: async (context: PatroniContext, { id }: Step<PatroniControl>) =>
      id === restart.id
        ? ((await whyChanged(context, topology, leaderOf(context))) ??
          whyNotSpare(context, topology, leaderOf(context), member))
        : null,
  }
}

function planStandby(snapshot: ClusterSnapshot, topology: Topology, standby: Standby): Procedure<PatroniControl> {
  const { during, after } = toleranceWithoutOne(snapshot)
  return {
    summary: text(`PostgreSQL restarts on the standby ${standby.name}.`, `重启备库 ${standby.name} 上的 PostgreSQL。`),
    risk: blocksCommits(topology, standby) ? 'pauses-writes' : 'none',
    tolerates: { during: standby.isStreaming ? during : after, after },
    undo: NO_UNDO,
    warnings: downtimeWarnings(topology, standby),
    conditions: [mayChange([standby]), leaderUnchanged(topology), canBeSpared(topology, standby)],
    ...standbyRestart(topology, standby, () => topology.leader),
  }
}

function planOnlyMember(snapshot: ClusterSnapshot, topology: Topology): Procedure<PatroniControl> {
  const { leader } = topology
  const step = restartStep(leader, { ...AS_STANDBY, body: {} })
  return {
    summary: text(
      `PostgreSQL restarts on ${leader.name}. No standby can take over, so writes pause meanwhile.`,
      `重启 ${leader.name} 上的 PostgreSQL。没有可接管的备库，因此期间写入会暂停。`,
    ),
    tolerates: toleranceWithoutOne(snapshot),
    pause: { expectedMs: EXPECTED_PAUSE_MS },
    undo: NO_UNDO,
    conditions: [mayChange([leader]), leaderUnchanged(topology)],
    steps: [{ ...step, pausesWrites: true, resumesWrites: true }],
  }
}

function planWithHandOver(
  snapshot: ClusterSnapshot,
  request: VerbRequest,
  topology: Topology,
  { candidate, why }: Choice,
): Procedure<PatroniControl> {
  const { leader, standbys, synchronousMode } = topology
  const first = request.all ? standbys.toSorted((a, b) => Number(a.isSynchronous) - Number(b.isSynchronous)) : []
  // Restarting the synchronous standby makes Patroni choose another, and only that one can be promoted.
  const alternatives = synchronousMode === 'off' ? [] : without(first, candidate)
  const handOver: HandOver = { topology, candidates: [candidate, ...alternatives] }
  const before = first.map((each) => standbyRestart(topology, each, () => leader))
  const last = standbyRestart(topology, leader, (context) => ({ ...successorOf(context, handOver), timeline: null }))
  const order = namesOf([...first, leader])
  return {
    summary: text(
      `PostgreSQL restarts on ${order}. ${leader.name} hands over first, and stays a standby.`,
      `依次重启 ${order} 上的 PostgreSQL。${leader.name} 会先交出主节点角色，之后保持为备库。`,
    ),
    ...(alternatives.length === 0 && { candidate: { memberId: candidate.id, why } }),
    tolerates: toleranceWithoutOne(snapshot),
    pause: { expectedMs: EXPECTED_PAUSE_MS },
    undo: text(
      `To make ${leader.name} the primary again, switch over.`,
      `如需让 ${leader.name} 重新成为主节点，请执行主备切换。`,
    ),
    warnings: [...first.flatMap((each) => downtimeWarnings(topology, each)), ...handOverWarnings(topology)],
    conditions: [
      mayChange([...first, leader]),
      leaderUnchanged(topology),
      ...handOverConditions(snapshot, handOver, request),
      ...(request.all
        ? [allWork(topology)]
        : [canBeSpared(topology, leader), othersRespond(without(standbys, candidate), SLOW_BYSTANDER)]),
    ],
    steps: [...before.flatMap(({ steps }) => steps), ...handOverSteps(handOver), ...last.steps],
    async guard(context, step) {
      if (step.id === PROMOTE_STEP)
        return (await whyNotSpare(context, topology, leader, leader)) ?? guardHandOver(context, handOver)
      const reasons = await Promise.all([...before, last].map(({ guard }) => guard(context, step)))
      return reasons.find((each) => each !== null) ?? null
    },
  }
}

export const RESTART: Verb<PatroniControl, { readonly topology: Topology; readonly choice: Choice | null }> = {
  id: 'restart',
  title: text('Restart', '重启'),
  description: text(
    'Has Patroni restart PostgreSQL on one member or on all: the standbys first, and the primary after a switchover.',
    '由 Patroni 重启一个或全部成员上的 PostgreSQL：先重启备库，主节点在主备切换之后重启。',
  ),
  risk: 'pauses-writes',
  inputs: { member: 'optional', all: 'optional', maxPauseMs: 'optional' },
  async inspect(context, snapshot, { member, all }) {
    const inspected = await inspectTopology(context, snapshot)
    const { topology } = inspected
    const handsOver = all === true || member === topology.leader.id
    return { topology, choice: handsOver ? await chooseCandidate(context, snapshot, inspected, undefined) : null }
  },
  plan(snapshot, request, { topology, choice }) {
    const standby = topology.standbys.find(({ id }) => id === request.member)
    if (standby) return planStandby(snapshot, topology, standby)
    return choice ? planWithHandOver(snapshot, request, topology, choice) : planOnlyMember(snapshot, topology)
  },
}
