/** Initial states of the fake console. `?fake=NAME` selects one, and the default is `fleet`. */
import type { Outage } from './cluster'

export type SceneName = 'fleet' | 'one' | 'empty' | 'hundred' | 'thousand' | 'chronicle' | 'queues'

export interface FakeClusterSpec {
  readonly id: string
  readonly name: string
  /** Engine name and version; absent for a managed cluster. */
  readonly engine?: string
  readonly nodes: number
  readonly operationsPerSecond: number
  readonly critical?: boolean
  readonly slow?: string
  /** Number of queues; absent for a cluster with one group. */
  readonly queues?: number
  /** Number of events that predate the scene. */
  readonly oldEvents?: number
  /** Outages, in minutes before now. Without `to`, the member is still down. */
  readonly story?: readonly {
    readonly nodeId: string
    readonly kind: Outage['kind']
    readonly from: number
    readonly to?: number
  }[]
}

const SERVICES = [
  'ledger',
  'orders',
  'payments',
  'search',
  'config',
  'accounts',
  'catalog',
  'identity',
  'sessions',
  'locks',
]

/**
 * Generates clusters: the first two need attention, the next three are degraded, and some others had an earlier outage.
 */
const manyClusters = (count: number): FakeClusterSpec[] =>
  Array.from({ length: count }, (_, i) => ({
    id: `c${i}`,
    name: `${SERVICES[i % SERVICES.length]}-${Math.floor(i / SERVICES.length) + 1}`,
    engine: 'etcd 3.5.21',
    nodes: i < 2 || i > 9 ? 3 : 5,
    operationsPerSecond: 20 + ((i * 137) % 150),
    story:
      i < 5
        ? (i === 0 ? ['n1', 'n3'] : ['n1']).map((nodeId) => ({ nodeId, kind: 'killed', from: 2 + 11 * i }))
        : i % 7 === 0
          ? [{ nodeId: 'n1', kind: 'paused', from: 90 + i, to: 86 + i }]
          : [],
  }))

export const SCENES: Readonly<
  Record<SceneName, { readonly clusters: readonly FakeClusterSpec[]; readonly pastMinutes: number }>
> = {
  empty: { clusters: [], pastMinutes: 0 },
  hundred: {
    clusters: manyClusters(100).map((each) => ({
      ...each,
      nodes: 5,
      operationsPerSecond: each.operationsPerSecond / 4,
    })),
    pastMinutes: 1_500,
  },
  thousand: {
    clusters: [
      {
        id: 'large',
        name: 'Large cluster',
        nodes: 1_000,
        operationsPerSecond: 900,
        story: [{ nodeId: 'n417', kind: 'paused', from: 3 }],
      },
    ],
    pastMinutes: 20,
  },
  chronicle: {
    clusters: [
      {
        id: 'local',
        name: 'Local cluster',
        nodes: 3,
        operationsPerSecond: 120,
        oldEvents: 100_000,
        story: [{ nodeId: 'n1', kind: 'killed', from: 8, to: 7 }],
      },
    ],
    pastMinutes: 20,
  },
  queues: {
    clusters: [
      {
        id: 'events',
        name: 'events',
        engine: 'Broker 3.10',
        nodes: 3,
        queues: 4_180,
        operationsPerSecond: 120,
        story: [{ nodeId: 'n2', kind: 'killed', from: 4, to: 2 }],
      },
    ],
    pastMinutes: 20,
  },
  one: { clusters: [{ id: 'local', name: 'Local cluster', nodes: 3, operationsPerSecond: 120 }], pastMinutes: 4 },
  fleet: {
    pastMinutes: 20,
    clusters: [
      {
        id: 'orders',
        name: 'orders-etcd',
        engine: 'etcd 3.5.21',
        nodes: 5,
        critical: true,
        operationsPerSecond: 340,
        story: [
          { nodeId: 'n1', kind: 'killed', from: 15, to: 14 },
          { nodeId: 'n3', kind: 'killed', from: 6, to: 5 },
        ],
      },
      {
        id: 'sessions',
        name: 'sessions',
        engine: 'etcd 3.5.21',
        nodes: 3,
        operationsPerSecond: 90,
        story: [{ nodeId: 'n3', kind: 'killed', from: 0.8 }],
      },
      {
        id: 'billing',
        name: 'billing-ledger',
        engine: 'etcd 3.5.21',
        nodes: 3,
        operationsPerSecond: 60,
        story: [
          { nodeId: 'n2', kind: 'killed', from: 4 },
          { nodeId: 'n1', kind: 'killed', from: 2 },
        ],
      },
      {
        id: 'local',
        name: 'Local cluster',
        nodes: 3,
        operationsPerSecond: 180,
        slow: 'n2',
        story: [
          { nodeId: 'n1', kind: 'paused', from: 11, to: 10.5 },
          { nodeId: 'n3', kind: 'killed', from: 8, to: 7.5 },
        ],
      },
    ],
  },
}
export const sceneOf = (name: string | null): SceneName =>
  name !== null && Object.hasOwn(SCENES, name) ? (name as SceneName) : 'fleet'
