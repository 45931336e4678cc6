/** Drops a replication slot that nothing is connected to, which releases the WAL that it retains. */
import { text, type ClusterSnapshot, type Verb } from '#console/operations/verb'
import type { PostgresControl } from './control'
import { privilegesCondition, REPLICATION } from './privileges'
import type { PgCondition } from './promotion-conditions'
import { dropSlotsStep } from './promotion-steps'
import { asking, named, namesOf, readStatus, type Named } from './server'
import { toSlotObservation } from '../slots'

const slotsByMember = ({ moment }: ClusterSnapshot) =>
  moment.observations.flatMap(({ nodeId, groups }) => (groups[0]?.slots ?? []).map(({ name }) => ({ nodeId, name })))

const inactiveCondition = (member: Named, slot: string): PgCondition => ({
  code: 'slot-inactive',
  text: text(`Nothing uses the slot ${slot}`, `复制槽 ${slot} 未被使用`),
  async check(context) {
    const status = await asking(member, readStatus(context.control(member.id)))
    if (!status.slots.some((each) => each.name === slot && toSlotObservation(status, each).isActive)) return null
    return {
      message: text(
        `A consumer is connected to ${slot} on ${member.name}.`,
        `${member.name} 上的 ${slot} 有消费者连接。`,
      ),
      advice: text(
        'Stop that standby or archiver, or drop the subscription, first.',
        '请先停止该备库或归档程序，或删除该订阅。',
      ),
    }
  },
})

export const DROP_SLOT: Verb<PostgresControl> = {
  id: 'drop-slot',
  title: text('Drop a slot', '删除复制槽'),
  description: text(
    'Drops an inactive replication slot, so that the WAL which it retains can be removed.',
    '删除不活跃的复制槽，使其保留的 WAL 可以被清除。',
  ),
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
        message: text(
          `No slot ${slot} was found on ${place ?? 'the members that respond'}.`,
          `在${place ? ` ${place} ` : '有响应的成员'}上未找到复制槽 ${slot}。`,
        ),
        ...(names !== '' && { advice: text(`Name one of: ${names}.`, `请指定其中之一：${names}。`) }),
      }
    }
    if (owners.length > 1)
      return {
        code: 'bad-argument',
        message: text(`${namesOf(owners)} each have a slot ${slot}.`, `${namesOf(owners)} 上都有复制槽 ${slot}。`),
        advice: text('Name the member too.', '请同时指定成员。'),
      }
    const { canLose } = cluster.derivation.margin
    return {
      summary: text(`Drop the slot ${slot} on ${owner.name}.`, `删除 ${owner.name} 上的复制槽 ${slot}。`),
      tolerates: { during: canLose, after: canLose },
      loss: text(
        'The slot’s consumer loses its position. A standby may then need a new base backup, and a subscriber must copy its tables again.',
        '该槽的消费者将失去其位置。备库可能需要重新做基础备份，订阅者必须重新复制其表。',
      ),
      undo: text(
        'None. A new slot of the same name starts at the current position.',
        '无法撤销。同名的新复制槽会从当前位置开始。',
      ),
      conditions: [inactiveCondition(owner, slot), privilegesCondition([owner], [REPLICATION])],
      steps: [{ ...dropSlotsStep(owner, [slot]), isPointOfNoReturn: true }],
    }
  },
}
