/** What the descriptions of Consul, Nomad and Vault have in common. */
import { TOKEN_USER, type EngineMetric, type EngineRule } from '#contract/engines'
import { bySurface, t } from '#core/base'
import { STEPS } from '#core/observe/steps'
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
    isVague: true,
    source: `${name}, autopilot`,
    shows: ['replication'],
    title: t`Unhealthy in autopilot`,
    message: t`Autopilot reports {name} as unhealthy.`,
    advice: t`Check the server’s link to the leader, its disk and its log.`,
  },
  {
    code: `${id}.recovery`,
    kind: 'advice',
    explains: ['quorum-lost'],
    step: STEPS.restoreMembers,
    title: t`Recovery from a lost quorum`,
    message: t`The quorum is lost.`,
    cause: t`Too few voters are running.`,
    advice: t`Bring the missing servers back with their data. As a last resort, and only if they are gone for good and not merely cut off, stop the other servers, back up their data, and recover with raft/peers.json as described in the ${name} documentation. This recovery can lose writes.`,
  },
  {
    code: `${id}.dropped`,
    kind: 'layout',
    namesConsumer: true,
    title: t`Server removed from Raft`,
    message: t`{subject} is no longer in the Raft configuration, and does not count toward the quorum.`,
    cause: t`The server left the cluster, or was removed by autopilot or an operator.`,
    advice: bySurface(
      t`Rejoin the server to the cluster. If it is gone for good, run quorate cluster forget CLUSTER MEMBER.`,
      t`Rejoin the server to the cluster. If it is gone for good, open its member panel and have Quorate forget it.`,
    ),
  },
]

export const logMetrics = (id: string): EngineMetric[] =>
  defineBrokerMetrics([
    [`${id}.commits`, 'rate', 'highest', t`Commits`, t`Raft entries committed per second, from the commit index.`],
    [`${id}.apply-backlog`, 'count', 'highest', t`Entries to apply`, t`The commit index minus the applied index.`],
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
    shows: ['network'],
    title: t`Leader contact overdue`,
    message: t`{name} last heard from the leader {valueMs} ago; the limit is {limitMs}.`,
    advice: t`Check the load on the leader, and the latency between the servers.`,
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
      t`Last contact`,
      t`Time since a follower last heard from the leader (last_contact in its Raft statistics).`,
      `${id}.last-contact`,
    ],
    [
      `${id}.since-snapshot`,
      'count',
      'highest',
      t`Entries since the snapshot`,
      t`last_log_index minus last_snapshot_index, from the Raft statistics.`,
    ],
    [
      `${id}.goroutines`,
      'count',
      'highest',
      t`Goroutines`,
      t`The goroutine count from the runtime statistics. It grows with connections and blocking queries.`,
    ],
  ]),
  'clock-offset-ms',
]
