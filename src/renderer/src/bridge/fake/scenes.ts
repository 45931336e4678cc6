/**
 * What stands in the fake console at the start: `?fake` or `?fake=fleet`, `?fake=one`, `?fake=empty`, `?fake=thirty`,
 * and so on.
 */
import type { Outage } from './cluster'

export type SceneName =
  | 'fleet'
  | 'one'
  | 'empty'
  | 'thirty'
  | 'hundred'
  | 'hundreds'
  | 'thousand'
  | 'chronicle'
  | 'queues'

export interface PlannedCluster {
  readonly id: string
  readonly name: string
  /** With its version; a cluster of our own nodes if absent. */
  readonly engine?: string
  readonly nodes: number
  readonly operationsPerSecond: number
  readonly critical?: boolean
  readonly slow?: string
  /** How many queues it has. Left out: it is one group. */
  readonly queues?: number
  /** How many events it has from before its story. */
  readonly oldEvents?: number
  /** Who went and came back, in minutes before now; without `to`: is still away. */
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

/** The first two need you, the next three are to be watched, and some others had trouble earlier. */
const many = (count: number): PlannedCluster[] =>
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
  Record<SceneName, { readonly clusters: readonly PlannedCluster[]; readonly pastMinutes: number }>
> = {
  empty: { clusters: [], pastMinutes: 0 },
  thirty: { clusters: many(30), pastMinutes: 400 },
  hundreds: { clusters: many(300), pastMinutes: 400 },
  hundred: {
    clusters: many(100).map((each) => ({ ...each, nodes: 5, operationsPerSecond: each.operationsPerSecond / 4 })),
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
