/** What a restart forgets: settings that are not in the option file, and replication that does not start by itself. */
import type { NodeObservation } from '../../../../../../core/observation'
import type { RestartHook } from '../../../../operations/restart'
import { text } from '../../../../operations/verb'
import { permitted } from '../../mariadb/operations/accounts'
import { membersOf, primariesOf } from '../../mariadb/operations/layout'
import { mayAcceptWrites } from '../../mariadb/operations/restart'
import type { Member } from '../../mariadb/operations/state'
import { setGlobal } from '../../mariadb/operations/takeover'
import { isInView } from '../group'
import { REPLICA_PRIVILEGES } from './conditions'
import type { MysqlControl, MysqlStep } from './control'
import { GROUP_PRIVILEGES, readGroup } from './group-switchover'
import { onChannel, readState, statementsFor } from './state'
import { isGroup } from './switchover'

/** A join is given up after about a minute. */
const JOIN_TIMEOUT_MS = 120_000

function rejoin(member: Member): MysqlStep {
  const { id, name } = member
  const command = 'START GROUP_REPLICATION'
  return {
    id: 'rejoin',
    memberId: id,
    title: text(`Let ${name} join its group, unless it does so itself`, `让 ${name} 加入其组（若它未自行加入）`),
    command,
    timeoutMs: JOIN_TIMEOUT_MS,
    advice: text(`Read the error log of ${name}.`, `请查看 ${name} 的错误日志。`),
    async send(context) {
      if (!(await readState(context, member)).server.group_replication_start_on_boot)
        await context.control(id).change(context, command)
    },
    isDone: async (context) => (await readGroup(context, member)).some((row) => row.MEMBER_ID === id && isInView(row)),
  }
}

function restoreSettings(member: Member, extras: NodeObservation['extras'], handsOver: boolean): MysqlStep {
  const { id, name } = member
  const wasSemiSyncPrimary = handsOver && 'rpl_semi_sync_source_status' in extras
  const settings = {
    ...(extras['read_only'] === true && { read_only: true }),
    ...((handsOver || extras['super_read_only'] === true) && { super_read_only: true }),
    ...(wasSemiSyncPrimary && { rpl_semi_sync_source_enabled: false }),
    ...((wasSemiSyncPrimary || 'rpl_semi_sync_replica_enabled' in extras) && { rpl_semi_sync_replica_enabled: true }),
  }
  const replicates = handsOver || (extras['replica_io_running'] === 'Yes' && extras['replica_sql_running'] === 'Yes')
  // The IO thread reads the semi-synchronous setting when it starts.
  const reconnect = replicates ? ['STOP REPLICA IO_THREAD', 'START REPLICA'] : []
  return {
    id: 'restore-settings',
    memberId: id,
    title: text(`Restore the settings of ${name}`, `恢复 ${name} 的设置`),
    command: [...setGlobal(settings), ...reconnect].join('\n'),
    async send(context) {
      const { channels } = await readState(context, member)
      const statements = channels.flatMap((channel) => reconnect.map((each) => onChannel(each, channel)))
      await context.control(id).change(context, ...(await statementsFor(context, member, settings)), ...statements)
    },
  }
}

export const restartHook: RestartHook<MysqlControl> = (cluster, memberId, isFollower) => {
  const member = membersOf(cluster).find(({ id }) => id === memberId)
  if (member === undefined || !isFollower) return {}
  const observation = cluster.moment.observations.find(({ nodeId }) => nodeId === memberId)
  if (isGroup(cluster)) {
    const isStartedByHand = observation?.extras['group_replication_start_on_boot'] === false
    return {
      conditions: isStartedByHand ? [permitted([[member, GROUP_PRIVILEGES]])] : [],
      afterStart: [rejoin(member)],
    }
  }
  // A member that is down may be the primary or a replica.
  if (observation?.reachability !== 'ok') return { warnings: [mayAcceptWrites(member.name)] }
  const handsOver = primariesOf(cluster).some(({ id }) => id === memberId)
  return {
    warnings: handsOver || observation.extras['read_only'] === true ? [mayAcceptWrites(member.name)] : [],
    conditions: [permitted([[member, REPLICA_PRIVILEGES]])],
    afterStart: [restoreSettings(member, observation.extras, handsOver)],
  }
}
