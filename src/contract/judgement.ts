/** What an incident amounts to. One function decides it, and every page, command and receiver shows the result. */
import { inLanguage, type Text, type Translations } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import type { AdviceTarget } from '#core/observe/advice-targets'
import type { Severity } from '#core/observe/rules/rule'
import type { FoundWrites } from './lost-writes'
import type { VerbInput } from './plans'

export const TITLE_LIMITS = { words: 12, chineseCharacters: 30 } as const

/** In Chinese, a Latin letter, digit or space is half as wide as a character. */
export function fitsTitle(title: Text): boolean {
  const [english, chinese] = [inLanguage(title, 'en'), inLanguage(title, 'zh-CN')]
  const width = chinese.length - (chinese.match(/[ -~]/g)?.length ?? 0) / 2
  return english.split(' ').length <= TITLE_LIMITS.words && width <= TITLE_LIMITS.chineseCharacters
}

export interface NamedMember {
  readonly clusterId: string
  readonly nodeId: string
  readonly name: string
}

export interface JudgedCause {
  /** A kind of docs/reference/causes.md, or the code of a rule that names a cause. */
  readonly kind: string
  readonly clusterId: string
  readonly sentence: LocalizedMessage
}

export const causeSentence = (cause: JudgedCause | null): LocalizedMessage =>
  cause?.sentence ?? { key: 'diagnosis.unknown', parameters: {} }

/** Polls bracket a duration: what a client measures lies between the two. */
export interface DurationBounds {
  readonly atLeastMs: number
  readonly atMostMs: number
}

export interface WriteImpact {
  /** `unknown`: they stopped or were unobserved, and nothing has proved since that they succeed. */
  readonly state: 'unaffected' | 'stopped' | 'resumed' | 'unknown'
  /** Only some clients, groups or objects were affected. */
  readonly isPartial: boolean
  /** When the present stop began, or else the first one. */
  readonly sinceMs: number | null
  readonly untilMs: number | null
  /** Writes had stopped before the first poll, so each duration is only a lower bound. */
  readonly isStartUnknown?: true
  /** The logs of unobserved time are still being read, so the times and the downtime may change. */
  readonly isProvisional?: true
  /** The sum of the stops that have ended. */
  readonly downtime: DurationBounds | null
  /** The one figure for `downtime`. Absent if clients may have waited much longer, so that only the bound holds. */
  readonly aboutMs?: number
  /** The outage as applications had it, if an entry point has failed for longer than the members. */
  readonly through?: { readonly address: string; readonly aboutMs: number }
}

/** The best figure known: the former primary's own files outrank the polls. */
export interface JudgedLoss {
  readonly verdict: 'lost' | 'none-known' | 'unknown'
  readonly count: number | null
  readonly unit: FoundWrites['unit'] | null
  readonly isLowerBound: boolean
  /** For the verdict `unknown`: a bound on the log that was discarded. */
  readonly atMostBytes?: number
  /** Null until the host has answered. */
  readonly state: FoundWrites['state'] | null
  /** The member that had them. */
  readonly member: NamedMember | null
}

export const REPAIR_STATES = ['down', 'diverged', 'not-replicating', 'damaged', 'catching-up', 'cut-off'] as const
export type RepairState = (typeof REPAIR_STATES)[number]

export interface PendingRepair extends NamedMember {
  readonly state: RepairState
}

export type NextAction =
  | { readonly kind: 'operation'; readonly verb: string; readonly input: VerbInput }
  /** `run`: the unfinished operation, and what to do with it. */
  | {
      readonly kind: 'open'
      readonly target: AdviceTarget
      readonly run?: { readonly id: string; readonly request: 'continue' | 'undo' | 'show' }
    }
  | { readonly kind: 'acknowledge' }
  /** The engine, its manager or a running operation is already at work. */
  | { readonly kind: 'wait'; readonly runId?: string }

export interface NextStep {
  /** For programs, such as `free-disk` or `rejoin`. */
  readonly code: string
  /** One instruction without a condition. */
  readonly sentence: LocalizedMessage
  /** The background, with the engine's own commands and the alternatives. It is shown on request. */
  readonly detail?: LocalizedMessage
  /** Where to act, which may be the cluster's store. */
  readonly clusterId: string
  readonly member: NamedMember | null
  readonly action: NextAction
  /** For programs: the precautions that the sentence includes, such as `data` or `own-writes`. */
  readonly precautions?: readonly string[]
  /** What to do if the step cannot be followed. It may give up writes or a member, so it is never the step itself. */
  readonly wayOut?: NextStep
}

/** An operation that ran through Quorate during the incident. */
export interface TakenAction {
  readonly atMs: number
  readonly clusterId: string
  readonly runId: string
  readonly verb: string
  /** The verb's. */
  readonly title: Translations
  /** The name of the member, or the session or slot, that it acted on. */
  readonly subject: string | null
  readonly by: string
  readonly state: string
}

/** An observation, or the log lines, on which a claim rests. */
export interface Proof {
  readonly clusterId: string
  /** Null for the latest polls, or for a statement about the whole incident. */
  readonly atMs: number | null
  readonly sentence: LocalizedMessage
  /** Only those who may read the incident's evidence get the lines themselves. */
  readonly lineIds: readonly string[]
}

export const CLAIMS = ['title', 'cause', 'writes', 'loss', 'toRepair'] as const
export type Proofs = Readonly<Record<(typeof CLAIMS)[number], readonly Proof[]>>

export const mapClaims = <Value>(map: (claim: keyof Proofs) => Value): Record<keyof Proofs, Value> =>
  Object.fromEntries(CLAIMS.map((claim) => [claim, map(claim)])) as Record<keyof Proofs, Value>

export interface Judgement {
  /** That of the worst effect so far. */
  readonly severity: Severity
  /** The impact, within `TITLE_LIMITS`. */
  readonly title: LocalizedMessage
  /** Null if no evidence names one, or narrows it down. */
  readonly cause: JudgedCause | null
  /** What else came with the symptom, and is not shown to explain it. Best first. */
  readonly clues?: readonly JudgedCause[]
  readonly writes: WriteImpact
  /** Null if nothing put data at stake. */
  readonly lostWrites: JudgedLoss | null
  readonly toRepair: readonly PendingRepair[]
  /** The incident's fault is still there, whether or not a member needs a repair. */
  readonly isFaultPresent?: true
  /** A claim without a proof is unknown. Absent if nothing was judged, as for a lone alert. */
  readonly proofs?: Proofs
  /** Null if nothing is left to do. */
  readonly nextStep: NextStep | null
  /** How often the fault has returned, from 1. */
  readonly occurrences: number
  /** Oldest first. */
  readonly actions: readonly TakenAction[]
}
