/**
 * The verb `switchover`. A read-only setting stops applications and outlives the console. Where privileged users bypass
 * it, a global read lock stops them while the candidate applies the last write.
 */
import { bySurface, listedNames, remedy, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { namesOf } from '#console/operations/members'
import { stalledLast } from '#console/operations/stalled-members'
import { memberName, OperationError } from '#console/operations/verb'
import type { ClusterSnapshot, Condition, Procedure, Verb, VerbRequest } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { lastingAddress } from '#console/operations/deployment'
import { isReplicating } from '../channels'
import { IS_WRITING, permitted } from './accounts'
import {
  carryOverWarnings,
  movesScheduler,
  readExtras,
  semiSyncSettings,
  startEvents,
  stopEvents,
  type Extras,
} from './carry-over'
import type { SqlContext, SqlControl } from './control'
import { demote, disconnect, lock, setReadOnly, WHILE_PAUSED_MS, whyReplaced } from './demotion'
import { needsLock, type SqlStep, type ReplicationDialect, type Roles } from './dialect'
import { LONG_WRITE_SECONDS, transactionWarnings } from './hazards'
import { addressOf, bestFirst, membersOf, noCandidate, primariesOf, replicasOf, whyIneligible } from './layout'
import { demotedWarnings, overridesSafeguard, primaryWarnings } from './start-role'
import { channelOf, queryColumn, readServers, stateOrFail, type Member, type Replica, type Server } from './state'
import {
  detach,
  follows,
  promote,
  protect,
  repoint,
  bystandersRespond,
  DETACHED,
  endingAtSafePoint,
  REPLAN,
  takeoverWarnings,
  whyNotApplying,
} from './takeover'

export const CATCH_UP = { timeoutMs: 2_000, intervalMs: 20 }
const PAUSE_EXPECTED_MS = 500

export interface SwitchoverFacts {
  readonly servers: readonly Server[]
  /** Null if there is no candidate. */
  readonly extras: Extras | null
  /** What the members' transactions and start options give cause for. */
  readonly warnings?: readonly Translations[]
}

function selectPrimary(
  { keywords: { replica } }: ReplicationDialect,
  cluster: ClusterSnapshot,
  servers: readonly Server[],
): Server | Refusal {
  const primaries = primariesOf(cluster)
  const primary = servers.find(({ id }) => id === primaries[0]?.id)
  if (primaries.length > 1)
    return noCandidate(
      t`There are several primaries: ${listedNames(namesOf(primaries))}.`,
      t`A switchover needs exactly one primary. If you use circular replication, redirect the clients instead; otherwise decide whose data to keep.`,
    )
  if (primary === undefined)
    return noCandidate(
      t`No primary is responding, and a switchover needs one.`,
      t`Start the primary, or plan a failover.`,
    )
  if (primary.sources.length === 0) return primary
  return noCandidate(
    t`${primary.name} has its own replication source, which would not carry over to the new primary.`,
    t`If that source is no longer used, remove it with STOP ${replica} and RESET ${replica} ALL.`,
  )
}

/** Returns null if `to` does not respond. */
function select(
  dialect: ReplicationDialect,
  cluster: ClusterSnapshot,
  { to }: VerbRequest,
  { servers, extras }: SwitchoverFacts,
): Roles | Refusal | null {
  const primary = selectPrimary(dialect, cluster, servers)
  if ('code' in primary) return primary
  const chooseAnother = bySurface(
    t`Choose one of the primary’s replicas with ${remedy.flag('--to')}, or omit that option.`,
    t`Under “Hand over to”, choose one of the primary’s replicas or “Best candidate”.`,
  )
  if (to === primary.id) return noCandidate(t`${primary.name} is already the primary.`, chooseAnother)
  const direct = replicasOf(primary, servers, membersOf(cluster))
  const replicas = bestFirst(dialect, direct)
  const isSound = (each: Replica): boolean =>
    whyIneligible(dialect, each, each) === null &&
    isReplicating(each.channel) &&
    !dialect.gtids.hasErrant(each, primary)
  const candidate =
    to === undefined
      ? (stalledLast(cluster.moment, replicas).find(isSound) ?? replicas[0])
      : replicas.find(({ id }) => id === to)
  if (candidate !== undefined)
    return {
      dialect,
      primary,
      candidate,
      address: lastingAddress(cluster, candidate.id, addressOf(candidate, extras?.seenAs)),
      siblings: replicas.filter((each) => each !== candidate),
    }
  if (to === undefined)
    return noCandidate(t`No replica of ${primary.name} is responding.`, t`Start a replica, or check the network.`)
  if (!servers.some(({ id }) => id === to)) return null
  const name = memberName(cluster, to)
  return noCandidate(t`${name} does not replicate directly from ${primary.name}.`, chooseAnother)
}

const readPosition = async (context: SqlContext, { dialect, primary }: Roles): Promise<string> =>
  dialect.gtids.logged(await dialect.readState(context, primary))

/** Throws an OperationError if the candidate is behind and applies nothing, unless this run has stopped it. */
async function countBehind(context: SqlContext, { dialect, candidate }: Roles, position: string): Promise<number> {
  const state = await dialect.readState(context, candidate)
  const count = dialect.gtids.countMissing(dialect.gtids.applied(state), position)
  const channels = state.sources.filter((each) => context.recall(DETACHED) === undefined || each.Last_SQL_Error !== '')
  const reason = count > 0 ? whyNotApplying(dialect, candidate, channels) : null
  if (reason !== null) throw new OperationError(reason)
  return count
}

const readyText = ({ name }: Pick<Member, 'name'>): Condition<SqlControl>['text'] =>
  t`${name} is replicating, has caught up, and is eligible for promotion`
export const LAGS = t`Wait until the replica has caught up, or choose another replica with ${remedy.flag('--to')}.`

const candidateReady = (roles: Roles): Condition<SqlControl> => ({
  code: 'candidate-ready',
  text: readyText(roles.candidate),
  timeoutMs: 10_000,
  async check(context) {
    const { dialect, primary, candidate } = roles
    const { name } = candidate
    const state = await stateOrFail(context, dialect, candidate)
    const channel = channelOf(state, candidate)
    const reason =
      whyIneligible(dialect, candidate, state) ?? (await dialect.gtids.whyDiverged(context, candidate, primary))
    if (reason !== null) return reason
    if (!follows(channel, primary)) {
      const detail =
        channel?.Last_IO_Error ||
        channel?.Last_SQL_Error ||
        `IO_Running=${channel?.Slave_IO_Running}, SQL_Running=${channel?.Slave_SQL_Running}`
      return {
        message: t`${name} is not replicating from ${primary.name}: ${detail}.`,
        advice: t`Repair replication on this replica, or choose another replica with ${remedy.flag('--to')}.`,
      }
    }
    const position = await readPosition(context, roles)
    const behind = await retry(
      () => countBehind(context, roles, position),
      (count) => count > 0,
      CATCH_UP,
    )
    if (behind === 0) return null
    return { message: t`${name} is lagging: it is missing ${behind} of the primary’s transactions.`, advice: LAGS }
  },
})

const primaryReady = ({ dialect, primary }: Roles): Condition<SqlControl> => ({
  code: 'primary-ready',
  text: t`${primary.name} is writable, and has no long-running write`,
  async check(context) {
    const { name } = primary
    if ((await stateOrFail(context, dialect, primary)).server.read_only)
      return {
        message: t`${name} is read-only.`,
        advice: t`Find out why the server is read-only. If no other server has replaced it, run SET GLOBAL read_only = 0.`,
      }
    const ids = await queryColumn(
      context.control(primary.id),
      `SELECT ID FROM information_schema.PROCESSLIST WHERE TIME >= ${LONG_WRITE_SECONDS} AND ${IS_WRITING} LIMIT 10`,
    )
    if (ids.length === 0) return null
    return {
      message: t`Setting read_only on ${name} would wait for a long write (session ${ids.join(', ')}), and would block all other writes in the meantime.`,
      advice: t`Wait until the write has finished, or KILL it.`,
    }
  },
})

function catchUp(roles: Roles): SqlStep {
  const { candidate } = roles
  let position: string | undefined
  return {
    id: 'catch-up',
    memberId: candidate.id,
    title: t`Wait until ${candidate.name} has caught up`,
    command: '',
    timeoutMs: 10_000,
    advice: LAGS,
    isDone: async (context) =>
      (await countBehind(context, roles, (position ??= await readPosition(context, roles)))) === 0,
  }
}

const isDrained = async (context: SqlContext, roles: Roles): Promise<boolean> =>
  (await countBehind(context, roles, await readPosition(context, roles))) === 0

function drain(roles: Roles): SqlStep {
  const { candidate } = roles
  return {
    id: 'drain',
    memberId: candidate.id,
    title: t`Wait until ${candidate.name} has applied the last write`,
    command: '',
    timeoutMs: WHILE_PAUSED_MS,
    // The primary may have accepted writes since an earlier console detached the candidate.
    async send(context) {
      if (context.recall(DETACHED) !== undefined) await detach(roles, semiSyncSettings(roles)).undo?.(context)
    },
    isDone: (context) => isDrained(context, roles),
  }
}

async function guard(context: SqlContext, roles: Roles, stepId: string): Promise<Explanation | null> {
  const { dialect, primary, candidate, siblings } = roles
  if (stepId === 'read-only') {
    // Logs in before the pause.
    await Promise.all([primary, candidate].map(({ id }) => context.control(id).sessionIds()))
    return whyReplaced(context, roles, [candidate, ...siblings])
  }
  if (stepId === 'lock' || stepId === 'detach') return whyReplaced(context, roles, [candidate])
  if (stepId !== 'promote') return null
  const reason = await dialect.gtids.whyDiverged(context, candidate, primary)
  if (reason !== null) return reason
  const state = await dialect.readState(context, primary)
  const isFinal =
    state.server[dialect.readOnly] === true && (await countBehind(context, roles, dialect.gtids.logged(state))) === 0
  // The lock is asked last, so it was held when the position was read.
  if (isFinal && (!needsLock(dialect) || (await context.control(primary.id).holdsReadLock()))) return null
  return { message: t`Writes on ${primary.name} are no longer blocked.`, advice: REPLAN }
}

function procedureOf(
  cluster: ClusterSnapshot,
  roles: Roles,
  { servers, warnings = [] }: SwitchoverFacts,
  extras: Extras,
): Pick<Procedure<SqlControl>, 'warnings' | 'conditions' | 'steps' | 'guard'> {
  const { dialect, primary, candidate, siblings } = roles
  const { privileges } = dialect
  const bystanders = membersOf(cluster).filter(({ id }) => id !== primary.id && id !== candidate.id)
  const hasEvents = movesScheduler(roles, extras)
  const optional = [
    ...(dialect.semiSync(primary).isSource ? privileges.semiSync : []),
    ...(hasEvents ? privileges.events : []),
  ]
  const [open, forgetSource] = promote(roles)
  const following = [demote(roles, cluster.replicationUser ?? ''), ...siblings.map((each) => repoint(roles, each))]
  return {
    warnings: [
      ...warnings,
      ...carryOverWarnings(roles, extras),
      ...takeoverWarnings(roles, bystanders, servers),
      ...(dialect.warnings?.(roles, primary) ?? []),
    ],
    conditions: [
      primaryReady(roles),
      candidateReady(roles),
      permitted([
        [primary, [...privileges.primary, ...optional]],
        [candidate, [...privileges.candidate, ...optional]],
        ...siblings.map((each) => [each, privileges.replica] as const),
      ]),
      ...dialect.switchoverConditions(roles),
      bystandersRespond(dialect, bystanders),
    ],
    steps: endingAtSafePoint([
      ...protect(roles),
      catchUp(roles),
      ...(hasEvents ? [stopEvents(roles)] : []),
      setReadOnly(roles),
      ...(needsLock(dialect) ? [lock(primary)] : []),
      drain(roles),
      detach(roles, semiSyncSettings(roles)),
      { ...open, resumesWrites: true },
      forgetSource,
      // Semi-synchronous commits wait for the first replica, so only a lock puts the clients first.
      ...(needsLock(dialect) ? [disconnect(roles), ...following] : [...following, disconnect(roles)]),
      ...(hasEvents ? [startEvents(roles)] : []),
    ]),
    guard: (context, { id }) => guard(context, roles, id),
  }
}

async function readWarnings(
  context: SqlContext,
  cluster: ClusterSnapshot,
  { dialect, primary, candidate }: Roles,
): Promise<Translations[]> {
  const [transactions, demoted, promoted] = await Promise.all([
    transactionWarnings(context, primary),
    dialect.readStartMode(context, cluster, primary),
    dialect.readStartMode(context, cluster, candidate),
  ])
  return [
    ...transactions,
    ...(demoted.loadsPersisted ? [] : demotedWarnings(dialect, primary, demoted)),
    ...(promoted.loadsPersisted && promoted.isReadOnly && demoted.isReadOnly ? [overridesSafeguard(candidate)] : []),
    ...(promoted.loadsPersisted ? [] : primaryWarnings(dialect, candidate, promoted)),
  ]
}

/** The steps depend on the candidate's settings, so a plan for one that did not respond has none. */
const silentCandidate = (name: string): Condition<SqlControl> => ({
  code: 'candidate-ready',
  text: readyText({ name }),
  check() {
    throw new OperationError({
      message: t`${name} is not responding.`,
      advice: t`Bring the member back and plan again, or choose another replica with ${remedy.flag('--to')}.`,
    })
  },
})

type Switchover = Verb<SqlControl, SwitchoverFacts>

export const switchoverOf = (dialect: ReplicationDialect): Switchover & Required<Pick<Switchover, 'inspect'>> => ({
  id: 'switchover',
  title: t`Switch over`,
  description: t`Makes a replica the primary, without losing any writes.`,
  risk: 'pauses-writes',
  inputs: { to: 'optional', maxPauseMs: 'optional' },
  whyNot: (cluster) => dialect.whyNoPromotion(cluster),
  async inspect(context, cluster, request) {
    const members = membersOf(cluster)
    const isPrimary = ({ id }: Member): boolean => primariesOf(cluster).some((each) => each.id === id)
    // The primary is read last, so that it has whatever its replicas have.
    const servers = [
      ...(await readServers(
        context,
        dialect,
        members.filter((each) => !isPrimary(each)),
      )),
      ...(await readServers(context, dialect, members.filter(isPrimary))),
    ]
    const roles = select(dialect, cluster, request, { servers, extras: null })
    if (roles === null || 'code' in roles) return { servers, extras: null }
    const [extras, warnings] = await Promise.all([
      readExtras(context, dialect, roles.primary, roles.candidate),
      readWarnings(context, cluster, roles),
    ])
    return { servers, extras, warnings }
  },
  plan(cluster, request, facts) {
    const [roles, { extras }] = [select(dialect, cluster, request, facts), facts]
    if (roles !== null && 'code' in roles) return roles
    const memberId = roles?.candidate.id ?? request.to ?? ''
    const [name, old] = [memberName(cluster, memberId), namesOf(primariesOf(cluster))]
    const why = t`Of the replicas eligible for promotion, this one is the furthest ahead.`
    return {
      summary: t`${name} becomes the primary, and ${old} its replica.`,
      candidate: { memberId, why: request.to === undefined ? why : null },
      // The candidate cannot be spared while it takes over.
      tolerates: { during: 0, after: cluster.derivation.margin.canLose },
      pause: { expectedMs: PAUSE_EXPECTED_MS },
      undo: t`Switch back to ${old}.`,
      ...(roles === null || extras === null
        ? { conditions: [silentCandidate(name)], steps: [] }
        : procedureOf(cluster, roles, facts, extras)),
    }
  },
})
