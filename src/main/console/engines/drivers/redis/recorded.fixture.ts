/** Replies of Redis 7.0.15, trimmed to the fields that are read, and a console that receives them. */
import { present } from '#core/base'
import { derive, DEFAULT_THRESHOLDS, renderMessage } from '#core/observe'
import { messagesOfRules } from '#contract/engines'
import type { MemberResponse } from '../../engine'
import { ObservedCluster } from '../../polling/observed-cluster'
import { NOT_REPORTED } from '../../polling/observation-builders'
import { createSessionDriver } from '../../polling/session'
import { connectionRefusedError, timeoutError, DriverError } from '../../connection/errors'
import { createActivityTracker } from './activity'
import { REDIS } from './description'
import { parseFields, parsePairs, type Fields } from './fields'
import type { PollContext } from './info'
import { buildSentinelResponse, buildServerResponse, parseHello, type Hello, type SentinelReplies } from './sentinel'

export const NOW_MS = 1_798_224_757_906
export const at = (port: number): string => `127.0.0.1:${port}`
export const withFields = (fields: Fields, changes: Readonly<Record<string, string>>): Fields =>
  new Map([...fields, ...Object.entries(changes)])

const SERVER = 'redis_version:7.0.15 server_time_usec:1798224757906210 connected_clients:7 maxclients:10000'
const DATA = `${SERVER} redis_mode:standalone used_memory:1514448 used_memory_rss:12763136 total_system_memory:25273532416 maxmemory:0 maxmemory_policy:noeviction loading:0
  rdb_changes_since_last_save:5 rdb_last_bgsave_status:ok master_replid:031adffe5bb6a99e0a4f5699e18aa06fe3837d72 master_repl_offset:101630 repl_backlog_active:1 repl_backlog_size:1048576 repl_backlog_first_byte_offset:1`

/** The replica at 27003 was stopped 3 s before. */
export const PRIMARY = parseFields(
  `${DATA} run_id:71aab469e1b07f58ba997c8eda4889066899fd9b role:master
  slave0:ip=127.0.0.1,port=27002,state=online,offset=101630,lag=0 slave1:ip=127.0.0.1,port=27003,state=online,offset=803,lag=3`,
  /\s+/,
)
export const REPLICA = parseFields(
  `${DATA} run_id:f52b57651d245fef1ca14b5fd992903703e080d2 role:slave master_host:127.0.0.1 master_port:27001 master_link_status:up
  slave_read_repl_offset:101630 slave_repl_offset:101630`,
  /\s+/,
)
export const SENTINEL = parseFields(
  `${SERVER} redis_mode:sentinel run_id:efb6a420456014c5936b06ec8a955c7a044dbc52 sentinel_tilt:0`,
  /\s+/,
)

const record = (text: string): Fields => parsePairs(text.split(' '))
export const WATCHED = record(
  'name shop ip 127.0.0.1 port 27001 runid 71aab469e1b07f58ba997c8eda4889066899fd9b flags master role-reported master config-epoch 0 quorum 2',
)
export const REPLICAS = [
  'name 127.0.0.1:27002 ip 127.0.0.1 port 27002 runid f52b57651d245fef1ca14b5fd992903703e080d2 flags slave role-reported slave slave-repl-offset 0',
  'name 127.0.0.1:27003 ip 127.0.0.1 port 27003 runid 98a3e9e2d74693dc53fe98706a03e70c71fe1ba4 flags slave role-reported slave slave-repl-offset 0',
].map(record)
export const SENTINELS = [
  'ip 127.0.0.1 port 27011 runid 10f47acc8515f29514e2c3ab9b984dd4d2bb8da9 flags sentinel',
  'ip 127.0.0.1 port 27012 runid 8da373738d23b106678b5f80cb232f1cb03cdb62 flags sentinel',
  'ip 127.0.0.1 port 27013 runid 3fbb35bb55a7649dab8c67fc6731b0c274506d79 flags sentinel',
].map(record)
export const HELLO = '127.0.0.1,27012,8da373738d23b106678b5f80cb232f1cb03cdb62,0,shop,127.0.0.1,27001,0'
export const NO_QUORUM =
  'NOQUORUM 1 usable Sentinels. Not enough available Sentinels to reach the specified quorum for this master'

/** What Valkey 9.1.0 adds or changes. */
export const VALKEY = {
  redis_version: '7.2.4',
  server_name: 'valkey',
  valkey_version: '9.1.0',
  paused_reason: 'none',
  paused_actions: 'none',
}

export const STATE = parseFields(
  'cluster_state:ok cluster_slots_assigned:16384 cluster_slots_ok:16384 cluster_slots_pfail:0 cluster_slots_fail:0 cluster_known_nodes:6 cluster_size:3',
  ' ',
)
/** Without the flag `myself`. */
export const NODES = `4f95e9bb1bc047726b21320962ec3936d561b700 127.0.0.1:27026@27126 slave 097a92fb5be69eb83774dd7de6f1d0dbeae6a8f1 0 1798224758071 1 connected
5008a44829bc1bb9f55b0b096ba1aba442d447db 127.0.0.1:27023@27123 master - 0 1798224757561 3 connected 10923-16383
3d92444d7bb4c07e83fd982fb09d3dc10ad7699c 127.0.0.1:27025@27125 slave 5008a44829bc1bb9f55b0b096ba1aba442d447db 0 1798224758071 3 connected
097a92fb5be69eb83774dd7de6f1d0dbeae6a8f1 127.0.0.1:27021@27121 master - 0 1798224757561 1 connected 0-5460
87bbb7edfeb600381eb03e2495a2b2cde06d42f8 127.0.0.1:27024@27124 slave 32a1fe84f7112ee394d2985cd4e34ef0357e04ef 0 1798224758071 2 connected
32a1fe84f7112ee394d2985cd4e34ef0357e04ef 127.0.0.1:27022@27122 master - 0 1798224757000 2 connected 5461-10922
`
/** After the primary at 27021 was killed. */
export const NODES_AFTER_FAILOVER = NODES.replace(
  /27126 slave .*/,
  '27126 master - 0 1798224764642 7 connected 0-5460',
).replace(/27121 master .*/, '27121 master,fail - 1798224759080 1798224757561 1 disconnected')

/** Returns a member's report. `context` builds the poll context from its INFO. */
export type MockMember = (context: (info: Fields, overrides?: Partial<PollContext>) => PollContext) => MemberResponse

export const hangs: MockMember = (context) => {
  throw new DriverError(timeoutError(context(PRIMARY).endpoint, 'status', 1_500))
}
export const OTHER_REPLICA = withFields(REPLICA, { run_id: '98a3e9e2d74693dc53fe98706a03e70c71fe1ba4' })
export const HELLOS = [present(parseHello(HELLO), 'it was recorded')]
export const server =
  (info: Fields, hellos: readonly Hello[] = [], overrides = {}): MockMember =>
  (context) =>
    buildServerResponse(context(info, overrides), {
      master: undefined,
      hasSentinels: hellos.length > 0,
      hellos,
      unreported: hellos,
    })
export const sentinel =
  (index: number, overrides: Partial<SentinelReplies> = {}): MockMember =>
  (context) =>
    buildSentinelResponse(context(SENTINEL), {
      master: undefined,
      run: SENTINELS[index]?.get('runid') ?? '',
      primary: WATCHED,
      replicas: REPLICAS,
      sentinels: SENTINELS.toSpliced(index, 1),
      noQuorum: null,
      ...overrides,
    })
export const replication = (hellos: readonly Hello[] = []) =>
  new Map([PRIMARY, REPLICA, OTHER_REPLICA].map((info, index) => [at(27_001 + index), server(info, hellos)]))
export const withSentinels = (overrides: Partial<SentinelReplies> = {}) =>
  new Map([
    ...replication(HELLOS),
    ...SENTINELS.map((_, index) => [at(27_011 + index), sentinel(index, overrides)] as const),
  ])

/**
 * Members that are not in `mocks` refuse connections. Each call of the result observes the cluster as `mocks` defines
 * it then.
 */
export function attached(endpoint: string, mocks: ReadonlyMap<string, MockMember>) {
  let elapsedMs = 0
  const driver = createSessionDriver(REDIS, ({ endpoint: context }) => {
    const activityOf = createActivityTracker()
    return {
      read: async (known) => {
        const play = mocks.get(context)
        if (play === undefined) throw new DriverError(connectionRefusedError(context))
        return play((value, overrides) => ({
          info: { value, requestedAtMs: NOW_MS, rttMs: 1 },
          activity: activityOf(value, elapsedMs),
          endpoint: context,
          known,
          certificateEndsAtMs: Infinity,
          replicasToWrite: NOT_REPORTED,
          isPingRefused: NOT_REPORTED,
          ...overrides,
        }))
      },
    }
  })
  const cluster = new ObservedCluster({
    clusterId: 'c',
    engine: { ...REDIS, driver: async () => driver },
    target: { endpoints: [endpoint], tls: null, auth: null },
    tls: null,
    tunnels: null,
    withheld: null,
    nowMs: () => NOW_MS + elapsedMs,
    timeoutMs: 60_000,
  })
  return async (afterMs = 2_000) => {
    elapsedMs += afterMs
    await cluster.discover()
    const moment = cluster.moment()
    const derivation = derive(moment, NOW_MS + elapsedMs, {
      ...DEFAULT_THRESHOLDS,
      engineRules: Object.fromEntries(REDIS.rules.map((rule) => [rule.code, rule])),
    })
    const said = (port: number) => moment.observations.find(({ name }) => name === at(port))
    const words = (sentence: typeof derivation.sentence): string =>
      renderMessage(sentence, messagesOfRules(REDIS.rules, 'en'))
    return {
      moment,
      derivation,
      said,
      group: (port: number) => said(port)?.groups[0],
      label: cluster.engine,
      names: moment.expected.map(({ name }) => name),
      text: words(derivation.sentence),
      codes: derivation.issues.map(({ code }) => code),
      issues: derivation.issues.map(({ sentence }) => words(sentence)),
    }
  }
}
