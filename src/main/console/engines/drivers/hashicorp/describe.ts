/** What the descriptions of Consul, Nomad and Vault have in common. */
import { TOKEN_USER, type EngineMetric, type EngineRule } from '#contract/engines'
import type { EngineSpec } from '../../engine'
import { defineBrokerMetrics } from '../../polling/broker-metrics'

export type Product = Pick<EngineSpec, 'id' | 'name' | 'defaultPort' | 'tokenVariable'>

export const describeServers = (product: Product) =>
  ({
    ...product,
    tls: { scheme: `${product.id}s` },
    fields: ['ca', 'certificate', 'key', 'serverName', 'password'],
    synonyms: { token: 'password' },
    defaultUser: TOKEN_USER,
    hasLonePassword: true,
    forgetsMembers: true,
    sharedRules: [
      'quorum-lost',
      'no-leader',
      'members-disagree',
      'quorum-at-risk',
      'low-availability',
      'replication-lag',
      'leader-changes',
      'clock-offset',
    ],
  }) satisfies Partial<EngineSpec>

export const autopilotRules = (id: string, name: string): EngineRule[] => [
  {
    code: `${id}.unhealthy`,
    severity: 'warning',
    limit: null,
    // After an election, autopilot calls healthy servers unhealthy for some seconds.
    pendingForMs: 60_000,
    isEffect: true,
    source: `${name}, autopilot`,
    translations: {
      en: {
        title: 'Unhealthy for autopilot',
        message: 'Autopilot reports {name} as unhealthy.',
        cause: 'It has lost contact with the leader, is in another term, or is too many entries behind.',
        advice: 'Check its link to the leader, its disk and its log.',
      },
      'zh-CN': {
        title: 'Autopilot 判定为不健康',
        message: 'Autopilot 报告 {name} 不健康。',
        cause: '它与领导者失去联系、处于另一个任期，或落后的条目过多。',
        advice: '检查它与领导者之间的链路、磁盘和日志。',
      },
    },
  },
  {
    code: `${id}.recovery`,
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    explains: ['quorum-lost'],
    isAdvice: true,
    source: `${name}, outage recovery`,
    translations: {
      en: {
        title: 'Recovery from a lost quorum',
        message: 'The quorum is lost.',
        cause: 'Too few voters run.',
        advice: `Bring the missing servers back with their data. Only if they are gone for good, and not merely cut off: stop the others, back up their data, and recover with raft/peers.json as the documentation of ${name} describes. That can lose writes.`,
      },
      'zh-CN': {
        title: '从法定人数丢失中恢复',
        message: '法定人数已丢失。',
        cause: '运行中的投票成员过少。',
        advice: `请让缺失的服务器带着原有数据恢复运行。仅当它们已永久丢失而非只是网络中断时：停止其余服务器，备份其数据，再按 ${name} 文档用 raft/peers.json 恢复。这可能丢失写入。`,
      },
    },
  },
  {
    code: `${id}.dropped`,
    severity: 'info',
    limit: null,
    pendingForMs: 0,
    isLayout: true,
    source: 'Quorate',
    translations: {
      en: {
        title: 'Server removed from Raft',
        message: '{subject} is no longer in the Raft configuration, and does not count toward the quorum.',
        cause: 'It left, or autopilot or an operator removed it.',
        advice: 'Let it join again. If it is gone for good: quorate cluster forget CLUSTER MEMBER.',
      },
      'zh-CN': {
        title: '服务器已从 Raft 中移除',
        message: '{subject} 已不在 Raft 配置中，不计入法定人数。',
        cause: '它已主动离开，或被 autopilot 或运维人员移除。',
        advice: '让它重新加入。如果它已永久下线，请运行 quorate cluster forget CLUSTER MEMBER。',
      },
    },
  },
]

export const logMetrics = (id: string): EngineMetric[] =>
  defineBrokerMetrics([
    [
      `${id}.commits`,
      'rate',
      'highest',
      ['Commits', 'Raft entries committed per second, from the commit index.'],
      ['提交速率', '每秒提交的 Raft 条目数，来自提交索引。'],
    ],
    [
      `${id}.apply-backlog`,
      'count',
      'highest',
      ['Entries to apply', 'The commit index minus the applied index.'],
      ['待应用条目', '提交索引与已应用索引之差。'],
    ],
  ])

/** For Consul and Nomad. */
export const agentRules = (id: string, name: string): EngineRule[] => [
  ...autopilotRules(id, name),
  {
    code: `${id}.last-contact`,
    severity: 'warning',
    limit: { value: 200, unit: 'ms' },
    pendingForMs: 120_000,
    isEffect: true,
    source: `${name}, autopilot's default LastContactThreshold`,
    translations: {
      en: {
        title: 'Late contact with the leader',
        message: '{name} last heard from the leader {valueMs} ago; the limit is {limitMs}.',
        cause: 'The leader is overloaded, or the link between them is slow.',
        advice: 'Check the load of the leader, and the latency between the servers.',
      },
      'zh-CN': {
        title: '与领导者的联系延迟',
        message: '{name} 上次收到领导者的消息是在 {valueMs} 前；上限为 {limitMs}。',
        cause: '领导者过载，或两者之间的链路较慢。',
        advice: '检查领导者的负载和服务器之间的延迟。',
      },
    },
  },
]

/** For Consul and Nomad. */
export const agentMetrics = (id: string): NonNullable<EngineSpec['metrics']> => [
  ...logMetrics(id),
  ...defineBrokerMetrics([
    [
      `${id}.last-contact`,
      'ms',
      'highest',
      ['Last contact', 'The time since a follower heard from the leader: last_contact of its Raft statistics.'],
      ['上次联系', '跟随者距上次收到领导者消息的时间：Raft 统计中的 last_contact。'],
      `${id}.last-contact`,
    ],
    [
      `${id}.since-snapshot`,
      'count',
      'highest',
      ['Entries since the snapshot', 'last_log_index minus last_snapshot_index of the Raft statistics.'],
      ['快照后的条目数', 'Raft 统计中 last_log_index 与 last_snapshot_index 之差。'],
    ],
    [
      `${id}.goroutines`,
      'count',
      'highest',
      ['Goroutines', 'goroutines of the runtime statistics. They grow with connections and blocking queries.'],
      ['Goroutine 数', '运行时统计中的 goroutines，随连接数和阻塞查询增长。'],
    ],
  ]),
  'clock-offset-ms',
]
