/** The steps of a switchover on the old primary: stopping its writes, and making it a replica. */
import type { Explanation } from '#contract/plans'
import { listedNames, t, TextError } from '#core/base'
import { isDown } from '#core/observation'
import { namesOf } from '#console/operations/members'
import { OperationError } from '#console/operations/verb'
import { isIoRunning } from '../channels'
import { quote, type SqlContext } from './control'
import { needsLock, semiSyncName, setGlobal, type SqlStep, type Roles } from './dialect'
import { persistRole, persistStatements, rememberPersisted, restorePersisted } from './start-role'
import { observationOf, stateOrNull, type Member, type Replica } from './state'
import { followAdvice, hasLeft, isFollowing, isPromoted, otherSource, REPLAN, secondPrimary } from './takeover'

/** While writes are paused, a member that hangs gets no longer. */
const GLANCE_MS = 300
const DEMOTE_TIMEOUT_MS = 20_000
/** Nobody promotes a replica by hand this soon after the pause should have ended. */
const UNATTENDED_MS = 20_000
const AWAITED = 'awaited-replicas'
const UNATTENDED_UNTIL = 'unattended-until'
/** Only the pause budget limits these steps. */
export const WHILE_PAUSED_MS = 600_000

/** The server gives up by itself, also if the console is gone: other writes queue behind a lock request. */
const limitLockWait = (context: SqlContext): string =>
  `SET SESSION lock_wait_timeout = ${Math.max(1, Math.ceil(context.pauseLeftMs() / 1_000))}`
const LONG_WRITE = t`Look for a long write or LOCK TABLES in SHOW PROCESSLIST, and plan again once it has ended.`

interface Survey {
  /** Why the primary is no longer the only one that may accept writes, or null. */
  readonly reason: Explanation | null
  readonly silent: readonly Member[]
}

/** `replicas` are as they were planned. */
async function survey(
  context: SqlContext,
  { dialect, primary }: Roles,
  replicas: readonly Replica[],
  timeoutMs?: number,
): Promise<Survey> {
  const states = await Promise.all(replicas.map((each) => stateOrNull(context, dialect, each, timeoutMs)))
  const own = await dialect.readState(context, primary)
  const reasons = replicas.flatMap((each, i): Explanation[] => {
    const now = states[i]
    if (!now) return []
    if (isPromoted(each, now)) return [secondPrimary(each)]
    if (hasLeft(each, now)) return [otherSource(each)]
    const hasWritten =
      !now.sources.some(isIoRunning) && dialect.gtids.hasErrant(now, own) && !dialect.gtids.hasErrant(each, own)
    return hasWritten ? [{ message: t`${each.name} has accepted local writes.`, advice: REPLAN }] : []
  })
  const demoted = { message: t`${primary.name} has become a replica.`, advice: REPLAN }
  return {
    reason: own.sources.length > 0 ? demoted : (reasons[0] ?? null),
    silent: replicas.filter((_, i) => !states[i]),
  }
}

export const whyReplaced = async (
  context: SqlContext,
  roles: Roles,
  replicas: readonly Replica[],
): Promise<Explanation | null> => (await survey(context, roles, replicas, GLANCE_MS)).reason

/**
 * Throws unless the primary may accept writes again. After a long pause, a silent replica may have been promoted. It is
 * then awaited, unless it is down. Replicas that all refuse connections are more likely behind a firewall.
 */
async function assertMayResume(context: SqlContext, roles: Roles): Promise<void> {
  const replicas = [roles.candidate, ...roles.siblings]
  const isPrompt = Date.now() < Number(context.recall(UNATTENDED_UNTIL))
  const { reason, silent } = await survey(context, roles, replicas, isPrompt ? GLANCE_MS : undefined)
  if (reason !== null) throw new OperationError(reason)
  if (isPrompt || silent.length === 0) return
  const view = await context.observe()
  const areDown = silent.every((each) => isDown(observationOf(view, each)?.reachability))
  if (areDown && (silent.length < replicas.length || replicas.length === 1)) return
  const [names, { name }] = [namesOf(silent), roles.primary]
  // The error of an unattended try is not shown.
  if (context.recall(AWAITED) === undefined)
    context.report(
      t`The rollback had to wait for ${listedNames(names)}, which may have been promoted. If the rollback is still waiting and no member was promoted, run SET GLOBAL read_only = 0 on ${name}.`,
    )
  context.remember(AWAITED, names)
  throw new TextError(t`No response from ${listedNames(names)}`)
}

export function setReadOnly(roles: Roles): SqlStep {
  const { dialect, primary } = roles
  const { id, name } = primary
  const command = `SET GLOBAL ${dialect.readOnly} = 1`
  return {
    id: 'read-only',
    memberId: id,
    title: t`Make ${name} read-only`,
    command: [command, ...persistStatements(dialect, true)].join('\n'),
    pausesWrites: true,
    // A restart of the server may end it.
    lapses: true,
    advice: LONG_WRITE,
    async send(context) {
      if (context.recall(UNATTENDED_UNTIL) === undefined)
        context.remember(UNATTENDED_UNTIL, String(Date.now() + context.pauseLeftMs() + UNATTENDED_MS))
      await rememberPersisted(context, dialect, primary)
      await context.control(id).change(context, limitLockWait(context), command)
      await persistRole(context, dialect, primary, true)
    },
    isDone: async (context) => (await dialect.readState(context, primary)).server[dialect.readOnly] === true,
    async undo(context) {
      await context.control(id).fenceEarlierSessions(context)
      if ((await dialect.readState(context, primary)).server.read_only) {
        await assertMayResume(context, roles)
        await context.control(id).change(context, 'SET GLOBAL read_only = 0')
      }
      await restorePersisted(context, dialect, primary)
    },
  }
}

/** Needs no undo: a rollback closes the connection, and the undo of `read-only` ends a session that lingers. */
export function lock({ id, name }: Member): SqlStep {
  const command = 'FLUSH NO_WRITE_TO_BINLOG TABLES WITH READ LOCK'
  return {
    id: 'lock',
    memberId: id,
    title: t`Block privileged writes on ${name}`,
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

export function disconnect({ dialect, primary }: Roles): SqlStep {
  const { id, name } = primary
  return {
    id: 'disconnect',
    memberId: id,
    title: t`Disconnect the clients of ${name}`,
    command: `KILL CONNECTION … -- each client session${needsLock(dialect) ? '\nUNLOCK TABLES' : ''}`,
    isOptional: true,
    timeoutMs: DEMOTE_TIMEOUT_MS,
    send: (context) => dialect.disconnect(context, primary),
  }
}

/** It replicates the way the candidate did, with the replication login. */
export function demote(roles: Roles, user: string, delaySeconds = 0): SqlStep {
  const { dialect, primary, candidate, address } = roles
  const [{ id, name }, { channel }, { source, replica }] = [primary, candidate, dialect.keywords]
  const files = Object.entries({
    CA: channel.Master_SSL_CA_File,
    CAPATH: channel.Master_SSL_CA_Path,
    CERT: channel.Master_SSL_Cert,
    KEY: channel.Master_SSL_Key,
  }).flatMap(([option, file]) => (file === '' ? [] : [`SSL_${option} = ${quote(file)}`]))
  const verifies = `SSL_VERIFY_SERVER_CERT = ${Number(channel.Master_SSL_Verify_Server_Cert === 'Yes')}`
  const tls = channel.Master_SSL_Allowed === 'Yes' ? ['SSL = 1', verifies, ...files] : ['SSL = 0']
  const settings = {
    [dialect.readOnly]: true,
    ...(dialect.semiSync(primary).isSource && { [semiSyncName(dialect, 'source')]: false }),
    ...([primary, candidate].some((each) => dialect.semiSync(each).isSource) && {
      [semiSyncName(dialect, 'replica')]: true,
    }),
  }
  const statements = (assignments: readonly string[], position: string, password: string): string[] => {
    const own = [`CONNECT_RETRY = ${channel.Connect_Retry}`, `USER = ${quote(user)}`, `PASSWORD = ${password}`, ...tls]
    if (delaySeconds > 0) own.push(`DELAY = ${delaySeconds}`)
    const options = [...dialect.sourceOptions(address, channel), ...own.map((option) => `${source}_${option}`)]
    return [...assignments, ...dialect.follow(channel, options, position)]
  }
  let isSent = false
  return {
    id: 'demote',
    memberId: id,
    title: t`Make ${name} a replica of ${candidate.name}`,
    command: [
      ...persistStatements(dialect, true),
      `STOP ${replica}`,
      ...statements(setGlobal(settings), '…', "'***'"),
    ].join('\n'),
    isOptional: true,
    timeoutMs: DEMOTE_TIMEOUT_MS,
    advice: followAdvice(dialect, primary),
    async send(context) {
      const control = context.control(id)
      const reason = await dialect.gtids.whyDiverged(context, primary, candidate)
      if (reason !== null) throw new OperationError(reason, { hadNoEffect: true })
      // An earlier console may have stopped before it had persisted that.
      await persistRole(context, dialect, primary, true)
      const assignments = await dialect.statementsFor(context, primary, settings)
      isSent = true
      await control.change(context, `STOP ${replica}`)
      // Only now is it final. From an earlier one, a member that was replicating would apply transactions twice.
      const position = dialect.gtids.resumesAt(await dialect.readState(context, primary))
      await control.change(
        context,
        ...statements(assignments, quote(position), quote(control.replication?.password ?? '')),
      )
    },
    async isDone(context) {
      if (!isFollowing(roles, primary, (await dialect.readState(context, primary)).sources[0], isSent)) return false
      const reason = isSent ? await dialect.gtids.whyDiverged(context, primary, candidate) : null
      if (reason !== null) throw new OperationError(reason)
      return true
    },
  }
}
