/** What a driver supplies for readiness: how to read a member, and its checks as data. */
import { t, type Translations } from '#core/base'
import { HOST_ACCESS_GRANT, type Failover, type ReadinessFinding, type FindingArea } from '#contract/readiness'
import type { ClusterMoment, GroupObservation, NodeObservation } from '#core/observation'
import type { Severity } from '#core/observe'
import type { Catalogue } from '../../operations/set/catalogue'
import type { Fix } from './fix'
import { identityOf, type Gap, type Sheet } from './sheet'

export { assigned, isAssigned, linesOf, onCommandLine, onEach, RESTART, spelledOut, type Fix, type Line } from './fix'
export { digestOf, identityOf, reasonOf, Sheet, type Gap, type Setting } from './sheet'

/** A member as checks see it. */
export interface Member {
  readonly id: string
  readonly name: string
  readonly sheet: Sheet
  readonly isLeader: boolean
  /** The operator has excluded it from failovers. */
  readonly isExcluded: boolean
  /** Of its group; undefined for the leader itself, and without one. */
  readonly leader: Member | undefined
  /** The members of its group, with itself. */
  readonly group: readonly Member[]
  readonly cluster: readonly Member[]
  /** A setting or fact; undefined if it is unknown. */
  get(name: string): string | undefined
  /** NaN if it is unknown. */
  number(name: string): number
}

export interface Check {
  readonly code: string
  /** Default: warning. */
  readonly severity?: Severity
  readonly area: FindingArea
  /** The settings or facts that it shows. It applies to the members that have the first. */
  readonly of: readonly [string, ...string[]]
  /** The faulty value of the first, or a test. */
  readonly when: string | ((member: Member, value: string) => boolean)
  /** With `{members}`, `{value}`, and what is `{missing}` from a list. Default: "NAME is VALUE on MEMBERS". */
  readonly title?: Translations
  readonly harm: Translations
  /** What must hold before its commands are run. */
  readonly needs?: Translations
  /** The right value of the first, a note in place of commands, or the fix of a member. */
  readonly fix: string | Translations | ((member: Member, value: string) => Fix)
  /** Its fix says itself where to run it, which need not be on the faulty members. */
  readonly isFixAddressed?: true
  /** One member reads the fact for all, so the finding names none. */
  readonly isClusterWide?: true
  /** Relative to `docs`. */
  readonly source: string
  readonly onPromotion?: NonNullable<ReadinessFinding['onPromotion']>
  /** Writes can be lost, as with every check in the area `durability`. No plan may add such a finding. */
  readonly losesData?: true
}

export interface MemberSource<Control, Access> {
  readonly control: Control
  readonly endpoint: string
  readonly access: Access
  readonly observation: NodeObservation
  readonly isLeader: boolean
  /** The name of the login for changes; null if the monitoring login makes them. */
  readonly operatorUser: string | null
  /** Its start command; empty if that is unknown. */
  readonly start: string
  /** Runs a read-only script on its host, and returns the output. Throws if that fails, or without host access. */
  readonly onHost: (script: string) => Promise<string>
}

export interface ReadinessRules {
  readonly checks: readonly Check[]
  /** The URL of the documentation of the settings. */
  readonly docs: string
  /** Starts a comment in a fix. */
  readonly comment: string | ((commands: readonly string[]) => string)
  /** Every member leads some groups, so each is compared with the most common value in the cluster. */
  readonly isUniform?: true
  /** The settings that differ by design, or that checks judge. Any other difference is a finding. */
  readonly expected: RegExp
  /** Those that follow a member's role or name its leader, so that a switchover or a rejoin changes them. */
  readonly roleBound?: RegExp
  /** Whether the engine or its manager adjusts a setting by itself. `get` returns the member's other settings. */
  isAutomatic?(name: string, get: (name: string) => string | undefined): boolean
  /** Some of the running settings can be read only on the member's host. */
  readonly readsSettingsOnHost?: true
  /** The usual configuration files and their folders, absolute or relative to the data directory. */
  readonly configFiles?: readonly string[]
  /** Those whose difference no client notices. */
  readonly harmless: RegExp
  /** Limits that may be higher than the leader's. */
  readonly limits?: RegExp
  /** What a difference does, where more is known than that it applies after a promotion. */
  readonly harms: readonly (readonly [RegExp, FindingArea, Translations])[]
  /**
   * The only settings whose value is copied to a member that differs. Neither value is the safer one, and none keeps a
   * server from starting.
   */
  readonly copyable?: RegExp
  /** Limits that are copied too, but only to raise them. */
  readonly raisable?: RegExp
  /** That of the engine's `setHook`. Ask it with `isSettable` or `whyRefused`. */
  readonly catalogue?: Catalogue
  /** What a setting needs before it is changed. */
  readonly needs?: readonly (readonly [RegExp, Translations])[]
  /**
   * Returns the commands that set and save a value, in the place where the member has that setting. They are
   * `assigned` if `set` could take their place.
   */
  assign(name: string, value: string, member: Member): Fix
  /** Whether an unsaved value is a saved change that takes a restart, and that no manager would apply or revert. */
  awaitsRestart?(name: string, member: Member): boolean
  /** Whether an unsaved value was set at run time, and is of a kind that is meant to stay. */
  isDeliberate?(name: string, member: Member): boolean
  /** Saves the running value without spelling it. Default: `assign`. */
  save?(name: string, member: Member): Fix
  /**
   * Returns a group as the member would report it with the settings on its sheet, such as the replicas that its
   * commits wait for. It is asked for the cluster before and after a plan. Pure.
   */
  foresee?(group: GroupObservation, member: Member, moment: ClusterMoment): GroupObservation
  /** Whether commits wait for synchronous standbys that a manager replaces, so that polls have no `waitsFor`. */
  commitsWaitOn?(leader: Member): boolean
  duration?(leader: Member): Failover['duration']
  /** What an election loses, if that can be acknowledged writes. */
  readonly loss?: Translations
}

export const SAVED_FILES: Omit<Gap, 'reason'> = {
  code: 'saved-settings',
  title: t`Saved settings`,
  grant: HOST_ACCESS_GRANT,
}
export const ALL_SETTINGS = { code: 'settings', title: t`Settings`, isUnread: true } as const

export const HARMS = {
  logins: t`Clients may be rejected after a promotion`,
  capacity: t`After a promotion, the cluster may reject load that it currently handles`,
  results: t`The same request can return a different result after a promotion`,
  timeouts: t`Requests or sessions will time out differently after a promotion`,
  durability: t`A promotion would change which writes survive a crash`,
  crash: t`A host crash would lose acknowledged writes`,
  corruption: t`A power loss or kernel crash can corrupt the member’s data`,
  readOnly: t`The member would reject writes after its promotion`,
  asynchronous: t`A failover would lose the writes that have not been replicated`,
} as const satisfies Record<string, Translations>

export const NEEDS = {
  memory: t`The host must have enough memory for this value.`,
  disk: t`The volume must have enough space for this value.`,
  certificate: t`Before you enable TLS, that host needs its own certificate and key, or the server will not start.`,
  library: t`Each library must first be installed on that host, or the server will not start.`,
} as const satisfies Record<string, Translations>

/** Matches whole names. The patterns are separated by white space, and `*` is any text. */
export const named = (patterns: string): RegExp =>
  new RegExp(`^(${patterns.trim().replaceAll('.', '\\.').replaceAll('*', '.*').replace(/\s+/g, '|')})$`, 'i')

export const isSet = (_: Member, value: string): boolean => value !== ''

/** The fact that names the privilege to terminate sessions if no login has it, and is empty if one has. */
export const MISSING_TO_TERMINATE = 'privilege to terminate'

export const CANNOT_TERMINATE = {
  code: 'cannot-terminate',
  severity: 'info',
  area: 'logins',
  of: [MISSING_TO_TERMINATE],
  when: isSet,
  isClusterWide: true,
  title: t`No configured login has {value}`,
  harm: t`Quorate cannot terminate another user’s session that blocks writes`,
  fix: t`Configure an operator login that has this privilege.`,
} as const satisfies Omit<Check, 'source'>

export const listOf = (value = '', separator = ', '): string[] => value.split(separator).filter(Boolean)

/** Whether no member of its group is known to run with another value. */
export const isShared = ({ group }: Member, name: string): boolean =>
  new Set(group.flatMap(({ sheet }) => sheet.setting(name) ?? []).map(identityOf)).size === 1

/** Returns the entries of a list that only the leader has. */
export const lacking = (member: Member, name: string): string[] =>
  listOf(member.leader?.get(name)).filter((each) => !listOf(member.get(name)).includes(each))

/** Null unless the settings are known. */
export const between = (minMs: number, maxMs: number, basis: string): Failover['duration'] =>
  Number.isFinite(minMs + maxMs) ? { minMs: Math.max(0, minMs), maxMs, basis } : null
