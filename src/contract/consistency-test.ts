/** A consistency test: load and faults on a running cluster, and a verdict on the history that its clients saw. */
import * as v from 'valibot'
import type { Localized } from '#core/base'
import { LEVELS, type Level } from '#managed'
import { call, INJECTS_FAULTS, stream } from './define'
import { clusterId } from './fields'
import { marked } from './marks'
import { localizedSchema } from './texts'

export const CONSISTENCY_TEST_LIMITS = {
  secondsMax: 3_600,
  clientsMax: 64,
  ratePerSecondMax: 20_000,
  /** A long test lowers its request rate to stay below this total. */
  requestsMax: 100_000,
  /** The most requests of a counterexample that are shown. Its file has all of them. */
  shownMax: 64,
  /** The most characters of history in one message from the client process. */
  linesCharactersMax: 256 * 1024,
  /** Longer than the longest test, including its start, healing and check. */
  runTimeoutMs: 80 * 60_000,
} as const

export const CONSISTENCY_TEST_FAULTS = ['partition', 'kill', 'pause', 'slow'] as const
export type ConsistencyTestFaultKind = (typeof CONSISTENCY_TEST_FAULTS)[number]

/** `kv`: reads and writes of single keys. The others are transactions, and need the level `strong`. */
export const CONSISTENCY_TEST_MODELS = ['kv', 'list-append', 'bank'] as const
export type ConsistencyTestModel = (typeof CONSISTENCY_TEST_MODELS)[number]
/** The number of accounts in the model `bank`, and their total balance. */
export const BANK = { accounts: 8, total: 800 } as const

const integer = (min: number, max: number = Number.MAX_SAFE_INTEGER) =>
  v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max))
const number = v.pipe(v.number(), v.finite())
const text = (charactersMax: number) => v.pipe(v.string(), v.maxLength(charactersMax))
const list = <Schema extends v.GenericSchema>(schema: Schema) =>
  v.pipe(v.array(schema), v.maxLength(CONSISTENCY_TEST_LIMITS.shownMax), v.readonly())
const name = text(256)
const level = v.picklist(LEVELS)

const settings = v.object({
  consistency: level,
  model: v.optional(v.picklist(CONSISTENCY_TEST_MODELS), 'kv'),
  seconds: integer(1, CONSISTENCY_TEST_LIMITS.secondsMax),
  clients: integer(1, CONSISTENCY_TEST_LIMITS.clientsMax),
  /** The maximum request rate, across all clients. */
  ratePerSecond: integer(1, CONSISTENCY_TEST_LIMITS.ratePerSecondMax),
  faults: list(v.picklist(CONSISTENCY_TEST_FAULTS)),
})
export type ConsistencyTestSettings = v.InferOutput<typeof settings>
export const CONSISTENCY_TEST_DEFAULTS: ConsistencyTestSettings = {
  consistency: 'strong',
  model: 'kv',
  seconds: 20,
  clients: 8,
  ratePerSecond: 1_000,
  faults: ['partition', 'kill'],
}

/** The start parameters of the client process. */
export const consistencyTestPlanSchema = v.object({
  settings,
  /** The prefix of every key of this test. */
  prefix: name,
  /** The members that hold data. */
  holders: v.pipe(
    list(name),
    v.check((all) => all.length > 0, 'no member holds data'),
  ),
  keepsSiblings: v.boolean(),
  /** A client's read timeout. */
  patienceMs: integer(1),
})
export type ConsistencyTestPlan = v.InferOutput<typeof consistencyTestPlanSchema>

/** One client request. Times are relative to the start of the load. */
const request = v.object({
  client: integer(0),
  f: v.picklist(['get', 'put']),
  key: name,
  /** The value written, or the values read: none, one, or siblings. */
  values: list(name),
  outcome: v.picklist(['ok', 'fail', 'unknown']),
  /** The members that responded. */
  by: list(name),
  fromMs: number,
  untilMs: number,
  /** True if this response violates the consistency guarantee. */
  isWrong: v.boolean(),
})
export type ConsistencyTestRequest = v.InferOutput<typeof request>

const verdict = v.picklist(['kept', 'broken', 'undecided'])
export type ConsistencyTestVerdict = v.InferOutput<typeof verdict>

const finding = v.object({
  verdict,
  /** The name with which `quorate check --consistency` reproduces the verdict. */
  check: name,
  /** The checker's reason, in English; null if the guarantee held. */
  sentence: v.nullable(text(4_096)),
  localized: localizedSchema,
  /** The minimal counterexample, and its rendering for a terminal. */
  smallest: list(request),
  drawing: list(text(1_024)),
  /** If the guarantee held: a few requests, to show what was checked. */
  sample: list(request),
  /** The verdicts for the levels weaker than the guaranteed one. */
  weaker: list(v.object({ level, verdict })),
})
export type ConsistencyTestFinding = v.InferOutput<typeof finding>

const counts = v.object({ ok: integer(0), failed: integer(0), unknown: integer(0) })
export type ConsistencyTestCounts = v.InferOutput<typeof counts>

/** Events that the client process sends to the console. */
export const consistencyTestEventSchema = v.variant('kind', [
  /** The first one signals that the load has started. */
  v.object({ kind: v.literal('counted'), atMs: number, counts }),
  v.object({
    kind: v.literal('lines'),
    file: v.picklist(['history', 'smallest']),
    text: text(CONSISTENCY_TEST_LIMITS.linesCharactersMax),
  }),
  /** The history is complete, and the keys have been removed where possible. */
  v.object({ kind: v.literal('cleared'), keysLeft: integer(0) }),
  v.object({ kind: v.literal('judged'), finding }),
])
export type ConsistencyTestEvent = v.InferOutput<typeof consistencyTestEventSchema>

export interface ConsistencyTestFault {
  readonly kind: ConsistencyTestFaultKind
  /** The members that were partitioned, killed or paused, or the two ends of the slow link. */
  readonly members: readonly string[]
  readonly fromMs: number
  /** Null while the fault is active. */
  readonly untilMs: number | null
}

export interface ConsistencyTestRun extends Localized<'trouble'> {
  readonly clusterId: string
  readonly settings: ConsistencyTestSettings
  readonly phase: 'starting' | 'running' | 'healing' | 'settling' | 'judging' | 'done'
  /** When the load started. The other times are relative to it. */
  readonly startedAtMs: number
  readonly elapsedMs: number
  readonly counts: ConsistencyTestCounts
  /** Completed requests per second, each for the interval that ends at `atMs`. */
  readonly rates: readonly { readonly atMs: number; readonly perSecond: number }[]
  readonly faults: readonly ConsistencyTestFault[]
  readonly isCancelled: boolean
  /** The error that ended the test early, in English; null if there was none. */
  readonly trouble: string | null
  /** Null if the history was not checked. */
  readonly finding: ConsistencyTestFinding | null
  /** The content of the counterexample file. Empty if nothing failed, or if it is too long for a message. */
  readonly smallestLines: string
  readonly prefix: string
  /** How many test keys could not be removed; null if unknown. */
  readonly keysLeft: number | null
  /** Paths on the console's machine; null if there is no such file. */
  readonly files: { readonly history: string | null; readonly smallest: string | null }
}

export const verdictOf = (run: ConsistencyTestRun): ConsistencyTestVerdict => run.finding?.verdict ?? 'undecided'
export const levelsBelow = (promised: Level): readonly Level[] => LEVELS.slice(LEVELS.indexOf(promised) + 1)

/** Returns the POSIX shell command that checks a history file again. */
export const checkCommandOf = (file: string, { check }: ConsistencyTestFinding, model: ConsistencyTestModel): string =>
  `quorate check ${/^[\w./-]+$/.test(file) ? file : `'${file.replaceAll("'", "'\\''")}'`} --model ${model} --consistency ${check}${model === 'bank' ? ` --total ${BANK.total}` : ''}`

/** `isConfirmed`: the user has agreed to faults on remote hosts. */
const startInput = v.object({ clusterId, settings: marked(settings, 'audited'), isConfirmed: v.boolean() })
export type ConsistencyTestInput = v.InferOutput<typeof startInput>
const START_ERRORS = [
  'not-a-sandbox',
  'not-running',
  'wrong-state',
  'needs-yes',
  'needs-agreement',
  'level-refused',
] as const
export type ConsistencyTestErrorCode = (typeof START_ERRORS)[number]

export const consistencyTestContract = {
  /** Returns immediately. The test continues without its caller. */
  'probe.start': call<null>('operate', INJECTS_FAULTS)(startInput, START_ERRORS),
  /** Returns when the test ends. The test is cancelled if its caller disconnects. */
  'probe.run': call<ConsistencyTestRun>('operate', INJECTS_FAULTS)(
    startInput,
    START_ERRORS,
    CONSISTENCY_TEST_LIMITS.runTimeoutMs,
  ),
  'probe.cancel': call<null>('operate')(v.object({ clusterId }), []),
  /** Publishes the cluster's latest test; null if this console has run none. */
  'probe.watch': stream<ConsistencyTestRun | null>('read')(v.object({ clusterId }), {
    policy: 'coalesce',
    itemsMax: 1,
  }),
} as const
