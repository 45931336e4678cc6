import { text, type Verb } from '#console/operations/verb'
import type { Casualties } from '../../postgres/operations/casualties'
import { chooseCandidate, type Choice } from './candidate'
import { databaseOf } from './casualties'
import { mayChange, type PatroniControl } from './control'
import { EXPECTED_PAUSE_MS, guardHandOver, handOverConditions, handOverSteps } from './hand-over'
import { handOverWarnings, PROMOTE_STEP, type HandOver } from './hand-over'
import { inspectTopology, leaderUnchanged, othersRespond, toleranceWithoutOne, without, type Topology } from './members'

export const SLOW_BYSTANDER = text(
  'Patroni waits for a member that hangs, which prolongs the write pause by seconds, at worst by wal_sender_timeout.',
  'Patroni 会等待挂起的成员，这会使写入暂停延长数秒，最坏情况下延长 wal_sender_timeout。',
)

interface Facts {
  readonly topology: Topology
  readonly choice: Choice | null
  /** Missing in the plans of earlier versions. */
  readonly casualties?: Casualties
}

export const SWITCHOVER: Verb<PatroniControl, Facts> = {
  id: 'switchover',
  title: text('Switch over', '主备切换'),
  description: text(
    'Promotes a standby through Patroni. It must stream and have caught up.',
    '由 Patroni 提升一个正在流复制且已追上的备库。',
  ),
  risk: 'pauses-writes',
  inputs: { to: 'optional', maxPauseMs: 'optional' },
  whyNot: ({ moment }) =>
    moment.expected.length > 1
      ? null
      : {
          message: text('The cluster has no standby.', '集群没有备库。'),
          advice: text('Add one first.', '请先添加备库。'),
        },
  async inspect(context, snapshot, { to }) {
    const inspected = await inspectTopology(context, snapshot)
    const { topology } = inspected
    const [choice, casualties] = await Promise.all([
      chooseCandidate(context, snapshot, inspected, to),
      context.control(topology.leader.id).casualties(databaseOf(snapshot, topology.leader.id)),
    ])
    return { topology, choice, casualties }
  },
  plan(snapshot, request, { topology, choice, casualties }) {
    const { leader, standbys } = topology
    if (choice === null)
      return {
        code: 'no-candidate',
        message: text(`${leader.name} is already the primary.`, `${leader.name} 已经是主节点。`),
        advice: text('Choose a standby.', '请选择一个备库。'),
      }
    const { candidate, why } = choice
    const handOver: HandOver = { topology, candidates: [candidate] }
    return {
      summary: text(
        `${candidate.name} becomes the primary, and ${leader.name} restarts as its standby.`,
        `${candidate.name} 成为主节点，${leader.name} 重启为其备库。`,
      ),
      candidate: { memberId: candidate.id, why },
      tolerates: toleranceWithoutOne(snapshot),
      pause: { expectedMs: EXPECTED_PAUSE_MS },
      undo: text(`Switch over to ${leader.name}.`, `再切换回 ${leader.name}。`),
      warnings: handOverWarnings(handOver, casualties),
      conditions: [
        mayChange([leader]),
        leaderUnchanged(topology),
        ...handOverConditions(snapshot, handOver, request),
        othersRespond(without(standbys, candidate), SLOW_BYSTANDER),
      ],
      steps: handOverSteps(handOver),
      guard: async (context, { id }) => (id === PROMOTE_STEP ? guardHandOver(context, handOver) : null),
    }
  },
}
