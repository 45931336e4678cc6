/** Operations as the window and the command line see them: the verbs of a cluster, a plan, and the run of a plan. */
import * as v from 'valibot'
import type { Translations } from '#core/base'
import type { PlannedEffect } from '#core/observe'
import { groupId, nodeId, RECORDING_ID, SITE_NAME } from './fields'
import type { FoundWrites } from './lost-writes'
import type { MemberActivity } from './member-activity'
import { marked } from './marks'
import type { ResultCheck } from './result-check'

/** A plan runs once, and only this long after it was made. */
export const PLAN_LIFETIME_MS = 15 * 60_000

const line = (charactersMax: number) => v.pipe(v.string(), v.trim(), v.minLength(1), v.maxLength(charactersMax))
/** The id of a verb or a condition. */
export const codeSchema = marked(v.pipe(v.string(), v.regex(/^[a-z][a-z0-9-]{0,63}$/)), 'text')
export const planId = marked(
  v.pipe(v.string(), v.regex(new RegExp(`^(${SITE_NAME}~|${RECORDING_ID}\\.)?[0-9a-f]{8}$`))),
  'audited',
)

/** The bounds of the arguments that are durations. */
export const DURATION_INPUTS = {
  maxPauseMs: { minMs: 1, maxMs: 600_000 },
  forMs: { minMs: 1_000, maxMs: 365 * 24 * 3_600_000 },
} as const
const duration = ({ minMs, maxMs }: { readonly minMs: number; readonly maxMs: number }) =>
  marked(v.pipe(v.number(), v.minValue(minMs), v.maxValue(maxMs)), 'audited')

export const ASSIGNMENTS_MAX = 32
const SETTING_NAME = /^[a-z_][\w.-]{0,127}$/i
export const isSettingName = (name: string): boolean => SETTING_NAME.test(name)
/**
 * A value may be a secret until the engine's catalogue has accepted its name, so no audit record or error quotes it.
 */
const assignment = v.strictObject(
  {
    name: marked(v.pipe(v.string('Expected a name'), v.regex(SETTING_NAME, 'Expected a name')), 'audited'),
    value: marked(v.pipe(v.string('Expected a string'), v.maxLength(4_096)), 'text'),
  },
  'Expected a name and a value',
)
export type Assignment = v.InferOutput<typeof assignment>

/** Splits `NAME=VALUE` at its first `=`. Null if it has none. The value may be empty. */
export function parseAssignment(text: string): Assignment | null {
  const at = text.indexOf('=')
  return at < 0 ? null : { name: text.slice(0, at).trim(), value: text.slice(at + 1).trimStart() }
}

/** The arguments of all verbs. Each verb takes some of them. */
export const verbInputSchema = v.strictObject({
  /** A member's id, name or address. Verbs receive its id. */
  member: v.exactOptional(nodeId),
  /** The new leader, like `member`. */
  to: v.exactOptional(nodeId),
  group: v.exactOptional(groupId),
  all: v.exactOptional(marked(v.boolean(), 'audited')),
  /** The budget of the write pause. */
  maxPauseMs: v.exactOptional(duration(DURATION_INPUTS.maxPauseMs)),
  /** How long a stopped member raises no alert. */
  forMs: v.exactOptional(duration(DURATION_INPUTS.forMs)),
  acceptLoss: v.exactOptional(marked(v.boolean(), 'audited')),
  peerUrl: v.exactOptional(marked(line(2_048), 'address')),
  slot: v.exactOptional(marked(line(256), 'audited')),
  /** A session's ID, or its `ref`. */
  session: v.exactOptional(marked(line(128), 'audited')),
  /** An absolute path on the console's machine. */
  file: v.exactOptional(marked(line(4_096), 'audited', 'local')),
  /** An SSH host, as `ssh` knows it. Default for a new replica: the host of `address`. */
  host: v.exactOptional(marked(line(1_024), 'address')),
  /**
   * Where Quorate reaches a new replica: `HOST` or `HOST:PORT`, by default with the primary's port. The server there
   * gets the cluster's logins, and its host runs commands, even if those are taken from the other members.
   */
  address: v.exactOptional(marked(line(300), 'audited', 'address')),
  /** The name under which a new PostgreSQL standby replicates. Default: derived from `address`. */
  name: v.exactOptional(marked(line(63), 'audited')),
  /** The host commands and paths of a new replica, as in its `Service`. Default: what the other members share. */
  start: v.exactOptional(marked(line(4_096), 'local')),
  stop: v.exactOptional(marked(line(4_096), 'local')),
  dataDir: v.exactOptional(marked(line(4_096), 'local')),
  configFile: v.exactOptional(marked(line(4_096), 'local')),
  /** Options of a managed cluster: `forwarding=on snapshot-after=5000`. */
  set: v.exactOptional(marked(line(1_024), 'audited')),
  /** The settings of an engine that `set` changes. */
  settings: v.exactOptional(
    v.pipe(v.array(assignment, 'Expected a list'), v.minLength(1), v.maxLength(ASSIGNMENTS_MAX)),
  ),
  /** A resharding: `add`, `remove 2`, `move 0-41,300 to 2`, `balance`, `continue` or `undo`. */
  change: v.exactOptional(marked(line(8_192), 'audited')),
  /** Rebuilds from the leader, even if the member could follow or rewind. */
  rebuild: v.exactOptional(marked(v.boolean(), 'audited')),
  /** The limit of a copy, in bytes a second: `50M`. */
  maxRate: v.exactOptional(marked(line(32), 'audited')),
  /** A directory on the member's host, for its lost writes and logs. */
  saveTo: v.exactOptional(marked(line(4_096), 'audited')),
})
export type VerbInput = v.InferOutput<typeof verbInputSchema>
export type InputName = keyof VerbInput

export type Risk = 'none' | 'pauses-writes' | 'can-lose-data'

/** What happened, and what to do about it. */
export interface Explanation {
  readonly message: Translations
  readonly advice?: Translations
  /** Nothing failed: the run was cancelled. */
  readonly isCancellation?: true
}

/** The verbs of all engines. */
export const VERB_IDS = [
  'add',
  'add-learner',
  'add-witness',
  'backup',
  'bootstrap',
  'cancel',
  'confirm-primary',
  'declare-lost',
  'defragment',
  'drop-slot',
  'failover',
  'free-space',
  'maintenance',
  'options',
  'pause',
  'promote',
  'rebalance',
  'rebuild',
  'recover',
  'reinitialize',
  'rejoin',
  'remove',
  'replace',
  'reshard',
  'restart',
  'restart-terms',
  'resume',
  'set',
  'start',
  'stop',
  'switchover',
  'terminate',
  'upgrade',
] as const
export type VerbId = (typeof VERB_IDS)[number]

/** True for a verb that only records a decision. It sends nothing to a member, so a read-only cluster allows it. */
export const isDecision = (verb: string | undefined): boolean => verb === 'confirm-primary' || verb === 'declare-lost'

/** True for a verb that starts each member that it stops, and whose leader may hand over first. */
export const isRestarting = (verb: string): boolean => verb === 'restart' || verb === 'set'

export interface VerbDescription {
  readonly id: string
  /** For a menu: "Switch over". */
  readonly title: Translations
  /** One sentence. */
  readonly description: Translations
  /** The highest risk of its own steps. The gate raises a plan's risk if a start would discard writes. */
  readonly risk: Risk
  /** A verb that takes both `member` and `all` needs exactly one of them. */
  readonly inputs: Readonly<Partial<Record<InputName, 'required' | 'optional'>>>
}

export interface OfferedVerb extends VerbDescription {
  /** Null if it is offered. */
  readonly whyNot: Explanation | null
}

export type ConditionStatus = 'met' | 'not-met' | 'unknown'

export interface PlanCondition {
  readonly code: string
  /** What must hold. */
  readonly text: Translations
  /** Quorate's own script with which it is checked, if any. */
  readonly command?: string
  readonly status: ConditionStatus
  /** Why it is not met or unknown. */
  readonly reason: Explanation | null
  /** A waiver covers only the status `unknown`. A condition that guards against data loss has none. */
  readonly canWaive: boolean
  /** By the user. */
  readonly isWaived: boolean
  /** While it is unknown, it does not hold the plan up. */
  readonly onlyWarns?: true
  /** In a plan for several clusters: the one that it concerns. */
  readonly clusterId?: string
}

export const isSatisfied = ({ status, isWaived, onlyWarns }: PlanCondition): boolean =>
  status === 'met' || isWaived || (status === 'unknown' && onlyWarns === true)

export interface PlanStep {
  /** Unique in its plan. */
  readonly id: string
  readonly memberId: string | null
  readonly title: Translations
  /** The engine's own commands, one to a line, without secrets. Empty if the step only waits. */
  readonly command: string
  /** The SSH host in whose shell the command runs. */
  readonly host?: string
  /** With `host`: the parts of `command` that the user has configured. The rest is Quorate's own script. */
  readonly userCommands?: readonly string[]
  /** The command passes the budget of the write pause to the engine. */
  readonly usesBudget?: true
  /** Writes stop when this step is sent, until a step with `resumesWrites` is done. It may be the same step. */
  readonly pausesWrites?: true
  readonly resumesWrites?: true
  /** Once it is sent, the operation only goes forward. */
  readonly isPointOfNoReturn?: true
  /**
   * Only on a step that a function or a route adds. If it fails, the operation rolls back (`stop`), ends as failed
   * (`fail`), or goes on (`continue`).
   */
  readonly onFailure?: 'stop' | 'fail' | 'continue'
}

/**
 * Divides a command into what always shows, and Quorate's own script, which shows on request. Either may be empty.
 * Without `userCommands`, all of it shows.
 */
export function commandsOf({ command, userCommands }: Pick<PlanStep, 'command' | 'userCommands'>): {
  readonly shown: string
  readonly script: string
} {
  const shown = userCommands?.join('\n') ?? command
  return { shown, script: shown === command ? '' : command }
}

/** An effect that raises no alert from the first of these steps until the last. Both are indexes. */
export interface ExpectedEffect {
  readonly effect: PlannedEffect
  readonly memberIds: readonly string[]
  readonly firstStep: number
  readonly lastStep: number
}

/** One setting on one member, in the engine's spelling. */
export interface PlannedSetting {
  readonly memberId: string
  readonly name: string
  /** The running value. It equals `after` if the member has the value already, saved or not. */
  readonly before: string
  readonly after: string
  readonly needsRestart: boolean
}

/** What would happen if a leader failed. */
export interface PredictedFailover {
  readonly outcome: 'works' | 'unsafe' | 'manual' | 'fails' | 'unknown'
  readonly headline: Translations
  /** From the failure until a successor leads. Null if it is unknown, or depends on an operator. */
  readonly duration: { readonly minMs: number; readonly maxMs: number; readonly basis: string } | null
  /** What the likeliest successor lacks; null without one. */
  readonly loss: Translations | null
}

export interface Plan {
  readonly id: string
  readonly clusterId: string
  readonly clusterName: string
  readonly verb: string
  readonly title: Translations
  /** As requested, with members resolved to ids. */
  readonly input: VerbInput
  /** The names of the cluster's members, by id. */
  readonly members: Readonly<Record<string, string>>
  readonly author: string
  readonly createdAtMs: number
  readonly expiresAtMs: number
  /** What will happen, in one sentence. */
  readonly summary: Translations
  /** The new leader, and why it was chosen if the user named none. */
  readonly candidate: { readonly memberId: string; readonly why: Translations | null } | null
  readonly risk: Risk
  /** How many failures the cluster tolerates; null if unknown. */
  readonly tolerates: { readonly now: number | null; readonly during: number | null; readonly after: number | null }
  /** Null if writes do not pause. Beyond `budgetMs`, before the point of no return, the operation rolls back. */
  readonly pause: { readonly expectedMs: number; readonly budgetMs: number } | null
  /** The data that may be lost; null if none. */
  readonly loss: Translations | null
  /** How to reverse it afterwards, or why that is impossible. */
  readonly undo: Translations
  /** Only for `set`: each named setting on each member. */
  readonly settings?: readonly PlannedSetting[]
  /** What the leader's failure would do, if the plan changes that. */
  readonly failover?: { readonly now: PredictedFailover; readonly after: PredictedFailover }
  readonly conditions: readonly PlanCondition[]
  readonly warnings: readonly Translations[]
  readonly steps: readonly PlanStep[]
  /** Omitted only in a plan that is too old to run. */
  readonly expects?: readonly ExpectedEffect[]
  /** True if every condition is satisfied. */
  readonly canApply: boolean
  /** True if applying it needs the cluster's name. */
  readonly needsConfirmation: boolean
  /** Somebody other than its author must approve it. */
  readonly needsApproval?: true
  /** One call has checked, planned and applied it, as `cluster member remove` does. Any approval was that call's. */
  readonly isDirect?: true
  /**
   * Once it has begun, a failure leaves it as it is, and the next console resumes it. It is rolled back only on
   * request, or to start a member again that it has stopped in vain.
   */
  readonly isPersistent?: true
}

/**
 * - `interrupted`: the console that ran it has exited.
 * - `rolled-back`: its steps were undone, after a failure or on request.
 * - `failed`: a step failed and was not undone. Writes are not paused by it.
 * - `halted`: it stopped half way, and writes may still be paused.
 * - `unknown`: a step was sent, and its effect was not observed, or its command can still act.
 * - `abandoned`: the user closed an unfinished run, and left the cluster as it was.
 */
export const RUN_STATES = [
  'running',
  'rolling-back',
  'interrupted',
  'done',
  'rolled-back',
  'failed',
  'halted',
  'unknown',
  'abandoned',
] as const
export type RunState = (typeof RUN_STATES)[number]

/** What a console does by itself about a run that has stopped. `watch`: it only cancels what can still act. */
export const RECOVERIES = ['undo', 'continue', 'watch'] as const
export type Recovery = (typeof RECOVERIES)[number]

/** `sent`: its effect has not been observed yet. */
export const STEP_STATUSES = ['pending', 'sent', 'done', 'failed', 'undone'] as const
export type StepStatus = (typeof STEP_STATUSES)[number]

/** The run of a plan. It has the plan's id. */
export interface Run {
  readonly plan: Plan
  readonly state: RunState
  readonly operator: string
  readonly reason: string | null
  readonly startedAtMs: number
  /** Null while it is in progress or interrupted. */
  readonly endedAtMs: number | null
  /** In the order of the plan's steps. */
  readonly steps: readonly StepStatus[]
  /** When the current write pause began; null if the operation is not pausing writes. */
  readonly pausedSinceMs: number | null
  /** The longest write pause that has ended, from sending its first step to observing its last; null if none has. */
  readonly pausedForMs: number | null
  /** The lower bound of that pause, of which `pausedForMs` is the upper one. Omitted if none is proved. */
  readonly pausedAtLeastMs?: number
  /** The latest pause as applications had it, through the slowest entry point. Omitted if no probe met it. */
  readonly pausedThrough?: { readonly address: string; readonly aboutMs: number }
  /** It ended without seeing a route lead to the primary, so the clients of that may be unable to write. */
  readonly isRouteInDoubt?: true
  /** A failover that has promoted nobody, and of whose commands only the old primary's stop can still act. */
  readonly awaitsOnlyFence?: true
  /** Why it did not complete. */
  readonly failure: Explanation | null
  /** What a step reports, such as the checksum of a backup. */
  readonly results: readonly Translations[]
  /** Omitted until it has ended, and if its result was not checked. */
  readonly check?: ResultCheck
  /** The lost writes of its member, once it has saved them. */
  readonly savedWrites?: FoundWrites
  /** Of a copy in progress. The total is an estimate. */
  readonly copied?: { readonly bytes: number; readonly totalBytes: number }
  /** What the member of a waiting step is doing. */
  readonly activity?: MemberActivity
  /** Omitted if nothing is left to do unasked. */
  readonly recovery?: Recovery
  /** With `recovery`: whether a running console attends to it. */
  readonly isWatched?: boolean
  readonly canCancel: boolean
  readonly canContinue: boolean
  readonly canUndo: boolean
}

export const isRunning = ({ state }: Pick<Run, 'state'>): boolean => state === 'running' || state === 'rolling-back'
/** True if no other operation may start on the cluster until this one is finished, undone or cancelled. */
export const needsDecision = ({ state, recovery }: Pick<Run, 'state' | 'recovery'>): boolean =>
  state === 'interrupted' || state === 'halted' || (state === 'unknown' && recovery !== undefined)

/** True if the console can end a write pause by a rollback. It cannot where the engine pauses and resumes by itself. */
export const pauseRollsBack = ({ steps }: Pick<Plan, 'steps'>): boolean =>
  steps.some((step) => step.pausesWrites && !step.resumesWrites && !step.isPointOfNoReturn)
