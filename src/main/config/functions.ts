/** The sections `functions` and `functionSettings`. */
import * as v from 'valibot'
import {
  FAILURE_POLICIES,
  formatSize,
  FUNCTION_LIMITS,
  functionName,
  hostName,
  parseSize,
  price,
  scheduleText,
  triggerMistake,
  variableName,
  variableValue,
  within,
  type FunctionSettings,
  type NewFunction,
} from '../../contract/functions'
import { codeSchema } from '../../contract/plans'
import { commandSchema } from '../../contract/receivers'
import { TRIGGER_NAMES } from '../../contract/triggers'
import { formatExactly } from '../../core/base'
import { remoteMistake, resolveCommand } from '../console/functions/command'
import type { Definition } from '../console/functions/definitions'
import { scheduleMistake } from '../console/functions/schedule'
import {
  checkKeys,
  clusterReference,
  converting,
  duration,
  filePath,
  optional,
  required,
  requireOneOf,
  secretKeys,
  secretOf,
  type KeyMistake,
  type Source,
} from './fields'
import { compact, type Mapping } from './write'

const size = ({ min, max }: { readonly min: number; readonly max: number }) =>
  v.pipe(
    v.union([v.string(), v.number()], 'Give a size, such as 64M.'),
    converting((given: string | number) => {
      const bytes = parseSize(String(given)) ?? NaN
      return bytes >= min && bytes <= max
        ? bytes
        : new Error(`Give a size from ${formatSize(min)} to ${formatSize(max)}.`)
    }),
  )

const envSchema = (source: Source) =>
  v.pipe(
    v.record(
      variableName,
      v.union(
        [
          variableValue,
          v.number(),
          v.boolean(),
          v.pipe(v.strictObject(secretKeys(source, 'value', 'the secret')), requireOneOf('valueFile', 'valueEnv')),
        ],
        ({ issues = [] }) =>
          issues.find(({ kind }) => kind !== 'schema')?.message ?? 'Give text, { valueFile } or { valueEnv }.',
      ),
    ),
    v.maxEntries(FUNCTION_LIMITS.variablesMax),
  )

const entrySchema = (source: Source) =>
  v.strictObject({
    name: required(functionName, 'Identifies the function, its events and its usage.'),
    on: optional(v.array(v.picklist(TRIGGER_NAMES)), 'Its triggers.'),
    schedule: optional(
      v.pipe(
        scheduleText,
        converting((pattern: string) => {
          const mistake = scheduleMistake(pattern)
          return mistake === null ? pattern : new Error(mistake)
        }),
      ),
      "A cron schedule, in the server's time zone.",
    ),
    clusters: optional(
      v.pipe(v.array(clusterReference(source)), v.minLength(1, 'Name a cluster, or leave this out for all.')),
      'Only the events of these clusters.',
    ),
    operations: optional(v.pipe(v.array(codeSchema), v.minLength(1)), 'Only these operations, such as switchover.'),
    onFailure: optional(v.picklist(FAILURE_POLICIES), 'Whether a failure stops or fails its operation. Default: stop.'),
    newestOnly: optional(v.boolean(), 'A new event replaces the earlier ones of its kind that have not succeeded.'),
    command: required(commandSchema, 'A program or a JavaScript module, and its arguments. No shell reads them.'),
    host: optional(hostName, 'The SSH host on which it runs. Default: this machine.'),
    sshConfig: optional(filePath(source), 'The SSH configuration that defines the host.'),
    env: optional(envSchema(source), 'Its environment variables and secrets, by name.'),
    timeout: optional(
      duration({ minMs: FUNCTION_LIMITS.timeoutMs.min, maxMs: FUNCTION_LIMITS.timeoutMs.max }),
      'The time limit of a run. Default: 30s.',
    ),
    memory: optional(size(FUNCTION_LIMITS.memoryBytes), 'The memory limit of a run. Default: 512M.'),
    output: optional(size(FUNCTION_LIMITS.outputBytes), 'The most that a run may print. Default: 1M.'),
    concurrency: optional(within(FUNCTION_LIMITS.concurrency), 'The most runs at a time. Default: 4.'),
    retries: optional(within(FUNCTION_LIMITS.retries), 'How often a failed event is repeated. Default: 5.'),
  })

function* findMistakes(entries: Readonly<Record<string, unknown>>): Iterable<KeyMistake> {
  const { on = [], operations = [], command, host, sshConfig } = entries
  const isTexts = (value: unknown): value is string[] => v.is(v.array(v.string()), value)
  const mistake =
    isTexts(on) && isTexts(operations) ? triggerMistake({ ...entries, on: on as NewFunction['on'] }) : null
  if (mistake !== null) yield [mistake[0] in entries ? mistake[0] : null, mistake[1]]
  const remote = host !== undefined && isTexts(command) ? remoteMistake(command) : null
  if (remote !== null) yield ['command', remote]
  if (sshConfig !== undefined && host === undefined) yield ['sshConfig', 'An SSH configuration needs a host.']
}

function toDefinition(entry: v.InferOutput<ReturnType<typeof entrySchema>>, { directory }: Source): Definition {
  const { on = [], command, env = {}, timeout, memory, output, ...same } = entry
  const variables = Object.entries(env)
  return {
    ...same,
    clusterId: null,
    on,
    command: entry.host === undefined ? resolveCommand(command, directory) : command,
    env: Object.fromEntries(
      variables.flatMap(([name, value]) => (typeof value === 'object' ? [] : [[name, String(value)]])),
    ),
    secrets: Object.fromEntries(
      variables.flatMap(([name, value]) => (typeof value === 'object' ? [[name, secretOf(value, 'value') ?? '']] : [])),
    ),
    ...(timeout !== undefined && { timeoutMs: timeout }),
    ...(memory !== undefined && { memoryBytes: memory }),
    ...(output !== undefined && { outputBytes: output }),
  }
}

export const functionsSection = (source: Source) =>
  v.pipe(
    v.array(
      v.pipe(
        entrySchema(source),
        checkKeys(findMistakes),
        v.transform((entry) => toDefinition(entry, source)),
      ),
    ),
    v.maxLength(FUNCTION_LIMITS.functionsMax),
  )

export const functionSettingsSection = v.pipe(
  v.strictObject({
    concurrency: optional(within(FUNCTION_LIMITS.overall), 'The most runs of all functions at a time. Default: 16.'),
    prices: optional(
      v.strictObject({
        run: optional(price, 'Of one run.'),
        cpuSecond: optional(price, 'Of one second of CPU time.'),
        gibSecond: optional(price, 'Of one GiB of peak memory for one second.'),
      }),
      'Prices in any currency, from which the cost is computed.',
    ),
  }),
  v.transform(({ concurrency = FUNCTION_LIMITS.overall.default, prices }): FunctionSettings => ({
    concurrency,
    prices: prices ? { run: 0, cpuSecond: 0, gibSecond: 0, ...prices } : null,
  })),
)

/** The entry of a function that was added. `cluster` is the name of its cluster. */
export function exportFunction(added: NewFunction, cluster: string | undefined): Mapping {
  const { clusterId: _id, env = {}, timeoutMs, memoryBytes, outputBytes, ...same } = added
  const variables = Object.entries(env).map(([name, value]) => [
    name,
    typeof value === 'string' ? value : 'file' in value ? { valueFile: value.file } : { valueEnv: value.env },
  ])
  return compact({
    ...same,
    clusters: cluster && [cluster],
    env: Object.fromEntries(variables),
    timeout: timeoutMs && formatExactly(timeoutMs),
    memory: memoryBytes && formatSize(memoryBytes),
    output: outputBytes && formatSize(outputBytes),
  })
}
