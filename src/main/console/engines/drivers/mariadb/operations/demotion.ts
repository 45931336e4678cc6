/** The steps of a switchover on the old primary: stopping its writes, and making it a replica. */
import { OperationError, text } from '../../../../operations/verb'
import { waitUntil } from '../../../../time/wait'
import { formatGtids } from '../gtid'
import { quote, type MariadbContext } from './control'
import { positionOf, queryColumn, readState, stateOrNull, type Member, type Server } from './state'
import { followAdvice, isFollowing, isPromoted, REPLAN, secondPrimary, setGlobal, sourceOptions } from './takeover'
import { whyDiverged, type MariadbStep, type Takeover } from './takeover'
import type { Explanation } from '../../../../../../contract/plans'

/** While writes are paused, a member that hangs gets no longer. */
export const GLANCE_MS = 300
const DEMOTE_TIMEOUT_MS = 15_000
const DISCONNECT = { timeoutMs: 2_000, intervalMs: 5 }
/** Only the pause budget limits these steps. */
export const WHILE_PAUSED_MS = 600_000

/** The server gives up by itself, also if the console is gone: other writes queue behind a lock request. */
export const limitLockWait = (context: MariadbContext): string =>
  `SET SESSION lock_wait_timeout = ${Math.max(1, Math.ceil(context.pauseLeftMs() / 1_000))}`
export const LONG_WRITE = text(
  'Look for a long write or LOCK TABLES in SHOW PROCESSLIST, and plan again once it has ended.',
  '请在 SHOW PROCESSLIST 中查找耗时的写入或 LOCK TABLES，待其结束后重新生成计划。',
)

/**
 * Returns why `primary` is no longer the only one that may accept writes, or null. `others` are as they were planned.
 */
export async function whyReplaced(
  context: MariadbContext,
  primary: Member,
  others: readonly Server[],
): Promise<Explanation | null> {
  const [own, ...states] = await Promise.all([
    readState(context, primary),
    ...others.map((each) => stateOrNull(context, each, GLANCE_MS)),
  ])
  if (own.sources.length > 0)
    return { message: text(`${primary.name} has become a replica.`, `${primary.name} 已成为副本。`), advice: REPLAN }
  const promoted = others.find((each, i) => states[i] && isPromoted(each, states[i]))
  return promoted ? secondPrimary(promoted) : null
}

export function setReadOnly(primary: Server, replicas: readonly Server[]): MariadbStep {
  const { id, name } = primary
  const command = 'SET GLOBAL read_only = 1'
  return {
    id: 'read-only',
    memberId: id,
    title: text(`Make ${name} read-only`, `将 ${name} 设为只读`),
    command,
    pausesWrites: true,
    // A restart of the server ends it.
    lapses: true,
    advice: LONG_WRITE,
    send: (context) => context.control(id).change(context, limitLockWait(context), command),
    isDone: async (context) => (await readState(context, primary)).server.read_only,
    async undo(context) {
      await context.control(id).fenceEarlierSessions(context)
      if (!(await readState(context, primary)).server.read_only) return
      const reason = await whyReplaced(context, primary, replicas)
      if (reason !== null) throw new OperationError(reason)
      await context.control(id).change(context, 'SET GLOBAL read_only = 0')
    },
  }
}

/** Needs no undo: a rollback closes the connection, and the undo of `read-only` ends a session that lingers. */
export function lock({ id, name }: Member): MariadbStep {
  const command = 'FLUSH NO_WRITE_TO_BINLOG TABLES WITH READ LOCK'
  return {
    id: 'lock',
    memberId: id,
    title: text(`Block privileged writes on ${name}`, `阻止 ${name} 上的特权写入`),
    command,
    lapses: true,
    advice: LONG_WRITE,
    async send(context) {
      await context.control(id).change(context, limitLockWait(context))
      await context.control(id).takeReadLock(context, command)
    },
    isDone: (context) => context.control(id).holdsReadLock(),
  }
}

/** Ends the writes that wait for the lock, and makes pools look for the primary again. */
export function disconnect({ id, name }: Member): MariadbStep {
  return {
    id: 'disconnect',
    memberId: id,
    title: text(`Disconnect the clients of ${name}`, `断开 ${name} 的客户端`),
    command: 'KILL CONNECTION <each client session>\nUNLOCK TABLES',
    isOptional: true,
    timeoutMs: DEMOTE_TIMEOUT_MS,
    async send(context) {
      const control = context.control(id)
      const clients = `FROM information_schema.PROCESSLIST WHERE ID <> CONNECTION_ID()
        AND USER NOT IN ('system user', 'event_scheduler', 'unauthenticated user') AND COMMAND NOT IN ('Binlog Dump', 'Daemon')
        AND NOT (USER = ${quote(control.monitoringUser)} AND DB IS NULL AND IFNULL(STATE, '') NOT LIKE 'Waiting for%')`
      const [last = '0'] = await queryColumn(control, `SELECT IFNULL(MAX(ID), 0) ${clients}`)
      await waitUntil(async () => {
        // A later session may stay, unless it is about to write.
        const ids = await queryColumn(
          control,
          `SELECT ID ${clients} AND (ID <= ${quote(last)} OR STATE = 'Waiting for backup lock') ORDER BY COMMAND = 'Killed' LIMIT 200`,
        )
        for (const each of ids) await control.kill(context, each)
        return ids.length === 0
      }, DISCONNECT)
      await control.releaseReadLock()
    },
  }
}

/** It replicates the way the candidate did, with the replication login. */
export function demote(primary: Server, takeover: Takeover, user: string): MariadbStep {
  const { id, name, server } = primary
  const { candidate, address } = takeover
  const { channel } = candidate
  const files = Object.entries({
    CA: channel.Master_SSL_CA_File,
    CAPATH: channel.Master_SSL_CA_Path,
    CERT: channel.Master_SSL_Cert,
    KEY: channel.Master_SSL_Key,
  }).flatMap(([option, file]) => (file === '' ? [] : [`MASTER_SSL_${option} = ${quote(file)}`]))
  const verifies = `MASTER_SSL_VERIFY_SERVER_CERT = ${Number(channel.Master_SSL_Verify_Server_Cert === 'Yes')}`
  const tls = channel.Master_SSL_Allowed === 'Yes' ? ['MASTER_SSL = 1', verifies, ...files] : ['MASTER_SSL = 0']
  const statements = (position: string, password: string): string[] => [
    'STOP SLAVE',
    ...setGlobal({
      read_only: true,
      ...(server.rpl_semi_sync_master_enabled && { rpl_semi_sync_master_enabled: false }),
      ...([primary, candidate].some((each) => each.server.rpl_semi_sync_master_enabled) && {
        rpl_semi_sync_slave_enabled: true,
      }),
      gtid_slave_pos: position,
    }),
    `CHANGE MASTER TO ${[
      ...sourceOptions(address, channel),
      `MASTER_CONNECT_RETRY = ${channel.Connect_Retry}`,
      `MASTER_USER = ${quote(user)}`,
      `MASTER_PASSWORD = ${password}`,
      ...tls,
    ].join(', ')}`,
    'START SLAVE',
  ]
  let isSent = false
  return {
    id: 'demote',
    memberId: id,
    title: text(`Make ${name} a replica of ${candidate.name}`, `让 ${name} 成为 ${candidate.name} 的副本`),
    command: statements('<its last position>', '<password>').join('\n'),
    isOptional: true,
    timeoutMs: DEMOTE_TIMEOUT_MS,
    advice: followAdvice(primary),
    async send(context) {
      const control = context.control(id)
      const { gtid_binlog_pos, gtid_slave_pos } = (await readState(context, primary)).server
      const reason = await whyDiverged(context, primary, candidate)
      if (reason !== null) throw new OperationError(reason, { hadNoEffect: true })
      const position = formatGtids(positionOf(gtid_binlog_pos, gtid_slave_pos))
      isSent = true
      await control.change(context, ...statements(quote(position), quote(control.replication?.password ?? '')))
    },
    async isDone(context) {
      if (!isFollowing((await readState(context, primary)).sources[0], takeover, isSent)) return false
      const reason = isSent ? await whyDiverged(context, primary, candidate) : null
      if (reason !== null) throw new OperationError(reason)
      return true
    },
  }
}
