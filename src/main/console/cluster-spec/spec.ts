/** Describes a cluster in the keys of the configuration file. */
import { resourceAddressOf, targetAddressOf, type EngineDescription } from '#contract/engines'
import type { Spec } from '#contract/resources'
import type { MemberLocation } from '#core/observation'
import { compact } from '#main/config/write'
import { exportRules, type RuleEntry } from '../alerting/health/rule-resource'
import type { EngineRecord } from '../engines/attach/stored-record'
import { isPemText } from '../engines/connection/tls'
import type { StoredSettings } from '../operations/settings'
import { KeptSecret, type Clusters } from '../platform/resources'
import { isUnsaved, passwordFileOf } from '../platform/stored-secret'
import { hasSecret, readSecret, storedSecretOf, versionOf, type SecretHolder } from '../platform/stored-secret/held'
import type { StoredCanary } from '../engines/canary'
import type { StoredSource } from '../engines/prometheus'
import type { StoredCluster } from '../clusters/registry'

export interface AttachedSettings {
  readonly engine: EngineDescription
  readonly record: EngineRecord
  /** By member id. */
  readonly locations: ReadonlyMap<string, MemberLocation>
  /** The id of a cluster. */
  readonly dependsOn: string | null
  readonly operations: StoredSettings | undefined
  readonly canary: StoredCanary | undefined
  readonly prometheus: StoredSource | undefined
  readonly rules: readonly RuleEntry[]
}

export interface ClusterEntry extends StoredCluster {
  readonly clusterId?: string
  readonly isDeclared?: boolean
  readonly isManaged?: boolean
  /** A managed cluster has none, nor has one whose record cannot be read. */
  readonly settings?: AttachedSettings
}

function addressText({ engine, record: { target, membership } }: AttachedSettings): string {
  const hosts = membership.given.length > 0 ? membership.given : target.endpoints
  const address = targetAddressOf(engine, { ...target, endpoints: [...hosts] })
  const implied = resourceAddressOf(engine, target) ? engine.resource?.scheme : engine.addressOption
  const options = Object.entries(target.options ?? {})
    .filter(([name]) => name !== implied)
    .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
  return options.length === 0 ? address : `${address}${address.includes('?') ? '&' : '?'}${options.join('&')}`
}

/** The ids of the members that have settings, by their keys in the spec. */
export function memberIds({ record: { membership }, locations, operations }: AttachedSettings): Map<string, string> {
  const keyOf = (id: string): string => {
    const name = membership.members.find((each) => each.id === id)?.name
    return name && membership.members.filter((each) => each.name === name).length === 1 ? name : id
  }
  const ids = [...(operations?.services.map(({ nodeId }) => nodeId) ?? []), ...locations.keys()]
  return new Map(ids.map((id) => [keyOf(id), id]))
}

function membersOf(settings: AttachedSettings): Spec {
  const services = new Map(settings.operations?.services.map(({ nodeId, service }) => [nodeId, service]))
  const members = Array.from(memberIds(settings), ([key, id]): [string, Spec] => [
    key,
    compact({ ...settings.locations.get(id), service: services.get(id) ?? services.get(key) }),
  ])
  return compact(Object.fromEntries(members))
}

const pem = (name: string, given: string | null | undefined): Spec =>
  !given || given === 'system' ? {} : { [isPemText(given) ? name : `${name}File`]: given }

export function specOf(cluster: ClusterEntry, clusters: Pick<Clusters, 'nameOf'>): Spec {
  const { name, group, critical, approval, settings, isDeclared } = cluster
  const listing = { group, critical: critical || null, approval: (critical && approval) || null }
  if (settings === undefined) return compact({ name, ...listing })
  const { engine, record, operations, dependsOn, canary, prometheus, rules } = settings
  const { tls, auth, dbAuth, via, sshConfig, compose, kubeconfig } = record.target
  const secret = (key: string, holder: SecretHolder | undefined): Spec => {
    if (holder === undefined || !hasSecret(holder)) return {}
    const file = passwordFileOf(storedSecretOf(holder))
    const exported = file === undefined ? undefined : () => ({ [`${key}File`]: file })
    return {
      [key]: new KeptSecret(
        isDeclared ? '' : versionOf(holder),
        (store) => readSecret(store, holder),
        exported,
        !isDeclared && isUnsaved(storedSecretOf(holder)),
      ),
    }
  }
  const login = (user: string | undefined, holder: SecretHolder | undefined): Spec =>
    compact({ user, ...secret('password', holder) })
  const loginOrToken: typeof login = (user, holder) =>
    engine.tokenVariable === undefined ? login(user, holder) : secret('token', holder)
  const canaryLogin = canary?.user ? loginOrToken(canary.user, canary) : {}
  return compact({
    name,
    address: addressText(settings),
    ...loginOrToken(auth?.user, record.password),
    ...secret('secondPassword', record.secondPassword),
    dbUser: dbAuth?.user,
    ...secret('dbPassword', record.dbPassword),
    ...pem('ca', tls?.ca),
    ...pem('cert', tls?.certificate),
    ...pem('key', tls?.key),
    ...secret('key', record.key),
    serverName: tls?.serverName || null,
    verify: 'scheme' in engine.tls ? tls?.verify : null,
    via: resourceAddressOf(engine, record.target) ? null : via,
    addressMap: record.target.addressMap,
    sshConfig: (via ?? compose) && sshConfig,
    compose: compose && { project: compose.project, ...compact({ daemon: compose.daemon, relay: compose.relay }) },
    kubeconfig,
    ...listing,
    mode: operations?.mode === 'operate' ? operations.mode : null,
    manager: operations?.manager === 'auto' ? null : operations?.manager,
    operator: loginOrToken(operations?.operator?.user, operations?.operator?.password),
    replication: login(operations?.replication?.user, operations?.replication?.password),
    members: membersOf(settings),
    dependsOn: dependsOn && clusters.nameOf(dependsOn),
    canary: canary && (Object.keys(canaryLogin).length === 0 || canaryLogin),
    capture: operations?.capture === false ? false : null,
    prometheus:
      prometheus &&
      compact({
        url: prometheus.source.url,
        selector: prometheus.source.selector || null,
        tenant: prometheus.source.tenant,
        throughHost: prometheus.source.isThroughHost || null,
        user: prometheus.source.user || null,
        ...secret('secret', prometheus),
        ...pem('ca', prometheus.source.ca),
      }),
    ruleSet: rules.find(({ set }) => set !== undefined)?.set,
    rules: exportRules(rules),
  })
}
