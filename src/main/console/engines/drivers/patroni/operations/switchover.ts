import { t } from '#core/base'
import type { Verb } from '#console/operations/verb'
import type { Casualties } from '../../postgres/operations/casualties'
import { chooseCandidate, type Choice } from './candidate'
import { databaseOf } from './casualties'
import { mayChange, type PatroniControl } from './control'
import { EXPECTED_PAUSE_MS, guardHandOver, handOverConditions, handOverSteps } from './hand-over'
import { handOverWarnings, PROMOTE_STEP, type HandOver } from './hand-over'
import { inspectTopology, leaderUnchanged, othersRespond, toleranceWithoutOne, without, type Topology } from './members'

export const SLOW_BYSTANDER = t`If a member is hung, Patroni will wait for it, which prolongs the write pause by several seconds, at worst by wal_sender_timeout.`

interface Facts {
  readonly topology: Topology
  readonly choice: Choice | null
  readonly casualties: Casualties
}

export const SWITCHOVER: Verb<PatroniControl, Facts> = {
  id: 'switchover',
  title: t`Switch over`,
  description: t`Promotes a standby through Patroni. The standby must be streaming and caught up.`,
  risk: 'pauses-writes',
  inputs: { to: 'optional', maxPauseMs: 'optional' },
  whyNot: ({ moment }) =>
    moment.expected.length > 1
      ? null
      : { message: t`The cluster has no standby.`, advice: t.context('patroni')`Add a standby first.` },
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
      return { code: 'no-candidate', message: t`${leader.name} is already the primary.`, advice: t`Choose a standby.` }
    const { candidate, why } = choice
    const handOver: HandOver = { topology, candidates: [candidate] }
    return {
      summary: t`${candidate.name} becomes the primary, and ${leader.name} restarts as its standby.`,
      candidate: { memberId: candidate.id, why },
      tolerates: toleranceWithoutOne(snapshot),
      pause: { expectedMs: EXPECTED_PAUSE_MS },
      undo: t`Switch over to ${leader.name}.`,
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
