/** Builds the facts of progress that MariaDB and MySQL have in common. Pure. */
import type { ClientCounters, ProgressFacts, ProgressReason, ReplicaFacts, StepFacts } from '#core/observation'
import { isIoRunning, isReplicating } from './channels'
import { inState, STATES } from './process-list'
import type { CommonSource, CommonStatus } from './responses'
import type { PollContext } from './server'
import { serverLimitsOf } from './client-limits'

/** Neither an acknowledgement nor a pause by flow control normally takes this long. */
const HELD_MS = 1_500
/** A schema change, which may go on for hours without changing a row. */
const ALTERS = /altering table|copy to tmp table|enabling keys|repair (by|with)|creating index/i
/** A replicated statement that looks for its rows. */
const SEARCHES = /find_row|applying batch|sending data|updating|searching rows|sort/i

interface Writes {
  readonly commits: ProgressFacts['commits']
  /** Set while replication holds commits back, which explains all that wait. */
  readonly heldBy: ProgressReason | false
}

/**
 * Only the waiters for a global lock can give up. MariaDB reveals that lock without any, and MySQL does not. There,
 * changed rows stand in where commits are not counted.
 */
const isPassable = ({ engineId, threads, rates }: PollContext, { commits }: Writes): boolean =>
  engineId === 'mariadb' ? threads !== null : commits === undefined && (rates['mysql.rows-changed'] ?? 0) > 0

/** A server may be read-only while its replicas still follow it. */
function clientCountersOf({ clients, rejected }: PollContext, leads: boolean): ClientCounters | undefined {
  if (rejected === undefined) return leads ? clients : undefined
  if (!leads || clients === undefined) return { writes: 0, errors: {}, ...rejected }
  const total = (name: keyof typeof rejected): number => (clients[name] ?? 0) + rejected[name]
  return { ...clients, failedWrites: total('failedWrites'), suspectedWrites: total('suspectedWrites') }
}

/** `writes` is null for a server that takes none. */
export function progressOf(
  server: CommonStatus,
  context: PollContext,
  writes: Writes | null,
  { join, ...replica }: ReplicaFacts & Pick<ProgressFacts, 'join'>,
): ProgressFacts {
  const { waiting, failedWrites, activity, busiestClient, accountLimits = [] } = context
  const clients = clientCountersOf(context, writes !== null)
  const total = server.connection_errors_max_connections
  const detail = ['max_connections', busiestClient].filter(Boolean).join('; ')
  return {
    replicas: [replica],
    ...(join && { join }),
    limits: [...serverLimitsOf(server), ...accountLimits],
    ...(writes && { isPassable: isPassable(context, writes) }),
    ...(total !== undefined && { rejectedConnections: { total, reason: { detail } } }),
    ...(writes?.commits !== undefined && { commits: writes.commits }),
    ...(writes && failedWrites && { failedWrites }),
    ...(clients && { clients }),
    ...(activity && { activity }),
    waiting: !writes
      ? []
      : writes.heldBy
        ? [{ on: 'commit', reason: { ...writes.heldBy, afterMs: HELD_MS } }]
        : waiting,
  }
}

/**
 * `ownState` is known to be an applier's; MySQL's workers look like clients. The position stands still during a large
 * transaction, so work on rows and pages counts too, unless the applier waits.
 */
export function applierStep(
  server: CommonStatus,
  { engineId, threads, rows, clock }: PollContext,
  step: { readonly position: bigint; readonly isBehind: boolean; readonly lagMs?: number },
  ownState = '',
): StepFacts {
  const { position, isBehind, lagMs = 0 } = step
  const appliers = [
    { host: null, state: ownState, seconds: lagMs / 1_000, sessions: 1, isClient: false },
    ...(threads ?? []).filter(({ isClient }) => engineId === 'mysql' || !isClient),
  ]
  if (inState(appliers, ALTERS).length > 0 || ownState === 'User sleep')
    return { position, isBehind, activity: clock.value }
  const [blocked] = inState(appliers, STATES.diskFull, STATES.globalLock, STATES.tableLock)
  const wait =
    blocked?.state ??
    ((server.innodb_row_lock_current_waits ?? 0) > 0 ? 'LOCK WAIT' : inState(appliers, STATES.commit)[0]?.state)
  if (wait)
    return {
      position,
      isBehind,
      activity: rows.changed,
      reason: { detail: wait },
      ...(blocked && { stillForMs: 1_000 * blocked.seconds }),
    }
  const searched = inState(appliers, SEARCHES).length > 0 ? rows.read : 0
  return { position, isBehind, activity: `${rows.changed} ${rows.pageWrites} ${searched}` }
}

/** Where packets are dropped, an attempt to reconnect reports no error until it times out, by default after 60 s. */
const shouldReceive = (source: CommonSource): boolean =>
  isIoRunning(source) || (source.Slave_IO_Running === 'Connecting' && source.Last_IO_Error === '')

/**
 * A thread that has stopped has a rule of its own. `hasUnreceived`: the channel's source has logged something that the
 * replica has not received.
 */
export function channelSteps<Source extends CommonSource>(
  server: CommonStatus,
  sources: readonly Source[],
  context: PollContext,
  hasUnreceived: (source: Source) => boolean,
): ReplicaFacts & Pick<ProgressFacts, 'join'> {
  const idle = { position: 0n, isBehind: false }
  const isFull = ({ Slave_IO_State }: Source): boolean => STATES.diskFull.test(Slave_IO_State)
  const receiving = sources.filter(shouldReceive).find((each) => isFull(each) || hasUnreceived(each))
  const lagMsOf = ({ Seconds_Behind_Master: seconds }: Source): number => 1_000 * (seconds ?? 0)
  const [applying] = sources
    .filter((each) => each.SQL_Delay === 0 && lagMsOf(each) > 0)
    .sort((one, other) => lagMsOf(other) - lagMsOf(one))
  const behindSeconds = Math.max(0, ...sources.map((each) => (each.Seconds_Behind_Master ?? 0) - each.SQL_Delay))
  return {
    ...(sources.length > 0 && sources.every(isReplicating) && { join: { behindSeconds } }),
    received:
      receiving === undefined
        ? idle
        : {
            position: BigInt(receiving.Read_Master_Log_Pos),
            // At relay_log_space_limit it waits for the applier, which is judged by itself.
            isBehind: !receiving.Slave_IO_State.includes('relay log space'),
            reason: { detail: receiving.Slave_IO_State },
          },
    applied:
      applying?.Exec_Master_Log_Pos === undefined
        ? idle
        : applierStep(
            server,
            context,
            {
              position: BigInt(applying.Exec_Master_Log_Pos),
              isBehind: applying.Exec_Master_Log_Pos !== applying.Read_Master_Log_Pos,
              lagMs: lagMsOf(applying),
            },
            applying.Slave_SQL_Running_State,
          ),
  }
}
