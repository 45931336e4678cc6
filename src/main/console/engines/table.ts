/** The engines that Quorate attaches to. */
import type { EngineDescription, Target } from '../../../contract/engines'
import type { Engine } from './engine'
import { ETCD } from './etcd/description'
import { MARIADB } from './mariadb/description'
import { NATS } from './nats/description'
import { PATRONI } from './patroni/description'
import { POSTGRES } from './postgres/description'
import { RABBITMQ } from './rabbitmq/description'
import { REDIS } from './redis/description'
import { ZOOKEEPER } from './zookeeper/description'

export const ENGINES: readonly [Engine, ...Engine[]] = [
  { ...ETCD, driver: () => import('./etcd') },
  { ...POSTGRES, driver: () => import('./postgres') },
  { ...REDIS, driver: () => import('./redis') },
  { ...RABBITMQ, driver: () => import('./rabbitmq') },
  { ...PATRONI, driver: () => import('./patroni') },
  { ...ZOOKEEPER, driver: () => import('./zookeeper') },
  { ...MARIADB, driver: () => import('./mariadb') },
  { ...NATS, driver: () => import('./nats') },
]

const DESCRIPTION_FIELDS = [
  'id',
  'name',
  'tls',
  'defaultPort',
  'fields',
  'options',
  'defaultUser',
  'takesDbAuth',
  'secondPassword',
  'forgetsMembers',
  'rules',
  'sharedRules',
  'metrics',
  'canaryTarget',
] as const satisfies readonly (keyof EngineDescription)[]

/** The data-only description of each engine, for the renderer. */
export const KNOWN_ENGINES: readonly EngineDescription[] = ENGINES.map(
  (engine) =>
    Object.fromEntries(
      DESCRIPTION_FIELDS.flatMap((key) => (key in engine ? [[key, engine[key]]] : [])),
    ) as unknown as EngineDescription,
)

/** Returns null for an unknown engine, as when a newer version of Quorate attached the cluster. */
export const engineOf = ({ engine }: Pick<Target, 'engine'>): Engine | null =>
  engine === undefined ? ENGINES[0] : (ENGINES.find(({ id }) => id === engine) ?? null)
