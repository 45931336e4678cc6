/** Setup: one flow from a host's name to a fully connected cluster, and the checklist of what a cluster still lacks. */
import * as v from 'valibot'
import type { Failure, Translations } from '#core/base'
import type { EntryTarget } from '#core/observation'
import type { ClusterInfo } from './clusters'
import { ADMIN_VIEW, call, notForwarded } from './define'
import {
  composeSchema,
  endpointSchema,
  givenEndpointSchema,
  heldSecretsId,
  loginSchema,
  passwordFile,
  targetSchema,
} from './engines'
import { clusterId, clusterName } from './fields'
import { marked } from './marks'
import { SERVICES_MAX, type Service } from './operation-settings'

/** What lets Activity show more: optional grants of the monitoring login, and a server's setting. */
export const SETUP_OPTIONS = ['activity', 'userstat'] as const
export type SetupOptionId = (typeof SETUP_OPTIONS)[number]

export interface ChecklistItem {
  readonly id: 'members' | 'database' | 'store' | 'logs' | 'commands' | 'operations' | 'canary' | SetupOptionId
  /** `off`: optional, and not turned on. */
  readonly state: 'done' | 'partial' | 'missing' | 'off'
  readonly title: Translations
  /** What is in place, or what the item would add. */
  readonly text: Translations
  /** Its check has found that a repair would be refused, or a path that does not exist. */
  readonly blocksRepairs?: true
}

export const LOGIN_ROLES = ['monitoring', 'canary', 'operator', 'replication'] as const
export type LoginRole = (typeof LOGIN_ROLES)[number]

export const DEFAULT_LOGIN_PREFIX = 'quorate'
/** MySQL limits a user's name to 32 characters, which must include the longest suffix. */
export const LOGIN_PREFIX = /^[a-z][a-z0-9_]{0,19}$/
/** These characters need no escaping in any engine's statements, nor in a shell. */
export const SCRIPT_PASSWORD = /^[\w.+/=@%,-]{1,128}$/

export interface SetupHost {
  readonly host: string
  /** Each is named with its cluster. */
  readonly members: readonly string[]
  /** Addresses at which a member is only presumed. Reading the host tries the monitoring login there. */
  readonly presumed: readonly string[]
}

/** Members for which the same was found. */
export interface SetupFinding {
  readonly cluster: string
  readonly hosts: readonly string[]
  readonly fields: Omit<Service, 'host' | 'sshConfig' | 'deployment' | 'reported'>
}

export interface SetupChoice {
  readonly id: string
  readonly label: string
}

/** Where a proxy or a pooler may listen. Nothing has connected to it. */
export interface EntrySuggestion {
  readonly address: string
  readonly program: string
}

/** An address that was attached as a member, and may rather be an entry point. */
export interface ProxyOffer {
  readonly address: string
  readonly to: EntryTarget
  /** The cluster that it leads to, which may have been attached earlier under its members' own addresses. */
  readonly clusterId: string
  readonly cluster: string
  readonly text: Translations
}

export interface Setup {
  readonly setupId: string
  /**
   * What is asked next. `choose`: one of several clusters. `login`: a monitoring login. `hosts`: approval to read them.
   * `review`: approval to use the findings.
   */
  readonly stage: 'choose' | 'login' | 'hosts' | 'review' | 'done'
  readonly choices: readonly SetupChoice[]
  /** The engine's id; null until a cluster is chosen. */
  readonly engine: string | null
  /** The cluster needs a login, and its containers were given a password. */
  readonly hasContainerPassword: boolean
  /** The cluster, then its store. Empty until the cluster is attached. */
  readonly clusters: readonly ClusterInfo[]
  readonly checklist: readonly ChecklistItem[]
  readonly hosts: readonly SetupHost[]
  readonly findings: readonly SetupFinding[]
  /** The addresses of the cluster's entry points. */
  readonly entries: readonly string[]
  /** Null if the user is not asked for an entry point: the cluster has one, or its engine probes none. */
  readonly suggestedEntries: readonly EntrySuggestion[] | null
  /** The names of the clusters that ticking operations applies to. */
  readonly operated: readonly string[]
  /** The logins whose passwords this setup has reset. */
  readonly resetLogins: readonly string[]
  readonly notes: readonly Translations[]
  /** What failed. The rest of the setup works without it. */
  readonly problems: readonly Failure[]
}

export interface GrantsPlan {
  /**
   * A shell script with the generated passwords, as hashes where the engine takes them. Empty if nothing is missing.
   */
  readonly script: string
  readonly logins: readonly { readonly role: LoginRole; readonly user: string; readonly password: string }[]
  /** Those of `logins` that get a new password if an earlier setup has created them. */
  readonly resets: readonly string[]
  /** What the wish `root` would enable, or does. Null if it adds nothing. */
  readonly rootEnables: Translations | null
  /** The database part, without passwords. */
  readonly steps: readonly { readonly title: Translations; readonly command: string }[]
  /** The usual name of an administrator. Null if Quorate has nothing that it can run. */
  readonly administrator: string | null
  /** The administrator that is used unless another is given: the user has allowed the containers' passwords. */
  readonly containerAdministrator?: string
  /** The hosts on which root must run the script. */
  readonly hosts: readonly string[]
}

/** A step may wait for host keys, SSH passwords and the system's dialog. */
export const SETUP_TIMEOUT_MS = 10 * 60_000

const line = v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(1_024))
const setupId = marked(v.pipe(v.string(), v.maxLength(64)), 'text')
const tick = marked(v.boolean(), 'audited')
/** Consent to log in with the passwords that the containers were given. */
const usePasswords = v.exactOptional(tick)
const { daemon, relay } = composeSchema.entries
const secondPassword = v.exactOptional(loginSchema.entries.password)
const login = v.exactOptional(v.object({ ...loginSchema.entries, secondPassword }))

export const entryAddressSchema = v.pipe(endpointSchema, v.maxLength(300))
/** The addresses that the user has approved for the monitoring login, as entry points to the primary. */
const entries = v.exactOptional(v.pipe(v.array(marked(entryAddressSchema, 'audited', 'address')), v.maxLength(64)))

const wishesSchema = v.object({
  operations: tick,
  canary: tick,
  activity: v.exactOptional(tick),
  userstat: v.exactOptional(tick),
  /** For operations, also the grants and the lines of sudoers that amount to root. */
  root: v.exactOptional(tick),
  /** Also resets logins that this console has no record of, if they have nothing but the setup's grants. */
  resetLogins: v.exactOptional(tick),
  /** The names of the new logins begin with it. */
  prefix: marked(v.pipe(v.string(), v.regex(LOGIN_PREFIX)), 'audited'),
  /** They replace generated passwords. */
  passwords: v.exactOptional(
    v.record(
      v.picklist(LOGIN_ROLES),
      v.object({ password: marked(v.pipe(v.string(), v.regex(SCRIPT_PASSWORD)), 'secret'), passwordFile }),
    ),
  ),
})
export type SetupWishes = v.InferOutput<typeof wishesSchema>

const requestSchema = v.object({
  /** An attached cluster to complete. */
  clusterId: v.exactOptional(clusterId),
  /** Where to look for clusters: an SSH host, a Compose project or a Kubernetes context. */
  place: v.exactOptional(marked(line, 'audited', 'address')),
  /** With `clusterId` or `place` it has no endpoints, and supplies only logins, certificates and files. */
  target: v.object({ ...targetSchema.entries, endpoints: v.pipe(v.array(givenEndpointSchema), v.maxLength(64)) }),
  held: heldSecretsId,
  passwordFiles: v.exactOptional(
    v.object({ password: passwordFile, secondPassword: passwordFile, dbPassword: passwordFile }),
  ),
  containers: v.exactOptional(v.object({ daemon, relay, usePasswords })),
  /** The id of one of the clusters at the `place`. */
  choice: v.exactOptional(marked(line, 'audited')),
  name: v.exactOptional(clusterName),
})
export type SetupRequest = v.InferOutput<typeof requestSchema>

/** True for the name of a host or a context, and for an address that holds clusters instead of naming one. */
export const isPlace = (text: string): boolean =>
  /^(([\w.-]+@)?\w[\w.-]*|ssh:\/\/([\w.-]+@)?[\w.:[\]-]+|(compose|container|k8s):\/\/\S*)$/.test(text)

export const NO_TARGET: SetupRequest['target'] = { endpoints: [], tls: null, auth: null }

/** A step passes on the failures of the calls that it makes. */
const errors: readonly string[] = []
const step = <Schema extends v.GenericSchema>(input: Schema) =>
  call<Setup>('admin', { scope: 'console' })(input, errors, SETUP_TIMEOUT_MS)

export const setupContract = notForwarded({
  /** Reads the members' logs and hosts, and uses recent checks of the logins. Changes nothing. */
  'setup.checklist': call<readonly ChecklistItem[]>('read')(v.object({ clusterId }), [], SETUP_TIMEOUT_MS),
  /** Uses the latest polls, and connects to nothing. */
  'setup.proxies': call<readonly ProxyOffer[]>('admin', ADMIN_VIEW)(v.object({ clusterId }), []),
  /** Finds and attaches the cluster and its store. Logs in only to hosts that the user has named or approved. */
  'setup.start': step(requestSchema),
  'setup.choose': step(v.object({ setupId, choice: marked(line, 'audited') })),
  /** Attaches with an `existing` login, or else with the script's, which `admin` creates. `admin` is not stored. */
  'setup.logIn': step(v.object({ setupId, wishes: wishesSchema, existing: login, admin: login, usePasswords })),
  /** Reads each listed host, under the SSH name `as`. Those left out are skipped. */
  'setup.readHosts': step(
    v.object({
      setupId,
      hosts: v.pipe(
        v.array(v.object({ host: marked(line, 'text'), as: marked(line, 'audited', 'address') })),
        v.maxLength(SERVICES_MAX),
      ),
    }),
  ),
  'setup.plan': call<GrantsPlan>('admin', ADMIN_VIEW)(v.object({ setupId, wishes: wishesSchema }), errors),
  /** Saves the findings, runs the plan if there is an `admin`, and uses each login of the script that works. */
  'setup.apply': step(v.object({ setupId, wishes: wishesSchema, admin: login, entries })),
})
