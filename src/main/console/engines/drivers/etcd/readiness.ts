/** The readiness checks of etcd. It serves its command line; its environment and file are read on its host. */
import * as v from 'valibot'
import { MemberConnection } from '../../connection/member-connection'
import type { EngineReadiness } from '../../engine'
import { parseBoundedJson } from '../../polling/bounded-json'
import { ALL_SETTINGS, between, HARMS, named, SAVED_FILES, type Check, type Member } from '../../readiness'
import { MemberHttpEndpoints } from './http-endpoints'

const TIMEOUT_MS = 3_000
const [TUNING, MAINTENANCE] = ['../../tuning/', '../maintenance/']
const QUOTA = 'quota-backend-bytes'
const DEFAULTS = {
  'heartbeat-interval': '100',
  'election-timeout': '1000',
  'max-request-bytes': '1572864',
  'max-txn-ops': '128',
  'auto-compaction-mode': 'periodic',
  'auto-compaction-retention': '0',
  'strict-reconfig-check': 'true',
  'client-cert-auth': 'false',
  'force-new-cluster': 'false',
  'unsafe-no-fsync': 'false',
}
/** With several processes, it is unknown which is the member. A configuration file replaces the environment. */
const ON_HOST = String.raw`set -- $(grep -lsx etcd /proc/[0-9]*/comm); [ $# = 1 ] || exit 1
proc=$(dirname "$1")
variables=$(as_reader "$proc/environ" sed -zn 's/^ETCD_/\n&/p' "$proc/environ" 2>&1) || { echo "$variables"; exit 1; }
file=$({ echo "$variables"; tr '\0' ' ' <"$proc/cmdline"; } | sed -nE 's/.*(ETCD_CONFIG_FILE=|-config-file[ =])([^ ]+).*/\2/p')
if [ -n "$file" ]; then as_reader "$file" grep '^[a-z]' "$file"; else echo "$variables"; fi`

function flagsIn(args: readonly string[]): [string, string][] {
  return args.flatMap((each, at): [string, string][] => {
    const [, name, value] = /^--?([a-z][\w-]*)(?:=(.*))?$/.exec(each) ?? []
    const next = args[at + 1] ?? '-'
    return name === undefined ? [] : [[name, value ?? (next.startsWith('-') ? 'true' : next)]]
  })
}

const assign = (name: string, value: string): string =>
  value === '' ? `# restart it without --${name}` : `# restart it with\n--${name}=${value}`
const largestQuota = ({ group }: Member): number => Math.max(...group.map((each) => each.number(QUOTA) || 0))

const CHECKS: readonly Check[] = [
  {
    code: 'no-fsync',
    severity: 'critical',
    area: 'durability',
    of: ['unsafe-no-fsync'],
    when: 'true',
    harm: HARMS.corruption,
    fix: '',
    source: '',
    onPromotion: 'differs',
  },
  {
    code: 'forces-new-cluster',
    severity: 'critical',
    area: 'restart',
    of: ['force-new-cluster'],
    when: 'true',
    harm: ['At its next start it drops all other members', '它下次启动时会移除所有其他成员'],
    fix: '',
    source: '',
  },
  {
    code: 'smaller-quota',
    area: 'capacity',
    of: [QUOTA],
    when: (it) => it.number(QUOTA) < largestQuota(it),
    harm: ['The smallest quota stops the writes of the whole cluster', '最小的配额会使整个集群停止写入'],
    fix: (it) => assign(QUOTA, String(largestQuota(it))),
    source: MAINTENANCE,
  },
  {
    code: 'no-compaction',
    severity: 'info',
    area: 'capacity',
    of: ['auto-compaction-retention'],
    when: '0',
    harm: [
      'The history grows up to the quota, unless a client compacts it',
      '除非有客户端执行压缩，否则历史会一直增长到配额上限',
    ],
    fix: '1h',
    source: MAINTENANCE,
  },
  {
    code: 'slow-election',
    area: 'failover',
    of: ['election-timeout'],
    when: (_, value) => Number(value) > 30_000,
    harm: ['It waits up to twice that long before it starts an election', '它最多要等待该时长的两倍才会发起选举'],
    fix: '5000',
    source: TUNING,
  },
  {
    code: 'no-pre-vote',
    area: 'failover',
    of: ['pre-vote'],
    when: 'false',
    harm: ['When it returns from a partition, it deposes the leader', '它从网络分区恢复时会废黜领导者'],
    fix: 'true',
    source: '',
  },
  {
    code: 'unchecked-reconfiguration',
    area: 'failover',
    of: ['strict-reconfig-check'],
    when: 'false',
    harm: ['It accepts a change of the members that loses the quorum', '它会接受导致失去仲裁的成员变更'],
    fix: 'true',
    source: '../runtime-configuration/',
  },
]

export const READINESS: EngineReadiness = {
  checks: CHECKS,
  docs: 'https://etcd.io/docs/v3.5/op-guide/configuration/',
  comment: '#',
  expected: named(`name *-dir *-urls initial-cluster* discovery* *-file log-outputs ${QUOTA}`),
  harmless: named(
    'log* debug enable-(pprof|log-rotation) metrics max-(snapshots|wals) snapshot-count *warning-* *tracing*',
  ),
  harms: [
    [
      named('heartbeat-interval election-timeout'),
      'failover',
      ['Unequal timers make the leadership unstable', '计时器不一致会使领导权不稳定'],
    ],
    [
      named('max-(request-bytes|txn-ops|concurrent-streams)'),
      'capacity',
      ['A request that one member accepts is rejected by another', '某个成员接受的请求会被另一个成员拒绝'],
    ],
    [
      named('auto-compaction-*'),
      'capacity',
      [
        'Only the leader compacts, so an election changes how much history is kept',
        '只有领导者执行压缩，因此选举会改变保留的历史量',
      ],
    ],
    [named('auth-token* client-cert-auth cipher-suites tls-*'), 'logins', HARMS.logins],
  ],
  assign,
  // Each follower draws a timeout between once and twice its setting, and ignores candidates before the former.
  duration({ group }) {
    const timeouts = group.flatMap((each) => (each.isLeader ? [] : each.number('election-timeout')))
    const timeout = timeouts.sort((one, other) => one - other)[Math.floor(group.length / 2)] ?? Number.NaN
    return between(0.8 * timeout, 2 * timeout + 1_000, `election-timeout ${timeout}`)
  },
  async read({ endpoint, access, observation, onHost }, sheet) {
    const http = new MemberHttpEndpoints(new MemberConnection(endpoint, access))
    http.memberId = observation.nodeId
    // The first request finds the member's port.
    const [metrics, variables] = [
      await http.tryGet('/metrics', TIMEOUT_MS),
      await http.tryGet('/debug/vars', TIMEOUT_MS),
    ]
    http.close()
    const { cmdline } = v.parse(
      v.fallback(v.object({ cmdline: v.array(v.string()) }), { cmdline: [] }),
      variables?.status === 200 ? parseBoundedJson(variables.text) : null,
    )
    const flags = new Map(flagsIn(cmdline))
    const quota = Number(/^etcd_server_quota_backend_bytes (\S+)/m.exec(metrics?.text ?? '')?.[1])
    const about =
      quota || flags.size > 0
        ? ({
            code: 'environment',
            title: ['Settings in its environment or file', '环境变量或配置文件中的设置'],
          } as const)
        : ALL_SETTINGS
    const output = await sheet.attempt({ ...SAVED_FILES, ...about }, () => onHost(ON_HOST))
    const found = [...(output ?? '').matchAll(/^(?:ETCD_)?([\w-]+)[=:] *['"]?(.*?)['"]?(?: +#.*)?$/gm)].map(
      ([, name = '', value = '']) => [name.toLowerCase().replaceAll('_', '-'), value] as const,
    )
    // A member that has its addresses as flags is taken to have all its settings there.
    if (cmdline.length > 0 && (output !== undefined || flags.has('listen-client-urls'))) {
      for (const [name, value] of Object.entries(DEFAULTS)) sheet.set(name, value, { origin: 'default' })
      sheet.prefixes.push('')
    }
    for (const [name, value] of [...found, ...flags]) if (value !== '') sheet.set(name, value)
    if (quota) sheet.set(QUOTA, String(quota))
  },
}
