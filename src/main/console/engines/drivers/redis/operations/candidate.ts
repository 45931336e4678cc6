/** The primary and the replica of a switchover: their choice, their conditions, and the catching up. */
import type { Translations } from '#contract/engines'
import type { Explanation } from '#contract/plans'
import { askOrFail, askOrNull } from '#console/operations/members'
import {
  OperationError,
  text,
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

export const CHOOSE_ANOTHER = text(
  'Wait until it has caught up, or choose another replica with --to.',
  '请等待它追上，或用 --to 选择其他副本。',
)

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
      message: text(`${name} is not replicating directly from the primary.`, `${name} 没有在直接从主节点复制。`),
      advice: text(
        'Repair its replication, or choose another replica with --to.',
        '请修复其复制，或用 --to 选择其他副本。',
      ),
    }
  if (!isClusterNode && info.get('slave_priority') === '0')
    return {
      message: text(
        `${name} may not be promoted: its replica-priority is 0.`,
        `${name} 不可被提升：其 replica-priority 为 0。`,
      ),
      advice: text(
        'Change the setting, or choose another replica with --to.',
        '请修改该设置，或用 --to 选择其他副本。',
      ),
    }
  if (!evicts && exceedsSmallerLimit(info, primary))
    return {
      message: text(
        `${name} is above its maxmemory. As the primary, it would evict keys or reject writes.`,
        `${name} 已超出其 maxmemory，成为主节点后会淘汰键或拒绝写入。`,
      ),
      advice: text(
        'Raise its maxmemory, or choose another replica with --to.',
        '请提高其 maxmemory，或用 --to 选择其他副本。',
      ),
    }
  if (info.get('aof_last_write_status') === 'err' || info.get('rdb_last_bgsave_status') === 'err')
    return {
      message: text(`${name} cannot save to its disk.`, `${name} 无法写入磁盘。`),
      advice: text('Repair that, or choose another replica with --to.', '请先修复，或用 --to 选择其他副本。'),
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
      ? [
          text(
            `${name} is "${was}" on ${from.name}, but "${will}" on ${to.name}.`,
            `${name} 在 ${from.name} 上为“${was}”，在 ${to.name} 上为“${will}”。`,
          ),
        ]
      : [],
  )
  if (before?.[0] === null)
    warnings.push(
      text(
        `Without +config|get, the settings were not compared. Make sure that ${from.name} has replica-read-only yes, and masterauth if the servers need a password.`,
        `缺少 +config|get，未能比较设置。请确认 ${from.name} 已设置 replica-read-only yes；如服务器需要密码，还需设置 masterauth。`,
      ),
    )
  if (fromInfo && numericField(fromInfo, 'number_of_cached_scripts') > 0)
    warnings.push(
      text(
        'Cached scripts may not carry over: clients must load them again after NOSCRIPT.',
        '缓存的脚本可能不会随之迁移：客户端收到 NOSCRIPT 后需重新加载。',
      ),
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
  if (best === undefined) throw new Error('the primary has no replica')
  const primary = describe(leader, primaryInfo)
  const why = best.isFit
    ? text(
        'Of the replicas that can be promoted, it has the best replica-priority, and then the highest offset.',
        '在可提升的副本中，它的 replica-priority 最优，其次偏移量最大。',
      )
    : text('No replica can be promoted now.', '目前没有可提升的副本。')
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
    message: text(
      `${name} has restarted, is failing over, or is no longer the primary.`,
      `${name} 已重启、正在切换，或已不再是主节点。`,
    ),
    advice: text('Check the cluster, and make a new plan.', '请检查集群，然后重新生成计划。'),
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
    : {
        message: text(
          `${candidate.name} lags: after 2 s it still lacks ${lag} bytes.`,
          `${candidate.name} 有延迟：2 秒后仍缺少 ${lag} 字节。`,
        ),
        advice: CHOOSE_ANOTHER,
      }
}

export const candidateReady = (roles: Roles): Condition<RedisControl> => ({
  code: 'candidate-ready',
  text: text(
    `${roles.candidate.name} replicates from ${roles.primary.name}, keeps up, and may be promoted`,
    `${roles.candidate.name} 正从 ${roles.primary.name} 复制，没有落后，且可被提升`,
  ),
  timeoutMs: 10_000,
  check: (context) => whyNotReady(context, roles),
})

export const primaryCanFollow = ({ primary, candidate }: Roles): Condition<RedisControl> => ({
  code: 'primary-can-follow',
  text: text(`${primary.name} can become a read-only replica`, `${primary.name} 可以成为只读副本`),
  timeoutMs: 10_000,
  async check(context) {
    const setting = (server: Server, name: string): Promise<string | null> =>
      askOrFail(context, server, (control) => control.setting(name))
    const info = await askOrFail(context, primary, (control) => control.info())
    if (!info.has('master_failover_state'))
      return {
        message: text(
          `${primary.name} runs ${versionOf(info)}, which cannot pause only writes.`,
          `${primary.name} 的版本为 ${versionOf(info)}，无法只暂停写入。`,
        ),
        advice: text('Upgrade to Redis 6.2 or later.', '请升级到 Redis 6.2 或更高版本。'),
      }
    if ((await setting(primary, 'replica-read-only')) === 'no') return writableReplica(primary)
    if ((await setting(primary, 'masterauth')) !== '' || !(await setting(candidate, 'masterauth'))) return null
    return {
      message: text(
        `${primary.name} has no masterauth, so it could not log in to ${candidate.name}.`,
        `${primary.name} 没有设置 masterauth，因此无法登录 ${candidate.name}。`,
      ),
      advice: text(
        'Set masterauth and masteruser there as on the replicas.',
        '请参照副本，在该成员上设置 masterauth 和 masteruser。',
      ),
    }
  },
})

export const writableReplica = ({ name }: Member): Explanation => ({
  message: text(
    `As a replica, ${name} would accept writes, and they would be lost.`,
    `${name} 成为副本后仍会接受写入，而这些写入会丢失。`,
  ),
  advice: text('Run there: CONFIG SET replica-read-only yes', '请在该成员上运行：CONFIG SET replica-read-only yes'),
})

/** Shortens the pause: clients still write meanwhile. */
export const catchUp = ({ primary, candidate }: Roles): Step<RedisControl> => ({
  id: 'catch-up',
  memberId: candidate.id,
  title: text(`Wait until ${candidate.name} has caught up`, `等待 ${candidate.name} 追上`),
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
