/** The verb `failover`: promotes the replica that has received the most of a primary that has failed. */
import type { Translations } from '../../../../../../contract/engines'
import type { Refusal } from '../../../../../../contract/operations'
import type { Explanation } from '../../../../../../contract/plans'
import { isUnknown, type NodeObservation } from '../../../../../../core/observation'
import { memberName, OperationError, text } from '../../../../operations/verb'
import type { ClusterSnapshot, Condition, Verb, VerbRequest } from '../../../../operations/verb'
import { isIoRunning } from '../channels'
import { formatGtids } from '../gtid'
import { permitted, PRIVILEGES, replicationLogin } from './accounts'
import type { MariadbContext, MariadbControl } from './control'
import { addressOf, membersOf, noCandidate, primariesOf, replicasOf, whyIneligible, whyNoPromotion } from './layout'
import {
  appliedBy,
  channelOf,
  countMissing,
  namesOf,
  positionOf,
  readServers,
  readState,
  receivedBy,
  stateOrFail,
  stateOrNull,
} from './state'
import type { Member, Replica, Server, State } from './state'
import {
  bystandersRespond,
  detach,
  endingAtSafePoint,
  isPromoted,
  promote,
  protect,
  repoint,
  secondPrimary,
  takeoverWarnings,
} from './takeover'
import type { MariadbStep } from './takeover'

const FENCED = 'old-primary-fenced'
const STOP_TIMEOUT_MS = 60_000
const RELAY_LOG_TIMEOUT_MS = 600_000
/** STOP SLAVE on a semi-synchronous replica first tries to reach its source. */
const DETACH_TIMEOUT_MS = 30_000
const SWITCH_OVER = text(
  'Plan a switchover, which loses nothing. If the primary has just failed, try again once its replicas have missed a heartbeat.',
  '请改用不丢失数据的切换。如果主节点刚刚故障，请在副本错过一次心跳后重试。',
)

interface Roles {
  readonly old: Member
  readonly candidate: Replica
  readonly siblings: readonly Replica[]
}

/** Without GTIDs, only the state of the SQL thread tells. */
const hasAppliedAll = (state: State): boolean =>
  countMissing(appliedBy(state), receivedBy(state)) === 0 &&
  state.sources.every(
    (each) =>
      each.Using_Gtid !== 'No' ||
      each.Slave_SQL_Running === 'No' ||
      each.Slave_SQL_Running_State.includes('read all relay log'),
  )

function whyUnfit(replica: Member, state: State): Explanation | null {
  const isStuck = !hasAppliedAll(state) && state.sources.some(({ Slave_SQL_Running }) => Slave_SQL_Running === 'No')
  if (!isStuck) return whyIneligible(replica, state)
  return {
    message: text(
      `${replica.name} has received more than it has applied, and its SQL thread is stopped.`,
      `${replica.name} 尚有已接收但未应用的事务，且其 SQL 线程已停止。`,
    ),
    advice: text(
      'Run START SLAVE SQL_THREAD there, without stopping the IO thread: that would discard the relay log.',
      '请在其上运行 START SLAVE SQL_THREAD，且不要停止 IO 线程，否则中继日志会被丢弃。',
    ),
  }
}

function select(cluster: ClusterSnapshot, { to }: VerbRequest, servers: readonly Server[]): Roles | Refusal {
  const members = membersOf(cluster)
  const primaries = primariesOf(cluster)
  const silent = members.filter(({ id }) => !servers.some((each) => each.id === id))
  // A primary that responds still gets a plan, whose condition says why it cannot be applied.
  const [found, another] = (primaries.length > 0 ? primaries : silent)
    .map((old) => ({ old, replicas: replicasOf(old, servers, members) }))
    .filter(({ replicas }) => replicas.some(({ id }) => to === undefined || id === to))
  if (found === undefined && primaries.length > 0 && !silent.some(({ id }) => id === to))
    return noCandidate(
      text(`${namesOf(primaries)} responds as a primary.`, `${namesOf(primaries)} 仍作为主节点响应。`),
      SWITCH_OVER,
    )
  if (another !== undefined)
    return noCandidate(
      text('The replicas have different sources.', '各副本的复制源不同。'),
      text('Name a replica of the failed primary with --to.', '请用 --to 指定故障主节点的一个副本。'),
    )
  const replicas = found?.replicas ?? []
  const candidate =
    replicas.find((each) => (to === undefined ? whyUnfit(each, each) === null : each.id === to)) ?? replicas[0]
  if (found !== undefined && candidate !== undefined)
    return { old: found.old, candidate, siblings: replicas.filter((each) => each !== candidate) }
  const name = to && memberName(cluster, to)
  return noCandidate(
    name
      ? text(`${name} does not respond as a replica of the failed primary.`, `${name} 没有作为故障主节点的副本响应。`)
      : text('No replica of a known primary responds.', '没有已知主节点的副本响应。'),
    text(
      'Start the primary or a replica. The primary must be a member, so attach the cluster while it runs.',
      '请启动主节点或副本。主节点必须是成员，因此请在其运行时接入集群。',
    ),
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
  context: MariadbContext,
  cluster: ClusterSnapshot,
  { old, candidate, siblings }: Roles,
): Promise<Explanation | null> {
  const replicas = [candidate, ...siblings]
  const [own, ...states] = await Promise.all([old, ...replicas].map((each) => stateOrNull(context, each)))
  const hearing = replicas.find((each, i) => hears(cluster, old, each, states[i] ?? null))
  if (hearing)
    return {
      message: text(`${hearing.name} still hears ${old.name}.`, `${hearing.name} 仍能收到 ${old.name} 的消息。`),
      advice: SWITCH_OVER,
    }
  if (own) return { message: text(`${old.name} still responds.`, `${old.name} 仍有响应。`), advice: SWITCH_OVER }
  const promoted = siblings.find((each, i) => {
    const state = states[i + 1]
    return state && isPromoted(each, state)
  })
  return promoted ? secondPrimary(promoted) : null
}

async function whyNotBest(context: MariadbContext, { candidate, siblings }: Roles): Promise<Explanation | null> {
  const [state, others] = await Promise.all([stateOrFail(context, candidate), readServers(context, siblings)])
  const ahead = others.find(
    (each) => whyUnfit(each, each) === null && countMissing(receivedBy(state), receivedBy(each)) > 0,
  )
  return (
    whyUnfit(candidate, state) ??
    (ahead === undefined
      ? null
      : {
          message: text(
            `${ahead.name} has transactions that ${candidate.name} lacks.`,
            `${ahead.name} 拥有 ${candidate.name} 所缺少的事务。`,
          ),
          advice: text(
            `Fail over to ${ahead.name}, and switch over afterwards.`,
            `请先故障转移到 ${ahead.name}，之后再切换。`,
          ),
        })
  )
}

const fenced = ({ name }: Member, willStop: boolean): Condition<MariadbControl> => ({
  code: FENCED,
  text: willStop
    ? text(`${name} is stopped by its host command`, `${name} 将由其主机命令停止`)
    : text(`${name} is stopped or cut off from its clients`, `${name} 已停止，或已与其客户端隔离`),
  canWaive: true,
  check() {
    if (willStop) return null
    throw new OperationError({
      message: text(
        `Quorate cannot tell whether clients still write to ${name}.`,
        `Quorate 无法判断是否仍有客户端写入 ${name}。`,
      ),
      advice: text(
        `Make sure that it is down and stays down, and confirm that with --waive ${FENCED}. Or set its stop command with: quorate cluster service`,
        `请确认它已停止且不会重启，并用 --waive ${FENCED} 确认。或用 quorate cluster service 设置其停止命令。`,
      ),
    })
  },
})

function stop({ id, name }: Member, { host, stop: command }: ClusterSnapshot['services'][string]): MariadbStep {
  const advice = text(
    `Stop it yourself, and plan again with --waive ${FENCED}.`,
    `请手动停止它，然后加上 --waive ${FENCED} 重新生成计划。`,
  )
  return {
    id: 'stop-primary',
    memberId: id,
    title: text(`Stop ${name}`, `停止 ${name}`),
    command,
    host,
    timeoutMs: STOP_TIMEOUT_MS,
    changesTopology: true,
    advice,
    async send(context) {
      const { exitCode, output } = await context.shell(id, command)
      if (exitCode === 0) return
      const message = text(
        `The stop command exited with ${exitCode}: ${output}`,
        `停止命令的退出码为 ${exitCode}：${output}`,
      )
      throw new OperationError({ message, advice })
    },
  }
}

const applyRelayLog = (candidate: Replica): MariadbStep => ({
  id: 'apply-relay-log',
  memberId: candidate.id,
  title: text(`Wait until ${candidate.name} has applied what it received`, `等待 ${candidate.name} 应用完已接收的事务`),
  command: '',
  timeoutMs: RELAY_LOG_TIMEOUT_MS,
  async isDone(context) {
    const state = await readState(context, candidate)
    const reason = whyUnfit(candidate, state)
    if (reason !== null) throw new OperationError(reason)
    return hasAppliedAll(state)
  },
})

function lossOf({ old, candidate, siblings }: Roles, response: NodeObservation | undefined): Translations {
  const received = receivedBy(candidate)
  const end = formatGtids(received) || "''"
  const last = response?.groups[0]?.log.last
  const seen = last === undefined || isUnknown(last) ? undefined : last.streams?.label
  const known = Math.max(
    ...[positionOf(seen ?? ''), ...siblings.map(receivedBy)].map((position) => countMissing(received, position)),
  )
  const at = response && new Date(response.atMs).toISOString().replace(/\.\d+/, '')
  const parts = [
    text(
      `Every write after GTID ${end}, the last that ${candidate.name} received, is lost.`,
      `${candidate.name} 最后收到的是 GTID ${end}，此后的所有写入都将丢失。`,
    ),
    seen === undefined
      ? text(`How far ${old.name} got is unknown.`, `${old.name} 写到了何处未知。`)
      : text(
          `${old.name} was at ${seen} when it last responded (${at}); what it wrote later is unknown.`,
          `${old.name} 最后一次响应时（${at}）位于 ${seen}，此后的写入情况未知。`,
        ),
    text(`Transactions known to be lost: ${known}.`, `已知丢失的事务数：${known}。`),
  ]
  return text(parts.map(({ en }) => en).join(' '), parts.map((each) => each['zh-CN']).join(''))
}

function warningsOf({ old, candidate: { name, server } }: Roles, isSemiSync: boolean): Translations[] {
  return [
    text(
      `If ${old.name} starts again, it may accept writes. Put read_only in its option file first.`,
      `${old.name} 再次启动后可能接受写入。请先在其配置文件中加入 read_only。`,
    ),
    text(
      `Events stay disabled on ${name}. Enable them with ALTER EVENT … ENABLE, and check event_scheduler.`,
      `${name} 上的事件仍处于禁用状态。请用 ALTER EVENT … ENABLE 启用，并检查 event_scheduler。`,
    ),
    ...(isSemiSync || (!server.rpl_semi_sync_master_enabled && server.rpl_semi_sync_slave_enabled)
      ? [
          isSemiSync
            ? text(
                `${name} will be semi-synchronous with its own timeout, ${server.rpl_semi_sync_master_timeout} ms.`,
                `${name} 将使用半同步复制，超时沿用其自身的设置：${server.rpl_semi_sync_master_timeout} ms。`,
              )
            : text(
                `${name} will not wait for a replica. For semi-synchronous replication, set rpl_semi_sync_master_enabled once one follows it.`,
                `${name} 不会等待副本确认。如需半同步复制，请在有副本跟随后设置 rpl_semi_sync_master_enabled。`,
              ),
        ]
      : []),
  ]
}

export const FAILOVER: Verb<MariadbControl, readonly Server[]> = {
  id: 'failover',
  title: text('Fail over', '故障转移'),
  description: text(
    'Promotes a replica of a failed primary. Writes that it has not received are lost.',
    '提升故障主节点的一个副本。该副本尚未收到的写入将会丢失。',
  ),
  risk: 'can-lose-data',
  inputs: { to: 'optional', acceptLoss: 'required' },
  whyNot: whyNoPromotion,
  inspect: (context, cluster) => readServers(context, membersOf(cluster)),
  plan(cluster, request, servers) {
    const roles = select(cluster, request, servers)
    if ('code' in roles) return roles
    const { old, candidate, siblings } = roles
    const takeover = { candidate, siblings, address: addressOf(candidate) }
    const bystanders = membersOf(cluster).filter(({ id }) => id !== old.id && id !== candidate.id)
    const service = request.waive.includes(FENCED) ? undefined : cluster.services[old.id]
    const response = cluster.lastResponses?.find(({ nodeId }) => nodeId === old.id)
    // Without a replica that acknowledges, every commit would wait.
    const isSemiSync =
      response?.extras?.['rpl_semi_sync_master_status'] !== undefined &&
      siblings.some(
        (each) =>
          each.server.rpl_semi_sync_slave_enabled &&
          each.channel.Slave_IO_Running !== 'No' &&
          each.channel.Slave_SQL_Running !== 'No',
      )
    const why = text(
      'Of the replicas that may be promoted, it has received the most.',
      '在可以提升的副本中，它接收的事务最多。',
    )
    return {
      summary: text(
        `${candidate.name} replaces the failed primary ${old.name}.`,
        `${candidate.name} 将取代故障的主节点 ${old.name}。`,
      ),
      candidate: { memberId: candidate.id, why: request.to === undefined ? why : null },
      tolerates: { during: 0, after: siblings.length === 0 ? 0 : null },
      loss: lossOf(roles, response),
      undo: text(
        `None. ${old.name} has the only copy of the lost writes, so keep its binary logs before you rebuild it.`,
        `无法撤销。丢失的写入只存在于 ${old.name} 上，重建之前请保留其二进制日志。`,
      ),
      warnings: [...warningsOf(roles, isSemiSync), ...takeoverWarnings(takeover, bystanders, servers)],
      conditions: [
        {
          code: 'primary-failed',
          text: text(`No replica hears ${old.name}`, `没有副本能收到 ${old.name} 的消息`),
          check: (context) => whyNotFailed(context, cluster, roles),
        },
        fenced(old, service !== undefined),
        {
          code: 'candidate-ready',
          text: text(
            `${candidate.name} has received the most, and may be promoted`,
            `${candidate.name} 接收的事务最多，且可以被提升`,
          ),
          check: (context) => whyNotBest(context, roles),
        },
        permitted([
          [candidate, [...PRIVILEGES.candidate, ...(isSemiSync ? PRIVILEGES.semiSync : [])]],
          ...siblings.map((each) => [each, PRIVILEGES.replica] as const),
        ]),
        replicationLogin(candidate, siblings),
        bystandersRespond(bystanders),
      ],
      steps: endingAtSafePoint([
        ...(service === undefined ? [] : [stop(old, service)]),
        ...protect(candidate),
        applyRelayLog(candidate),
        {
          ...detach(candidate, isSemiSync ? { rpl_semi_sync_master_enabled: true } : {}),
          timeoutMs: DETACH_TIMEOUT_MS,
        },
        ...promote(candidate),
        ...siblings.map((each) => repoint(takeover, each)),
      ]),
      guard: async (context, { id }) =>
        ['stop-primary', 'detach', 'promote'].includes(id)
          ? ((await whyNotFailed(context, cluster, roles)) ??
            (id === 'stop-primary' ? null : whyNotBest(context, roles)))
          : null,
    }
  },
}
