/** The readiness checks of Redis, Sentinel and Redis Cluster. */
import { t } from '#core/base'
import { knownOr, type GroupObservation } from '#core/observation'
import {
  listOf,
  between,
  HARMS,
  isSet,
  linesOf,
  named,
  NEEDS,
  type Check,
  type Fix,
  type Member,
  type ReadinessRules,
} from '#console/engines/readiness'
import { assign, COPYABLE, isDeliberate, quoted, RAISABLE, save } from './assign'
import { ACCEPTED, needsLogin, SENT } from './passwords'
import { hasPartedFormat, isOlder, RELEASE } from './releases'

const [EVICTION, REPLICATION, SENTINEL] = [
  '/docs/latest/develop/reference/eviction/',
  '../replication/',
  '../sentinel/',
]
const SLOW_DETECTION_MS = 60_000
const SET_MASTERAUTH = t`Use CONFIG SET to set masterauth to the password that the other members require, and save the configuration.`

const limitOf = (member: Member): number => member.number('maxmemory') || Infinity
const isSmaller = (it: Member): boolean => it.leader?.get('maxmemory') !== undefined && limitOf(it) < limitOf(it.leader)
const sentinelsOf = ({ cluster }: Member): Member[] => cluster.filter((each) => each.get('sentinel.quorum'))
const majorityOf = ({ group }: Member): number => Math.floor(group.length / 2) + 1

/** The value that the other sentinels share, if it is sound, so that all end up with one. */
function soundValue({ group }: Member, name: string, isSound: (value: number) => boolean, fallback: number): string {
  const [shared = fallback, another] = new Set(group.map((each) => each.number(name)).filter(isSound))
  return String(another === undefined ? shared : fallback)
}

function correctQuorum(it: Member): Fix {
  const isSound = (quorum: number): boolean => quorum > 1 && quorum < it.group.length
  return assign('sentinel.quorum', soundValue(it, 'sentinel.quorum', isSound, majorityOf(it)), it)
}

function shortenDetection(it: Member): Fix {
  const name = 'sentinel.down-after-milliseconds'
  return assign(
    name,
    soundValue(it, name, (ms) => ms <= SLOW_DETECTION_MS, 30_000),
    it,
  )
}

const raiseMaxmemory = (it: Member): Fix =>
  Math.max(it.leader?.number('maxmemory') ?? 0, it.number('used')) >= it.number('host memory')
    ? t`The replica’s host has less memory than that. Add memory, or exclude this replica from failovers.`
    : assign('maxmemory', it.leader?.get('maxmemory') ?? '', it)

const enableAof = (it: Member): Fix =>
  linesOf(
    assign('appendonly', 'yes', it),
    t`Do not restart the server until INFO persistence shows that the rewrite has finished, with aof_last_bgrewrite_status:ok.`,
  )

/** A failover needs the quorum and a majority. SENTINEL CKQUORUM has judged by the running quorum. */
function withQuorum({ ineligible = [], ...group }: GroupObservation, sentinel: Member): GroupObservation {
  const needed = Math.max(sentinel.number('sentinel.quorum'), Math.floor(sentinel.number('known sentinels') / 2) + 1)
  const isEasier = needed < (group.needed ?? 0)
  return {
    ...group,
    ...(needed > 0 && { needed }),
    ineligible: ineligible.filter(({ setting }) => !isEasier || setting !== 'NOQUORUM'),
  }
}

/** A primary counts the replicas that are online, and have acknowledged within min-replicas-max-lag. */
function withMinReplicas(group: GroupObservation, primary: Member): GroupObservation {
  const [count, lagMax] = [primary.number('min-replicas-to-write'), primary.number('min-replicas-max-lag')]
  if (!primary.isLeader || Number.isNaN(count)) return group
  const { waitsFor: _waitsFor, ...unlimited } = group
  if (count === 0 || lagMax === 0) return unlimited
  const good = group.peers.filter(
    ({ flow, lag }) => flow === 'online' && !(knownOr(lag.silentForMs, 0) > 1_000 * lagMax),
  )
  return { ...group, waitsFor: { count, among: good.map(({ id }) => id), refusesBy: 'min-replicas-to-write' } }
}

const CHECKS: readonly Check[] = [
  {
    code: 'maxmemory-evicts',
    severity: 'critical',
    area: 'capacity',
    of: ['maxmemory', 'maxmemory-policy'],
    when: (it) => isSmaller(it) && it.get('evicts') === 'true',
    title: t`The data exceeds maxmemory on {members}`,
    harm: t`If this member is promoted, it will evict keys, and the other replicas will delete them too`,
    needs: NEEDS.memory,
    fix: raiseMaxmemory,
    source: EVICTION,
    onPromotion: 'destroys',
  },
  {
    code: 'maxmemory-rejects',
    severity: 'critical',
    area: 'capacity',
    of: ['maxmemory', 'maxmemory-policy'],
    when: (it) => isSmaller(it) && it.get('evicts') === 'false' && it.number('used') > 1.02 * limitOf(it),
    title: t`The data exceeds maxmemory on {members}`,
    harm: HARMS.readOnly,
    needs: NEEDS.memory,
    fix: raiseMaxmemory,
    source: EVICTION,
    onPromotion: 'fails',
  },
  {
    code: 'replica-evicts',
    area: 'durability',
    of: ['replica-ignore-maxmemory'],
    when: 'no',
    harm: t`Whenever this member is a replica, it will evict keys that the primary still has`,
    fix: 'yes',
    source: REPLICATION,
    onPromotion: 'differs',
  },
  {
    code: 'no-persistence',
    area: 'restart',
    of: ['appendonly', 'save'],
    when: (it, value) => value === 'no' && it.get('save') === '' && !it.isExcluded,
    title: t`Persistence is off on {members}: neither appendonly nor save is enabled`,
    harm: t`If this member restarts as the primary, it will come back without its data and empty its replicas`,
    needs: NEEDS.disk,
    fix: enableAof,
    source: REPLICATION,
    onPromotion: 'differs',
    losesData: true,
  },
  {
    code: 'snapshots-only',
    severity: 'info',
    area: 'durability',
    of: ['appendonly', 'save'],
    when: (it, value) => value === 'no' && Boolean(it.get('save')),
    harm: t`A crash would lose all writes since the last snapshot`,
    needs: NEEDS.disk,
    fix: enableAof,
    source: '../persistence/',
  },
  {
    code: 'no-fsync',
    area: 'durability',
    of: ['appendfsync'],
    when: (it, value) => value === 'no' && it.get('appendonly') === 'yes',
    harm: HARMS.crash,
    fix: 'everysec',
    source: '../persistence/',
    onPromotion: 'differs',
  },
  {
    code: 'other-format',
    severity: 'critical',
    area: 'versions',
    of: [RELEASE],
    when: hasPartedFormat,
    title: t`{value} on {members} has another data format than the primary`,
    harm: t`Since Redis 7.4, Redis and its forks cannot load each other’s copies`,
    fix: t`Run the same product on all members.`,
    source: REPLICATION,
    losesData: true,
  },
  {
    code: 'older-release',
    area: 'versions',
    of: [RELEASE],
    when: isOlder,
    title: t`{value} on {members} is older than the primary`,
    harm: t`This member may be unable to load a full copy`,
    fix: t`Upgrade this member.`,
    source: REPLICATION,
    losesData: true,
  },
  {
    code: 'too-few-databases',
    area: 'durability',
    of: ['databases'],
    when: (it, value) => Number(value) < (it.leader?.number('databases') ?? 0),
    harm: t`This member cannot hold the keys of the primary’s other databases`,
    fix: t`Raise databases to the primary’s value in the configuration file, and restart the member.`,
    source: '',
    onPromotion: 'differs',
  },
  {
    code: 'open-access',
    severity: 'critical',
    area: 'logins',
    of: ['user.default'],
    when: ({ sheet, leader }) => leader !== undefined && needsLogin(leader.sheet) && !needsLogin(sheet),
    title: t`Clients get in without a password on {members}, unlike on the primary`,
    harm: t`Anyone who reaches this member can read the data`,
    fix: t`Give the member the primary’s requirepass and ACL users.`,
    source: '../security/acl/',
  },
  {
    code: 'no-masterauth',
    area: 'logins',
    of: ['masterauth'],
    when: (it, value) => value === '' && it.group.some((each) => each !== it && needsLogin(each.sheet)),
    harm: t`This member cannot follow a new primary that requires a password`,
    fix: SET_MASTERAUTH,
    source: REPLICATION,
    onPromotion: 'any',
  },
  {
    code: 'wrong-masterauth',
    area: 'logins',
    of: ['masterauth', 'requirepass'],
    when: (it, value) => {
      const accepted = it.group.flatMap((each) => listOf(each.get(ACCEPTED)))
      return value !== '' && !it.get('masteruser') && accepted.length > 0 && !accepted.includes(it.get(SENT) ?? '')
    },
    title: t`masterauth on {members} does not match any requirepass`,
    harm: t`The member’s next connection to a primary will be refused`,
    fix: SET_MASTERAUTH,
    source: REPLICATION,
    onPromotion: 'any',
  },
  {
    code: 'writable-replica',
    area: 'durability',
    of: ['replica-read-only'],
    when: 'no',
    harm: t`Whenever this member is a replica, it will accept writes that reach no other member`,
    needs: t.context('redis')`If any clients write to this replica, first redirect them to the primary.`,
    fix: 'yes',
    source: REPLICATION,
  },
  {
    code: 'too-few-replicas',
    area: 'failover',
    of: ['min-replicas-to-write'],
    when: (it, value) =>
      !it.isLeader &&
      !it.isExcluded &&
      it.get('min-replicas-max-lag') !== '0' &&
      Number(value) > Math.max(0, it.group.length - 2),
    harm: t`After a failover, this member would have too few replicas and would reject writes`,
    fix: (it) =>
      assign(
        'min-replicas-to-write',
        String(Math.max(0, Math.min(it.group.length - 2, it.leader?.number('min-replicas-to-write') || 0))),
        it,
      ),
    source: REPLICATION,
    onPromotion: 'fails',
  },
  {
    code: 'unbounded-loss',
    severity: 'info',
    area: 'durability',
    of: ['min-replicas-to-write'],
    when: (it, value) => value === '0' && it.group.length > 2,
    harm: t`If the primary is cut off, it will keep accepting writes, which will then be lost`,
    needs: t`First make sure that a replica is connected: after this change, a primary without a replica will reject writes.`,
    fix: '1',
    source: SENTINEL,
  },
  {
    code: 'replication-timeout',
    area: 'failover',
    of: ['repl-timeout', 'repl-ping-replica-period'],
    when: (it, value) =>
      it.group.some((each) => each !== it && Number(value) <= each.number('repl-ping-replica-period')),
    harm: t`If the replication link is idle, it will time out between pings`,
    fix: (it) =>
      assign(
        'repl-timeout',
        String(6 * Math.max(...it.group.map((each) => each.number('repl-ping-replica-period') || 10))),
        it,
      ),
    source: '',
  },
  {
    code: 'possibly-unsaved',
    severity: 'info',
    area: 'restart',
    of: ['unsaved commands'],
    when: isSet,
    title: t`{value} was run on {members}, and the change was not saved`,
    harm: t`A restart will undo the change, unless the configuration file was edited too`,
    fix: t`CONFIG REWRITE saves all running values, including temporary ones. Compare them with the configuration file first.`,
    source: '',
  },
  {
    code: 'no-config-file',
    area: 'restart',
    of: ['config_file'],
    when: (it, value) => value === '' && sentinelsOf(it).length > 0,
    harm: t`Sentinel cannot persist this member’s role, so a restart would bring back its old role`,
    fix: t`Start the server with a writable configuration file.`,
    source: SENTINEL,
  },
  {
    code: 'quorum-too-high',
    area: 'failover',
    of: ['sentinel.quorum'],
    when: (it, value) => Number(value) >= it.group.length && Number(value) > majorityOf(it),
    harm: t`This sentinel will not start a failover if another sentinel fails along with the primary`,
    fix: correctQuorum,
    source: SENTINEL,
  },
  {
    code: 'quorum-of-one',
    area: 'failover',
    of: ['sentinel.quorum'],
    when: (it, value) => value === '1' && it.group.length > 2,
    harm: t`One sentinel with a bad link can trigger a failover of a healthy primary`,
    fix: correctQuorum,
    source: SENTINEL,
  },
  {
    code: 'slow-detection',
    area: 'failover',
    of: ['sentinel.down-after-milliseconds'],
    when: (_, value) => Number(value) > SLOW_DETECTION_MS,
    harm: t`The sentinel would take more than a minute to notice a failure`,
    fix: shortenDetection,
    source: SENTINEL,
  },
  {
    code: 'stale-sentinels',
    area: 'failover',
    of: ['known sentinels'],
    when: (it, value) => Number(value) > it.group.length,
    harm: t`Sentinels that no longer exist still count when the required majority is calculated`,
    needs: t`All members must be up, because a reset makes the sentinel forget any that are down. Reset one sentinel at a time, 30 s apart.`,
    fix: (it) => `SENTINEL RESET ${quoted(it.get('master') ?? '')}`,
    source: SENTINEL,
  },
]

export const RULES: ReadinessRules = {
  checks: CHECKS,
  docs: 'https://redis.io/docs/latest/operate/oss_and_stack/management/config/',
  comment: '#',
  expected:
    named(`bind* port dir *file *filename appenddirname unixsocket* replicaof replica-priority *-announce-* daemonize
    supervised cluster-port availability-zone *cpulist syslog-ident tls-key-file-pass tls-port`),
  roleBound: named('replicaof'),
  harmless: named(`log* syslog-* slowlog-* commandlog-* latency-* *proc-title* always-show-logo crash-* acllog-max-len
    oom-score-* repl-diskless-* replica-lazy-flush active-defrag-* rdbcompression auto-aof-* sentinel.parallel-syncs`),
  limits: named('maxmemory maxclients repl-backlog-size proto-max-bulk-len databases'),
  harms: [
    [named('user.* requirepass protected-mode tls-*'), 'logins', HARMS.logins],
    [named('masterauth masteruser'), 'logins', t`Replication can be refused after a failover`],
    [
      named('maxmemory maxmemory-policy'),
      'capacity',
      t`After a promotion, keys will be evicted or writes rejected at a different threshold`,
    ],
    [named('maxclients proto-max-bulk-len client-*-limit databases'), 'capacity', HARMS.capacity],
    [named('appendonly appendfsync save min-replicas-*'), 'durability', HARMS.durability],
    [named('timeout'), 'drift', HARMS.timeouts],
    [
      named('notify-keyspace-events'),
      'drift',
      t`After a promotion, subscribers will receive different events, or none at all`,
    ],
    [
      named('sentinel.(quorum|down-*|failover-timeout|*-script) cluster-node-timeout'),
      'failover',
      t`Failover behaviour depends on which member notices the failure`,
    ],
  ],
  copyable: COPYABLE,
  raisable: RAISABLE,
  needs: [
    [named('tls-*'), NEEDS.certificate],
    [named('modules'), NEEDS.library],
    [named('maxmemory maxclients repl-backlog-size'), NEEDS.memory],
    [
      named('appendonly'),
      t`Enable this setting with CONFIG SET. If you change only the configuration file, the server will restart without its data.`,
    ],
    [named('user.*'), t`ACL LIST prints a user’s rules and password hashes, which you can pass to ACL SETUSER.`],
  ],
  assign,
  isDeliberate,
  save,
  foresee: (group, it) => (group.kind === 'watchers' ? withQuorum(group, it) : withMinReplicas(group, it)),
  duration(leader) {
    const timeout = leader.number('cluster-node-timeout')
    if (leader.get('cluster-enabled') === 'yes')
      return between(timeout, 1.5 * timeout + 3_000, `cluster-node-timeout ${timeout}`)
    const delayOf = (sentinel: Member): number => sentinel.number('sentinel.down-after-milliseconds')
    const delays = sentinelsOf(leader)
      .map(delayOf)
      .sort((one, other) => one - other)
    // A sentinel starts once it sees the failure itself, and its quorum does. The last ping is up to a second old.
    const delay = Math.min(
      ...sentinelsOf(leader).map((each) =>
        Math.max(delayOf(each), delays[each.number('sentinel.quorum') - 1] ?? Infinity),
      ),
    )
    return between(delay - 1_000, delay + 4_000, `down-after-milliseconds ${delay}`)
  },
}
