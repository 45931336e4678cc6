/** Functions: the user's programs and modules, which run on events (docs/reference/functions.md). */
import * as v from 'valibot'
import { formatExactly, t, type Localized, type Text } from '#core/base'
import { ADMIN_VIEW, call, stream } from './define'
import { clusterId } from './fields'
import { saying } from './issues'
import { marked } from './marks'
import { codeSchema, VERB_IDS } from './plans'
import { commandSchema, RECEIVER_LIMITS } from './receivers'
import { isStepTrigger, TRIGGER_NAMES, type Trigger } from './triggers'

export const MIB = 1024 * 1024
export const FUNCTION_LIMITS = {
  functionsMax: 100,
  variablesMax: 32,
  /** Of each function: the events that wait, and those that have failed. */
  backlogMax: 10_000,
  listedMax: 10_000,
  inputCharactersMax: 64 * 1024,
  /** How many runs may trigger each other in a row. */
  chainMax: 5,
  overall: { min: 1, default: 16, max: 256 },
  timeoutMs: { min: 100, default: 30_000, max: 3_600_000 },
  memoryBytes: { min: 16 * MIB, default: 512 * MIB, max: 65_536 * MIB },
  outputBytes: { min: 1_024, default: MIB, max: 64 * MIB },
  concurrency: { min: 1, default: 4, max: 256 },
  retries: { min: 0, default: 5, max: 100 },
} as const

/** Allows for the SSH connection, and for a run that must end first. */
export const TEST_TIMEOUT_MS = 2 * FUNCTION_LIMITS.timeoutMs.max + 60_000

export const within = ({ min, max }: { readonly min: number; readonly max: number }) =>
  v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max))
const visible = (charactersMax: number) =>
  v.pipe(
    v.string(),
    v.maxLength(charactersMax),
    v.regex(/^[^\p{C}\p{Zl}\p{Zp}]*$/u, saying(t`The value must be one line of printable text.`)),
  )

export const FUNCTION_NAME = /^[A-Za-z\d][\w.-]{0,63}$/
export const functionName = marked(
  v.pipe(
    v.string(),
    v.regex(FUNCTION_NAME, saying(t`A name can have up to 64 letters, digits, dots, hyphens and underscores.`)),
  ),
  'audited',
)
export const variableName = v.pipe(
  v.string(),
  v.regex(/^[A-Za-z_]\w{0,255}$/, saying(t`This is not a valid environment variable name.`)),
  v.check(
    (name) => !/^QUORATE_(FUNCTION|EVENT_ID|RUN_ID|ATTEMPT)$/.test(name),
    saying(t`Quorate sets this variable itself.`),
  ),
)
export const variableValue = marked(visible(1_000), 'text')
export const hostName = marked(
  v.pipe(v.string(), v.regex(/^[^\s\p{C}-][^\s\p{C}]{0,254}$/u, saying(t`This is not a valid SSH host.`))),
  'audited',
  'address',
)
export const scheduleText = marked(v.pipe(visible(200), v.minLength(1)), 'text')
export const FAILURE_POLICIES = ['stop', 'continue'] as const

const newFunctionSchema = v.object({
  name: functionName,
  /** Null: all clusters. */
  clusterId: v.nullable(clusterId),
  on: marked(v.pipe(v.array(v.picklist(TRIGGER_NAMES)), v.maxLength(TRIGGER_NAMES.length)), 'audited'),
  schedule: v.exactOptional(scheduleText),
  /** The verbs to which the triggers of operations are limited. */
  operations: v.exactOptional(v.pipe(v.array(codeSchema), v.minLength(1), v.maxLength(32))),
  /** Whether the failure of a step stops or fails its operation. Default: `stop`. */
  onFailure: v.exactOptional(v.picklist(FAILURE_POLICIES)),
  skipSandbox: v.exactOptional(v.boolean()),
  newestOnly: v.exactOptional(v.boolean()),
  command: commandSchema,
  host: v.exactOptional(hostName),
  sshConfig: v.exactOptional(marked(visible(4_096), 'local')),
  /** Text, or a secret that the console reads from a file or from its environment for each run. */
  env: v.exactOptional(
    v.pipe(
      v.record(
        variableName,
        v.union([
          variableValue,
          v.object({ file: marked(visible(4_096), 'local') }),
          v.object({ env: marked(variableName, 'local') }),
        ]),
      ),
      v.maxEntries(FUNCTION_LIMITS.variablesMax),
    ),
  ),
  timeoutMs: v.exactOptional(within(FUNCTION_LIMITS.timeoutMs)),
  memoryBytes: v.exactOptional(within(FUNCTION_LIMITS.memoryBytes)),
  outputBytes: v.exactOptional(within(FUNCTION_LIMITS.outputBytes)),
  concurrency: v.exactOptional(within(FUNCTION_LIMITS.concurrency)),
  retries: v.exactOptional(within(FUNCTION_LIMITS.retries)),
})
export type NewFunction = v.InferOutput<typeof newFunctionSchema>

const storedFunctionSchema = v.object({
  ...newFunctionSchema.entries,
  /** Of a function of several clusters, whose `clusterId` is null. */
  clusterIds: v.exactOptional(v.pipe(v.array(clusterId), v.minLength(2))),
  enabled: v.exactOptional(v.boolean()),
})
export type StoredFunction = v.InferOutput<typeof storedFunctionSchema>

/** The triggers at which a function can stop an operation. */
export const vetoTriggersOf = ({ on, onFailure }: { on: readonly Trigger[]; onFailure?: string }): Trigger[] =>
  (['operation.before', 'operation.paused'] as const).filter((each) => onFailure !== 'continue' && on.includes(each))

/** A veto of another server, without which this one refuses operations. */
export interface MissingVeto {
  readonly name: string
  readonly server: string
}

export type FunctionLimits = Required<
  Pick<NewFunction, 'timeoutMs' | 'memoryBytes' | 'outputBytes' | 'concurrency' | 'retries'>
>

/** Returns the option that conflicts with the triggers, with the reason; null if none does. */
export function triggerMistake({
  on,
  schedule,
  operations,
  onFailure,
}: Pick<NewFunction, 'on' | 'schedule' | 'operations' | 'onFailure'>): readonly [key: string, message: Text] | null {
  if (on.length === 0 && schedule === undefined) return ['on', t`A function needs a trigger or a schedule.`]
  if (on.includes('schedule') && schedule === undefined) return ['on', t`The schedule trigger needs a cron schedule.`]
  if (operations !== undefined && !on.some((each) => each.startsWith('operation.')))
    return ['operations', t`Only a function with an operation trigger can be limited to specific operations.`]
  const unknown = operations?.find((each) => !VERB_IDS.some((id) => id === each))
  if (unknown !== undefined)
    return ['operations', t`There is no operation ${unknown}. Choose from ${VERB_IDS.join(', ')}.`]
  if (onFailure !== undefined && !on.some(isStepTrigger))
    return ['onFailure', t`Only operation.before, operation.paused and operation.after can stop an operation.`]
  return null
}

/** Parses a size in binary units, such as 64M or 1GiB. Null if it is none. */
export function parseSize(text: string): number | null {
  const [, count, unit = ''] = /^(\d+(?:\.\d+)?) ?(?:([kmgt])i?)?b?$/i.exec(text.trim()) ?? []
  return count === undefined
    ? null
    : Math.round(Number(count) * 1024 ** (unit ? 'kmgt'.indexOf(unit.toLowerCase()) + 1 : 0))
}
export const formatSize = (bytes: number): string =>
  bytes % MIB === 0 ? `${bytes / MIB}M` : bytes % 1024 === 0 ? `${bytes / 1024}K` : String(bytes)

/** The arguments of `quorate function add` that add this function. */
export function functionArguments(added: NewFunction): string[] {
  const option = <Value>(flag: string, value: Value | undefined, format: (value: Value) => string = String): string[] =>
    value === undefined ? [] : [flag, format(value)]
  return [
    added.name,
    ...added.on.flatMap((each) => ['--on', each]),
    ...option('--schedule', added.schedule),
    ...option('--cluster', added.clusterId ?? undefined),
    ...(added.skipSandbox ? ['--skip-sandbox'] : []),
    ...(added.operations ?? []).flatMap((each) => ['--operation', each]),
    ...option('--on-failure', added.onFailure),
    ...(added.newestOnly ? ['--newest-only'] : []),
    ...option('--host', added.host),
    ...option('--ssh-config', added.sshConfig),
    ...Object.entries(added.env ?? {}).flatMap(([name, value]) =>
      typeof value === 'string'
        ? ['--env', `${name}=${value}`]
        : 'file' in value
          ? ['--secret-file', `${name}=${value.file}`]
          : ['--secret-env', `${name}=${value.env}`],
    ),
    ...option('--timeout', added.timeoutMs, formatExactly),
    ...option('--memory', added.memoryBytes, formatSize),
    ...option('--output', added.outputBytes, formatSize),
    ...option('--concurrency', added.concurrency),
    ...option('--retries', added.retries),
    '--',
    ...added.command,
  ]
}

export interface FunctionInfo extends FunctionLimits {
  readonly name: string
  readonly enabled: boolean
  /** The names of the clusters to which it is limited; null for all. */
  readonly clusters: readonly string[] | null
  readonly on: readonly Trigger[]
  readonly schedule: string | null
  readonly operations: readonly string[] | null
  readonly onFailure: (typeof FAILURE_POLICIES)[number]
  readonly newestOnly: boolean
  readonly skipSandbox?: true
  readonly command: readonly string[]
  readonly host: string | null
  /** The names of its variables and secrets. */
  readonly variables: readonly string[]
  readonly isDeclared: boolean
  /** How many of its events run, wait, and have failed for good. */
  readonly running: number
  readonly waiting: number
  readonly failed: number
  readonly lastRun: Pick<FunctionRun, 'id' | 'startedAtMs' | 'outcome'> | null
}

/** Lists the triggers, each with its schedule or its operations. */
export const formatTriggers = ({ on, schedule, operations }: FunctionInfo): string =>
  on
    .map((trigger) => {
      if (trigger === 'schedule') return `"${schedule ?? ''}"`
      return operations && trigger.startsWith('operation.') ? `${trigger} (${operations.join(', ')})` : trigger
    })
    .join(', ')

/** CloudEvents 1.0, in its JSON format. */
export interface CloudEvent {
  readonly specversion: '1.0'
  readonly id: string
  readonly source: string
  /** The trigger, after `quorate.`. */
  readonly type: string
  readonly subject?: string
  readonly time: string
  readonly datacontenttype: 'application/json'
  /** Set by `quorate function test`. */
  readonly test?: true
  readonly data: Readonly<Record<string, unknown>>
}

/**
 * `interrupted`: the console stopped, lost its lease, or was told to cancel. `not-run`: the event started no process.
 */
export const RUN_OUTCOMES = [
  'running',
  'ok',
  'failed',
  'timeout',
  'memory',
  'output',
  'interrupted',
  'not-run',
] as const
export type RunOutcome = (typeof RUN_OUTCOMES)[number]

/** `closed`: it did not succeed, and needs no attention: a veto, a test, or an event that was dismissed. */
export type EventState = 'queued' | 'running' | 'done' | 'failed' | 'superseded' | 'closed'

export interface FunctionRun extends Localized<'reason'> {
  readonly id: string
  readonly function: string
  readonly clusterId: string | null
  readonly trigger: Trigger
  readonly eventId: string
  /** The present state of its event. */
  readonly eventState: EventState
  /** From 1. A higher one is a repeat of the same event. */
  readonly attempt: number
  readonly isTest: boolean
  readonly startedAtMs: number
  readonly outcome: RunOutcome
  /** Why it did not succeed. */
  readonly reason: string | null
  /** These four are null if unknown. */
  readonly exitCode: number | null
  readonly durationMs: number | null
  readonly cpuMs: number | null
  readonly peakMemoryBytes: number | null
}

export interface RunDetail extends FunctionRun {
  readonly input: CloudEvent
  /** The end of its standard output and standard error, without its secrets. */
  readonly output: string
}

/** One function on one day, in UTC. */
export interface FunctionUsage {
  readonly function: string
  readonly day: string
  readonly runs: number
  readonly failures: number
  readonly durationSeconds: number
  readonly cpuSeconds: number
  readonly peakMemoryBytes: number | null
  /** The sum of each run's peak memory in GiB times its duration. */
  readonly gibSeconds: number
  /** Null without prices. */
  readonly cost: number | null
}

export const price = v.pipe(v.number(), v.minValue(0), v.maxValue(1e9))
export const functionSettingsSchema = v.object({
  concurrency: within(FUNCTION_LIMITS.overall),
  /** In the user's currency: of a run, a CPU second, and a GiB second. */
  prices: v.nullable(v.object({ run: price, cpuSecond: price, gibSecond: price })),
})
export type FunctionSettings = v.InferOutput<typeof functionSettingsSchema>

export interface FunctionsState {
  readonly functions: readonly FunctionInfo[]
  readonly settings: FunctionSettings & { readonly isDeclared: boolean }
  /** False on a server that does not hold the lease, and in a console that was opened for one command. */
  readonly isActive: boolean
  readonly missingVetoes: readonly MissingVeto[]
}

export const storedFunctionsSchema = v.object({
  functions: v.array(storedFunctionSchema),
  settings: v.exactOptional(functionSettingsSchema),
})

const reference = marked(v.pipe(v.string(), v.maxLength(256)), 'text')
const removal = v.object({
  name: marked(reference, 'audited'),
  server: v.exactOptional(marked(visible(8_192), 'audited')),
})
const failedEvents = v.object({ name: reference, eventId: v.exactOptional(reference) })
const ofConsole = { scope: 'console' } as const

/** Commands and output may hold secrets, so only admins see them. */
export const functionsContract = {
  'functions.list': call<FunctionsState>('admin', ADMIN_VIEW)(v.object({}), []),
  'functions.watch': stream<FunctionsState>('admin', ADMIN_VIEW)(v.object({}), { policy: 'coalesce', itemsMax: 1 }),
  /** It needs consent that no page or token can give: from a desktop dialog, or by being added in a terminal. */
  'functions.add': call<FunctionInfo>('admin', ofConsole)(
    newFunctionSchema,
    ['needs-consent'],
    RECEIVER_LIMITS.consentTimeoutMs,
  ),
  /** Ends its runs, and drops its events. Runs and usage stay on record. With `server`: forgets that one's veto. */
  'functions.remove': call<null>('admin', ofConsole)(removal, []),
  'functions.setSettings': call<FunctionSettings>('admin', ofConsole)(
    v.object({ settings: marked(functionSettingsSchema, 'audited') }),
    [],
  ),
  /** Stores an event for a function with the trigger `http`. `input` is JSON; `causedBy` is the calling run's id. */
  'functions.call': call<{ readonly eventId: string }>('operate', { scope: 'cluster' })(
    v.object({
      name: reference,
      clusterId: v.nullable(clusterId),
      input: marked(v.pipe(v.string(), v.maxLength(FUNCTION_LIMITS.inputCharactersMax)), 'text'),
      causedBy: v.exactOptional(reference),
    }),
    ['standby', 'backlog-full', 'loop', 'unavailable'],
  ),
  /** Runs a function once, now: with this event, or the latest recorded one that it wants, or else an example. */
  'functions.test': call<RunDetail>('admin', ofConsole)(
    v.object({
      name: reference,
      clusterId: v.nullable(clusterId),
      trigger: v.exactOptional(v.picklist(TRIGGER_NAMES)),
      eventId: v.exactOptional(reference),
    }),
    ['standby', 'unavailable'],
    TEST_TIMEOUT_MS,
  ),
  /** These two take one event that failed for good, or all of a function, and return their ids. */
  'functions.retry': call<readonly string[]>('admin', ofConsole)(failedEvents, ['unavailable']),
  'functions.dismiss': call<readonly string[]>('admin', ofConsole)(failedEvents, ['unavailable']),
  /** Newest first. `failed`: the last run of each event that failed for good. */
  'functions.runs': call<readonly FunctionRun[]>('admin', ADMIN_VIEW)(
    v.object({
      name: v.exactOptional(reference),
      clusterId: v.exactOptional(clusterId),
      incidentId: v.exactOptional(reference),
      only: v.exactOptional(v.picklist(['failed', 'repeats'])),
      limit: within({ min: 1, max: FUNCTION_LIMITS.listedMax }),
    }),
    ['unavailable'],
  ),
  'functions.run': call<RunDetail>('admin', ADMIN_VIEW)(v.object({ runId: reference }), ['unavailable']),
  /** Newest day first. */
  'functions.usage': call<readonly FunctionUsage[]>('admin', ADMIN_VIEW)(
    v.object({ name: v.exactOptional(reference), days: within({ min: 1, max: 3_660 }) }),
    ['unavailable'],
  ),
} as const
