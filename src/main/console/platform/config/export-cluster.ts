/** Describes a stored cluster in the keys of the configuration file. */
import type { ClusterInfo } from '../../../../contract/clusters'
import { addressOf, type EngineDescription } from '../../../../contract/engines'
import type { MemberLocation } from '../../../../core/observation'
import { compact, type Mapping, type Variables } from '../../../config/write'
import type { StoredCanary } from '../../clusters/canary'
import type { EngineRecord } from '../../engines/attach/stored-record'
import { isPemText } from '../../engines/connection/tls'
import { exportRules, type RuleEntry } from '../../alerting/health/rule-resource'
import type { StoredSettings } from '../../operations/settings'
import type { StoredSource } from '../../clusters/prometheus'
import { passwordFileOf, type StoredSecret } from '../stored-secret'

export interface StoredCluster {
  readonly info: ClusterInfo
  readonly engine: EngineDescription
  readonly record: EngineRecord
  /** By member id. */
  readonly locations: ReadonlyMap<string, MemberLocation>
  /** The name of an exported cluster. */
  readonly dependsOn: string | undefined
  readonly operations: StoredSettings | undefined
  readonly canary: StoredCanary | undefined
  readonly prometheus: StoredSource | undefined
  readonly rules: readonly RuleEntry[]
}

function addressText({ engine, record: { target, membership } }: StoredCluster): string {
  const hosts = membership.given.length > 0 ? membership.given : target.endpoints
  const address = addressOf(engine, hosts.join(','), target.tls === null ? false : (target.tls.verify ?? 'full'))
  const options = Object.entries(target.options ?? {})
    .filter(([name]) => name !== engine.addressOption)
    .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
  return options.length === 0 ? address : `${address}${address.includes('?') ? '&' : '?'}${options.join('&')}`
}

function exportMembers({ record: { membership }, locations, operations }: StoredCluster): Mapping {
  const services = new Map(operations?.services.map(({ nodeId, service }) => [nodeId, service]))
  const keyOf = (id: string): string => {
    const name = membership.members.find((each) => each.id === id)?.name
    return name && membership.members.filter((each) => each.name === name).length === 1 ? name : id
  }
  const ids = new Set([...locations.keys(), ...services.keys()])
  return Object.fromEntries(
    Array.from(ids, (id) => [keyOf(id), compact({ ...locations.get(id), service: services.get(id) })]),
  )
}

export function exportCluster(cluster: StoredCluster, variables: Variables): Mapping {
  const { info, engine, record, operations, canary, prometheus, rules } = cluster
  const { tls, auth, dbAuth, via, sshConfig, kubeconfig } = record.target
  const secret = (name: string, stored: StoredSecret | undefined, role = ''): Mapping => {
    if (stored === undefined || stored.kind === 'none') return {}
    const file = passwordFileOf(stored)
    return file === undefined ? variables.reference(name, `${info.name} ${role}`) : { [`${name}File`]: file }
  }
  const sealed = (name: string, stored: { sealed: string | null; file?: string }, role: string): Mapping =>
    stored.sealed === '' ? {} : secret(name, { kind: 'memory', ...(stored.file && { file: stored.file }) }, role)
  const pem = (name: string, given: string | null | undefined): Mapping =>
    !given || given === 'system' ? {} : { [isPemText(given) ? name : `${name}File`]: given }
  const credentials = (user: string | undefined, stored: StoredSecret, role = ''): Mapping =>
    engine.tokenVariable === undefined || role === 'replication'
      ? { user, ...secret('password', stored, role) }
      : secret('token', stored, role)
  const login = (role: 'operator' | 'replication'): Mapping | undefined => {
    const stored = operations?.[role]
    return stored ? credentials(stored.user, stored.password, role) : undefined
  }
  return compact({
    name: info.name,
    address: addressText(cluster),
    ...credentials(auth?.user, record.password),
    ...secret('secondPassword', record.secondPassword),
    dbUser: dbAuth?.user,
    ...secret('dbPassword', record.dbPassword),
    ...pem('ca', tls?.ca),
    ...pem('cert', tls?.certificate),
    ...pem('key', tls?.key),
    ...secret('key', record.key),
    serverName: tls?.serverName || null,
    verify: 'scheme' in engine.tls ? tls?.verify : null,
    via,
    sshConfig: via && sshConfig,
    kubeconfig,
    group: info.group,
    critical: info.critical || null,
    approval: (info.critical && info.approval) || null,
    mode: operations?.mode === 'operate' ? operations.mode : null,
    manager: operations?.manager === 'auto' ? null : (operations?.manager ?? null),
    operator: login('operator'),
    replication: login('replication'),
    members: exportMembers(cluster),
    dependsOn: cluster.dependsOn,
    canary:
      canary &&
      (canary.user === null ||
        (engine.tokenVariable === undefined
          ? { user: canary.user, ...sealed('password', canary, 'canary') }
          : canary.sealed === '' || sealed('token', canary, 'canary'))),
    prometheus:
      prometheus &&
      compact({
        url: prometheus.source.url,
        selector: prometheus.source.selector || null,
        throughHost: prometheus.source.isThroughHost || null,
        user: prometheus.source.user || null,
        ...sealed('secret', prometheus, 'prometheus'),
        caFile: prometheus.source.ca || null,
      }),
    ruleSet: rules.find(({ set }) => set !== undefined)?.set,
    rules: exportRules(rules),
  })
}
