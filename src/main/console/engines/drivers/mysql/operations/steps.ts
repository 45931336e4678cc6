/** The steps of a switchover between a primary and its replica. `super_read_only` binds every user. */
import type { Explanation } from '../../../../../../contract/plans'
import { OperationError, text } from '../../../../operations/verb'
import { ERRNO, quote } from '../../mariadb/operations/control'
import { GLANCE_MS, limitLockWait, LONG_WRITE, WHILE_PAUSED_MS } from '../../mariadb/operations/demotion'
import type { Address } from '../../mariadb/operations/layout'
import { queryColumn, type Member } from '../../mariadb/operations/state'
import { LAGS } from '../../mariadb/operations/switchover'
import { DETACHED, isFollowing, REPLAN, secondPrimary, setGlobal } from '../../mariadb/operations/takeover'
import type { Settings } from '../../mariadb/operations/takeover'
import { isReplicating } from '../../mariadb/channels'
import { subtract, type GtidSet } from '../gtid'
import type { Channel } from '../responses'
import type { MysqlContext, MysqlStep } from './control'
import { channelOf, executedBy, onChannel, onlyOn, readState, stateOrNull, statementsFor } from './state'
import type { Replica, Server, State } from './state'

export interface Roles {
  readonly primary: Server
  readonly candidate: Replica
  /** Where the other servers reach the candidate. */
  readonly address: Address
  /** The other direct replicas that responded. */
  readonly siblings: readonly Replica[]
}

const READ_ONLY = 'SET GLOBAL super_read_only = 1'
/** Also turns `super_read_only` off. */
const WRITABLE = 'SET GLOBAL read_only = 0'
/** Short, because its undo comes before writes resume. */
const DETACH_TIMEOUT_MS = 3_000
const FOLLOW_TIMEOUT_MS = 20_000

const isOpen = ({ server, channels }: State): boolean => !server.read_only && !channels.some(isReplicating)

/**
 * Returns why `primary` is no longer the only one that may accept writes, or null. `others` are as they were planned.
 */
export async function whyReplaced(
  context: MysqlContext,
  primary: Member,
  others: readonly Server[],
): Promise<Explanation | null> {
  const [own, ...states] = await Promise.all([
    readState(context, primary),
    ...others.map((each) => stateOrNull(context, each, GLANCE_MS)),
  ])
  if (own.channels.length > 0)
    return { message: text(`${primary.name} has become a replica.`, `${primary.name} 已成为副本。`), advice: REPLAN }
  // Many replicas are left writable, so `read_only` tells only if it was on.
  const promoted = others.find((planned, i) => {
    const now = states[i]
    return now && isOpen(now) && (planned.server.read_only || now.channels.length === 0)
  })
  return promoted ? secondPrimary(promoted) : null
}

/** Nobody may write to a candidate that still lacks writes. */
function protect(candidate: Replica): MysqlStep {
  const { id, name, server } = candidate
  const before = setGlobal({ super_read_only: server.super_read_only, read_only: server.read_only })
  return {
    id: 'protect-candidate',
    memberId: id,
    title: text(`Make ${name} read-only until it is promoted`, `在提升之前将 ${name} 设为只读`),
    command: READ_ONLY,
    send: (context) => context.control(id).change(context, 'SET SESSION lock_wait_timeout = 5', READ_ONLY),
    isDone: async (context) => (await readState(context, candidate)).server.super_read_only,
    undo: async (context) => (server.super_read_only ? undefined : context.control(id).change(context, ...before)),
  }
}

function catchUp({ primary, candidate }: Roles): MysqlStep {
  let target: GtidSet | undefined
  return {
    id: 'catch-up',
    memberId: candidate.id,
    title: text(`Wait until ${candidate.name} has caught up`, `等待 ${candidate.name} 追平`),
    command: '',
    timeoutMs: 10_000,
    advice: LAGS,
    isDone: async (context) =>
      subtract((target ??= await executedBy(context, primary)), await executedBy(context, candidate)).size === 0,
  }
}

function setReadOnly({ primary, candidate, siblings }: Roles): MysqlStep {
  const { id, name } = primary
  return {
    id: 'read-only',
    memberId: id,
    title: text(`Make ${name} read-only`, `将 ${name} 设为只读`),
    command: READ_ONLY,
    pausesWrites: true,
    // A restart of the server ends it.
    lapses: true,
    advice: LONG_WRITE,
    send: (context) => context.control(id).change(context, limitLockWait(context), READ_ONLY),
    isDone: async (context) => (await readState(context, primary)).server.super_read_only,
    async undo(context) {
      await context.control(id).fenceEarlierSessions(context)
      if (!(await readState(context, primary)).server.read_only) return
      const reason = await whyReplaced(context, primary, [candidate, ...siblings])
      if (reason !== null) throw new OperationError(reason)
      await context.control(id).change(context, WRITABLE)
    },
  }
}

const drain = (roles: Roles): MysqlStep => ({
  id: 'drain',
  memberId: roles.candidate.id,
  title: text(
    `Wait until ${roles.candidate.name} has applied the last write`,
    `等待 ${roles.candidate.name} 应用最后一次写入`,
  ),
  command: '',
  timeoutMs: WHILE_PAUSED_MS,
  // The primary may have restarted, and accepted writes, since an earlier console detached the candidate.
  async send(context) {
    if (context.recall(DETACHED) !== undefined) await detach(roles).undo?.(context)
  },
  isDone: async (context) => (await onlyOn(context, roles.primary, roles.candidate)).size === 0,
})

const semiSyncOf = ({ server }: State): Settings => ({
  rpl_semi_sync_source_timeout: String(server.rpl_semi_sync_source_timeout),
  rpl_semi_sync_source_wait_for_replica_count: String(server.rpl_semi_sync_source_wait_for_replica_count),
  rpl_semi_sync_source_wait_no_replica: server.rpl_semi_sync_source_wait_no_replica,
  rpl_semi_sync_source_wait_point: server.rpl_semi_sync_source_wait_point,
  rpl_semi_sync_source_enabled: server.rpl_semi_sync_source_enabled === true,
})

/** Adds the semi-synchronous settings only now: with them, a replica's applier would wait for acknowledgements. */
function detach({ primary, candidate }: Roles): MysqlStep {
  const { id, name, channel } = candidate
  const isSemiSync = primary.server.rpl_semi_sync_source_enabled === true
  const [settings, before] = isSemiSync ? [semiSyncOf(primary), semiSyncOf(candidate)] : [{}, {}]
  const stop = onChannel('STOP REPLICA', channel)
  return {
    id: 'detach',
    memberId: id,
    title: text(`Stop replication on ${name}`, `停止 ${name} 的复制`),
    command: [stop, ...setGlobal(settings)].join('\n'),
    timeoutMs: DETACH_TIMEOUT_MS,
    changesTopology: true,
    async send(context) {
      context.remember(DETACHED, id)
      await context.control(id).change(context, stop, ...(await statementsFor(context, candidate, settings)))
    },
    async isDone(context) {
      const state = await readState(context, candidate)
      return (
        state.channels.every((each) => each.Slave_IO_Running === 'No' && each.Slave_SQL_Running === 'No') &&
        Object.entries(settings).every(([key, value]) => semiSyncOf(state)[key] === value)
      )
    },
    async undo(context) {
      await context.control(id).fenceEarlierSessions(context)
      if (isOpen(await readState(context, candidate))) throw new OperationError(secondPrimary(candidate))
      const statements = await statementsFor(context, candidate, before)
      await context.control(id).change(context, ...statements, onChannel('START REPLICA', channel))
    },
  }
}

function promote(candidate: Replica): MysqlStep[] {
  const { id, name, channel } = candidate
  const reset = onChannel('RESET REPLICA ALL', channel)
  return [
    {
      id: 'promote',
      memberId: id,
      title: text(`Let ${name} accept writes`, `让 ${name} 接受写入`),
      command: WRITABLE,
      isPointOfNoReturn: true,
      resumesWrites: true,
      send: (context) => context.control(id).change(context, WRITABLE),
      isDone: async (context) => isOpen(await readState(context, candidate)),
    },
    {
      id: 'forget-source',
      memberId: id,
      title: text(`Remove the source of ${name}`, `清除 ${name} 的复制源`),
      command: reset,
      send: (context) => context.control(id).change(context, reset),
      isDone: async (context) => (await readState(context, candidate)).channels.length === 0,
    },
  ]
}

/** Makes pools look for the primary again. */
const disconnect = ({ id, name }: Member): MysqlStep => ({
  id: 'disconnect',
  memberId: id,
  title: text(`Disconnect the clients of ${name}`, `断开 ${name} 的客户端`),
  command: 'KILL CONNECTION <each client session>',
  isOptional: true,
  async send(context) {
    const control = context.control(id)
    const spared = ['system user', 'event_scheduler', 'unauthenticated user', control.user].map(quote).join(', ')
    const clients = `FROM information_schema.PROCESSLIST WHERE USER NOT IN (${spared})
      AND COMMAND NOT LIKE 'Binlog Dump%' AND NOT (USER = ${quote(control.monitoringUser)} AND DB IS NULL)`
    // Later sessions stay, since pools reconnect.
    const [newest = '0'] = await queryColumn(control, `SELECT IFNULL(MAX(ID), 0) ${clients}`)
    let [last, ids] = ['0', [] as string[]]
    do {
      const sql = `SELECT ID ${clients} AND ID > ${quote(last)} AND ID <= ${quote(newest)} ORDER BY ID LIMIT 200`
      ids = await queryColumn(control, sql)
      // The sessions of administrators (SYSTEM_USER) cannot be ended.
      for (const each of ids) await control.kill(context, (last = each), [ERRNO.notOwner])
    } while (ids.length > 0)
  },
})

const followAdvice = ({ name }: Member) =>
  text(
    `Read SHOW REPLICA STATUS on ${name}, remove the cause, and continue the operation.`,
    `请查看 ${name} 上的 SHOW REPLICA STATUS，排除原因后继续此操作。`,
  )

/** A new address resets the heartbeat unless that is given. */
export const sourceOptions = ({ host, port }: Address, like: Channel): string[] => [
  `SOURCE_HOST = ${quote(host)}`,
  `SOURCE_PORT = ${port}`,
  ...(like.Slave_heartbeat_period > 0 ? [`SOURCE_HEARTBEAT_PERIOD = ${like.Slave_heartbeat_period}`] : []),
]

/** It replicates the way the candidate did, with the replication login. */
function demote(roles: Roles, user: string): MysqlStep {
  const { primary, candidate, address } = roles
  const [{ id, name }, { channel }] = [primary, candidate]
  const files = Object.entries({
    SSL_CA: channel.Master_SSL_CA_File,
    SSL_CAPATH: channel.Master_SSL_CA_Path,
    SSL_CERT: channel.Master_SSL_Cert,
    SSL_KEY: channel.Master_SSL_Key,
    PUBLIC_KEY_PATH: channel.Master_public_key_path,
  }).flatMap(([option, file]) => (file === '' ? [] : [`SOURCE_${option} = ${quote(file)}`]))
  const settings = {
    super_read_only: true,
    ...(primary.server.rpl_semi_sync_source_enabled === true && {
      rpl_semi_sync_source_enabled: false,
      rpl_semi_sync_replica_enabled: true,
    }),
  }
  const options = (password: string): string[] => [
    ...sourceOptions(address, channel),
    'SOURCE_AUTO_POSITION = 1',
    `SOURCE_CONNECT_RETRY = ${channel.Connect_Retry}`,
    `SOURCE_RETRY_COUNT = ${channel.Master_Retry_Count}`,
    `SOURCE_USER = ${quote(user)}`,
    `SOURCE_PASSWORD = ${password}`,
    `SOURCE_SSL = ${Number(channel.Master_SSL_Allowed === 'Yes')}`,
    `SOURCE_SSL_VERIFY_SERVER_CERT = ${Number(channel.Master_SSL_Verify_Server_Cert === 'Yes')}`,
    `GET_SOURCE_PUBLIC_KEY = ${channel.Get_Master_public_key}`,
    ...files,
  ]
  const follow = (password: string): string[] => [
    onChannel(`CHANGE REPLICATION SOURCE TO ${options(password).join(', ')}`, channel),
    onChannel('START REPLICA', channel),
  ]
  let isSent = false
  return {
    id: 'demote',
    memberId: id,
    title: text(`Make ${name} a replica of ${candidate.name}`, `让 ${name} 成为 ${candidate.name} 的副本`),
    command: ['STOP REPLICA', ...setGlobal(settings), ...follow('<password>')].join('\n'),
    isOptional: true,
    timeoutMs: FOLLOW_TIMEOUT_MS,
    advice: followAdvice(primary),
    async send(context) {
      const control = context.control(id)
      const statements = await statementsFor(context, primary, settings)
      isSent = true
      await control.change(
        context,
        'STOP REPLICA',
        ...statements,
        ...follow(quote(control.replication?.password ?? '')),
      )
    },
    isDone: async (context) => isFollowing((await readState(context, primary)).channels[0], roles, isSent),
  }
}

export const isStopped = ({ channel }: Replica): boolean =>
  channel.Slave_IO_Running === 'No' || channel.Slave_SQL_Running === 'No'

/** A replica keeps its login, TLS, delay and filters. One that was stopped is not started. */
function repoint(roles: Roles, replica: Replica): MysqlStep {
  const [{ id, name, channel }, { candidate, address }] = [replica, roles]
  const statements = [
    'STOP REPLICA',
    `CHANGE REPLICATION SOURCE TO ${sourceOptions(address, channel).join(', ')}`,
    ...(isStopped(replica) ? [] : ['START REPLICA']),
  ].map((statement) => onChannel(statement, channel))
  let isSent = false
  return {
    id: `repoint-${id}`,
    memberId: id,
    title: text(`Point ${name} at ${candidate.name}`, `让 ${name} 从 ${candidate.name} 复制`),
    command: statements.join('\n'),
    isOptional: true,
    timeoutMs: FOLLOW_TIMEOUT_MS,
    advice: followAdvice(replica),
    async send(context) {
      isSent = true
      await context.control(id).change(context, ...statements)
    },
    async isDone(context) {
      const now = channelOf(await readState(context, replica), replica)
      return isStopped(replica)
        ? now?.Master_Host === address.host && now.Master_Port === address.port
        : isFollowing(now, roles, isSent)
    },
  }
}

/** Semi-synchronous commits wait for the first replica, so the clients are disconnected last. */
export const stepsOf = (roles: Roles, replicationUser: string): MysqlStep[] => [
  protect(roles.candidate),
  catchUp(roles),
  setReadOnly(roles),
  drain(roles),
  detach(roles),
  ...promote(roles.candidate),
  demote(roles, replicationUser),
  ...roles.siblings.map((each) => repoint(roles, each)),
  { ...disconnect(roles.primary), isSafePoint: true },
]
