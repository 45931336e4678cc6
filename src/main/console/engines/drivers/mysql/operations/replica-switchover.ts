/** Plans the switchover from a primary to one of its replicas. */
import type { Translations } from '../../../../../../contract/engines'
import type { Refusal } from '../../../../../../contract/operations'
import type { Explanation } from '../../../../../../contract/plans'
import { knownOr } from '../../../../../../core/observation'
import { memberName, text, type ClusterSnapshot, type Procedure } from '../../../../operations/verb'
import { isReplicating } from '../../mariadb/channels'
import { addressOf, leadsTo, membersOf, noCandidate, primariesOf } from '../../mariadb/operations/layout'
import { namesOf, type Member } from '../../mariadb/operations/state'
import { silentCandidate } from '../../mariadb/operations/switchover'
import { bystandersRespond, REPLAN } from '../../mariadb/operations/takeover'
import { conditionsOf, obstacleOf, whyDiverged } from './conditions'
import type { MysqlContext, MysqlControl } from './control'
import { onlyOn, readState, stateOrNull, type Replica, type Server } from './state'
import { isStopped, sourceOptions, stepsOf, whyReplaced, type Roles } from './steps'

const PAUSE_EXPECTED_MS = 500

function selectPrimary(cluster: ClusterSnapshot, servers: readonly Server[]): Server | Refusal {
  const primaries = primariesOf(cluster)
  const primary = servers.find(({ id }) => id === primaries[0]?.id)
  if (primaries.length > 1)
    return noCandidate(
      text(`There are several primaries: ${namesOf(primaries)}.`, `存在多个主节点：${namesOf(primaries)}。`),
      text('A switchover needs exactly one.', '切换要求恰好有一个主节点。'),
    )
  if (primary === undefined)
    return noCandidate(
      text('No primary responds, and a switchover needs one.', '没有主节点响应，而切换需要主节点在线。'),
      text('Start the primary, or promote a replica by hand.', '请启动主节点，或手动提升一个副本。'),
    )
  if (primary.channels.length === 0) return primary
  return noCandidate(
    text(
      `${primary.name} has a source of its own, which would not carry over.`,
      `${primary.name} 自身还有复制源，该复制源无法随之迁移。`,
    ),
    text(
      'If it is a leftover, remove it with STOP REPLICA and RESET REPLICA ALL.',
      '如果只是残留配置，请用 STOP REPLICA 和 RESET REPLICA ALL 清除。',
    ),
  )
}

/** Returns the direct replicas of `primary`: those that may be promoted first, then by progress. */
function replicasOf(cluster: ClusterSnapshot, primary: Member, servers: readonly Server[]): Replica[] {
  const groupOf = ({ id }: Member) => cluster.moment.observations.find(({ nodeId }) => nodeId === id)?.groups[0]
  const isUnfit = (each: Replica): boolean =>
    obstacleOf(each) !== null || !isReplicating(each.channel) || groupOf(each)?.ineligible !== undefined
  const progressOf = (each: Replica): bigint => {
    const applied = groupOf(each)?.log.applied
    return (applied && knownOr(applied, null)?.value) ?? 0n
  }
  return servers
    .flatMap((server) => {
      const channel = server.channels.find((each) => leadsTo(each, server, primary, membersOf(cluster)))
      return channel === undefined || server.id === primary.id ? [] : [{ ...server, channel }]
    })
    .toSorted((a, b) => Number(isUnfit(a)) - Number(isUnfit(b)) || Number(progressOf(b) - progressOf(a)))
}

/** Returns null if `to` does not respond. */
function select(cluster: ClusterSnapshot, to: string | undefined, servers: readonly Server[]): Roles | Refusal | null {
  const primary = selectPrimary(cluster, servers)
  if ('code' in primary) return primary
  const replicas = replicasOf(cluster, primary, servers)
  const candidate = replicas.find(({ id }) => id === (to ?? id))
  if (candidate !== undefined)
    return {
      primary,
      candidate,
      address: addressOf(candidate),
      siblings: replicas.filter((each) => each !== candidate),
    }
  if (to !== undefined && !servers.some(({ id }) => id === to)) return null
  const name = memberName(cluster, to ?? '')
  return noCandidate(
    to === undefined
      ? text(`No replica of ${primary.name} responds.`, `${primary.name} 没有副本响应。`)
      : to === primary.id
        ? text(`${name} is already the primary.`, `${name} 已经是主节点。`)
        : text(
            `${name} does not replicate directly from ${primary.name}.`,
            `${name} 并非直接从 ${primary.name} 复制。`,
          ),
    text('It takes a responding replica of the primary.', '需要主节点的一个有响应的副本。'),
  )
}

async function guard(context: MysqlContext, roles: Roles, stepId: string): Promise<Explanation | null> {
  const { primary, candidate, siblings } = roles
  if (stepId === 'read-only') return whyReplaced(context, primary, [candidate, ...siblings])
  if (stepId === 'detach') return whyReplaced(context, primary, [candidate])
  if (stepId !== 'promote') return null
  const reason = await whyDiverged(context, candidate, primary)
  if (reason !== null) return reason
  // It is read-only first, so the position is final.
  const isReadOnly = (await readState(context, primary)).server.super_read_only
  if (isReadOnly && (await onlyOn(context, primary, candidate)).size === 0) return null
  return {
    message: text(`${primary.name} has accepted writes again.`, `${primary.name} 又开始接受写入。`),
    advice: REPLAN,
  }
}

function warningsOf(roles: Roles, silent: readonly Member[]): Translations[] {
  const { primary, candidate, address, siblings } = roles
  const { name, channel } = candidate
  const [stopped, absent] = [namesOf(siblings.filter(isStopped)), namesOf(silent)]
  const change = `STOP REPLICA; CHANGE REPLICATION SOURCE TO ${sourceOptions(address, channel).join(', ')}; START REPLICA`
  const weaker = (['sync_binlog', 'innodb_flush_log_at_trx_commit'] as const).filter(
    (setting) => primary.server[setting] === 1 && candidate.server[setting] !== 1,
  )
  const lacksKey = namesOf(
    [candidate, ...siblings]
      .filter((each) => each.channel.Master_SSL_Allowed !== 'Yes' && each.channel.Get_Master_public_key === '0')
      .map((each) => (each === candidate ? primary : each)),
  )
  const warnings = [
    text(
      `Quorate does not redirect clients: they, or their proxy, must find ${name}.`,
      `Quorate 不会重定向客户端：客户端或其代理需要自行找到 ${name}。`,
    ),
    text(
      `A restart forgets super_read_only and the other settings. Update the option files, and enable any events on ${name}.`,
      `重启后 super_read_only 等设置会丢失。请更新配置文件，并在 ${name} 上启用所需的事件。`,
    ),
    ...weaker.map((setting) =>
      text(
        `${name} is less durable: ${setting} is ${candidate.server[setting]} there, and 1 on ${primary.name}.`,
        `${name} 的持久性较低：其 ${setting} 为 ${candidate.server[setting]}，而 ${primary.name} 上为 1。`,
      ),
    ),
    lacksKey !== '' &&
      text(
        `${lacksKey} will replicate without TLS. With caching_sha2_password, that takes the public key of ${name}.`,
        `${lacksKey} 将不使用 TLS 进行复制。使用 caching_sha2_password 时，这需要 ${name} 的公钥。`,
      ),
    absent !== '' &&
      text(
        `${absent} will not be repointed. Run there later: ${change}`,
        `${absent} 不会被重新指向。请稍后在其上运行：${change}`,
      ),
    stopped !== '' &&
      text(
        `Replication on ${stopped} stays stopped. Run START REPLICA there when it may resume.`,
        `${stopped} 的复制将保持停止。可以恢复时，请在其上运行 START REPLICA。`,
      ),
  ]
  return warnings.filter((each) => each !== false)
}

/** `servers` are the members that responded. */
export function planReplicaSwitchover(
  cluster: ClusterSnapshot,
  to: string | undefined,
  servers: readonly Server[],
): Procedure<MysqlControl> | Refusal {
  const roles = select(cluster, to, servers)
  if (roles !== null && 'code' in roles) return roles
  const memberId = roles?.candidate.id ?? to ?? ''
  const [name, old] = [memberName(cluster, memberId), namesOf(primariesOf(cluster))]
  const why = text(
    'Of the replicas that may be promoted, it is the furthest ahead.',
    '在可以提升的副本中，它的进度最靠前。',
  )
  const bystanders = membersOf(cluster).filter(({ id }) => id !== roles?.primary.id && id !== memberId)
  const silent = bystanders.filter(({ id }) => !servers.some((each) => each.id === id))
  return {
    summary: text(
      `${name} becomes the primary, and ${old} its replica.`,
      `${name} 将成为主节点，${old} 将成为其副本。`,
    ),
    candidate: { memberId, why: to === undefined ? why : null },
    // The candidate cannot be spared while it takes over.
    tolerates: { during: 0, after: cluster.derivation.margin.canLose },
    pause: { expectedMs: PAUSE_EXPECTED_MS },
    undo: text(`Switch over to ${old} again.`, `再切换回 ${old} 即可。`),
    ...(roles === null
      ? { conditions: [silentCandidate(name)], steps: [] }
      : {
          warnings: warningsOf(roles, silent),
          conditions: [...conditionsOf(roles), bystandersRespond(bystanders, stateOrNull)],
          steps: stepsOf(roles, cluster.replicationUser ?? ''),
          guard: (context, { id }) => guard(context, roles, id),
        }),
  }
}
