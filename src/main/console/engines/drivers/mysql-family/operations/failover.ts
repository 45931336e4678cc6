/** The verb `failover`: promotes the replica that has received the most of a primary that has failed. */
import { utcSecond } from '#console/platform/time/text'
import { joined, listedNames, remedy, t, type Translations } from '#core/base'
import type { Refusal } from '#contract/operations'
import type { Explanation } from '#contract/plans'
import { isUnknown, type NodeObservation } from '#core/observation'
import { FENCED, fencedCondition, fencingStep } from '#console/operations/fenced-condition'
import { namesOf, noResponse, unaccounted } from '#console/operations/members'
import { whyReactivated } from '#console/operations/restart/transition'
import {
  memberName,
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Verb,
  type VerbRequest,
} from '#console/operations/verb'
import { lastingAddress } from '#console/operations/deployment'
import { isIoRunning } from '../channels'
import { permitted } from './accounts'
import { eventWarnings } from './carry-over'
import type { SqlContext, SqlControl } from './control'
import { semiSyncName, type SqlStep, type ReplicationDialect, type Takeover } from './dialect'
import { readOrNull } from './hazards'
import { addressOf, bestFirst, membersOf, noCandidate, primariesOf, replicasOf, whyIneligible } from './layout'
import { demotedWarnings, primaryWarnings } from './start-role'
import { channelOf, readServers, stateOrFail, stateOrNull } from './state'
import type { Member, Replica, Server, State } from './state'
import {
  detach,
  promote,
  protect,
  repoint,
  bystandersRespond,
  endingAtSafePoint,
  isPromoted,
  isStopped,
  secondPrimary,
  takeoverWarnings,
} from './takeover'

/** From `mysqladmin shutdown`, with ENOENT or ECONNREFUSED. */
const FOUND_NO_SERVER = /Can't connect to .*server .*\((2|111)\b/
const RELAY_LOG_TIMEOUT_MS = 600_000
/** STOP SLAVE on a semi-synchronous replica first tries to reach its source. */
const DETACH_TIMEOUT_MS = 30_000
const SWITCH_OVER = t`Plan a switchover instead, which loses no data. If the primary has just failed, try again once its replicas have missed a heartbeat.`

/** The client errors of a source that cannot be reached. */
const CONNECTION_ERRNOS = [2002, 2003, 2005, 2013]

interface Roles extends Takeover {
  readonly old: Member
}

interface Facts {
  readonly servers: readonly Server[]
  /** What the members' events and start options give cause for. */
  readonly warnings: readonly Translations[]
}

/** An IO thread that has used up its retries was not stopped on purpose, so it is started after the failover. */
const asRetrying = (server: Server): Server => ({
  ...server,
  sources: server.sources.map((channel) =>
    channel.Slave_IO_Running === 'No' && CONNECTION_ERRNOS.includes(channel.Last_IO_Errno)
      ? { ...channel, Slave_IO_Running: 'Connecting' }
      : channel,
  ),
})

/** Without GTIDs, only the state of the SQL thread tells. */
const hasAppliedAll = (dialect: ReplicationDialect, state: State): boolean =>
  dialect.gtids.countMissing(dialect.gtids.applied(state), dialect.gtids.received(state)) === 0 &&
  state.sources.every(
    (each) =>
      dialect.usesGtids(each) ||
      each.Slave_SQL_Running === 'No' ||
      each.Slave_SQL_Running_State.includes('read all relay log'),
  )

function whyUnfit(dialect: ReplicationDialect, replica: Member, state: State): Explanation | null {
  const isStuck =
    !hasAppliedAll(dialect, state) && state.sources.some(({ Slave_SQL_Running }) => Slave_SQL_Running === 'No')
  if (!isStuck) return whyIneligible(dialect, replica, state)
  return {
    message: t`${replica.name} has received transactions that it has not applied, and its SQL thread is stopped.`,
    advice: t`Run START ${dialect.keywords.replica} SQL_THREAD on that replica. Do not stop the IO thread, because that can discard the relay log.`,
  }
}

function select(
  dialect: ReplicationDialect,
  cluster: ClusterSnapshot,
  { to }: VerbRequest,
  servers: readonly Server[],
): Roles | Refusal {
  const members = membersOf(cluster)
  const primaries = primariesOf(cluster)
  const silent = members.filter(({ id }) => !servers.some((each) => each.id === id))
  // A primary that responds still gets a plan, whose condition says why it cannot be applied.
  const [found, another] = (primaries.length > 0 ? primaries : silent)
    .map((old) => ({ old, replicas: replicasOf(old, servers, members) }))
    .filter(({ replicas }) => replicas.some(({ id }) => to === undefined || id === to))
  if (found === undefined && primaries.length > 0 && !silent.some(({ id }) => id === to))
    return noCandidate(t`A primary is still responding: ${listedNames(namesOf(primaries))}.`, SWITCH_OVER)
  if (another !== undefined)
    return noCandidate(
      t`The replicas have different replication sources.`,
      t`Specify a replica of the failed primary with ${remedy.flag('--to')}.`,
    )
  const replicas = bestFirst(dialect, found?.replicas ?? [])
  const candidate =
    replicas.find((each) => (to === undefined ? whyUnfit(dialect, each, each) === null : each.id === to)) ?? replicas[0]
  if (found !== undefined && candidate !== undefined)
    return {
      dialect,
      old: found.old,
      candidate,
      address: lastingAddress(cluster, candidate.id, addressOf(candidate)),
      siblings: replicas.filter((each) => each !== candidate),
    }
  const name = to && memberName(cluster, to)
  return noCandidate(
    name
      ? t`${name} is not responding, or is not a replica of the failed primary.`
      : t`No replica of a known primary is responding.`,
    t`Start the primary or a replica. Quorate can fail over only from a primary that it already knows, so attach the cluster while the primary is running.`,
  )
}

/**
 * The link to a primary that hangs stays up until slave_net_timeout, so a heartbeat that the polls missed counts too.
 */
function hears({ moment }: ClusterSnapshot, old: Member, replica: Replica, state: State | null): boolean {
  const [now, before] = [state && channelOf(state, replica), replica.channel]
  if (!now || !isIoRunning(now)) return false
  const wasSilent = moment.observations.find(({ nodeId }) => nodeId === replica.id)?.peerStatus?.[old.id] === 'down'
  return (
    !wasSilent ||
    now.Read_Master_Log_Pos !== before.Read_Master_Log_Pos ||
    now.Slave_received_heartbeats !== before.Slave_received_heartbeats
  )
}

async function whyNotFailed(
  context: SqlContext,
  cluster: ClusterSnapshot,
  { dialect, old, candidate, siblings }: Roles,
): Promise<Explanation | null> {
  const replicas = [candidate, ...siblings]
  const [own, ...states] = await Promise.all([old, ...replicas].map((each) => stateOrNull(context, dialect, each)))
  const hearing = replicas.find((each, i) => hears(cluster, old, each, states[i] ?? null))
  if (hearing) return { message: t`${hearing.name} is still in contact with ${old.name}.`, advice: SWITCH_OVER }
  if (own) return { message: t`${old.name} is still responding.`, advice: SWITCH_OVER }
  const promoted = siblings.find((each, i) => {
    const state = states[i + 1]
    return state && isPromoted(each, state)
  })
  if (promoted) return secondPrimary(promoted)
  // If only the console is cut off, all are silent and the primary is healthy.
  if (!states[0]) throw noResponse(candidate.name)
  return null
}

async function whyNotBest(context: SqlContext, { dialect, candidate, siblings }: Roles): Promise<Explanation | null> {
  const [state, others] = await Promise.all([
    stateOrFail(context, dialect, candidate),
    readServers(context, dialect, siblings),
  ])
  const ahead = others.find(
    (each) => whyUnfit(dialect, each, each) === null && dialect.gtids.countLacking(state, each) > 0,
  )
  return (
    whyUnfit(dialect, candidate, state) ??
    (ahead === undefined
      ? null
      : {
          message: t`${ahead.name} has transactions that ${candidate.name} lacks.`,
          advice: t`Fail over to ${ahead.name}, and switch over afterwards.`,
        })
  )
}

/** A socket unit would start the old primary again at the next connection. */
function staysFenced(old: Member, service: ClusterSnapshot['services'][string] | undefined): Condition<SqlControl> {
  const fenced = fencedCondition<SqlControl>(old, service !== undefined)
  return {
    ...fenced,
    async check(context) {
      await fenced.check(context)
      const reason = service && (await whyReactivated((script) => context.shell(old.id, script), service))
      if (!reason) return null
      const waiver = t`Alternatively, stop both systemd units yourself, and confirm that you have done so with ${remedy.flag('--waive', FENCED)}.`
      throw new OperationError({ message: reason.message, advice: joined(reason.advice, waiver) })
    },
  }
}

const stop = (old: Member, service: ClusterSnapshot['services'][string]): SqlStep => ({
  ...fencingStep(old, service, FOUND_NO_SERVER),
  changesTopology: true,
})

const applyRelayLog = ({ dialect, candidate }: Roles): SqlStep => ({
  id: 'apply-relay-log',
  memberId: candidate.id,
  title: t`Wait until ${candidate.name} has applied its relay log`,
  command: '',
  timeoutMs: RELAY_LOG_TIMEOUT_MS,
  async isDone(context) {
    const state = await dialect.readState(context, candidate)
    const reason = whyUnfit(dialect, candidate, state)
    if (reason !== null) throw new OperationError(reason)
    return hasAppliedAll(dialect, state)
  },
})

function lossOf({ dialect, old, candidate, siblings }: Roles, response: NodeObservation | undefined): Translations {
  const { gtids } = dialect
  const received = gtids.received(candidate)
  const [end, counts, last] = [received || "''", gtids.counts(received), response?.groups[0]?.log.last]
  const streams = last === undefined || isUnknown(last) ? undefined : last.streams
  const seen = streams?.label
  const known = Math.max(
    Object.entries(streams?.counts ?? {}).reduce(
      (sum, [stream, count]) => sum + Math.max(0, Number(count - (counts[stream] ?? 0n))),
      0,
    ),
    ...siblings.map((each) => gtids.countLacking(candidate, each)),
  )
  const at = response && utcSecond(response.atMs)
  return joined(
    t`Every write after GTID ${end} (the last one that ${candidate.name} received) will be lost.`,
    seen === undefined
      ? t`${old.name}’s last position is unknown.`
      : t`${old.name} was at ${seen} when it last responded (${String(at)}). Quorate cannot tell what it wrote after that.`,
    t`Transactions known to be lost: ${known}.`,
  )
}

async function readWarnings(
  context: SqlContext,
  cluster: ClusterSnapshot,
  { dialect, old, candidate }: Roles,
): Promise<Translations[]> {
  const [events, failed, promoted] = await Promise.all([
    readOrNull(context, candidate, (control) => dialect.readEvents(control, false)),
    dialect.readStartMode(context, cluster, old),
    dialect.readStartMode(context, cluster, candidate),
  ])
  return [
    ...demotedWarnings(dialect, old, failed),
    ...(promoted.loadsPersisted ? [] : primaryWarnings(dialect, candidate, promoted)),
    ...eventWarnings(candidate, events),
  ]
}

function semiSyncWarnings({ dialect, candidate }: Roles, isSemiSync: boolean): Translations[] {
  const [{ name }, { isSource, isReplica, timeoutMs }] = [candidate, dialect.semiSync(candidate)]
  if (!isSemiSync && (isSource || !isReplica)) return []
  return [
    isSemiSync
      ? t`${name} will use semi-synchronous replication with its own timeout of ${timeoutMs} ms.`
      : t`${name} will not wait for a replica to acknowledge commits. To enable semi-synchronous replication, set ${semiSyncName(dialect, 'source')} once a replica is following it.`,
  ]
}

export const failoverOf = (dialect: ReplicationDialect): Verb<SqlControl, Facts> => ({
  id: 'failover',
  title: t`Fail over`,
  description: t`Promotes a replica of a failed primary. Writes that the replica has not received are lost.`,
  risk: 'can-lose-data',
  inputs: { to: 'optional', acceptLoss: 'required' },
  whyNot: (cluster) => dialect.whyNoPromotion(cluster),
  async inspect(context, cluster, request) {
    const responding = await readServers(context, dialect, membersOf(cluster))
    const servers = responding.map(asRetrying)
    const roles = select(dialect, cluster, request, servers)
    return { servers, warnings: 'code' in roles ? [] : await readWarnings(context, cluster, roles) }
  },
  plan(cluster, request, { servers, warnings }) {
    const roles = select(dialect, cluster, request, servers)
    if ('code' in roles) return roles
    const [{ old, candidate }, { privileges }] = [roles, dialect]
    const siblings = roles.siblings.filter(({ channel }) => dialect.canRepoint(channel))
    const bystanders = membersOf(cluster).filter(({ id }) => id !== old.id && id !== candidate.id)
    const service = request.waive.includes(FENCED) ? undefined : cluster.services[old.id]
    const response = cluster.lastResponses?.find(({ nodeId }) => nodeId === old.id)
    const { isSource, replicaCount } = dialect.semiSync(candidate)
    // Without enough replicas that acknowledge, every commit would wait.
    const isSemiSync =
      response?.extras?.[semiSyncName(dialect, 'source', 'status')] !== undefined &&
      isSource !== undefined &&
      siblings.filter((each) => dialect.semiSync(each).isReplica && !isStopped(each)).length >= replicaCount
    const why = t`Of the replicas eligible for promotion, this one has received the most transactions.`
    return {
      summary: t`${candidate.name} replaces the failed primary ${old.name}.`,
      candidate: { memberId: candidate.id, why: request.to === undefined ? why : null },
      tolerates: { during: 0, after: siblings.length === 0 ? 0 : null },
      loss: lossOf(roles, response),
      undo: t`This cannot be undone. ${old.name} has the only copy of the lost writes, so save its binary logs before you rebuild it.`,
      warnings: [
        ...warnings,
        ...semiSyncWarnings(roles, isSemiSync),
        ...takeoverWarnings(roles, bystanders, servers),
        ...(dialect.warnings?.(roles) ?? []),
      ],
      conditions: [
        {
          code: 'primary-failed',
          text: t`No replica is in contact with ${old.name}`,
          check: (context) => whyNotFailed(context, cluster, roles),
        },
        staysFenced(old, service),
        {
          code: 'candidate-ready',
          text: t`${candidate.name} has received the most transactions, and is eligible for promotion`,
          check: (context) => whyNotBest(context, roles),
        },
        permitted([
          [candidate, [...privileges.candidate, ...(isSemiSync ? privileges.semiSync : [])]],
          ...siblings.map((each) => [each, privileges.replica] as const),
        ]),
        ...dialect.failoverConditions(roles),
        bystandersRespond(dialect, unaccounted(cluster, bystanders, candidate.id)),
      ],
      steps: endingAtSafePoint([
        ...(service === undefined ? [] : [stop(old, service)]),
        ...protect(roles),
        applyRelayLog(roles),
        {
          ...detach(roles, isSemiSync ? { [semiSyncName(dialect, 'source')]: true } : {}),
          timeoutMs: DETACH_TIMEOUT_MS,
        },
        ...promote(roles),
        ...siblings.map((each) => repoint(roles, each)),
      ]),
      guard: async (context, { id }) =>
        ['stop-primary', 'detach', 'promote'].includes(id)
          ? ((await whyNotFailed(context, cluster, roles)) ??
            (id === 'stop-primary' ? null : whyNotBest(context, roles)))
          : null,
    }
  },
})
