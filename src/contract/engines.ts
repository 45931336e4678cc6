/** Attached clusters: the supported engines, and how to connect to their members. */
import type { AdviceTarget } from '#core/observe/advice-targets'
import * as v from 'valibot'
import {
  compose,
  forWindow,
  inLanguage,
  isKubernetesAddress,
  KUBERNETES_SCHEME,
  t,
  type Language,
  type Localized,
  type Translations,
} from '#core/base'
import type { SignalName } from '#core/foresight'
import type { EngineMetricName, EngineRuleCode, NodeObservation, MemberMetricName, Role } from '#core/observation'
import type { EngineLimit, IssueCode, LocalizedMessage } from '#core/observe'
import { CAUSE_NOT_SHOWN, type IncidentTraits, type Severity } from '#core/observe/rules/rule'
import type { Step } from '#core/observe/steps'
import type { ClusterInfo } from './clusters'
import { call } from './define'
import { clusterId, clusterName, nodeId } from './fields'
import { saying } from './issues'
import { localUnlessPem, marked, type Marker } from './marks'
import { SSH_ERROR_CODES } from './ssh-connection'

/** Connection settings that an engine may accept in addition to member addresses. */
export type TargetField = 'ca' | 'certificate' | 'key' | 'serverName' | 'user' | 'password'

/** What the three kinds of an engine's records have in common. */
interface EngineRecord
  extends Pick<EngineLimit, 'limit' | 'appendsDetail' | 'namesConsumer' | 'explains'>, Pick<IncidentTraits, 'states'> {
  readonly code: EngineRuleCode
  /** An incident's next step. Without one, the advice is the step, and so must have no condition. */
  readonly step?: Step
  /** The verb that follows its advice. It gets the alert's member as `member`, and its subject as `slot`. */
  readonly verb?: string
  /** Where in the window its advice is followed. Default: the alert's member. */
  readonly opens?: AdviceTarget
  /** It reports a right that the monitoring user lacks, so `quorate doctor` lists it. */
  readonly isMissingGrant?: true
  readonly title: Translations
  /**
   * It describes the problem, and may contain {name}, {subject}, {detail}, {value} and {limit}; for a duration
   * the last two are {valueMs} and {limitMs}. {reporters} lists the members that report it: {reporting} of the
   * {answering} responding members. `cause` and `advice` take no parameters.
   */
  readonly message: Translations
  /** Only what the reading proves, never a list of possibilities. Omitted if it takes other evidence. */
  readonly cause?: Translations
  readonly advice: Translations
}

/** An engine-specific alert rule. Members report readings for it, and the user can change it like any other rule. */
export interface EngineAlertRule
  extends EngineRecord, Omit<EngineLimit, 'kind' | 'forCause' | 'shows'>, IncidentTraits {
  /** While it matches, Quorate cannot see what blocks writes. */
  readonly limitsSight?: true
  readonly kind?: never
  readonly severity: Severity
  readonly limit: Required<EngineLimit>['limit']
  readonly pendingForMs: number
  /** Who publishes the rule, or "Quorate" if the engine's project has none. */
  readonly source: string
}

/**
 * An intended layout, such as a connection pooler. Its reading appears in the summary and raises no alert. Used in
 * `writesRefused`, it means that the cluster is read-only by design.
 */
export interface EngineLayout extends EngineRecord {
  readonly kind: 'layout'
}

/** The engine's own words for the shared issues that the record `explains`, or for a reading's `wordedAs`. */
export interface EngineAdvice extends EngineRecord, Pick<EngineLimit, 'forCause'> {
  readonly kind: 'advice'
}

export type EngineRule = EngineAlertRule | EngineLayout | EngineAdvice

export const raisesAlert = (rule: EngineRule): rule is EngineAlertRule => rule.kind === undefined

/** Returns the templates of rules in one language, under the keys that their issues use. */
export function messagesOfRules(
  rules: readonly EngineRule[],
  language: Language,
  { isWindow = false } = {},
): Record<string, string> {
  const word = (text: Translations): string => inLanguage(isWindow ? forWindow(text) : text, language)
  return Object.fromEntries(
    rules.flatMap(({ code, title, message, cause = CAUSE_NOT_SHOWN, advice, appendsDetail }) => [
      [`rule.${code}`, word(title)],
      [`issue.${code}`, word(message)],
      ...(appendsDetail ? [[`issue.${code}.detail`, word(message).replace(/(?=[.。]$)/, ' ({detail})')] as const] : []),
      [`cause.${code}`, word(cause)],
      [`advice.${code}`, word(advice)],
    ]),
  )
}

/** An engine-specific metric. Members report it in `metrics`. */
export interface EngineMetric {
  readonly name: EngineMetricName
  /** A `rate` is a count per second, and a `share` lies between 0 and 1. */
  readonly unit: 'count' | 'rate' | 'bytes' | 'bytes-per-second' | 'ms' | 'share'
  /** How member values are aggregated into the cluster's value. */
  readonly whole: 'sum' | 'highest' | 'lowest'
  /** Set if it measures a resource that runs out. The outlook forecasts it. */
  readonly exhausted?: {
    readonly kind: 'memory' | 'transaction-ids' | 'watermark' | 'host-disk'
    readonly at: number
    /** The rule by which writes are refused then, or just before. */
    readonly rule: string
    /** A member is meant to reach the limit if this one of its `extras` has the prefix. */
    readonly unless?: { readonly extra: string; readonly prefix: string }
  }
  /** Activity reports no change of it, since it grows with time alone, or repeats the report's rate of writes. */
  readonly isUncompared?: true
  /** The anomaly detectors watch it as this kind of metric. */
  readonly watchedAs?: SignalName
  /** The alert rule that applies to it. */
  readonly rule?: IssueCode
  readonly title: Translations
  /** It describes in one sentence what it measures, and names its source in the engine. */
  readonly help: Translations
}

/** An engine-specific setting, such as a database name. In an address it is `?name=value`. */
export interface EngineOption {
  readonly name: string
  readonly label: Translations
  /** The driver's default, shown as a placeholder. */
  readonly usual: string
  /** Makes it a checkbox among the advanced options, which sets this value. */
  readonly checked?: string
  /** In an address it may also be given as the path: `id://host:port/value`. */
  readonly isPath?: true
  /** It applies only to members that are reached through Kubernetes. */
  readonly needsPods?: true
}

/**
 * `scheme://CONTEXT/NAMESPACE/NAME` names a cluster by the resource of its Kubernetes operator. It stands for a target
 * with the route `k8s://CONTEXT/NAMESPACE`, with NAME as the option `scheme`, and one endpoint that yields the members.
 */
export interface ResourceAddress {
  readonly scheme: string
  readonly operator: string
  /** Follows NAME in that endpoint. */
  readonly seedSuffix: string
}

/** The value of `{standbyTerm}` in shared messages, for an engine that has replicas instead. */
export const standbyTermOf = ({ roles }: EngineTerms): Translations | undefined =>
  roles?.replica && !roles.standby
    ? compose([roles.replica], ([forms = '']) => forms.replace(/ \| .*/, '').toLowerCase())
    : undefined

/** How an engine is presented. The general term applies for whatever is omitted. */
export interface EngineTerms {
  /** A bar separates singular from plural. */
  readonly roles?: { readonly [Each in Role]?: Translations }
  /** What a position in its log is called. */
  readonly position?: Translations
  /** What it calls the positions up to which a member has stored and applied its log. */
  readonly stages?: Readonly<Record<'persisted' | 'applied', Translations>>
  /** The product that it manages, whose version members report as the extra `databaseVersion`. */
  readonly database?: string
  /** What the overview sums over the members. Default: their requests. */
  readonly traffic?: { readonly metric?: EngineMetricName; readonly unit: Translations; readonly excludesPolls?: true }
  /** A rate that only writes raise, where `traffic` also counts reads. An incident's page charts it. */
  readonly writeMetric?: EngineMetricName
  /** The charts below the topology: traffic, lag, connections and space. Default: the first of `metrics`. */
  readonly keyMetrics?: readonly (EngineMetricName | MemberMetricName | 'storage-bytes')[]
}

/**
 * A declarative description of an engine. The attach form, the CLI options and the address syntax are generated from
 * it.
 */
export interface EngineDescription {
  /** The id in files and JSON, and the scheme of its addresses: `id://host:port`. */
  readonly id: string
  readonly name: string
  /**
   * How an address enables TLS: by another scheme, or by a parameter whose values select the verification mode (null:
   * no TLS).
   */
  readonly tls:
    | { readonly scheme: string }
    | { readonly parameter: string; readonly values: Readonly<Record<string, Verification | null>> }
  readonly defaultPort: number
  /** Its usual socket file. Only an engine that has one takes socket files as endpoints: `id:///path`. */
  readonly defaultSocket?: string
  /**
   * Its address is `id://VALUE`, where the value is this option, which says where the hosts and credentials are. Its
   * target has a placeholder for an endpoint.
   */
  readonly addressOption?: string
  readonly resource?: ResourceAddress
  readonly fields: readonly TargetField[]
  readonly options?: readonly EngineOption[]
  /** The user that a password without a user name belongs to. */
  readonly defaultUser?: string
  /**
   * The credential is a token, which the engine's own tools read from this environment variable. It is held as the
   * password of `TOKEN_USER`, which must be the `defaultUser`.
   */
  readonly tokenVariable?: string
  /**
   * The engine has no agreed member list, or drops dead members from it. The console then retains members until the
   * user removes them.
   */
  readonly forgetsMembers?: true
  /** Its members manage databases, which are queried too if the target has `dbAuth`. */
  readonly takesDbAuth?: true
  /** The label of a second password, if some members may use a different one. */
  readonly secondPassword?: Translations
  readonly rules: readonly EngineRule[]
  /**
   * The shared rules that can fire for this engine, in addition to those for every attached cluster. Only these are
   * listed.
   */
  readonly sharedRules?: readonly IssueCode[]
  /** The six to twelve charts of its Health page, in order: its own metrics, and the shared ones that it reports. */
  readonly metrics?: readonly (EngineMetric | MemberMetricName)[]
  readonly terms?: EngineTerms
  /** The key or table that a canary writes. Omitted if the engine has no canary. */
  readonly canaryTarget?: string
  /** Whether its sessions and its parameters can be read. The table of drivers derives both. */
  readonly hasSessions?: boolean
  readonly hasParameters?: boolean
}

const VERIFICATIONS = ['full', 'ca', 'none'] as const
/** What is verified in a member's certificate: issuer and host name, only the issuer, or nothing. */
export type Verification = (typeof VERIFICATIONS)[number]

const UNNAMED = 'current-context'

/** Returns the endpoint of a target whose engine has an `addressOption`. It is never dialled. */
export const placeholderEndpoint = (
  { addressOption = '', defaultPort }: EngineDescription,
  options: Readonly<Record<string, string>> | undefined,
): string =>
  `${encodeURIComponent(options?.[addressOption]?.replace(/\p{Cs}/gu, '') ?? '') || UNNAMED}:${String(defaultPort)}`

/**
 * The options that keep a stated choice of plaintext, such as `sslmode=disable`, under the engine's TLS parameter in
 * lower case. A target with neither TLS nor one of these gets TLS if its server offers it.
 */
export const plaintextOptionsOf = (options: Readonly<Record<string, string>> = {}): Record<string, string> =>
  Object.fromEntries(
    Object.entries(options).filter(
      ([name, value]) => /^(sslmode|tls)$/.test(name) && /^(disabled?|false)$/.test(value),
    ),
  )

/** Formats a connection address in the engine's syntax. */
export function addressOf(
  { id, tls, addressOption }: Pick<EngineDescription, 'id' | 'tls' | 'addressOption'>,
  hosts: string,
  secure: boolean | Verification,
): string {
  if (addressOption !== undefined) {
    const [value = ''] = hosts.split(':')
    return `${id}://${value === UNNAMED ? '' : value.replace(/%(2F|3A|40)/g, decodeURIComponent)}`
  }
  if (secure === false) return `${id}://${hosts}`
  if ('scheme' in tls) return `${tls.scheme}://${hosts}`
  const valueFor = (verify: unknown): string | undefined =>
    Object.keys(tls.values).findLast((value) => tls.values[value] === verify)
  return `${id}://${hosts}?${tls.parameter}=${valueFor(secure) ?? valueFor('full') ?? ''}`
}

/** Returns the address of a target that names an operator's resource, without its parameters; otherwise undefined. */
export function resourceAddressOf(
  { resource }: Pick<EngineDescription, 'resource'>,
  { via = '', options }: Route,
): string | undefined {
  const [name, place] = [resource && options?.[resource.scheme], via.slice(KUBERNETES_SCHEME.length)]
  return name && isKubernetesAddress(via) && place.includes('/')
    ? `${resource?.scheme}://${place.replace(/[%?\s]/g, encodeURIComponent)}/${name}`
    : undefined
}

/** Formats the address of a target, without its options. */
export function targetAddressOf(
  engine: EngineDescription,
  target: Target,
  secure: boolean | Verification = target.tls !== null && (target.tls.verify ?? true),
): string {
  const [ofHosts, ofResource] = [
    addressOf(engine, target.endpoints.join(','), secure),
    resourceAddressOf(engine, target),
  ]
  return ofResource === undefined ? ofHosts : ofHosts.replace(/^[^?]*/, () => ofResource)
}

const hostText = v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(1_024))
const pem = marked(v.pipe(v.string(), v.maxLength(256 * 1024)), localUnlessPem)
const password = marked(v.pipe(v.string(), v.maxLength(4096)), 'secret')
export const engineId = marked(v.pipe(v.string(), v.regex(/^[a-z][a-z0-9-]{0,30}$/)), 'audited')
export const endpointSchema = v.pipe(
  v.string(),
  v.trim(),
  v.regex(/^(\[[0-9a-fA-F:.%]+\]|[^\s:/@]+):\d{1,5}$/),
  v.check((each) => Number(each.slice(each.lastIndexOf(':') + 1)) < 2 ** 16),
)

/** The kernel truncates a longer path, and an address cannot hold the excluded characters. */
const socketFileSchema = v.pipe(v.string(), v.regex(/^\/[^\s\p{C},;?@]*[^\s\p{C},;?@/]$/u), v.maxBytes(107))
/** A socket file is on the console's machine, unless it is reached through another host. */
const localIfSocket: Marker = (value, { via }) => (!via && v.is(socketFileSchema, value) ? 'local' : null)
/** Only the user may name a socket file. An address that a member announces must match `endpointSchema`. */
export const givenEndpointSchema = marked(
  v.union([endpointSchema, socketFileSchema]),
  'audited',
  'address',
  localIfSocket,
)
export const isSocketFile = (endpoint: string): boolean => endpoint.startsWith('/')

/** The endpoint of a member on this machine, if its settings are the defaults. */
export const localEndpointOf = ({ defaultSocket, defaultPort, addressOption }: EngineDescription): string =>
  defaultSocket ?? `${addressOption === undefined ? 'localhost' : UNNAMED}:${String(defaultPort)}`

export const loginSchema = v.object({
  user: marked(v.pipe(v.string(), v.minLength(1), v.maxLength(256)), 'audited'),
  password,
})
export type Login = v.InferOutput<typeof loginSchema>
/** The user of a login that is a token. It is never sent. */
export const TOKEN_USER = 'token'

/**
 * The absolute path that a password was read from. A console without a secret store reads it again at its next start.
 * It is ignored unless the caller is a terminal.
 */
export const passwordFile = v.exactOptional(marked(v.pipe(v.string(), v.maxLength(4_096)), 'secret'))
const passwordFilesSchema = v.object({ password: passwordFile, secondPassword: passwordFile, dbPassword: passwordFile })
export type PasswordFiles = v.InferOutput<typeof passwordFilesSchema>
export const passwordFiles = v.exactOptional(passwordFilesSchema)

const passwordSource = v.exactOptional(hostText)
/** The containers in which a cluster's members run. Its endpoints are then services, with their ports inside. */
export const composeSchema = v.object({
  /** Empty for containers without a project. */
  project: marked(v.pipe(v.string(), v.regex(/^[\w.-]{0,255}$/)), 'audited', 'address', 'local'),
  /** As in DOCKER_HOST. With `via`, it is a socket on that host, and defaults to the host's own. */
  daemon: v.exactOptional(marked(hostText, 'audited', 'address', 'local')),
  /** Consent to temporary relay containers from this local image, for ports that nothing else reaches. */
  relay: v.exactOptional(marked(hostText, 'audited', 'local')),
  /** Where the passwords were found, as `SERVICE/VARIABLE`. They are read again if they could not be stored. */
  passwords: v.exactOptional(
    marked(v.object({ password: passwordSource, secondPassword: passwordSource, dbPassword: passwordSource }), 'local'),
  ),
})

export function isAddressMapping(text: string): boolean {
  const sides = text.split('=')
  const areEndpoints = (suffix: string): boolean => sides.every((each) => v.is(endpointSchema, each + suffix))
  return sides.length === 2 && !/[\s,]/.test(text) && (areEndpoints('') || areEndpoints(':1'))
}

/** `ANNOUNCED=REACHABLE`. Both sides are host:port, or both are hosts, which maps all ports. */
export const addressMappingSchema = v.pipe(
  marked(v.string(), 'audited', 'address'),
  v.maxLength(1_024),
  v.check(
    isAddressMapping,
    saying(t`Use the form ANNOUNCED=REACHABLE, as in db2:5432=localhost:5433 or db2=192.0.2.7.`),
  ),
)

/** How to connect to a cluster. Files are given as PEM text, or as a path that the console may read. */
export const targetSchema = v.object({
  /** Default: the first engine of the list. */
  engine: v.exactOptional(engineId),
  /** Each is host:port or a socket file. Every member is polled at its own endpoint. */
  endpoints: v.pipe(v.array(givenEndpointSchema), v.minLength(1), v.maxLength(64)),
  tls: v.nullable(
    v.object({
      /** null: the system's certificate authorities. */
      ca: v.nullable(marked(pem, 'address')),
      certificate: v.nullable(pem),
      key: v.nullable(marked(pem, 'secret')),
      /** The name to verify if it differs from the host. */
      serverName: v.nullable(marked(v.pipe(v.string(), v.maxLength(253)), 'address')),
      /** Default: 'full'. */
      verify: v.exactOptional(marked(v.picklist(VERIFICATIONS), 'address')),
    }),
  ),
  auth: v.nullable(v.object({ ...loginSchema.entries, secondPassword: v.exactOptional(password) })),
  /** The login to the databases that the members manage, if the engine is not the database itself. */
  dbAuth: v.exactOptional(loginSchema),
  /** Values of the engine's options, by name. */
  options: v.exactOptional(
    marked(v.pipe(v.record(engineId, v.pipe(v.string(), v.maxLength(256))), v.maxEntries(16)), 'text'),
  ),
  /**
   * The SSH host through which all members are reached, as `ssh` knows it, or `k8s://CONTEXT/NAMESPACE`. Member
   * addresses are resolved there. Omitted for direct connections.
   */
  via: v.exactOptional(marked(hostText, 'audited', 'address')),
  /** Where to connect in place of the addresses that members announce, directly or from the SSH host. */
  addressMap: v.exactOptional(v.pipe(v.array(addressMappingSchema), v.maxLength(256))),
  /** An SSH configuration file other than the user's own, as in `ssh -F`. */
  sshConfig: v.exactOptional(marked(hostText, 'local')),
  compose: v.exactOptional(composeSchema),
  /** Kubeconfig files other than the console's own, separated as in KUBECONFIG. */
  kubeconfig: v.exactOptional(marked(v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(16 * 1024)), 'local')),
})
export type Target = v.InferOutput<typeof targetSchema>

/** The part of a target that decides how its members are reached. */
export type Route = Pick<Target, 'engine' | 'options' | 'via' | 'sshConfig' | 'compose' | 'kubeconfig' | 'addressMap'>

/** True for the API servers of a Kubernetes context, which is named by the option `context`. */
export const isControlPlane = ({ engine = '' }: Route): boolean => isKubernetesAddress(`${engine}://`)

/** Returns the `k8s://` addresses that a route uses. */
export const kubernetesAddressesOf = (route: Route): string[] => [
  ...(isControlPlane(route) ? [`${KUBERNETES_SCHEME}${route.options?.['context'] ?? ''}`] : []),
  ...(route.via !== undefined && isKubernetesAddress(route.via) ? [route.via] : []),
]
export const usesKubeconfig = (route: Route): boolean => kubernetesAddressesOf(route).length > 0

/** True for direct connections and SSH hosts. Other routes resolve the announced addresses themselves. */
export const takesAddressMap = (route: Omit<Route, 'addressMap'>): boolean =>
  !route.compose && !isControlPlane(route) && !/^(?!ssh:)\w+:\/\//.test(route.via ?? '')

/**
 * The id of pasted secrets that the console has cached. Sent with a target, their password overrides the target's own.
 */
export const heldSecretsId = v.exactOptional(marked(v.pipe(v.string(), v.maxLength(64)), 'secret'))

export const CONNECTION_ERROR_CODES = [
  'unreachable',
  'tls-failed',
  'certificate-rejected',
  'auth-failed',
  'wrong-engine',
  'bad-certificate',
  'different-clusters',
  'no-rights',
  'too-old',
  'bad-answer',
  'bad-kubeconfig',
  'plugin-failed',
  ...SSH_ERROR_CODES,
] as const
export type ConnectionErrorCode = (typeof CONNECTION_ERROR_CODES)[number]

export interface ConnectionTestStep extends Localized<'text' | 'hint'> {
  readonly endpoint: string
  readonly step: 'ssh' | 'dns' | 'tcp' | 'tls' | 'auth' | 'status' | 'members'
  readonly ok: boolean
  /** The error code, if the step failed. */
  readonly code?: ConnectionErrorCode
  readonly text: string
  /** The translatable form of `text`, for a step that passed. */
  readonly sentence?: LocalizedMessage
  readonly hint?: string
  /** The engine that responded instead of the expected one. */
  readonly instead?: { readonly engine: string; readonly isSecure: boolean }
}

export const isUnverifiedStep = ({ sentence }: ConnectionTestStep): boolean => sentence?.key === 'passed.unverified'

export interface ConnectionTestReport {
  readonly reachable: boolean
  /** No member responds, and none rejects the login or the certificates. The cluster can be attached anyway. */
  readonly mayBeDown?: true
  readonly engine: string | null
  readonly clusterId: string | null
  /** The engine's own name for the cluster, if it has one. */
  readonly clusterName?: string
  /** The endpoints of all members, as the cluster reports them. */
  readonly membersFound: readonly { readonly id: string; readonly name: string; readonly endpoint: string }[]
  readonly steps: readonly ConnectionTestStep[]
  readonly observations: readonly NodeObservation[]
}

/** How a connection to a member that is down fails. One that cannot finish starting answers with an error. */
export const SILENT_CODES: readonly string[] = ['unreachable', 'bad-answer'] satisfies ConnectionErrorCode[]

export const enginesContract = {
  'engines.known': call<readonly EngineDescription[]>('read', { scope: 'public' })(v.object({}), []),
  /** Runs a connection test and reports each step. Changes nothing. */
  'engines.probe': call<ConnectionTestReport>('admin', { scope: 'console' })(
    v.object({ target: targetSchema, held: heldSecretsId }),
    [...CONNECTION_ERROR_CODES],
  ),
  'engines.attach': call<ClusterInfo>('admin', { scope: 'console' })(
    v.object({
      name: clusterName,
      target: targetSchema,
      held: heldSecretsId,
      passwordFiles,
      /** Attaches although no member responds. */
      allowDown: v.exactOptional(v.boolean()),
    }),
    ['name-taken', 'already-attached', ...CONNECTION_ERROR_CODES],
  ),
  /** Supplies the secrets again if they could not be stored. */
  'engines.authenticate': call<null>('admin', { scope: 'console', configuresCluster: true })(
    v.object({ clusterId, target: targetSchema, held: heldSecretsId, passwordFiles }),
    [...CONNECTION_ERROR_CODES],
  ),
  /** Adds the address of a member that the others do not report. */
  'engines.addEndpoint': call<null>('admin', { scope: 'console', configuresCluster: true })(
    v.object({ clusterId, endpoint: givenEndpointSchema }),
    [...CONNECTION_ERROR_CODES],
  ),
  /** Removes a member that its engine no longer lists. Rejected while any member still lists it. */
  'engines.forget': call<null>('admin')(v.object({ clusterId, nodeId }), ['still-a-member']),
  /** Trusts the certificate that a member now shows, if it still has this fingerprint. The member then gets secrets. */
  'engines.trust': call<null>('admin', { scope: 'console' })(
    v.object({ clusterId, endpoint: marked(hostText, 'audited'), fingerprint: marked(hostText, 'audited') }),
    [],
  ),
  /**
   * History, incidents and rules are retained unless `deleteHistory` is set, which also works on an already detached
   * cluster.
   */
  'engines.detach': call<null>('admin', { configuresCluster: true, approval: () => true })(
    v.object({ clusterId, deleteHistory: v.exactOptional(marked(v.boolean(), 'audited')) }),
    [],
  ),
  /** Lists the detached clusters whose history was retained, oldest first. */
  'engines.detached': call<readonly Pick<ClusterInfo, 'id' | 'name' | 'engine'>[]>('read', {
    scope: (clusters, sees) => clusters.filter(({ id }) => sees(id)),
  })(v.object({}), []),
  /** Returns the target without its secrets, for the edit form. */
  'engines.target': call<{
    readonly target: Target
    readonly secretsHeld: 'none' | 'kept' | 'memory' | 'locked' | 'missing'
  }>('read')(v.object({ clusterId }), []),
} as const
