/** What a restart forgets: settings that are not in the option file, and, with skip-slave-start, replication. */
import type { RestartHook } from '../../../../operations/restart'
import { text } from '../../../../operations/verb'
import { permitted, PRIVILEGES } from './accounts'
import type { MariadbControl } from './control'
import { isGalera, membersOf, primariesOf } from './layout'
import { readState } from './state'
import { onChannel, setGlobal, type MariadbStep } from './takeover'

export const restartHook: RestartHook<MariadbControl> = (cluster, memberId, isFollower) => {
  const member = membersOf(cluster).find(({ id }) => id === memberId)
  if (member === undefined || isGalera(cluster) || !isFollower) return {}
  const { name } = member
  const extras = cluster.moment.observations.find(({ nodeId }) => nodeId === memberId)?.extras
  // A member that is down may be the primary or a replica.
  if (extras === undefined) return { warnings: [mayAcceptWrites(name)] }
  const handsOver = primariesOf(cluster).some(({ id }) => id === memberId)
  const wasSemiSyncPrimary = extras['rpl_semi_sync_master_status'] !== undefined
  const settings = {
    ...((handsOver || extras['read_only'] === true) && { read_only: true }),
    ...(handsOver && wasSemiSyncPrimary && { rpl_semi_sync_master_enabled: false, rpl_semi_sync_slave_enabled: true }),
    ...(extras['rpl_semi_sync_slave_enabled'] === true && { rpl_semi_sync_slave_enabled: true }),
  }
  const replicates = handsOver || (extras['slave_io_running'] === 'Yes' && extras['slave_sql_running'] === 'Yes')
  const restore: MariadbStep = {
    id: 'restore-settings',
    memberId,
    title: text(`Restore the settings of ${name}`, `恢复 ${name} 的设置`),
    command: [...setGlobal(settings), ...(replicates ? ['STOP SLAVE IO_THREAD', 'START SLAVE'] : [])].join('\n'),
    async send(context) {
      const control = context.control(memberId)
      await control.change(context, ...setGlobal(settings))
      // The IO thread reads the semi-synchronous setting when it connects.
      for (const channel of replicates ? (await readState(context, member)).sources : [])
        await control.change(
          context,
          `${onChannel('STOP SLAVE', channel)} IO_THREAD`,
          onChannel('START SLAVE', channel),
        )
    },
  }
  return {
    warnings: 'read_only' in settings ? [mayAcceptWrites(name)] : [],
    conditions: [permitted([[member, PRIVILEGES.restarted]])],
    afterStart: [restore],
  }
}

export const mayAcceptWrites = (name: string): ReturnType<typeof text> =>
  text(
    `Unless its option file has read_only, ${name} accepts writes when it starts. They would reach no other server.`,
    `除非其配置文件中有 read_only，${name} 启动时会接受写入，而这些写入不会到达其他服务器。`,
  )
