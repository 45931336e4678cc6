/** The readiness checks of Redis, Sentinel and Redis Cluster. */
import {
  between,
  HARMS,
  isSet,
  linesOf,
  named,
  NEEDS,
  note,
  type Check,
  type Fix,
  type Member,
  type ReadinessRules,
} from '#console/engines/readiness'
import { assign, COPYABLE, isDeliberate, quoted, RAISABLE, save } from './assign'

const [EVICTION, REPLICATION, SENTINEL] = [
  '/docs/latest/develop/reference/eviction/',
  '../replication/',
  '../sentinel/',
]
const SET_MASTERAUTH = note(
  'Set masterauth to the password that the other members ask for, with CONFIG SET, and save it.',
  '请用 CONFIG SET 将 masterauth 设为其他成员要求的密码，并保存。',
)

const limitOf = (member: Member): number => member.number('maxmemory') || Infinity
const isSmaller = (it: Member): boolean => it.leader?.get('maxmemory') !== undefined && limitOf(it) < limitOf(it.leader)
const sentinelsOf = ({ cluster }: Member): Member[] => cluster.filter((each) => each.get('sentinel.quorum'))
const majorityOf = ({ group }: Member): number => Math.floor(group.length / 2) + 1
const needsLogin = (it: Member): boolean =>
  it.get('user.default') ? !/^on .*nopass/.test(it.get('user.default') ?? '') : Boolean(it.get('requirepass'))

const raiseMaxmemory = (it: Member): Fix =>
  Math.max(it.leader?.number('maxmemory') ?? 0, it.number('used')) >= it.number('host memory')
    ? note(
        'Its host has less memory than that. Enlarge it, or exclude this replica from failovers.',
        '其主机的内存不足。请扩容，或将此副本排除在故障转移之外。',
      )
    : assign('maxmemory', it.leader?.get('maxmemory') ?? '', it)

const enableAof = (it: Member): Fix =>
  linesOf(
    assign('appendonly', 'yes', it),
    note(
      'Do not restart it until INFO persistence shows that the rewrite has ended, with aof_last_bgrewrite_status:ok.',
      '在 INFO persistence 显示重写已结束且 aof_last_bgrewrite_status:ok 之前，不要重启它。',
    ),
  )

const CHECKS: readonly Check[] = [
  {
    code: 'maxmemory-evicts',
    severity: 'critical',
    area: 'capacity',
    of: ['maxmemory', 'maxmemory-policy'],
    when: (it) => isSmaller(it) && it.get('evicts') === 'true',
    title: ['The data exceeds maxmemory on {members}', '数据量已超过 {members} 的 maxmemory'],
    harm: ['Once promoted it evicts keys, and the other replicas follow', '它被提升后会淘汰键，其他副本也会随之删除'],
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
    title: ['The data exceeds maxmemory on {members}', '数据量已超过 {members} 的 maxmemory'],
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
    harm: ['As a replica it evicts keys that the primary still has', '作为副本时它会淘汰主节点仍持有的键'],
    fix: 'yes',
    source: REPLICATION,
    onPromotion: 'differs',
  },
  {
    code: 'no-persistence',
    area: 'restart',
    of: ['appendonly', 'save'],
    when: (it, value) => value === 'no' && it.get('save') === '' && !it.isExcluded,
    title: [
      'Persistence is off on {members}: neither appendonly nor save',
      '{members} 未启用持久化：appendonly 和 save 均已关闭',
    ],
    harm: [
      'A primary that restarts comes back without its data, and empties its replicas',
      '主节点重启后数据丢失，并会清空其副本',
    ],
    needs: NEEDS.disk,
    fix: enableAof,
    source: REPLICATION,
    onPromotion: 'differs',
  },
  {
    code: 'snapshots-only',
    severity: 'info',
    area: 'durability',
    of: ['appendonly', 'save'],
    when: (it, value) => value === 'no' && Boolean(it.get('save')),
    harm: ['A crash loses the writes since the last snapshot', '崩溃会丢失上次快照之后的写入'],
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
    code: 'no-masterauth',
    area: 'logins',
    of: ['masterauth'],
    when: (it, value) => value === '' && it.group.some((each) => each !== it && needsLogin(each)),
    harm: ['It cannot follow a new primary that asks for a password', '它无法跟随需要密码的新主节点'],
    fix: SET_MASTERAUTH,
    source: REPLICATION,
    onPromotion: 'any',
  },
  {
    code: 'wrong-masterauth',
    area: 'logins',
    of: ['masterauth', 'requirepass'],
    when: (it, value) => {
      const asked = it.group.flatMap(({ sheet }) => sheet.setting('requirepass')?.digest ?? [])
      const hasSeveral = /#.*#/.test(it.get('user.default') ?? '')
      const own = it.sheet.setting('masterauth')?.digest ?? ''
      return value !== '' && !it.get('masteruser') && !hasSeveral && asked.length > 0 && !asked.includes(own)
    },
    title: ['masterauth matches no requirepass on {members}', '{members} 的 masterauth 与任何 requirepass 都不匹配'],
    harm: ['Its next connection to a primary is refused', '它下次连接主节点时会被拒绝'],
    fix: SET_MASTERAUTH,
    source: REPLICATION,
    onPromotion: 'any',
  },
  {
    code: 'writable-replica',
    area: 'durability',
    of: ['replica-read-only'],
    when: 'no',
    harm: [
      'As a replica it accepts writes, which no other member gets',
      '作为副本时它会接受写入，而其他成员收不到这些写入',
    ],
    needs: ['First move any client that writes there to the primary.', '请先将在其上写入的客户端迁移到主节点。'],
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
    harm: [
      'After a failover it would have too few replicas, and reject writes',
      '故障转移后它的副本数不足，会拒绝写入',
    ],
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
    harm: [
      'A primary that is cut off accepts writes, which are then lost',
      '被隔离的主节点仍会接受写入，这些写入随后会丢失',
    ],
    needs: [
      'A replica must be connected: a primary without one then rejects writes.',
      '必须有副本保持连接：此后没有副本的主节点会拒绝写入。',
    ],
    fix: '1',
    source: SENTINEL,
  },
  {
    code: 'replication-timeout',
    area: 'failover',
    of: ['repl-timeout', 'repl-ping-replica-period'],
    when: (it, value) =>
      it.group.some((each) => each !== it && Number(value) <= each.number('repl-ping-replica-period')),
    harm: ['An idle replication link times out between two pings', '空闲的复制连接会在两次心跳之间超时'],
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
    title: ['{value} ran on {members}, and nothing was saved', '{members} 上执行过 {value}，但未保存'],
    harm: ['A restart undoes it, unless the file was edited too', '除非同时修改了配置文件，否则重启会撤销该变更'],
    fix: note(
      'CONFIG REWRITE saves all running values, also temporary ones. Compare them with its file first.',
      'CONFIG REWRITE 会保存所有运行值，包括临时设置。请先将它们与配置文件比对。',
    ),
    source: '',
  },
  {
    code: 'no-config-file',
    area: 'restart',
    of: ['config_file'],
    when: (it, value) => value === '' && sentinelsOf(it).length > 0,
    harm: [
      'Sentinel cannot save its role, so a restart brings back the old one',
      'Sentinel 无法保存其角色，重启后会恢复原角色',
    ],
    fix: note('Start it with a writable configuration file.', '请使用可写的配置文件启动它。'),
    source: SENTINEL,
  },
  {
    code: 'quorum-too-high',
    area: 'failover',
    of: ['sentinel.quorum'],
    when: (it, value) => Number(value) >= it.group.length && Number(value) > majorityOf(it),
    harm: [
      'It starts no failover if a sentinel fails with the primary',
      '若有哨兵与主节点同时故障，它不会发起故障转移',
    ],
    fix: (it) => assign('sentinel.quorum', String(majorityOf(it)), it),
    source: SENTINEL,
  },
  {
    code: 'quorum-of-one',
    area: 'failover',
    of: ['sentinel.quorum'],
    when: (it, value) => value === '1' && it.group.length > 2,
    harm: ['One sentinel with a bad link can depose a healthy primary', '一个链路异常的哨兵就能废黜健康的主节点'],
    fix: (it) => assign('sentinel.quorum', String(majorityOf(it)), it),
    source: SENTINEL,
  },
  {
    code: 'slow-detection',
    area: 'failover',
    of: ['sentinel.down-after-milliseconds'],
    when: (_, value) => Number(value) > 60_000,
    harm: ['It takes more than a minute to notice a failure', '它需要一分钟以上才能发现故障'],
    fix: '30000',
    source: SENTINEL,
  },
  {
    code: 'stale-sentinels',
    area: 'failover',
    of: ['known sentinels'],
    when: (it, value) => Number(value) > it.group.length,
    harm: ['Sentinels that are gone count toward the majority that it needs', '已不存在的哨兵仍被计入其所需的多数'],
    needs: [
      'All members must be up, since it forgets those that are not. Reset one sentinel at a time, 30 s apart.',
      '所有成员都必须在线，因为它会忘记不在线的成员。每次只重置一个哨兵，间隔 30 秒。',
    ],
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
  harmless: named(`log* syslog-* slowlog-* commandlog-* latency-* *proc-title* always-show-logo crash-* acllog-max-len
    oom-score-* repl-diskless-* replica-lazy-flush active-defrag-* rdbcompression auto-aof-* sentinel.parallel-syncs`),
  limits: named('maxmemory maxclients repl-backlog-size proto-max-bulk-len databases'),
  harms: [
    [named('user.* requirepass protected-mode tls-*'), 'logins', HARMS.logins],
    [
      named('masterauth masteruser'),
      'logins',
      ['Replication can be refused after a failover', '故障转移后复制可能被拒绝'],
    ],
    [
      named('maxmemory maxmemory-policy'),
      'capacity',
      [
        'After a promotion, keys are evicted or writes rejected at another point',
        '提升后，淘汰键或拒绝写入的时机会不同',
      ],
    ],
    [named('maxclients proto-max-bulk-len client-*-limit databases'), 'capacity', HARMS.capacity],
    [named('appendonly appendfsync save min-replicas-*'), 'durability', HARMS.durability],
    [named('timeout'), 'drift', HARMS.timeouts],
    [
      named('notify-keyspace-events'),
      'drift',
      ['Subscribers get other events, or none, after a promotion', '提升后订阅者收到的事件会不同，或收不到事件'],
    ],
    [
      named('sentinel.(quorum|down-*|failover-timeout|*-script) cluster-node-timeout'),
      'failover',
      ['A failover depends on which member notices the failure', '故障转移的行为取决于由哪个成员发现故障'],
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
      [
        'Turn it on with CONFIG SET. If only the file is changed, the server starts without its data.',
        '请用 CONFIG SET 启用。若只修改配置文件，服务器启动后将没有数据。',
      ],
    ],
    [
      named('user.*'),
      [
        'ACL LIST prints the rules and password hashes of a user, and ACL SETUSER takes them.',
        'ACL LIST 会输出用户的规则和密码哈希，ACL SETUSER 可直接使用它们。',
      ],
    ],
  ],
  assign,
  isDeliberate,
  save,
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
