/** The verb `switchover`, for replication and for groups. */
import type { Explanation } from '../../../../../../contract/plans'
import { text, type ClusterSnapshot, type Verb } from '../../../../operations/verb'
import { membersOf } from '../../mariadb/operations/layout'
import { DESCRIPTION } from '../../mariadb/operations/switchover'
import type { MysqlControl } from './control'
import { planGroupSwitchover } from './group-switchover'
import { planReplicaSwitchover } from './replica-switchover'
import { readServers, type Server } from './state'

export const isGroup = ({ moment }: ClusterSnapshot): boolean =>
  moment.observations.some(({ extras }) => 'member_state' in extras)

function whyNot({ moment: { observations, expected } }: ClusterSnapshot): Explanation | null {
  if (observations.some(({ groups }) => groups.some(({ rule }) => rule === 'last-view')))
    return {
      message: text('Every member of this group accepts writes.', '该组的每个成员都接受写入。'),
      advice: text('Send the clients to another member that is ONLINE.', '请将客户端指向另一个状态为 ONLINE 的成员。'),
    }
  if (observations.some(({ readings = [] }) => readings.some(({ rule }) => rule === 'mysql.group-member')))
    return {
      message: text(
        'A member belongs to a group, which chooses its own primary.',
        '有成员属于某个组，而组自行选择主节点。',
      ),
      advice: text('Attach the group, and switch over there.', '请接入该组，并在其中切换。'),
    }
  return expected.length > 1
    ? null
    : {
        message: text('No other member is known.', '没有其他已知成员。'),
        advice: text('Add one, or attach its address too.', '请添加成员，或同时接入其地址。'),
      }
}

export const SWITCHOVER: Verb<MysqlControl, readonly Server[]> = {
  ...DESCRIPTION,
  whyNot,
  inspect: async (context, cluster) => (isGroup(cluster) ? [] : readServers(context, membersOf(cluster))),
  plan: (cluster, { to }, servers) =>
    isGroup(cluster) ? planGroupSwitchover(cluster, to) : planReplicaSwitchover(cluster, to, servers),
}
