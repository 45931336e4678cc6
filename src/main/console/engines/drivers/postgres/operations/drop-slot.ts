/** Drops a replication slot that nothing is connected to, which releases the WAL that it retains. */
import { listedNames, t } from '#core/base'
import { namesOf } from '#console/operations/members'
import type { ClusterSnapshot, Verb } from '#console/operations/verb'
import type { PostgresControl } from './control'
import { privilegesCondition, REPLICATION } from './privileges'
import type { PgCondition } from './promotion-conditions'
import { dropSlotsStep } from './promotion-steps'
import { asking, named, readStatus, type Named } from './server'
import { toSlotObservation } from '../slots'

const slotsByMember = ({ moment }: ClusterSnapshot) =>
  moment.observations.flatMap(({ nodeId, groups }) => (groups[0]?.slots ?? []).map(({ name }) => ({ nodeId, name })))

const inactiveCondition = (member: Named, slot: string): PgCondition => ({
  code: 'slot-inactive',
  text: t`The slot ${slot} is not in use`,
  async check(context) {
    const status = await asking(member, readStatus(context.control(member.id)))
    if (!status.slots.some((each) => each.name === slot && toSlotObservation(status, each).isActive)) return null
    return {
      message: t`A consumer is connected to ${slot} on ${member.name}.`,
      advice: t`First stop that standby or archiver, or drop the subscription.`,
    }
  },
})

export const DROP_SLOT: Verb<PostgresControl> = {
  id: 'drop-slot',
  title: t`Drop a slot`,
  description: t`Drops an inactive replication slot, so that its retained WAL can be removed.`,
  risk: 'can-lose-data',
  inputs: { slot: 'required', member: 'optional' },
  plan(cluster, { slot = '', member: memberId }) {
    const known = slotsByMember(cluster).filter(({ nodeId }) => memberId === undefined || nodeId === memberId)
    const owners = known.filter(({ name }) => name === slot).map(({ nodeId }) => named(cluster, nodeId))
    const [owner] = owners
    if (owner === undefined) {
      const names = [...new Set(known.map(({ name }) => name))].join(', ')
      const place = memberId === undefined ? null : named(cluster, memberId).name
      return {
        code: 'no-candidate',
        message: place
          ? t`No slot ${slot} was found on ${place}.`
          : t`No slot ${slot} was found on the responding members.`,
        ...(names !== '' && { advice: t`Specify one of: ${names}.` }),
      }
    }
    if (owners.length > 1)
      return {
        code: 'bad-argument',
        message: t`${listedNames(namesOf(owners))} each have a slot named ${slot}.`,
        advice: t`Specify the member too.`,
      }
    const { canLose } = cluster.derivation.margin
    return {
      summary: t`Drop the slot ${slot} on ${owner.name}.`,
      tolerates: { during: canLose, after: canLose },
      loss: t`The slot’s consumer will lose its position. A standby may then need a new base backup, and a subscriber will have to copy its tables again.`,
      undo: t`None. If you recreate the slot with the same name, it will start at the current WAL position.`,
      conditions: [inactiveCondition(owner, slot), privilegesCondition([owner], [REPLICATION])],
      steps: [{ ...dropSlotsStep(owner, [slot]), isPointOfNoReturn: true }],
    }
  },
}
