/** A probe: load and faults on a running cluster, and the verdict on what its clients were told. */
import * as v from 'valibot'
import { LEVELS, type Level } from '../core/machine'
import { call, stream } from './define'
import { clusterId } from './fields'

export const PROBE_LIMITS = {
  secondsMax: 3_600,
  clientsMax: 64,
  ratePerSecondMax: 20_000,
  /** A long probe asks more slowly, so that its load stays below this. */
  requestsMax: 100_000,
  /** The most requests of a failing part that are shown. Its file has all of them. */
  shownMax: 64,
  /** Characters of history in one message of the clients. */
  linesCharactersMax: 256 * 1024,
  /** Longer than the longest probe with its start, healing and verdict. */
  runTimeoutMs: 80 * 60_000,
} as const

export const PROBE_FAULTS = ['partition', 'kill', 'pause', 'slow'] as const
export type ProbeFaultKind = (typeof PROBE_FAULTS)[number]

/** `kv`: reads and writes of single keys. The others are transactions, and need the level `strong`. */
export const PROBE_MODELS = ['kv', 'list-append', 'bank'] as const
export type ProbeModel = (typeof PROBE_MODELS)[number]
/** The accounts of the model `bank`, and what they hold together. */
export const BANK = { accounts: 8, total: 800 } as const

const whole = (min: number, max: number = Number.MAX_SAFE_INTEGER) =>
  v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max))
const number = v.pipe(v.number(), v.finite())
const text = (charactersMax: number) => v.pipe(v.string(), v.maxLength(charactersMax))
const list = <Schema extends v.GenericSchema>(schema: Schema) =>
  v.pipe(v.array(schema), v.maxLength(PROBE_LIMITS.shownMax), v.readonly())
const name = text(256)
const level = v.picklist(LEVELS)

const settings = v.object({
  consistency: level,
  model: v.optional(v.picklist(PROBE_MODELS), 'kv'),
  seconds: whole(1, PROBE_LIMITS.secondsMax),
  clients: whole(1, PROBE_LIMITS.clientsMax),
  /** At most this many requests a second, all clients together. */
  ratePerSecond: whole(1, PROBE_LIMITS.ratePerSecondMax),
  faults: list(v.picklist(PROBE_FAULTS)),
})
export type ProbeSettings = v.InferOutput<typeof settings>
export const PROBE_DEFAULTS: ProbeSettings = {
  consistency: 'strong',
  model: 'kv',
  seconds: 20,
  clients: 8,
  ratePerSecond: 1_000,
  faults: ['partition', 'kill'],
}

/** What the process of the clients is started with. */
export const probePlanSchema = v.object({
  settings,
  /** Every key of this probe begins with it. */
  prefix: name,
  /** The members that hold data. */
  holders: v.pipe(
    list(name),
    v.check((all) => all.length > 0, 'no member holds data'),
  ),
  keepsSiblings: v.boolean(),
  /** How long a client waits for a read. */
  patienceMs: whole(1),
})
export type ProbePlan = v.InferOutput<typeof probePlanSchema>

/** Times count from the start of the load. */
const request = v.object({
  client: whole(0),
  f: v.picklist(['get', 'put']),
  key: name,
  /** The value written, or the values read: none, one, or siblings. */
  values: list(name),
  outcome: v.picklist(['ok', 'fail', 'unknown']),
  /** The members that answered. */
  by: list(name),
  fromMs: number,
  untilMs: number,
  /** This answer breaks the promise. */
  isWrong: v.boolean(),
})
export type ProbeRequest = v.InferOutput<typeof request>

const verdict = v.picklist(['kept', 'broken', 'undecided'])
export type ProbeVerdict = v.InferOutput<typeof verdict>

const finding = v.object({
  verdict,
  /** `quorate check --consistency` repeats the verdict with this name. */
  check: name,
  /** The checker's reason, in English; null if the promise was kept. */
  sentence: v.nullable(text(4_096)),
  /** The smallest failing part, and the same as lines for a terminal. */
  smallest: list(request),
  drawing: list(text(1_024)),
  /** If the promise was kept: a few requests, to show what was judged. */
  sample: list(request),
  /** The verdicts on the levels below the promised one. */
  weaker: list(v.object({ level, verdict })),
})
export type ProbeFinding = v.InferOutput<typeof finding>

const counts = v.object({ ok: whole(0), failed: whole(0), unknown: whole(0) })
export type ProbeCounts = v.InferOutput<typeof counts>

/** What the process of the clients tells the console. */
export const probeNewsSchema = v.variant('kind', [
  /** The first one tells that the load has begun. */
  v.object({ kind: v.literal('counted'), atMs: number, counts }),
  v.object({
    kind: v.literal('lines'),
    file: v.picklist(['history', 'smallest']),
    text: text(PROBE_LIMITS.linesCharactersMax),
  }),
  /** The history is complete, and the keys are removed as far as that was possible. */
  v.object({ kind: v.literal('cleared'), keysLeft: whole(0) }),
  v.object({ kind: v.literal('judged'), finding }),
])
export type ProbeNews = v.InferOutput<typeof probeNewsSchema>

export interface ProbeFault {
  readonly kind: ProbeFaultKind
  /** The members that were cut off, killed or paused, or the two ends of the slow link. */
  readonly members: readonly string[]
  readonly fromMs: number
  /** Null while the fault is in force. */
  readonly untilMs: number | null
}

export interface ProbeRun {
  readonly clusterId: string
  readonly settings: ProbeSettings
  readonly phase: 'starting' | 'running' | 'healing' | 'settling' | 'judging' | 'done'
  /** When the load began. The other times count from there. */
  readonly startedAtMs: number
  readonly elapsedMs: number
  readonly counts: ProbeCounts
  /** Answered requests a second, each up to its time. */
  readonly rates: readonly { readonly atMs: number; readonly perSecond: number }[]
  readonly faults: readonly ProbeFault[]
  readonly isCancelled: boolean
  /** Why the probe ended early by itself, in English; null if it did not. */
  readonly trouble: string | null
  /** Null if the history was not judged. */
  readonly finding: ProbeFinding | null
  /** The file of the smallest failing part; empty if nothing failed, or if the file is too long for a message. */
  readonly smallestLines: string
  readonly prefix: string
  /** How many of its keys could not be removed; null if that is not known. */
  readonly keysLeft: number | null
  /** Paths on the console's machine; null if there is no such file. */
  readonly files: { readonly history: string | null; readonly smallest: string | null }
}

export const verdictOf = (run: ProbeRun): ProbeVerdict => run.finding?.verdict ?? 'undecided'
export const levelsBelow = (promised: Level): readonly Level[] => LEVELS.slice(LEVELS.indexOf(promised) + 1)

/** The command that judges a file again, for a POSIX shell. */
export const checkCommandOf = (file: string, { check }: ProbeFinding, model: ProbeModel): string =>
  `quorate check ${/^[\w./-]+$/.test(file) ? file : `'${file.replaceAll("'", "'\\''")}'`} --model ${model} --consistency ${check}${model === 'bank' ? ` --total ${BANK.total}` : ''}`

/** `isConfirmed`: a person has agreed to faults on other hosts. */
const wanted = v.object({ clusterId, settings, isConfirmed: v.boolean() })
export type ProbeWanted = v.InferOutput<typeof wanted>
const REFUSALS = [
  'not-a-sandbox',
  'not-running',
  'wrong-state',
  'needs-yes',
  'needs-agreement',
  'level-refused',
] as const
export type ProbeRefusal = (typeof REFUSALS)[number]

export const probeContract = {
  /** Answers at once. The probe goes on without its caller. */
  'probe.start': call<null>()(wanted, REFUSALS),
  /** Answers at the end. The probe is cancelled if its caller goes away. */
  'probe.run': call<ProbeRun>()(wanted, REFUSALS, PROBE_LIMITS.runTimeoutMs),
  'probe.cancel': call<null>()(v.object({ clusterId }), []),
  /** The newest probe of the cluster; null if this console has run none. */
  'probe.watch': stream<ProbeRun | null>()(v.object({ clusterId }), { policy: 'coalesce', itemsMax: 1 }),
} as const
