/** What a restart forgets: settings that are not among the start options, and replication that is started by hand. */
import { joined, remedy, t, type Translations } from '#core/base'
import { wholeConditions } from '#console/operations/repair/start-role'
import type { RestartHook } from '#console/operations/restart/hook'
import { OperationError, type ClusterSnapshot, type Condition } from '#console/operations/verb'
import { holdsAny, permitted } from './accounts'
import { repairFor } from './bootstrap'
import type { SqlContext, SqlControl } from './control'
import { onReplica, semiSyncName, setGlobal, type SqlStep, type ReplicationDialect } from './dialect'
import { readOrNull, transactionWarnings, volatileTableWarnings } from './hazards'
import { readInstallation } from './installation'
import { isGalera, membersOf } from './layout'
import type { RepairDialect } from './repair-dialect'
import type { StartMode } from './start-options'
import { primaryWarnings, setReadOnlyAdvice, whyStartsWritable } from './start-role'
import { observationOf, respondsIn, stateOrNull, type Member } from './state'
import { REPLAN, whyNotApplying } from './takeover'

const STARTS_READ_ONLY = 'starts-read-only'
const PERSIST_PRIVILEGE = 'SYSTEM_VARIABLES_ADMIN'
const CHECK_TIMEOUT_MS = 10_000

export type RestartPart = ReturnType<RestartHook<SqlControl>>

interface Facts {
  readonly mode: StartMode
  /** Persisted variables are loaded, and the login may set them. */
  readonly canPersist: boolean
  readonly warnings: readonly Translations[]
}

/** A member that leads nothing when it is stopped. */
export interface Follower {
  readonly dialect: ReplicationDialect
  readonly cluster: ClusterSnapshot
  readonly member: Member
  readonly handsOver: boolean
  readonly canPersist: boolean
}

const leads = (role: unknown): boolean => role === 'primary' || role === 'leader'
const leadsIn = (cluster: ClusterSnapshot, member: Member): boolean =>
  leads(observationOf(cluster, member)?.groups[0]?.role)

async function inspect(
  context: SqlContext,
  dialect: ReplicationDialect,
  cluster: ClusterSnapshot,
  member: Member,
): Promise<Facts> {
  const isUp = respondsIn(cluster, member)
  // A hand-over lists them itself.
  const stopsWriter = isUp && (isGalera(cluster) || cluster.moment.expected.length === 1)
  const [mode, mayPersist, ...warnings] = await Promise.all([
    dialect.readStartMode(context, cluster, member),
    isUp && readOrNull(context, member, (control) => holdsAny(control, [PERSIST_PRIVILEGE])),
    stopsWriter ? transactionWarnings(context, member) : [],
    isUp ? volatileTableWarnings(context, member) : [],
  ])
  return { mode, canPersist: mode.loadsPersisted && mayPersist === true, warnings: warnings.flat() }
}

/** Returns the variables that make it read-only when it is stopped. */
function readOnlySettings({ dialect, cluster, member, handsOver }: Follower): Record<string, boolean> {
  const extras = observationOf(cluster, member)?.extras ?? {}
  return Object.fromEntries(
    ['read_only', dialect.readOnly].flatMap((name) => (handsOver || extras[name] === true ? [[name, true]] : [])),
  )
}

/** Refuses the restart unless the member starts read-only, or can be made to. */
export function startReadOnly(follower: Follower): Required<Pick<RestartPart, 'conditions' | 'beforeStop'>> {
  const { dialect, cluster, member, canPersist } = follower
  const [{ id, name }, settings, isUp] = [member, readOnlySettings(follower), respondsIn(cluster, member)]
  const statements = (canPersist && dialect.persistence?.statements(settings)) || []
  const condition: Condition<SqlControl> = {
    code: STARTS_READ_ONLY,
    text: t`No second member will start as writable`,
    command: 'cat "$pid_file" /proc/$pid/cmdline /proc/$pid/environ $option_files',
    canWaive: true,
    timeoutMs: CHECK_TIMEOUT_MS,
    async check(context) {
      const mode = await dialect.readStartMode(context, cluster, member)
      if (mode.isReadOnly === true || (mode.loadsPersisted && statements.length > 0)) return null
      const grant = t`Alternatively, grant ${PERSIST_PRIVILEGE} to the login for changes, so that Quorate can persist the setting.`
      const message = whyStartsWritable(dialect, member, mode)
      const advice = joined(
        setReadOnlyAdvice(dialect, mode),
        isUp && mode.loadsPersisted && !canPersist ? grant : undefined,
      )
      // A replica that is writable already may be so on purpose.
      if (mode.isReadOnly === false && (!isUp || 'read_only' in settings)) return { message, advice }
      const waiver = t`If the member starts read-only, or no client would write to it, skip this check: ${remedy.waive(STARTS_READ_ONLY)}`
      throw new OperationError({ message, advice: joined(advice, waiver) })
    },
  }
  const persist: SqlStep = {
    id: 'persist-read-only',
    memberId: id,
    title: t`Make ${name} start read-only`,
    command: statements.join('\n'),
    async send(context) {
      // It would stop the writes of a member that has been promoted meanwhile.
      if (!(await dialect.readState(context, member)).server.read_only)
        throw new OperationError(
          { message: t`${name} is now accepting writes.`, advice: REPLAN },
          { hadNoEffect: true },
        )
      await context.control(id).change(context, ...statements)
    },
  }
  return { conditions: [condition], beforeStop: statements.length > 0 ? [persist] : [] }
}

function restoreSettings(follower: Follower, replicates: boolean): SqlStep {
  const { dialect, cluster, member, handsOver } = follower
  const [{ id, name }, { replica }, extras] = [member, dialect.keywords, observationOf(cluster, member)?.extras ?? {}]
  const wasSemiSyncSource = handsOver && semiSyncName(dialect, 'source', 'status') in extras
  const acknowledges = semiSyncName(dialect, 'replica')
  const settings = {
    ...readOnlySettings(follower),
    ...(wasSemiSyncSource && { [semiSyncName(dialect, 'source')]: false }),
    ...((wasSemiSyncSource || extras[acknowledges] === true) && { [acknowledges]: true }),
  }
  return {
    id: 'restore-settings',
    memberId: id,
    title: t`Restore the settings of ${name}`,
    command: [...setGlobal(settings), ...(replicates ? [`STOP ${replica} IO_THREAD`, `START ${replica}`] : [])].join(
      '\n',
    ),
    async send(context) {
      const channels = replicates ? (await dialect.readState(context, member)).sources : []
      // The IO thread reads the semi-synchronous setting when it connects.
      const reconnect = channels.flatMap((each) => [
        onReplica(dialect, 'STOP', each, 'IO_THREAD'),
        onReplica(dialect, 'START', each),
      ])
      await context
        .control(id)
        .change(context, ...(await dialect.statementsFor(context, member, settings)), ...reconnect)
    },
  }
}

export function restartReplica(follower: Follower): RestartPart {
  const { dialect, cluster, member, handsOver } = follower
  const { conditions, beforeStop } = startReadOnly(follower)
  const whyStuck: RestartPart['whyStuck'] = async (context) =>
    whyNotApplying(dialect, member, (await stateOrNull(context, dialect, member))?.sources ?? [])
  if (!respondsIn(cluster, member)) return { conditions, whyStuck }
  const extras = observationOf(cluster, member)?.extras ?? {}
  const runs = (thread: string): boolean =>
    extras[`${dialect.keywords.replica.toLowerCase()}_${thread}_running`] === 'Yes'
  return {
    conditions: [permitted([[member, dialect.privileges.restarted]]), ...conditions],
    beforeStop,
    afterStart: [restoreSettings(follower, handsOver || (runs('io') && runs('sql')))],
    whyStuck,
  }
}

/** True if it is down, nobody has replaced it, and it was not last seen as a replica. */
export function mayBeFailedPrimary({ cluster, member }: Pick<Follower, 'cluster' | 'member'>): boolean {
  const last = cluster.lastResponses?.find(({ nodeId }) => nodeId === member.id)
  const hasPrimary = membersOf(cluster).some((each) => leadsIn(cluster, each))
  return !respondsIn(cluster, member) && !hasPrimary && (last === undefined || leads(last.groups[0]?.role))
}

/** `planFollower` returns null for a member that comes back as a primary. */
export function restartHookOf(
  repairDialect: RepairDialect,
  planFollower: (follower: Follower) => RestartPart | null,
): RestartHook<SqlControl> {
  const dialect = repairDialect.replication
  const find = (cluster: ClusterSnapshot, memberId: string): Member | undefined =>
    membersOf(cluster).find(({ id }) => id === memberId)
  const hook: RestartHook<SqlControl> = (cluster, memberId, isFollower, stored) => {
    const [member, facts] = [find(cluster, memberId), stored as Facts | undefined]
    if (member === undefined) return {}
    const canPersist = facts?.canPersist === true && facts.mode.isReadOnly !== true
    const handsOver = leadsIn(cluster, member) && !isGalera(cluster)
    const part = isFollower ? planFollower({ dialect, cluster, member, handsOver, canPersist }) : null
    const asPrimary = part === null && facts ? primaryWarnings(dialect, member, facts.mode) : []
    const isWhole = wholeConditions<SqlControl>(
      cluster,
      memberId,
      async (context) => (await readInstallation(context, repairDialect, repairFor(cluster, member))).directory,
    )
    return {
      ...part,
      conditions: [...(part?.conditions ?? []), ...isWhole],
      warnings: [...asPrimary, ...(facts?.warnings ?? [])],
    }
  }
  return Object.assign(hook, {
    async inspect(context: SqlContext, cluster: ClusterSnapshot, memberId: string) {
      const member = find(cluster, memberId)
      return member && inspect(context, dialect, cluster, member)
    },
  })
}
