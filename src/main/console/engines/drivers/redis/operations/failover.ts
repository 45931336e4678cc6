/** The verb `failover`: replaces the failed primary of a Redis Cluster shard. The other primaries always vote. */
import type { Explanation } from '#contract/plans'
import { present } from '#core/base'
import { managerOf } from '#core/observation'
import { FENCED, fencedCondition } from '#console/operations/fenced-condition'
import { askOrFail, askOrNull, noResponse } from '#console/operations/members'
import {
  memberName,
  OperationError,
  text,
  type ClusterSnapshot,
  type Condition,
  type Step,
  type Verb,
  type VerbRequest,
} from '#console/operations/verb'
import { isFailing } from '../cluster'
import { numericField } from '../fields'
import { isMasterLinkUp, isPrimary } from '../info'
import { offsetOf } from './candidate'
import type { RedisContext, RedisControl } from './control'
import { groupsOf, noCandidate, selectGroup, type Group, type Member } from './group'
import { bystandersRespond, permitted, PROBES, testingPermissions } from './members'
import { failOver, isPromoted, MANUAL_FAILOVER_MS, primariesVote, readNodes, settleShard } from './shard'

/** By default, an idle primary pings its replicas every 10 s. */
const SILENCE_SECONDS_MIN = 11
const STOP_TIMEOUT_MS = 60_000

interface Replica extends Member {
  readonly primaryId: string
  readonly offset: number
}

const select = (cluster: ClusterSnapshot, request: VerbRequest): ReturnType<typeof selectGroup> =>
  selectGroup(cluster, request, ({ primaries }) => primaries.length === 0)

/** Returns the replicas that respond, furthest first. */
async function readReplicas(context: RedisContext, { servers }: Group): Promise<Replica[]> {
  const replicas = await Promise.all(
    servers.map((server) =>
      askOrNull(context, server, async (control) => {
        const primaryId = (await readNodes(control)).find(({ id }) => id === server.id)?.primaryId
        return primaryId ? { ...server, primaryId, offset: offsetOf(await control.info()) } : null
      }),
    ),
  )
  return replicas.filter((replica) => replica !== null).sort((a, b) => b.offset - a.offset)
}

/** A link to a primary that hangs stays up until repl-timeout, so silence counts too, once the bus confirms it. */
async function hears(control: RedisControl, primaryId: string): Promise<boolean> {
  const [info, nodes] = await Promise.all([control.info(), readNodes(control)])
  const node = nodes.find(({ id }) => id === primaryId)
  if (node === undefined) return false
  return isMasterLinkUp(info)
    ? !isFailing(node) || !(numericField(info, 'master_last_io_seconds_ago') >= SILENCE_SECONDS_MIN)
    : !isFailing(node) && node.isConnected && node.pingAtMs === 0
}

async function whyNotFailed(
  context: RedisContext,
  primary: Member,
  replicas: readonly [candidate: Member, ...siblings: Member[]],
): Promise<Explanation | null> {
  const [info, ...heard] = await Promise.all([
    askOrNull(context, primary, (control) => control.info()),
    ...replicas.map((replica) => askOrNull(context, replica, (control) => hears(control, primary.id))),
  ])
  const hearing = replicas.find((_, i) => heard[i] === true)
  if (hearing === undefined && info === null) {
    // If only the console is cut off, all are silent and the primary is healthy.
    if (heard[0] === null) throw noResponse(replicas[0].name)
    return null
  }
  return {
    message: hearing
      ? text(`${hearing.name} still hears ${primary.name}.`, `${hearing.name} 仍能收到 ${primary.name} 的消息。`)
      : text(`${primary.name} still responds.`, `${primary.name} 仍有响应。`),
    advice: text(
      'Plan a switchover, which loses nothing. If the primary has just failed, try again in a few seconds.',
      '请改用不丢失数据的切换。如果主节点刚刚故障，请在几秒后重试。',
    ),
  }
}

const candidateReady = (candidate: Replica): Condition<RedisControl> => ({
  code: 'candidate-ready',
  text: text(`${candidate.name} is a replica and has its data`, `${candidate.name} 是副本，且持有数据`),
  async check(context) {
    const info = await askOrFail(context, candidate, (control) => control.info())
    if (!isPrimary(info) && info.get('loading') !== '1' && offsetOf(info) >= candidate.offset) return null
    return {
      message: text(
        `${candidate.name} is loading, has lost data, or is no longer a replica.`,
        `${candidate.name} 正在加载、已丢失数据，或已不再是副本。`,
      ),
      advice: text('Check the cluster, and make a new plan.', '请检查集群，然后重新生成计划。'),
    }
  },
})

function stop({ id, name }: Member, { host, stop: command }: ClusterSnapshot['services'][string]): Step<RedisControl> {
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

export const FAILOVER: Verb<RedisControl, readonly Replica[]> = {
  id: 'failover',
  title: text('Fail over', '故障转移'),
  description: text(
    'Promotes a replica of a failed primary. Writes that it has not received are lost.',
    '提升故障主节点的一个副本。该副本尚未收到的写入将会丢失。',
  ),
  risk: 'can-lose-data',
  inputs: { to: 'optional', group: 'optional', acceptLoss: 'required' },
  whyNot(cluster) {
    const mode = groupsOf(cluster)[0]?.mode
    if (mode === 'cluster') return null
    return {
      message:
        mode === 'sentinel'
          ? text('The sentinels replace a failed primary by themselves.', '哨兵会自行替换故障的主节点。')
          : text('Quorate fails over only shards of Redis Cluster.', 'Quorate 只对 Redis Cluster 的分片执行故障转移。'),
      ...(mode !== 'sentinel' &&
        managerOf(cluster.moment.observations) === null && {
          advice: text(
            'Make sure that the primary is stopped. Then run REPLICAOF NO ONE on the most advanced replica, and confirm that as the primary.',
            '请先确认主节点已停止，然后在进度最新的副本上运行 REPLICAOF NO ONE，并将其确认为主节点。',
          ),
        }),
    }
  },
  async inspect(context, cluster, request) {
    const group = select(cluster, request)
    return 'code' in group ? [] : readReplicas(context, group)
  },
  plan(cluster, request, replicas) {
    const group = select(cluster, request)
    if ('code' in group)
      return request.group === undefined &&
        request.to === undefined &&
        groupsOf(cluster).every(({ primaries }) => primaries.length > 0)
        ? noCandidate(
            text('The primary of every shard responds.', '每个分片的主节点均有响应。'),
            text('Plan a switchover, which loses nothing.', '请改用不丢失数据的切换。'),
          )
        : group
    const candidate = replicas.find(({ id }) => request.to === undefined || id === request.to)
    if (candidate === undefined) {
      const name = request.to && memberName(cluster, request.to)
      return noCandidate(
        name
          ? text(`${name} is not a replica that responds.`, `${name} 不是有响应的副本。`)
          : text(`No replica of ${group.id} responds.`, `${group.id} 没有副本响应。`),
        text(
          'Start the primary or a replica, or choose another with --to.',
          '请启动主节点或副本，或用 --to 选择其他副本。',
        ),
      )
    }
    const primary = { id: candidate.primaryId, name: memberName(cluster, candidate.primaryId) }
    const furthest = present(replicas[0], 'the candidate is among them')
    const behind = furthest.offset - candidate.offset
    const siblings = group.servers.filter(({ id }) => id !== candidate.id && id !== primary.id)
    const service = request.waive.includes(FENCED) ? undefined : cluster.services[primary.id]
    const check = (context: RedisContext): Promise<Explanation | null> =>
      whyNotFailed(context, primary, [candidate, ...siblings])
    return testingPermissions(['stop-primary'], {
      summary: text(
        `${candidate.name} replaces the failed primary ${primary.name}.`,
        `${candidate.name} 将取代故障的主节点 ${primary.name}。`,
      ),
      candidate: {
        memberId: candidate.id,
        why:
          request.to === undefined
            ? text('It has the highest offset of the replicas that respond.', '在有响应的副本中，它的偏移量最大。')
            : null,
      },
      tolerates: { during: 0, after: siblings.length === 0 ? 0 : null },
      loss:
        candidate.offset > 1
          ? text(
              `Every write that ${primary.name} acknowledged after offset ${candidate.offset}. How many there are is unknown.`,
              `${primary.name} 在偏移量 ${candidate.offset} 之后确认的所有写入，数量未知。`,
            )
          : text(
              `Possibly all data of the shard: ${candidate.name} has replicated nothing since it started.`,
              `可能是该分片的全部数据：${candidate.name} 启动以来没有复制过任何内容。`,
            ),
      undo: text(
        `None. When ${primary.name} returns, it becomes a replica and discards the lost writes, so copy its data files first.`,
        `无法撤销。${primary.name} 恢复后会成为副本并丢弃那些写入，因此请先备份其数据文件。`,
      ),
      warnings:
        behind > 0
          ? [
              text(
                `${furthest.name} has ${behind} bytes more, which will be lost too.`,
                `${furthest.name} 多出 ${behind} 字节，这些数据也会丢失。`,
              ),
            ]
          : [],
      conditions: [
        {
          code: 'primary-failed',
          text: text(`No replica hears ${primary.name}`, `没有副本能收到 ${primary.name} 的消息`),
          check,
        },
        fencedCondition(primary, service !== undefined),
        candidateReady(candidate),
        primariesVote(candidate, primary, group.others),
        permitted([[candidate, PROBES.clusterFailover]]),
        bystandersRespond([...siblings, ...group.others]),
      ],
      steps: [
        ...(service === undefined ? [] : [stop(primary, service)]),
        {
          id: 'promote',
          memberId: candidate.id,
          title: text(`Promote ${candidate.name}`, `提升 ${candidate.name}`),
          command: 'CLUSTER FAILOVER FORCE',
          isPointOfNoReturn: true,
          promotes: true,
          timeoutMs: 3 * MANUAL_FAILOVER_MS,
          send: (context) => failOver(context, candidate, 'force'),
          isDone: (context) => isPromoted(context, candidate),
        },
        settleShard(candidate, { replicas: siblings, others: group.others }, request),
      ],
      guard: async (context, { id }) => (id === 'settle' ? null : check(context)),
    })
  },
}
