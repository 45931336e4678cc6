/** Readiness: what the next failover or restart would do, and the members' parameters. */
import * as v from 'valibot'
import type { Severity } from '#core/observe'
import { call, visibleEntries } from './define'
import { asTranslations, type Language, type Localized, type Translations } from '#core/base'
import { clusterId } from './fields'
import type { Assignment, PredictedFailover } from './plans'

export type FindingArea =
  | 'durability'
  | 'capacity'
  | 'logins'
  | 'failover'
  | 'drift'
  | 'restart'
  | 'versions'
  | 'placement'
  | 'backups'

export interface FindingValue {
  /** The member's name; empty for a value of the whole cluster. */
  readonly member: string
  readonly name: string
  /** Null if the member has none. It holds no secret, and nothing that changes by itself, such as an age. */
  readonly value: string | null
  /** Where it is set. */
  readonly origin?: string
}

export interface Remedy {
  readonly hasCommand: boolean
  readonly text: Translations
}

/** A verb with its input, as `operations.plan` takes them. The plan may still be refused. */
export type FindingPlan =
  | { readonly verb: 'set'; readonly input: { readonly settings: Assignment[] } }
  | { readonly verb: 'restart'; readonly input: { readonly all: true } }

/** A fault that does no harm yet. */
export interface ReadinessFinding {
  /** Unique in its cluster. */
  readonly code: string
  readonly severity: Severity
  readonly area: FindingArea
  /** The names of the members at fault; empty for the whole cluster. */
  readonly members: readonly string[]
  /** What is so, without a full stop. */
  readonly title: Translations
  /** What follows from it, likewise. */
  readonly consequence: Translations
  /** An acceptance lasts until these change. */
  readonly values: readonly FindingValue[]
  /** The engine's own commands, one to a line, and comments. Only comments if no command is known to be safe. */
  readonly fix: string
  /** `fix` in each language. Without a command, its text is prose. Read it through `remedyOf`. */
  readonly remedy?: Remedy
  /** Resolves it on all members. */
  readonly plan?: FindingPlan | undefined
  /** The URL of the documentation on which it rests. */
  readonly source: string | null
  /**
   * What promoting one of `members` does: clients notice a change, it fails, or it certainly destroys data. `any`: the
   * harm follows whichever member is promoted.
   */
  readonly onPromotion?: 'differs' | 'fails' | 'destroys' | 'any'
  /** One in the configuration file has no author or time. */
  readonly accepted?: {
    readonly id: string
    readonly reason: string
    readonly by: string | null
    readonly atMs: number | null
  }
}

export interface ReviewedFinding extends ReadinessFinding {
  /** Of its severity and values. */
  readonly fingerprint: string
}

export interface Unchecked extends Localized<'reason'> {
  readonly code: string
  readonly members: readonly string[]
  readonly title: Translations
  readonly reason: string
  /** The command that grants what is missing. */
  readonly grant: string | null
  /** None of these members' settings could be read. */
  readonly isUnread?: true
}

export interface Candidate {
  readonly nodeId: string
  readonly name: string
  /** Its host and zone, as far as they are known. */
  readonly place: string
  /** `excluded`: the engine would not promote it. `unknown`: its settings could not be read. */
  /** `blocked`: nothing speaks against the member, but no failover would take place. */
  readonly verdict: 'works' | 'unsafe' | 'excluded' | 'blocked' | 'unknown'
  /** The setting or state that excludes it, in the engine's spelling. */
  readonly excludedBy: string | null
  /** The engine may choose it. Without automatic failover: an operator may. */
  readonly mayBeChosen: boolean
  readonly loss: Translations
  /** The codes of the findings that its promotion brings to bear. */
  readonly differences: readonly string[]
}

/** What would happen if the leader of one group failed now. */
export interface Failover extends Omit<PredictedFailover, 'loss'> {
  readonly leader: string
  readonly candidates: readonly Candidate[]
}

export interface Readiness {
  readonly clusterId: string
  /** Null before the first check. */
  readonly checkedAtMs: number | null
  /** Why no member responds. */
  readonly failure: 'unreachable' | 'auth-failed' | null
  /** One for each leader; none for a cluster without one. */
  readonly failovers: readonly Failover[]
  /** The open ones first, by severity. */
  readonly findings: readonly ReviewedFinding[]
  readonly unchecked: readonly Unchecked[]
  readonly passed: number
}

/** For lists of clusters. */
export interface ReadinessSummary {
  readonly clusterId: string
  /** Of the open findings above `info`. */
  readonly count: number
  readonly worst: Pick<ReadinessFinding, 'severity' | 'title'> | null
  readonly isUnread: boolean
}

export interface ParameterRow {
  readonly name: string
  /** `expected`: it differs by design, like a port. */
  readonly status: 'differs' | 'expected' | 'same'
  /** Of the finding that names it. */
  readonly severity: Severity | null
  /** The catalogue of `set` has it. The verb may still be unavailable, or refuse a value. */
  readonly canSet?: true
  /** In the order of the members; null where it is absent or was not read. `saved` applies after a restart. */
  readonly values: readonly ({ readonly value: string; readonly origin?: string; readonly saved?: string } | null)[]
}

export type ParameterName = Pick<ParameterRow, 'name' | 'canSet'>

interface ParametersMember extends Localized<'error'> {
  readonly nodeId: string
  readonly name: string
  readonly isLeader: boolean
  /** Why its parameters could not be read. */
  readonly error: string | null
}

export interface Parameters {
  readonly members: readonly ParametersMember[]
  /** The differences that matter first. */
  readonly rows: readonly ParameterRow[]
}

export const needsAttention = ({ severity, accepted }: ReadinessFinding): boolean => severity !== 'info' && !accepted

export const isReady = ({ findings, unchecked, failure }: Readiness): boolean =>
  failure === null && !findings.some(needsAttention) && !unchecked.some(({ isUnread }) => isUnread)

export const sentenceOf = ({ title, consequence }: ReadinessFinding, language: Language): string =>
  [title, consequence]
    .map((each) => each[language] + (language === 'en' ? '. ' : '。'))
    .join('')
    .trim()

export const remedyOf = ({ fix, remedy }: ReadinessFinding): Remedy =>
  remedy ?? { hasCommand: /^(?!#|--)./m.test(fix), text: asTranslations(fix) }

/** The `grant` of what can only be read on the member's host. */
export const HOST_ACCESS_GRANT = 'quorate cluster service CLUSTER --detect'

export const SEVERITY_ORDER: readonly Severity[] = ['critical', 'warning', 'info']

export const CHECK_TIMEOUT_MS = 90_000

export const readinessContract = {
  /** With `isFresh`, or before the first check, it reads the members now. */
  'readiness.get': call<Readiness>('read')(v.object({ clusterId, isFresh: v.boolean() }), [], CHECK_TIMEOUT_MS),
  /** Of the clusters that have been checked. */
  'readiness.summaries': call<readonly ReadinessSummary[]>('read', { scope: visibleEntries })(v.object({}), []),
  /** As of the last check, and none before it. No member is asked. */
  'readiness.parameterNames': call<readonly ParameterName[]>('read')(v.object({ clusterId }), []),
  'readiness.parameters': call<Parameters>('read')(v.object({ clusterId }), [], CHECK_TIMEOUT_MS),
} as const
