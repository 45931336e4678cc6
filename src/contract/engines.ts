/** Clusters that others run: which engines there are, and how their members are reached. */
import * as v from 'valibot'
import type { EngineMetricName, EngineRuleCode, NodeObservation, VitalName } from '../core/observation'
import type { EngineLimit, IssueCode, Sentence } from '../core/observe'
import type { ClusterInfo } from './clusters'
import { call } from './define'
import { clusterId, clusterName, nodeId } from './fields'
import { REACH_CODES } from './reach'

/** What an engine may take beside the addresses of its members. */
export type TargetField = 'ca' | 'certificate' | 'key' | 'serverName' | 'user' | 'password'

/** A text in each language of the window. */
export type Texts<Text = string> = Readonly<Record<'en' | 'zh-CN', Text>>

/**
 * An alert rule that an engine brings. Its members report readings for it, and the user can change it like any other
 * rule.
 */
export interface EngineRule extends EngineLimit {
  readonly code: EngineRuleCode
  readonly pendingForMs: number
  /** Who publishes the rule, or "Quorate" if the engine's project has none. */
  readonly source: string
  /**
   * `says` tells what is wrong, and may hold {name}, {subject}, {detail}, {value} and {limit}; the last two are
   * {valueMs} and {limitMs} for a duration. {reporters} names who reports it: these are {reporting} of the {answering}
   * members that answer. `cause` and `advice` hold no parameters.
   */
  readonly words: Texts<Readonly<Record<'title' | 'says' | 'cause' | 'advice', string>>>
}

/** The sentences of rules in one language, under the keys that their issues use. */
export const sentencesOfRules = (rules: readonly EngineRule[], language: keyof Texts): Record<string, string> =>
  Object.fromEntries(
    rules.flatMap(({ code, words }) => {
      const { title, says, cause, advice } = words[language]
      return [
        [`rule.${code}`, title],
        [`issue.${code}`, says],
        [`cause.${code}`, cause],
        [`advice.${code}`, advice],
      ]
    }),
  )

/** A metric that only this engine has. Members report it in `metrics`. */
export interface EngineMetric {
  readonly name: EngineMetricName
  /** A `rate` is a count per second, and a `share` lies between 0 and 1. */
  readonly unit: 'count' | 'rate' | 'bytes' | 'bytes-per-second' | 'ms' | 'share'
  /** How the values of the members make that of the cluster. */
  readonly whole: 'sum' | 'highest' | 'lowest'
  /** The rule that judges it. */
  readonly rule?: IssueCode
  /** `help` says in one sentence what it measures, and names its source in the engine. */
  readonly words: Texts<Readonly<Record<'title' | 'help', string>>>
}

/** A setting of one engine, such as the name of a database. In an address it is `?name=value`. */
export interface EngineOption {
  readonly name: string
  readonly label: Texts
  /** What the driver takes if the option is left out; shown as a placeholder. */
  readonly usual: string
  /** In an address it may also stand as the path: `id://host:port/value`. */
  readonly isPath?: true
}

/** An engine as data. The form, the options of the command line and the notation of addresses are made from it. */
export interface EngineDescription {
  /** In files and JSON, and what its addresses begin with: `id://host:port`. */
  readonly id: string
  readonly name: string
  /**
   * How an address says that the members speak TLS: by another scheme, or by a parameter whose values say how much is
   * verified (null: no TLS).
   */
  readonly tls:
    | { readonly scheme: string }
    | { readonly parameter: string; readonly values: Readonly<Record<string, Verification | null>> }
  readonly defaultPort: number
  readonly fields: readonly TargetField[]
  readonly options?: readonly EngineOption[]
  /** The user that a password without a user name belongs to. */
  readonly defaultUser?: string
  /**
   * The engine has no agreed list of members, or drops the dead from it. So members stay known until the user removes
   * them.
   */
  readonly forgetsMembers?: true
  /** Its members manage databases, which are queried too if the target has `dbAuth`. */
  readonly takesDbAuth?: true
  /** Some members may have another password than the rest. This is what it is called. */
  readonly secondPassword?: Texts
  readonly rules: readonly EngineRule[]
  /**
   * The shared rules that can fire for this engine, beside those that can for every attached cluster. Only these are
   * listed.
   */
  readonly sharedRules?: readonly IssueCode[]
  /**
   * The six to twelve charts of its Health page, in their order: its own metrics, and the shared ones that it reports.
   */
  readonly metrics?: readonly (EngineMetric | VitalName)[]
  /** The key or table that a canary writes. Left out if the engine has no canary. */
  readonly canaryTarget?: string
}

const VERIFICATIONS = ['full', 'ca', 'none'] as const
/** What is checked of a member's certificate: its issuer and its name, its issuer alone, or nothing. */
export type Verification = (typeof VERIFICATIONS)[number]

/** The address of members, as the engine writes it. */
export function addressOf(
  { id, tls }: Pick<EngineDescription, 'id' | 'tls'>,
  hosts: string,
  secure: boolean | Verification,
): string {
  if (secure === false) return `${id}://${hosts}`
  if ('scheme' in tls) return `${tls.scheme}://${hosts}`
  const valueFor = (verify: unknown): string | undefined =>
    Object.keys(tls.values).findLast((value) => tls.values[value] === verify)
  return `${id}://${hosts}?${tls.parameter}=${valueFor(secure) ?? valueFor('full') ?? ''}`
}

const hostText = v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(1_024))
const pem = v.pipe(v.string(), v.maxLength(256 * 1024))
const password = v.pipe(v.string(), v.maxLength(4096))
export const engineId = v.pipe(v.string(), v.regex(/^[a-z][a-z0-9-]{0,30}$/))
export const endpointSchema = v.pipe(
  v.string(),
  v.trim(),
  v.regex(/^(\[[0-9a-fA-F:.%]+\]|[^\s:/@]+):\d{1,5}$/),
  v.check((each) => Number(each.slice(each.lastIndexOf(':') + 1)) < 2 ** 16),
)

export const loginSchema = v.object({ user: v.pipe(v.string(), v.minLength(1), v.maxLength(256)), password })
export type Login = v.InferOutput<typeof loginSchema>

/** How to reach a cluster. Files are given as PEM text or as a path the console may read. */
export const targetSchema = v.object({
  /** Left out: the first engine of the list. */
  engine: v.exactOptional(engineId),
  /** host:port each. Every member is asked at its own endpoint. */
  endpoints: v.pipe(v.array(endpointSchema), v.minLength(1), v.maxLength(64)),
  tls: v.nullable(
    v.object({
      /** null: the system's certificate authorities. */
      ca: v.nullable(pem),
      certificate: v.nullable(pem),
      key: v.nullable(pem),
      /** The name to verify if it differs from the host. */
      serverName: v.nullable(v.pipe(v.string(), v.maxLength(253))),
      /** Left out: 'full'. */
      verify: v.exactOptional(v.picklist(VERIFICATIONS)),
    }),
  ),
  auth: v.nullable(v.object({ ...loginSchema.entries, secondPassword: v.exactOptional(password) })),
  /** The login to the databases that the members manage, if the engine is not the database itself. */
  dbAuth: v.exactOptional(loginSchema),
  /** By the names of the engine's options. */
  options: v.exactOptional(v.pipe(v.record(engineId, v.pipe(v.string(), v.maxLength(256))), v.maxEntries(16))),
  /**
   * The host through which all members are reached over SSH, as `ssh` knows it: their addresses hold there. Left out:
   * they are reached from here.
   */
  via: v.exactOptional(hostText),
  /** Another SSH configuration than the user's own, as `ssh -F` takes it. */
  sshConfig: v.exactOptional(hostText),
})
export type Target = v.InferOutput<typeof targetSchema>

/** The id of secrets that were pasted. Beside a target, their password counts in place of the target's own. */
export const held = v.exactOptional(v.pipe(v.string(), v.maxLength(64)))

export const REACH_ERRORS = [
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
  ...REACH_CODES,
] as const
export type ReachCode = (typeof REACH_ERRORS)[number]

export interface ProbeStep {
  readonly endpoint: string
  readonly step: 'ssh' | 'dns' | 'tcp' | 'tls' | 'auth' | 'status' | 'members'
  readonly ok: boolean
  /** What kind of failure it is, if it failed. */
  readonly code?: ReachCode
  readonly text: string
  /** Of a step that passed: `text`, to be told in any language. */
  readonly sentence?: Sentence
  readonly hint?: string
  /** The engine that answers there in place of the expected one. */
  readonly instead?: { readonly engine: string; readonly isSecure: boolean }
}

export interface ProbeReport {
  readonly reachable: boolean
  readonly engine: string | null
  readonly clusterId: string | null
  /** The engine's own name for the cluster, if it has one. */
  readonly clusterName?: string
  /** Endpoints of all members, as the cluster tells them. */
  readonly membersFound: readonly { readonly id: string; readonly name: string; readonly endpoint: string }[]
  readonly steps: readonly ProbeStep[]
  readonly observations: readonly NodeObservation[]
}

export const enginesContract = {
  'engines.known': call<readonly EngineDescription[]>()(v.object({}), []),
  /** Tries each step and tells how far it got; changes nothing. */
  'engines.probe': call<ProbeReport>()(v.object({ target: targetSchema, held }), [...REACH_ERRORS]),
  'engines.attach': call<ClusterInfo>()(v.object({ name: clusterName, target: targetSchema, held }), [
    'name-taken',
    'already-attached',
    ...REACH_ERRORS,
  ]),
  /** Give the secrets again if they could not be kept. */
  'engines.authenticate': call<null>()(v.object({ clusterId, target: targetSchema, held }), [...REACH_ERRORS]),
  /** Adds the address of a member that the others do not tell. */
  'engines.addEndpoint': call<null>()(v.object({ clusterId, endpoint: endpointSchema }), [...REACH_ERRORS]),
  /** Takes a member off the list that its engine has forgotten. Refused while a member still names it. */
  'engines.forget': call<null>()(v.object({ clusterId, nodeId }), ['still-a-member']),
  /**
   * History, incidents and rules stay unless `deleteHistory` is set, which also works on a cluster that is detached
   * already.
   */
  'engines.detach': call<null>()(v.object({ clusterId, deleteHistory: v.exactOptional(v.boolean()) }), []),
  /** The detached clusters whose history was kept, oldest first. */
  'engines.detached': call<readonly Pick<ClusterInfo, 'id' | 'name' | 'engine'>[]>()(v.object({}), []),
  /** The target without its secrets, for the form that edits it. */
  'engines.target': call<{ readonly target: Target; readonly secretsHeld: 'none' | 'kept' | 'memory' | 'missing' }>()(
    v.object({ clusterId }),
    [],
  ),
} as const
