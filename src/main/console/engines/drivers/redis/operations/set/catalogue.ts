/** The settings of Redis that `set` changes, and the values that each takes. Pure. */
import type { Assignment } from '#contract/plans'
import { t } from '#core/base'
import { named } from '#console/engines/readiness'
import { invalid, only, outOfRange, timeoutFrom, WEAKER } from '#console/operations/set/bounds'
import type { Catalogue } from '#console/operations/set/catalogue'
import type { Objection } from '#console/operations/set/hook'
import { SENTINEL_CATALOGUE } from './sentinel'

const [INT_MAX, LONG_MAX, MIB] = [2 ** 31 - 1, Number.MAX_SAFE_INTEGER, 2 ** 20]
const EVENTS = 'notify-keyspace-events'
const ALL_EVENTS = 'g$lshzxetd'

type Values = readonly string[] | { readonly least: number; readonly most: number; readonly isBytes?: true }

const between = (least: number, most: number): Values => ({ least, most })
const bytesFrom = (least: number): Values => ({ least, most: LONG_MAX, isBytes: true })

/** A plan cannot ask the server, which checks a value only by taking it, and clamps some. */
const VALUES = Object.entries<Values>({
  'maxmemory *-max-(listpack|ziplist)-value stream-node-max-bytes active-defrag-ignore-bytes': bytesFrom(0),
  'repl-backlog-size': bytesFrom(16_384),
  'proto-max-bulk-len client-query-buffer-limit': bytesFrom(MIB),
  'maxmemory-policy': [
    'noeviction',
    ...['allkeys', 'volatile'].flatMap((keys) => ['lru', 'lfu', 'random'].map((order) => `${keys}-${order}`)),
    'volatile-ttl',
  ],
  'maxmemory-samples': between(1, 64),
  'maxmemory-eviction-tenacity active-defrag-threshold-(lower|upper)': between(0, 100),
  'active-defrag-cycle-(min|max)': between(1, 99),
  'active-expire-effort': between(1, 10),
  hz: between(1, 500),
  'maxclients repl-timeout': between(1, INT_MAX),
  [`timeout tcp-keepalive repl-backlog-ttl repl-diskless-sync-delay lfu-log-factor lfu-decay-time slowlog-max-len
    latency-monitor-threshold busy-reply-threshold lua-time-limit min-replicas-to-write cluster-node-timeout
    auto-aof-rewrite-percentage *-max-(listpack|ziplist|intset)-entries stream-node-max-entries`]: between(0, INT_MAX),
  'auto-aof-rewrite-min-size': bytesFrom(0),
  'slowlog-log-slower-than': between(-1, LONG_MAX),
  'list-max-(listpack|ziplist)-size': between(-5, INT_MAX),
  loglevel: ['debug', 'verbose', 'notice', 'warning'],
  appendfsync: ['no', 'everysec', 'always'],
  [`appendonly replica-read-only replica-ignore-maxmemory activedefrag activerehashing dynamic-hz latency-tracking
    lazyfree-lazy-* replica-lazy-flush repl-diskless-sync`]: ['yes', 'no'],
}).map(([names, values]) => ({ names: named(names), values }))

/** The spelling of a valid value, whether it was typed, saved or reported. */
export function canonical({ name, value }: Assignment): string | Objection {
  if (name === EVENTS) {
    if (!/^[KEAg$lshzxetdmn]*$/.test(value)) return invalid(name, `[KEA${ALL_EVENTS}mn]*`)
    return [...new Set(value.replaceAll('A', ALL_EVENTS))].sort().join('')
  }
  const values = VALUES.find(({ names }) => names.test(name))?.values ?? []
  if (!('least' in values)) return values.includes(value.toLowerCase()) ? value.toLowerCase() : invalid(name, values)
  const [, digits, unit = '', isBinary] = (values.isBytes ? /^(\d+)([kmg])?(b)?$/i : /^(-?\d+)$/).exec(value) ?? []
  const amount = Number(digits) * (isBinary ? 1_024 : 1_000) ** (unit ? 'kmg'.indexOf(unit.toLowerCase()) + 1 : 0)
  const { least, most } = values
  return amount >= least && amount <= most ? String(amount) : outOfRange(name, String(least), String(most))
}

export const CATALOGUE: Catalogue = [
  ...SENTINEL_CATALOGUE,
  { names: named('requirepass (master|primary)auth tls-*-pass user rename-command'), refused: 'secret' },
  { names: named('tls-*'), refused: 'tls' },
  { names: named('bind* port unixsocket* replicaof *-announce-*'), refused: 'address' },
  { names: named('dir *file *filename appenddirname include'), refused: 'path' },
  { names: named('(master|primary)user protected-mode acl* enable-*'), refused: 'login' },
  { names: named('loadmodule'), refused: 'library' },
  { names: named('databases io-threads* tcp-backlog cluster-enabled daemonize supervised'), refused: 'restart' },
  {
    names: named('save stop-writes-on-bgsave-error no-appendfsync-on-rewrite min-replicas-max-lag aof-*'),
    refused: 'durability',
  },
  {
    names: named('replica-priority'),
    refused: { kind: 'unlisted', detail: t`It ranks the members, so it cannot have one value on all of them.` },
  },
  {
    names: named('appendonly'),
    refused: only(/^yes$/i, WEAKER),
    warningIfOn: t`Each server forks to write its first AOF. Its file is changed only once that AOF is complete.`,
  },
  { names: named('appendfsync'), refused: only(/^(?!no$)/i, WEAKER) },
  {
    names: named('replica-read-only replica-ignore-maxmemory'),
    refused: only(/^yes$/i, { kind: 'irreversible', detail: t`Replicas could come to differ from their primary.` }),
  },
  {
    names: named('timeout'),
    refused: timeoutFrom(30, { mayBeOff: true }),
    warningIfOn: t`Clients that are idle for longer than the timeout are disconnected, including those in pools.`,
  },
  { names: named('repl-timeout'), refused: timeoutFrom(30) },
  { names: named('cluster-node-timeout'), refused: timeoutFrom(5_000) },
  { names: named('busy-reply-threshold lua-time-limit'), refused: timeoutFrom(1_000) },
  {
    names: named('maxmemory maxmemory-policy'),
    warningIfOn: t`Once a server reaches maxmemory, its policy evicts keys or rejects writes. Evicted keys do not come back.`,
  },
  {
    names: named('min-replicas-to-write'),
    warningIfOn: t`A primary with fewer replicas rejects writes, also during a restart of a replica or after a failover.`,
  },
  { names: named(EVENTS), warning: t`Subscribers get only the classes of events that the new value lists.` },
  ...VALUES.map(({ names }) => ({ names })),
]
