/** The primary and the replica of a switchover: their choice, their conditions, and the catching up. */
import { remedy, t, TextError, type Translations } from '#core/base'
import type { Explanation } from '#contract/plans'
import { askOrFail, askOrNull } from '#console/operations/members'
import {
  OperationError,
  type ClusterSnapshot,
  type Condition,
  type Procedure,
  type Step,
  type VerbRequest,
} from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { canonicalEndpoint } from '#console/engines/polling/membership'
import { numericField, type Fields } from '../fields'
import { isMasterLinkUp, isPrimary, maxmemoryUsedBytes, versionOf, wouldEvict } from '../info'
import { replicasOf } from '../replica-list'
import { isFailingOver } from '../switchover'
import type { RedisContext, RedisControl } from './control'
import type { Group, Member } from './group'

/** A replica acknowledges every second. */
const ACK_AGE_SECONDS_MAX = 3
const CATCH_UP = { timeoutMs: 2_000, intervalMs: 20 }
const POSITION = 'position'
const DURABILITY_SETTINGS = [
  'appendonly',
  'appendfsync',
  'save',
  'min-replicas-to-write',
  'maxmemory',
  'maxmemory-policy',
]

export interface Server extends Member {
  /** Empty if it did not respond. */
  readonly runId: string
  /** As the primary lists it; null unless it replicates directly from the primary. */
  readonly address: string | null
  readonly priority: number | null
  readonly hasConfigFile: boolean
  /** The plan has found that its promotion evicts keys, and asks for a waiver. */
  readonly evicts?: true
}

export interface Roles {
  readonly primary: Server
  readonly candidate: Server
  /** The other replicas. */
  readonly bystanders: readonly Server[]
  /** Why the candidate was chosen; null if the user named it. */
  readonly why: Translations | null
  readonly warnings: readonly Translations[]
}

/** The part of a switchover that depends on how Redis is run. */
export type Handover = Pick<Procedure<RedisControl>, 'pause' | 'warnings' | 'conditions' | 'steps' | 'guard'>

export const offsetOf = (info: Fields): number => numericField(info, 'master_repl_offset')
export const sharesHistory = (one: Fields, other: Fields): boolean =>
  one.get('master_replid') === other.get('master_replid')

export const CHOOSE_ANOTHER = t.context(
  'redis',
)`Wait until the replica has caught up, or choose another replica with ${remedy.flag('--to')}.`

function exceedsSmallerLimit(info: Fields, primary: Fields): boolean {
  const [limit = 0, primaryLimit = 0] = [info, primary].map((each) => numericField(each, 'maxmemory', 0) || Infinity)
  return limit < primaryLimit && maxmemoryUsedBytes(info) > limit
}

export function whyNotPromotable({ name, address, evicts }: Server, info: Fields, primary: Fields): Explanation | null {
  const isClusterNode = info.get('cluster_enabled') === '1'
  const listed = replicasOf(primary).find((each) => each.address === address)?.fields
  const isAcknowledging = listed
    ? listed.get('state') === 'online' && numericField(listed, 'lag') <= ACK_AGE_SECONDS_MAX
    : isClusterNode
  if (isPrimary(info) || !isMasterLinkUp(info) || !sharesHistory(info, primary) || !isAcknowledging)
    return {
      message: t`${name} is not replicating directly from the primary.`,
      advice: t`Repair replication on this replica, or choose another replica with ${remedy.flag('--to')}.`,
    }
  if (!isClusterNode && info.get('slave_priority') === '0')
    return {
      message: t`${name} is not eligible for promotion: its replica-priority is 0.`,
      advice: t`Change the setting, or choose another replica with ${remedy.flag('--to')}.`,
    }
  if (!evicts && exceedsSmallerLimit(info, primary))
    return {
      message: t`${name} is above its maxmemory. If it were promoted, it would evict keys or reject writes.`,
      advice: t`Raise the replica’s maxmemory, or choose another replica with ${remedy.flag('--to')}.`,
    }
  if (info.get('aof_last_write_status') === 'err' || info.get('rdb_last_bgsave_status') === 'err')
    return {
      message: t`${name} cannot save to its disk.`,
      advice: t`Fix the save error, or choose another replica with ${remedy.flag('--to')}.`,
    }
  return null
}

/**
 * A member may be polled at another address than the primary knows. The primary's peers are in the order of its list.
 */
function listedAddress({ moment }: ClusterSnapshot, primaryId: string, primary: Fields, id: string): string | null {
  const addresses = replicasOf(primary).map(({ address }) => address)
  const member = moment.expected.find((each) => each.id === id)
  const known = [member?.name ?? '', member?.endpoint ?? ''].map(canonicalEndpoint)
  const peers = moment.observations.find(({ nodeId }) => nodeId === primaryId)?.groups[0]?.peers ?? []
  const byOrder = peers.length === addresses.length ? addresses[peers.findIndex((peer) => peer.id === id)] : undefined
  return addresses.find((address) => known.includes(canonicalEndpoint(address))) ?? byOrder ?? null
}

async function warningsFor(
  context: RedisContext,
  from: Server,
  to: Server,
  infos: readonly Fields[],
): Promise<Translations[]> {
  const [before, after] = await Promise.all(
    [from, to].map((server) =>
      askOrNull(context, server, (control) => Promise.all(DURABILITY_SETTINGS.map((name) => control.setting(name)))),
    ),
  )
  const [fromInfo, toInfo] = infos
  const compared = [
    ...DURABILITY_SETTINGS.map((name, i) => [name, before?.[i], after?.[i]] as const),
    ...(typeof before?.[0] === 'string'
      ? []
      : [['aof_enabled', fromInfo?.get('aof_enabled'), toInfo?.get('aof_enabled')] as const]),
    ['version', fromInfo && versionOf(fromInfo), toInfo && versionOf(toInfo)] as const,
  ]
  const warnings = compared.flatMap(([name, was, will]) =>
    typeof was === 'string' && typeof will === 'string' && was !== will
      ? [t`${name} is "${was}" on ${from.name}, but "${will}" on ${to.name}.`]
      : [],
  )
  if (before?.[0] === null)
    warnings.push(
      t`The settings were not compared, because that requires the +config|get permission. Make sure that ${from.name} has replica-read-only set to yes and, if the servers need a password, that masterauth is set.`,
    )
  if (fromInfo && numericField(fromInfo, 'number_of_cached_scripts') > 0)
    warnings.push(
      t`Cached scripts may not carry over to the new primary. Clients that get a NOSCRIPT error must load their scripts again.`,
    )
  return warnings
}

/** The group has one primary and at least one other server. `shunned` holds the ids of replicas to choose last. */
export async function inspectRoles(
  context: RedisContext,
  cluster: ClusterSnapshot,
  {
    group,
    primary: leader,
    shunned,
  }: { readonly group: Group; readonly primary: Member; readonly shunned: readonly string[] },
  { to }: VerbRequest,
): Promise<Roles> {
  const replicas = group.servers.filter(({ id }) => id !== leader.id)
  const infos = await Promise.all(replicas.map((each) => askOrNull(context, each, (control) => control.info())))
  const primaryInfo = await askOrFail(context, leader, (control) => control.info())
  const describe = (member: Member, info: Fields | null): Server => ({
    ...member,
    runId: info?.get('run_id') ?? '',
    address: listedAddress(cluster, leader.id, primaryInfo, member.id),
    priority: info?.has('slave_priority') ? numericField(info, 'slave_priority') : null,
    hasConfigFile: Boolean(info?.get('config_file')),
  })
  const [best, ...rest] = replicas
    .map((member, i) => {
      const info = infos[i] ?? null
      const server = describe(member, info)
      const isFit =
        info !== null && !shunned.includes(member.id) && whyNotPromotable(server, info, primaryInfo) === null
      const isBehind =
        info === null || !(offsetOf(primaryInfo) - offsetOf(info) <= numericField(primaryInfo, 'repl_backlog_size'))
      return {
        server,
        info,
        isFit,
        rank: [member.id === to, isFit, !isBehind, -(server.priority ?? 0), info ? offsetOf(info) : 0].map(Number),
      }
    })
    .sort((a, b) => a.rank.map((each, i) => (b.rank[i] ?? 0) - each).find(Boolean) ?? 0)
  if (best === undefined) throw new TextError(t`the primary has no replica`)
  const primary = describe(leader, primaryInfo)
  const why = best.isFit
    ? t`Of the replicas that can be promoted, this one has the best replica-priority, with ties broken by the highest offset.`
    : t`No replica can be promoted now.`
  return {
    primary,
    candidate: {
      ...best.server,
      ...(best.info && wouldEvict(best.info) && exceedsSmallerLimit(best.info, primaryInfo) && { evicts: true }),
    },
    bystanders: rest.map(({ server }) => server),
    why: to === undefined ? why : null,
    warnings: best.info === null ? [] : await warningsFor(context, primary, best.server, [primaryInfo, best.info]),
  }
}

/** Reads the primary first, so that the candidate's offset is the later one. */
export async function readBoth(context: RedisContext, { primary, candidate }: Roles): Promise<[Fields, Fields]> {
  return [await context.control(primary.id).info(), await context.control(candidate.id).info()]
}

export function whyNotLeading({ name, runId }: Server, info: Fields): Explanation | null {
  if (isPrimary(info) && !isFailingOver(info) && info.get('run_id') === runId) return null
  return {
    message: t`${name} has restarted, is failing over, or is no longer the primary.`,
    advice: t`Check the cluster, and make a new plan.`,
  }
}

/** Returns why the hand-over cannot begin now, or null. */
export async function whyNotReady(context: RedisContext, { primary, candidate }: Roles): Promise<Explanation | null> {
  const leading = await askOrFail(context, primary, (control) => control.info())
  const read = (): Promise<Fields> => askOrFail(context, candidate, (control) => control.info())
  const unfit = whyNotLeading(primary, leading) ?? whyNotPromotable(candidate, await read(), leading)
  if (unfit !== null) return unfit
  const lagOf = (info: Fields): number => offsetOf(leading) - offsetOf(info)
  const lag = lagOf(await retry(read, (info) => lagOf(info) > 0, CATCH_UP))
  return lag <= 0
    ? null
    : { message: t`${candidate.name} is lagging: after 2 s it is still ${lag} bytes behind.`, advice: CHOOSE_ANOTHER }
}

export const candidateReady = (roles: Roles): Condition<RedisControl> => ({
  code: 'candidate-ready',
  text: t`${roles.candidate.name} is replicating from ${roles.primary.name}, keeping up, and eligible for promotion`,
  timeoutMs: 10_000,
  check: (context) => whyNotReady(context, roles),
})

export const primaryCanFollow = ({ primary, candidate }: Roles): Condition<RedisControl> => ({
  code: 'primary-can-follow',
  text: t`${primary.name} can become a read-only replica`,
  timeoutMs: 10_000,
  async check(context) {
    const setting = (server: Server, name: string): Promise<string | null> =>
      askOrFail(context, server, (control) => control.setting(name))
    const info = await askOrFail(context, primary, (control) => control.info())
    if (!info.has('master_failover_state'))
      return {
        message: t`${primary.name} runs ${versionOf(info)}, which cannot pause writes without also pausing reads.`,
        advice: t`Upgrade to Redis 6.2 or later.`,
      }
    if ((await setting(primary, 'replica-read-only')) === 'no') return writableReplica(primary)
    if ((await setting(primary, 'masterauth')) !== '' || !(await setting(candidate, 'masterauth'))) return null
    return {
      message: t`${primary.name} has no masterauth, so it would be unable to log in to ${candidate.name}.`,
      advice: t`Set masterauth and masteruser on the primary to match the replicas.`,
    }
  },
})

export const writableReplica = ({ name }: Member): Explanation => ({
  message: t`After becoming a replica, ${name} would still accept writes, and they would be lost.`,
  advice: t`Run on that server: CONFIG SET replica-read-only yes`,
})

/** Shortens the pause: clients still write meanwhile. */
export const catchUp = ({ primary, candidate }: Roles): Step<RedisControl> => ({
  id: 'catch-up',
  memberId: candidate.id,
  title: t`Wait until ${candidate.name} has caught up`,
  command: '',
  timeoutMs: 10_000,
  advice: CHOOSE_ANOTHER,
  async send(context) {
    const info = await context.control(primary.id).info()
    const changed = whyNotLeading(primary, info)
    if (changed !== null) throw new OperationError(changed)
    context.remember(POSITION, String(offsetOf(info)))
  },
  async isDone(context) {
    const position = context.recall(POSITION)
    return position !== undefined && offsetOf(await context.control(candidate.id).info()) >= Number(position)
  },
})
