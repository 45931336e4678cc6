/** Replaces a primary that is lost. The writes that no standby has received are lost with it. */
import { utcSecond } from '#console/platform/time/text'
import { bySurface, errorText, joined, joinHostPort, listedNames, remedy, t, type Translations } from '#core/base'
import { mountedDirectoryOf } from '#contract/deployment'
import type { Explanation } from '#contract/plans'
import { isUnknown } from '#core/observation'
import { formatBytes } from '#core/observe'
import { commandFailure } from '#console/operations/command-failure'
import { FENCED, stopByHand } from '#console/operations/fenced-condition'
import { namesOf, unaccounted } from '#console/operations/members'
import { OperationError, type ClusterSnapshot, type Procedure, type Verb } from '#console/operations/verb'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { addressesOf } from '../conninfo'
import { DEFAULTS } from '../constants'
import { ALTER_SYSTEM, alterSystemCondition, alterSystemStep } from './alter-system'
import { casualtyWarnings, readCasualties, type Casualties } from './casualties'
import type { PostgresControl } from './control'
import { findDataDirectory, type DataDirectory } from './data-directory'
import { fenceLostPrimaryStep, KEEP_DOWN } from './demotion-steps'
import { asOwner, hostOf, runWithPreamble, type Host } from './host'
import { lastingAddressConditions } from './lasting-address'
import {
  CANDIDATE_READY,
  CHECK_TIMEOUT_MS,
  promotionConditions,
  unreadCandidate,
  whyNoPromotion,
  type PgCondition,
} from './promotion-conditions'
import {
  awaitFollowersStep,
  awaitSyncStandbysStep,
  preparationSteps,
  PROMOTE_STEP,
  promoteStep,
  repointStep,
  type PgStep,
} from './promotion-steps'
import {
  allMembers,
  byId,
  formatLsn,
  hasUpstream,
  membersIn,
  named,
  readMember,
  readResponding,
  upstreamOf,
  type Member,
  type Named,
  type PgContext,
  type Server,
  type Servers,
} from './server'
import {
  asFollower,
  replicationAddressOf,
  streamingNames,
  successionWarnings,
  toleranceOf,
  whyNotPromotable,
} from './succession'
import { listedCount, requiredCount, withCountAtMost } from './sync-names'

const HOST_TIMEOUT_MS = 5_000
const STOP_TIMEOUT_MS = 120_000
/** The default of wal_receiver_timeout, for a standby that has disabled it. */
const RECEIVER_TIMEOUT_MS = 60_000
const REPLY_GRACE_MS = 3_000
const IS_RUNNING = asOwner('kill -0 "$(head -n 1 postmaster.pid)" && echo running || echo stopped')
/** What pg_ctl and pg_ctlcluster print as they fail to stop a server that has crashed. */
const NOT_RUNNING = /Is server running|No such process|is not running/

interface Findings {
  /** That of the old primary; null if it was not found. */
  readonly directory: DataDirectory | null
  readonly casualties: Casualties | null
}

/** Older journals have only the servers. */
type Facts = Servers | [Servers, Findings]

interface Failover extends Findings {
  /** Null if it is not known which member was the primary. */
  readonly old: Named | null
  readonly successor: Member
  /** The standbys that responded, including the successor. */
  readonly standbys: readonly Member[]
  /** Those of them that do not stream from another one. */
  readonly direct: readonly Member[]
  /** The members that did not respond, apart from the old primary. */
  readonly missing: readonly Named[]
}

/** The member that responds as the primary, else the last that did, else the only lost one that a standby follows. */
function oldPrimaryOf(cluster: ClusterSnapshot, servers: Servers): Named | null {
  const { moment, lastResponses = [] } = cluster
  const silent = allMembers(cluster).filter(({ id }) => !(id in servers))
  const [latest] = lastResponses
    .filter(({ nodeId, groups }) => groups[0]?.role === 'primary' && !(nodeId in servers))
    .toSorted((one, other) => other.atMs - one.atMs)
  const upstreams = Object.values(servers).flatMap(({ conninfo }) =>
    addressesOf(conninfo).map(({ host, port }) => joinHostPort(host, Number(port || DEFAULTS.port))),
  )
  const configured = silent.filter(({ id }) =>
    moment.expected.some((each) => each.id === id && upstreams.includes(each.endpoint)),
  )
  const followed = silent.filter(({ id }) =>
    moment.observations.some(
      ({ nodeId, peerStatus }) => upstreamOf(cluster, nodeId) === id || peerStatus?.[id] === 'down',
    ),
  )
  return (
    membersIn(cluster, servers).find(({ server }) => server.isPrimary) ??
    silent.find(({ id }) => id === latest?.nodeId) ??
    [followed, configured].find((members) => members.length === 1)?.[0] ??
    null
  )
}

async function inspect(context: PgContext, cluster: ClusterSnapshot): Promise<Facts> {
  const members = await readResponding(context, allMembers(cluster))
  const old = oldPrimaryOf(cluster, byId(members))
  const service = old && cluster.services[old.id]
  const [furthest] = members.toSorted((one, other) => compareWal(other.server, one.server))
  const [directory, casualties] = await Promise.all([
    service
      ? withTimeoutOr(
          findDataDirectory(context, cluster, old, service).catch(() => null),
          HOST_TIMEOUT_MS,
          null,
        )
      : null,
    furthest ? readCasualties(context.control(furthest.id)) : null,
  ])
  return [byId(members), { directory, casualties }]
}

/** Positive if `one` has received more. */
const compareWal = (one: Server, other: Server): number =>
  one.timeline - other.timeline || Number(BigInt(one.walEnd) - BigInt(other.walEnd))

/** A standby asks a silent primary for a reply after half of its timeout. */
const hearsUpstream = ({ receiver }: Server): boolean =>
  receiver?.isStreaming === true &&
  (receiver.silentMs ?? 0) <= (receiver.timeoutMs || RECEIVER_TIMEOUT_MS) / 2 + REPLY_GRACE_MS

const USE_SWITCHOVER = t`Use switchover instead, which loses no data. If the primary is unusable, stop it first.`

async function whyPrimaryLives(context: PgContext, { old, standbys, missing }: Failover): Promise<Explanation | null> {
  const members = [...(old === null ? [] : [old]), ...standbys, ...missing]
  const states = await Promise.all(members.map(({ id }) => context.control(id).state()))
  const living = members.find(
    ({ id }, at) => states[at] === 'primary' || (id === old?.id && states[at] !== 'down' && states[at] !== 'silent'),
  )
  if (living === undefined) return null
  return { message: t`${living.name} is still responding.`, advice: USE_SWITCHOVER }
}

async function whyPrimaryIsHeard(context: PgContext, { direct }: Failover): Promise<Explanation | null> {
  const fresh = await Promise.all(direct.map((standby) => readMember(context, standby)))
  const hearing = namesOf(fresh.filter(({ server }) => hearsUpstream(server)))
  if (hearing === '') return null
  return {
    message: t`The primary is still in contact with ${listedNames(hearing)}.`,
    advice: t`Restore the console’s access to the primary, and use switchover. If the primary is hung, stop it, or wait for wal_receiver_timeout.`,
  }
}

async function whyNotFurthest(context: PgContext, { successor, standbys }: Failover): Promise<Explanation | null> {
  const fresh = await Promise.all(standbys.map((standby) => readMember(context, standby)))
  const { server } = await readMember(context, successor)
  const ahead = fresh.find((standby) => compareWal(standby.server, server) > 0)
  if (ahead === undefined) return null
  return {
    message: t`${ahead.name} has WAL up to ${formatLsn(ahead.server.walEnd)}, but ${successor.name} has WAL only up to ${formatLsn(server.walEnd)}.`,
    advice: t`Promote ${ahead.name}, or let ${successor.name} stream from it first.`,
  }
}

const CONFIRM_FENCED = t`Make sure that the old primary is stopped or cut off from all clients, and stays that way. Then use ${remedy.flag('--waive', FENCED)} to confirm that you have done so.`

/** Without `host`, only the user can know. */
const fencedCondition = (host: Host | null): PgCondition => ({
  code: FENCED,
  text: t`The old primary cannot accept writes`,
  canWaive: true,
  timeoutMs: CHECK_TIMEOUT_MS,
  async check(context) {
    // An empty script only logs in.
    const reason = host === null ? '' : await context.shell(host.id, '').then(() => null, errorText)
    if (reason === null) return null
    const message = joined(t`Quorate cannot stop the old primary.`, reason)
    throw new OperationError({ message, advice: CONFIRM_FENCED })
  },
})

const conditionsOf = (cluster: ClusterSnapshot, failover: Failover, host: Host | null): PgCondition[] => [
  {
    code: 'primary-down',
    text: t`No primary is responding`,
    timeoutMs: CHECK_TIMEOUT_MS,
    check: (context) => whyPrimaryLives(context, failover),
  },
  {
    code: 'primary-unheard',
    text: t`No standby is in contact with the primary`,
    check: (context) => whyPrimaryIsHeard(context, failover),
  },
  fencedCondition(host),
  {
    code: 'candidate-ready',
    text: CANDIDATE_READY,
    check: async (context) => whyNotPromotable(await readMember(context, failover.successor)),
  },
  {
    code: 'candidate-furthest',
    text: t`No standby has more WAL than the candidate`,
    check: (context) => whyNotFurthest(context, failover),
  },
  {
    code: 'standbys-respond',
    text: t`All standbys are responding`,
    canWaive: true,
    check() {
      const names = namesOf(unaccounted(cluster, failover.missing, failover.successor.id))
      if (names === '') return null
      throw new OperationError({
        message: t`${listedNames(names)} did not respond, and may still be in contact with the primary or have more WAL.`,
        advice: t`Restore access and plan again, or waive this condition.`,
      })
    },
  },
]

/** A stop command may fail because the server has crashed, and may succeed although it names another service. */
function stopStep(host: Host): PgStep {
  const { id, name, service } = host
  const canCheck = service.pgdata !== undefined
  const advice = stopByHand(name, service.host)
  return {
    id: 'stop-old-primary',
    memberId: id,
    host: service.host,
    title: t`Stop ${name}`,
    command: [service.stop, ...(canCheck ? [host.preamble, IS_RUNNING] : [])].join('\n'),
    lapses: true,
    timeoutMs: STOP_TIMEOUT_MS,
    advice,
    async send(context) {
      const result = await context.shell(id, service.stop)
      const { output } = canCheck ? await runWithPreamble(context, host, IS_RUNNING) : { output: '' }
      if (/^running$/m.test(output))
        throw new OperationError({ message: t`${name} is still running after its stop command.`, advice })
      if (result.exitCode === 0) return
      const hasCrashed = /^stopped$/m.test(output) || NOT_RUNNING.test(result.output)
      if (!hasCrashed || (await context.control(id).state()) !== 'down')
        throw new OperationError({ ...commandFailure(host, result), advice })
    },
  }
}

const lastResponseOf = ({ lastResponses = [] }: ClusterSnapshot, old: Named | null) =>
  lastResponses.find(({ nodeId }) => nodeId === old?.id)

function lossOf(cluster: ClusterSnapshot, { old, successor: { name, server } }: Failover): Translations {
  const end = formatLsn(server.walEnd)
  const response = lastResponseOf(cluster, old)
  const last = response?.groups[0]?.log.last
  const all = t`Every write after ${end}, where ${name}’s WAL ends, will be lost.`
  if (response === undefined || last === undefined || isUnknown(last))
    return t`${all} Quorate cannot tell how much the old primary wrote after that point.`
  const [seen, at] = [formatLsn(last.value), utcSecond(response.atMs)]
  const bytes = last.value - BigInt(server.walEnd)
  const known = bytes > 0n ? t`that is at least ${formatBytes(Number(bytes))} of WAL` : t`no loss is known`
  return t`${all} ${response.name} was at ${seen} when it last responded (${at}), so ${known}. Quorate cannot tell what it wrote after that.`
}

function syncWarnings({ name }: Named, former: string | undefined, syncNames: string): Translations[] {
  if (former === syncNames) return []
  if (former === undefined)
    return [t`The old primary’s synchronous_standby_names is unknown. On ${name}, the setting will be '${syncNames}'.`]
  return [
    t`Too few standbys are left for synchronous_standby_names = '${former}', so ${name} will use '${syncNames}', which weakens durability. Restore the setting once the standbys are back.`,
  ]
}

function slotWarnings(
  cluster: ClusterSnapshot,
  { old, successor: { name, server }, standbys }: Failover,
): Translations[] {
  const slots = lastResponseOf(cluster, old)?.groups[0]?.slots
  if (slots === undefined)
    return [
      t`The old primary’s slots are unknown. Slots used by subscribers and archivers will not carry over to the new primary.`,
    ]
  const kept = [
    ...server.slots.map((slot) => slot.name),
    ...standbys.map((each) => each.server.settings.primary_slot_name),
  ]
  const lost = namesOf(slots.filter((slot) => !kept.includes(slot.name)))
  return lost === '' ? [] : [t`These slots will be missing on ${name}: ${listedNames(lost)}.`]
}

const NO_DIRECTORY = bySurface(
  t`Quorate cannot reach the old primary’s data directory to prevent that: see the --host and --pgdata options of quorate cluster service.`,
  t`Quorate cannot reach the old primary’s data directory to prevent that: set its SSH host and data directory under Settings > Permissions and logins.`,
)

/** Null if the old primary's data directory is out of reach. */
function fenceSteps(
  cluster: ClusterSnapshot,
  { old, successor, standbys, missing, directory }: Failover,
  isFenced: boolean,
): PgStep[] | null {
  const service = old && cluster.services[old.id]
  // A host that was too slow for the search must still be reached for the stop command.
  const pgdata =
    directory?.path ?? (isFenced ? undefined : (service?.pgdata ?? mountedDirectoryOf(service?.deployment)))
  if (!service || pgdata === undefined) return null
  const host = hostOf(old, { ...service, pgdata }, successor.server.versionNumber)
  return directory?.startsAsStandby
    ? []
    : [
        {
          ...fenceLostPrimaryStep({ old, host, successor, others: [...standbys, ...missing] }),
          ...(!isFenced && { advice: CONFIRM_FENCED }),
        },
      ]
}

function procedureOf(
  cluster: ClusterSnapshot,
  failover: Failover,
  waive: readonly string[],
): Omit<Procedure<PostgresControl>, 'summary' | 'undo'> {
  const { old, successor, direct, missing, casualties } = failover
  const isFenced = waive.includes(FENCED)
  const fence = fenceSteps(cluster, failover, isFenced)
  const service = old === null || isFenced ? undefined : cluster.services[old.id]
  const host = old && service ? hostOf(old, service, successor.server.versionNumber) : null
  const address = replicationAddressOf(cluster, successor, old && { id: old.id })
  const followers = direct
    .filter(({ id, server }) => id !== successor.id && hasUpstream(server))
    .map((standby) => asFollower(standby, address))
  const former = lastResponseOf(cluster, old)?.extras['synchronous_standby_names']?.toString()
  const wanted = former ?? successor.server.settings.synchronous_standby_names ?? ''
  const syncNames = withCountAtMost(wanted, listedCount(wanted, streamingNames(successor, followers)))
  const succession = { successor, followers, syncNames }
  const leftOut = t`${listedNames(namesOf(missing))} will not be reconfigured to replicate from ${successor.name}.`
  return {
    tolerates: { during: 0, after: toleranceOf(succession) },
    loss: lossOf(cluster, failover),
    warnings: [
      ...successionWarnings(succession),
      ...syncWarnings(successor, former, syncNames),
      ...(missing.length > 0 ? [leftOut] : []),
      ...(fence === null
        ? [joined(KEEP_DOWN, cluster.services[old?.id ?? '']?.daemon ? undefined : NO_DIRECTORY)]
        : []),
      ...slotWarnings(cluster, failover),
      ...(casualties ? casualtyWarnings(casualties, successor.name) : []),
    ],
    conditions: [
      ...conditionsOf(cluster, failover, host),
      ...lastingAddressConditions(cluster, succession),
      alterSystemCondition(cluster, followers),
      ...promotionConditions(succession),
    ],
    steps: [
      ...(waive.includes(ALTER_SYSTEM) ? [] : followers.map(alterSystemStep)),
      ...preparationSteps(succession),
      // Marked first, so that a restart right after the stop makes no primary.
      ...(host === null ? [] : [...(fence ?? []), stopStep(host)]),
      promoteStep(successor),
      ...followers.map((follower): PgStep => ({ ...repointStep(follower, successor), isOptional: true })),
      // With the waiver, the promotion must not depend on the old primary's host.
      ...(isFenced ? (fence ?? []).map((step): PgStep => ({ ...step, isOptional: true })) : []),
      ...(requiredCount(syncNames) > 0 ? [awaitSyncStandbysStep(succession)] : []),
      ...(followers.length > 0 ? [awaitFollowersStep(succession)] : []),
    ],
    guard: async (context, { id }) =>
      id === PROMOTE_STEP
        ? ((await whyPrimaryLives(context, failover)) ??
          (await whyPrimaryIsHeard(context, failover)) ??
          whyNotFurthest(context, failover))
        : null,
  }
}

export const FAILOVER: Verb<PostgresControl, Facts> = {
  id: 'failover',
  title: t`Fail over`,
  description: t`Promotes a standby in place of a lost primary. Writes that the standby has not received are lost.`,
  risk: 'can-lose-data',
  inputs: { to: 'optional', acceptLoss: 'required' },
  whyNot: whyNoPromotion,
  inspect,
  plan(cluster, { to, waive }, facts) {
    const [servers, findings] = Array.isArray(facts) ? facts : [facts, { directory: null, casualties: null }]
    const old = oldPrimaryOf(cluster, servers)
    const standbys = membersIn(cluster, servers).filter(({ id }) => id !== old?.id)
    const direct = standbys.filter(({ id }) => !standbys.some((source) => source.id === upstreamOf(cluster, id)))
    const [furthest] = standbys
      .filter((standby) => whyNotPromotable(standby) === null)
      .toSorted(
        (one, other) =>
          compareWal(other.server, one.server) || Number(direct.includes(other)) - Number(direct.includes(one)),
      )
    const chosen = to === undefined ? furthest : named(cluster, to)
    if (chosen === undefined || chosen.id === old?.id)
      return {
        code: 'no-candidate',
        message: chosen ? t`${chosen.name} is already the primary.` : t`No responding standby can be promoted.`,
        advice: t`Choose a standby that is responding, and whose replay is neither delayed nor paused.`,
      }
    const successor = standbys.find(({ id }) => id === chosen.id)
    const missing = allMembers(cluster).filter(({ id }) => !(id in servers) && id !== old?.id)
    return {
      summary: old
        ? t`Promote ${chosen.name} in place of ${old.name}.`
        : t`Promote ${chosen.name} in place of the lost primary.`,
      candidate: { memberId: chosen.id, why: to === undefined ? t`This standby has received the most WAL.` : null },
      undo: t`None. If the operation ends before the promotion, the old primary stays stopped. After the promotion, the rejoin operation saves the old primary’s unreplicated writes and makes it a standby.`,
      ...(successor === undefined
        ? { tolerates: { during: 0, after: null }, conditions: [unreadCandidate(chosen)], steps: [] }
        : procedureOf(cluster, { old, successor, standbys, direct, missing, ...findings }, waive)),
    }
  },
}
