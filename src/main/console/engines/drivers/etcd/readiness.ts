/** The readiness checks of etcd. It serves its command line; its environment and file are read on its host. */
import * as v from 'valibot'
import { commandLine } from '#contract/receivers'
import { MemberConnection } from '../../connection/member-connection'
import type { EngineReadiness } from '../../engine'
import { parseBoundedJson } from '../../polling/bounded-json'
import {
  ALL_SETTINGS,
  between,
  HARMS,
  named,
  NEEDS,
  note,
  SAVED_FILES,
  type Check,
  type Fix,
  type Member,
} from '../../readiness'
import { MemberHttpEndpoints } from './http-endpoints'

const TIMEOUT_MS = 3_000
const [TUNING, MAINTENANCE] = ['../../tuning/', '../maintenance/']
const QUOTA = 'quota-backend-bytes'
const RETENTION = 'auto-compaction-retention'
const TIMERS = named('heartbeat-interval election-timeout')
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
if [ -n "$file" ]; then echo "config-file: $file"; as_reader "$file" grep '^[a-z]' "$file"; else echo "$variables"; fi`

function flagsIn(args: readonly string[]): [string, string][] {
  return args.flatMap((each, at): [string, string][] => {
    const [, name, value] = /^--?([a-z][\w-]*)(?:=(.*))?$/.exec(each) ?? []
    const next = args[at + 1] ?? '-'
    return name === undefined ? [] : [[name, value ?? (next.startsWith('-') ? 'true' : next)]]
  })
}

const ONE_BY_ONE = note('then restart it, one member at a time', '然后重启它，每次只重启一个成员')

/** etcd does not start with an election timeout below five heartbeats. */
function breaksTimers(name: string, value: string, it: Member): boolean {
  const after = (timer: string): number => (timer === name ? Number(value) : it.number(timer))
  return TIMERS.test(name) && !(after('election-timeout') >= 5 * after('heartbeat-interval'))
}

/** etcd exits if a setting is both a flag and a variable, and ignores both beside a file. An empty value removes it. */
function assign(name: string, value: string, it: Member): Fix {
  if (breaksTimers(name, value, it))
    return note(
      'Change heartbeat-interval and election-timeout together: etcd does not start unless the timeout is five heartbeats or more.',
      '请同时修改 heartbeat-interval 和 election-timeout：超时不足五个心跳间隔时 etcd 无法启动。',
    )
  const variable = `ETCD_${name.toUpperCase().replaceAll('-', '_')}`
  const file = it.get('config-file') ?? ''
  const { origin = 'default' } = it.sheet.setting(name) ?? {}
  // The retention is a string, even if it looks like a number.
  const yaml = /^(\d+|true|false)$/.test(value) && name !== RETENTION ? value : JSON.stringify(value)
  const forms = {
    flag: { place: note('its command line', '其命令行'), key: `--${name}`, line: commandLine([`--${name}=${value}`]) },
    environment: {
      place: note('its environment', '其环境变量'),
      key: variable,
      line: `${variable}=${commandLine([value])}`,
    },
    file: { place: note(file, file), key: name, line: `${name}: ${yaml}` },
  }
  const form = Object.entries(forms).find(([each]) => each === (origin === 'default' ? it.get('form') : origin))?.[1]
  if (form === undefined)
    return note(
      `Set ${name} to ${value} where it has that setting. Its command line or environment was not read, and etcd exits if a flag repeats ${variable}.`,
      `请在它设置 ${name} 的位置将其改为 ${value}。未能读取其命令行或环境变量；若命令行参数与 ${variable} 重复，etcd 会退出。`,
    )
  const { place, key, line } = form
  if (value === '') return [note(`remove ${key} from ${place.en}`, `从${place['zh-CN']}中删除 ${key}`), ONE_BY_ONE]
  return [
    note(`in ${place.en}, replacing any other ${key}`, `在${place['zh-CN']}中，替换已有的 ${key}`),
    line,
    ONE_BY_ONE,
  ]
}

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
    needs: [
      'Its host must have the disk and memory for a database of this size.',
      '其主机必须有足够的磁盘和内存来容纳这么大的数据库。',
    ],
    fix: (it) => assign(QUOTA, String(largestQuota(it)), it),
    source: MAINTENANCE,
  },
  {
    code: 'no-compaction',
    severity: 'info',
    area: 'capacity',
    of: [RETENTION],
    when: '0',
    harm: [
      'The history grows up to the quota, unless a client compacts it',
      '除非有客户端执行压缩，否则历史会一直增长到配额上限',
    ],
    needs: [
      'No client may need older revisions: compaction deletes them.',
      '必须确认没有客户端需要更早的修订版本：压缩会删除它们。',
    ],
    fix: (it) =>
      it.get('auto-compaction-mode') === 'revision'
        ? note(`Set ${RETENTION} to the number of revisions to keep.`, `请将 ${RETENTION} 设为要保留的修订版本数。`)
        : assign(RETENTION, '1h', it),
    source: MAINTENANCE,
  },
  {
    code: 'slow-election',
    area: 'failover',
    of: ['election-timeout'],
    when: (_, value) => Number(value) > 30_000,
    harm: ['It waits up to twice that long before it starts an election', '它最多要等待该时长的两倍才会发起选举'],
    fix: (it) =>
      assign('election-timeout', String(Math.min(30_000, Math.max(5_000, 10 * it.number('heartbeat-interval')))), it),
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
    [TIMERS, 'failover', ['Unequal timers make the leadership unstable', '计时器不一致会使领导权不稳定']],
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
  copyable: TIMERS,
  raisable: named('max-(request-bytes|txn-ops)'),
  needs: [[named('client-cert-auth *tls* cipher-suites'), NEEDS.certificate]],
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
    const file = flags.get('config-file') ?? new Map(found).get('config-file')
    const hasOnlyFlags = flags.has('listen-client-urls') && file === undefined
    // A member that has its addresses as flags is taken to have all its settings there.
    if (cmdline.length > 0 && (output !== undefined || hasOnlyFlags)) {
      for (const [name, value] of Object.entries(DEFAULTS)) sheet.set(name, value, { origin: 'default' })
      sheet.prefixes.push('')
    }
    const origin = file === undefined ? 'environment' : 'file'
    for (const [name, value] of found) if (value !== '') sheet.set(name, value, { origin })
    for (const [name, value] of flags)
      if (value !== '' && (file === undefined || name === 'config-file')) sheet.set(name, value, { origin: 'flag' })
    const quotaOrigin = sheet.settings.get(QUOTA)?.origin
    if (quota) sheet.set(QUOTA, String(quota), quotaOrigin ? { origin: quotaOrigin } : {})
    // Where a new setting belongs. Without the command line and the environment, it could repeat one of them.
    if (file !== undefined) sheet.note('form', 'file')
    else if (output !== undefined && cmdline.length > 0)
      sheet.note('form', hasOnlyFlags || found.length === 0 ? 'flag' : 'environment')
  },
}
