/** The readiness checks of etcd. It serves its command line; its environment and file are read on its host. */
import * as v from 'valibot'
import { commandLine } from '#contract/receivers'
import { asTranslations, t } from '#core/base'
import { MemberConnection } from '../../connection/member-connection'
import type { EngineReadiness } from '../../engine'
import { parseBoundedJson } from '../../polling/bounded-json'
import {
  ALL_SETTINGS,
  between,
  HARMS,
  named,
  NEEDS,
  SAVED_FILES,
  type Check,
  type Fix,
  type Member,
} from '../../readiness'
import { withholdingOnHost } from '../../readiness/withheld'
import { noteAuthMetrics, readCatalog } from './catalog'
import { MemberHttpEndpoints } from './http-endpoints'
import type { EtcdControl } from './operations/control'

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

/** Such as Bitnami's ETCD_ROOT_PASSWORD. etcd's own tokens and `*-auth` settings are no credentials. */
export const SECRET_SETTING = '[a-z0-9_-]*(pass|password|secret|_key)[=:] *'

/** How etcd's own settings begin. It ignores other variables and keys, which images and their users define. */
const OWN = named(`name data-dir wal-dir snapshot-* heartbeat-* election-* initial-* listen-* advertise-* max-* quota-*
  backend-* grpc-* socket-* raft-* discovery* strict-* pre-vote auto-* enable-* v2-* (cert|key|ca|trusted-ca|config)-file
  client-(cert|key|crl)-* peer-* self-signed-* cipher-suites tls-* cors host-whitelist auth-token* bcrypt-cost metrics
  logger log-* debug force-new-cluster* unsafe-* experimental-* feature-gates proxy* compact* corrupt-* watch-*
  warning-* distributed-tracing-* memory-mlock bootstrap-* downgrade-*`)

function flagsIn(args: readonly string[]): [string, string][] {
  return args.flatMap((each, at): [string, string][] => {
    const [, name, value] = /^--?([a-z][\w-]*)(?:=(.*))?$/.exec(each) ?? []
    const next = args[at + 1] ?? '-'
    return name === undefined ? [] : [[name, value ?? (next.startsWith('-') ? 'true' : next)]]
  })
}

const ONE_BY_ONE = t`then restart etcd, one member at a time`

/** etcd does not start with an election timeout below five heartbeats. */
function breaksTimers(name: string, value: string, it: Member): boolean {
  const after = (timer: string): number => (timer === name ? Number(value) : it.number(timer))
  return TIMERS.test(name) && !(after('election-timeout') >= 5 * after('heartbeat-interval'))
}

/** etcd exits if a setting is both a flag and a variable, and ignores both beside a file. An empty value removes it. */
function assign(name: string, value: string, it: Member): Fix {
  if (breaksTimers(name, value, it))
    return t`Change heartbeat-interval and election-timeout together: etcd will not start unless the timeout is at least five times the heartbeat interval.`
  const variable = `ETCD_${name.toUpperCase().replaceAll('-', '_')}`
  const file = it.get('config-file') ?? ''
  const { origin = 'default' } = it.sheet.setting(name) ?? {}
  // The retention is a string, even if it looks like a number.
  const yaml = /^(\d+|true|false)$/.test(value) && name !== RETENTION ? value : JSON.stringify(value)
  const forms = {
    flag: { place: t`its command line`, key: `--${name}`, line: commandLine([`--${name}=${value}`]) },
    environment: { place: t`its environment`, key: variable, line: `${variable}=${commandLine([value])}` },
    file: { place: asTranslations(file), key: name, line: `${name}: ${yaml}` },
  }
  const form = Object.entries(forms).find(([each]) => each === (origin === 'default' ? it.get('form') : origin))?.[1]
  if (form === undefined)
    return t`Set ${name} to ${value} wherever it is already defined for this member. Quorate has not read the member’s command line or environment, and etcd will exit if both the flag and ${variable} are set.`
  const { place, key, line } = form
  if (value === '') return [t`remove ${key} from ${place}`, ONE_BY_ONE]
  return [t`in ${place}, replacing any other ${key}`, line, ONE_BY_ONE]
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
    harm: t`The next time the member starts, it will drop all other members from the cluster`,
    fix: '',
    source: '',
  },
  {
    code: 'smaller-quota',
    area: 'capacity',
    of: [QUOTA],
    when: (it) => it.number(QUOTA) < largestQuota(it),
    harm: t`When the member with the smallest quota reaches it, writes will stop for the whole cluster`,
    needs: t`The member’s host must have enough disk space and memory for a database of this size.`,
    fix: (it) => assign(QUOTA, String(largestQuota(it)), it),
    source: MAINTENANCE,
  },
  {
    code: 'no-compaction',
    severity: 'info',
    area: 'capacity',
    of: [RETENTION],
    when: '0',
    harm: t`The revision history will grow until it reaches the quota, unless a client compacts it`,
    needs: t`Make sure that no client needs older revisions: compaction deletes them.`,
    fix: (it) =>
      it.get('auto-compaction-mode') === 'revision'
        ? t`Set ${RETENTION} to the number of revisions to keep.`
        : assign(RETENTION, '1h', it),
    source: MAINTENANCE,
  },
  {
    code: 'slow-election',
    area: 'failover',
    of: ['election-timeout'],
    when: (_, value) => Number(value) > 30_000,
    harm: t`If the leader fails, the member will wait up to twice the election timeout before it starts an election`,
    fix: (it) =>
      assign('election-timeout', String(Math.min(30_000, Math.max(5_000, 10 * it.number('heartbeat-interval')))), it),
    source: TUNING,
  },
  {
    code: 'no-pre-vote',
    area: 'failover',
    of: ['pre-vote'],
    when: 'false',
    harm: t`When the member reconnects after a partition, it will force the leader to step down`,
    fix: 'true',
    source: '',
  },
  {
    code: 'unchecked-reconfiguration',
    area: 'failover',
    of: ['strict-reconfig-check'],
    when: 'false',
    harm: t`The member will accept membership changes that would cause a loss of quorum`,
    fix: 'true',
    source: '../runtime-configuration/',
  },
]

export const READINESS: EngineReadiness<EtcdControl> = {
  checks: CHECKS,
  docs: 'https://etcd.io/docs/v3.5/op-guide/configuration/',
  comment: '#',
  expected: named(`name *-dir *-urls initial-cluster* discovery* *-file log-outputs ${QUOTA}`),
  readsSettingsOnHost: true,
  harmless: named(
    'log* debug enable-(pprof|log-rotation) metrics max-(snapshots|wals) snapshot-count *warning-* *tracing*',
  ),
  harms: [
    [TIMERS, 'failover', t`Mismatched timeouts make leadership unstable`],
    [
      named('max-(request-bytes|txn-ops|concurrent-streams)'),
      'capacity',
      t`A request that one member accepts may be rejected by another`,
    ],
    [
      named('auto-compaction-*'),
      'capacity',
      t`Only the leader runs compaction, so a change of leader can change how much history is kept`,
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
  configFiles: ['/etc/default/etcd'],
  readCatalog,
  async read({ endpoint, access, observation, onHost }, sheet) {
    const http = new MemberHttpEndpoints(new MemberConnection(endpoint, access))
    http.memberId = observation.nodeId
    // The first request finds the member's port.
    const [metrics, variables] = [
      await http.tryGet('/metrics', TIMEOUT_MS),
      await http.tryGet('/debug/vars', TIMEOUT_MS),
    ]
    http.close()
    if (metrics?.status === 200) noteAuthMetrics(metrics.text, sheet)
    const { cmdline } = v.parse(
      v.fallback(v.object({ cmdline: v.array(v.string()) }), { cmdline: [] }),
      variables?.status === 200 ? parseBoundedJson(variables.text) : null,
    )
    const flags = new Map(flagsIn(cmdline))
    const quota = Number(/^etcd_server_quota_backend_bytes (\S+)/m.exec(metrics?.text ?? '')?.[1])
    const about =
      quota || flags.size > 0
        ? ({ code: 'environment', title: t`Settings in the environment or configuration file` } as const)
        : ALL_SETTINGS
    const output = await sheet.attempt({ ...SAVED_FILES, ...about }, () =>
      onHost(withholdingOnHost(ON_HOST, SECRET_SETTING)),
    )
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
    for (const [name, value] of found)
      if (value !== '') sheet.set(name, value, { origin }, OWN.test(name) ? value : '?')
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
