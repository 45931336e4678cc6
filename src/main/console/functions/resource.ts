/** A function: the user's program or module, with its triggers and limits. */
import * as v from 'valibot'
import {
  FAILURE_POLICIES,
  formatSize,
  FUNCTION_LIMITS,
  functionName,
  hostName,
  parseSize,
  scheduleText,
  triggerMistake,
  variableName,
  variableValue,
  within,
  type NewFunction,
  type StoredFunction,
} from '#contract/functions'
import { saying } from '#contract/issues'
import { marked } from '#contract/marks'
import { codeSchema } from '#contract/plans'
import { commandSchema } from '#contract/receivers'
import type { Spec } from '#contract/resources'
import { TRIGGER_NAMES } from '#contract/triggers'
import { formatExactly, nameKey, t, TextError } from '#core/base'
import {
  checkKeys,
  clusterReference,
  converting,
  duration,
  filePath,
  optional,
  required,
  requireOneOf,
  secretIn,
  secretKeys,
  textOrReferenceMessage,
  type KeyMistake,
  type Secret,
  type Source,
} from '#main/config/fields'
import { isMapping } from '#main/config/keys'
import { compact } from '#main/config/write'
import { defineResource, enabledKey, listSection, type Section } from '../platform/resources'
import { remoteMistake, resolveCommand } from './command'
import { scheduleMistake } from './schedule'
import { functionsFile } from './settings'

export interface Definition extends StoredFunction {
  /** Never stored: the clusters as a spec names them, and the values of the configuration file's secrets. */
  readonly clusters?: readonly string[]
  readonly secrets?: Readonly<Record<string, string>>
}

/** Of a stored function. Undefined: all clusters. */
export const clusterIdsOf = ({ clusterId, clusterIds }: Definition): readonly string[] | undefined =>
  clusterId === null ? clusterIds : [clusterId]

export const clusterNamesOf = (entry: Definition, nameOf: (id: string) => string): readonly string[] | undefined =>
  entry.clusters ?? clusterIdsOf(entry)?.map((id) => nameOf(id))

export function limitedTo(
  { clusterIds: _before, ...entry }: Definition,
  ids: readonly string[] | undefined,
): Definition {
  const clusterIds = [...new Set(ids)]
  return clusterIds.length > 1
    ? { ...entry, clusterId: null, clusterIds }
    : { ...entry, clusterId: clusterIds[0] ?? null }
}

const size = ({ min, max }: { readonly min: number; readonly max: number }) =>
  v.pipe(
    marked(v.union([v.string(), v.number()], saying(t`Specify a size, such as 64M.`)), 'audited'),
    converting((given: string | number) => {
      const bytes = parseSize(String(given)) ?? NaN
      return bytes >= min && bytes <= max
        ? bytes
        : new TextError(t`Specify a size from ${formatSize(min)} to ${formatSize(max)}.`)
    }),
  )

/** A stored function reads its secrets for each run, so a request only names their sources. */
const sourceKeys = (source: Source): ReturnType<typeof secretKeys<'value'>> => ({
  valueFile: optional(
    v.pipe(
      marked(filePath(source), 'secret'),
      v.transform((file): Secret => ({ value: '', file })),
    ),
    'A file with the secret.',
  ),
  valueEnv: optional(
    v.pipe(
      marked(variableName, 'secret'),
      v.transform((variable): Secret => ({ value: '', variable })),
    ),
    'An environment variable with the secret.',
  ),
})

const envSchema = (source: Source) =>
  v.pipe(
    v.record(
      variableName,
      v.union(
        [
          variableValue,
          v.number(),
          v.boolean(),
          v.pipe(
            v.strictObject(source.isRequest ? sourceKeys(source) : secretKeys(source, 'value', 'the secret')),
            requireOneOf('valueFile', 'valueEnv'),
          ),
        ],
        textOrReferenceMessage,
      ),
    ),
    v.maxEntries(FUNCTION_LIMITS.variablesMax),
  )

/** An admin may change these from anywhere: they make nothing run that was not allowed. */
const limitKeys = {
  newestOnly: optional(
    marked(v.boolean(), 'audited'),
    'A new event replaces the earlier ones of its kind that have not succeeded.',
  ),
  timeout: optional(
    duration({ minMs: FUNCTION_LIMITS.timeoutMs.min, maxMs: FUNCTION_LIMITS.timeoutMs.max }),
    'The time limit of a run. Default: 30s.',
  ),
  memory: optional(size(FUNCTION_LIMITS.memoryBytes), 'The memory limit of a run. Default: 512M.'),
  output: optional(size(FUNCTION_LIMITS.outputBytes), 'The most that a run may print. Default: 1M.'),
  concurrency: optional(marked(within(FUNCTION_LIMITS.concurrency), 'audited'), 'The most runs at a time. Default: 4.'),
  retries: optional(
    marked(within(FUNCTION_LIMITS.retries), 'audited'),
    'How often a failed event is repeated. Default: 5.',
  ),
  ...enabledKey,
}

export const needsConsent = (changes: Spec): boolean =>
  Object.keys(changes).some((key) => !Object.hasOwn(limitKeys, key))

const entrySchema = (source: Source) =>
  v.strictObject({
    name: required(functionName, 'Identifies the function, its events and its usage.'),
    on: optional(
      marked(v.pipe(v.array(v.picklist(TRIGGER_NAMES)), v.maxLength(TRIGGER_NAMES.length)), 'audited'),
      'Its triggers.',
    ),
    schedule: optional(
      v.pipe(
        marked(scheduleText, 'audited'),
        converting((pattern: string) => {
          const mistake = scheduleMistake(pattern)
          return mistake === null ? pattern : new TextError(mistake)
        }),
      ),
      "A cron schedule, in the server's time zone.",
    ),
    skipSandbox: optional(
      marked(v.boolean(), 'audited'),
      'Leaves out the managed clusters on this machine, unless `clusters` names them.',
    ),
    clusters: optional(
      v.pipe(v.array(clusterReference(source)), v.minLength(1, 'Name a cluster, or leave this out for all.')),
      'Only the events of these clusters.',
    ),
    operations: optional(
      marked(v.pipe(v.array(codeSchema), v.minLength(1), v.maxLength(32)), 'audited'),
      'Only these operations, such as switchover.',
    ),
    onFailure: optional(
      marked(v.picklist(FAILURE_POLICIES), 'audited'),
      'Whether a failure stops or fails its operation. Default: stop.',
    ),
    command: required(commandSchema, 'A program or a JavaScript module, and its arguments. No shell reads them.'),
    host: optional(hostName, 'The SSH host on which it runs. Default: this machine.'),
    sshConfig: optional(marked(filePath(source), 'address'), 'The SSH configuration that defines the host.'),
    // A variable such as LD_PRELOAD or PATH chooses the code that runs.
    env: optional(marked(envSchema(source), 'local'), 'Its environment variables and secrets, by name.'),
    ...limitKeys,
  })

function* findMistakes(entries: Readonly<Record<string, unknown>>): Iterable<KeyMistake> {
  const { on = [], operations = [], command, host, sshConfig } = entries
  const isTexts = (value: unknown): value is string[] => v.is(v.array(v.string()), value)
  const mistake =
    isTexts(on) && isTexts(operations) ? triggerMistake({ ...entries, on: on as NewFunction['on'] }) : null
  if (mistake !== null) yield [mistake[0] in entries ? mistake[0] : null, mistake[1]]
  const remote = host !== undefined && isTexts(command) ? remoteMistake(command) : null
  if (remote !== null) yield ['command', remote]
  if (sshConfig !== undefined && host === undefined)
    yield ['sshConfig', t`An SSH configuration can be used only when a host is specified.`]
}

function toDefinition(
  entry: v.InferOutput<ReturnType<typeof entrySchema>>,
  { directory, isRequest }: Source,
): Definition {
  const { on = [], command, env = {}, timeout, memory, output, enabled, ...same } = entry
  const variables = Object.entries(env).map(
    ([name, value]) => [name, typeof value === 'object' ? (secretIn(value, 'value') ?? '') : String(value)] as const,
  )
  const secrets = variables.flatMap(([name, given]) =>
    typeof given === 'string' ? [] : [[name, given.value] as const],
  )
  const sourceOf = ({ file, variable = '' }: Secret) => (file === undefined ? { env: variable } : { file })
  return {
    ...same,
    clusterId: null,
    on,
    command: entry.host === undefined ? resolveCommand(command, directory) : command,
    env: Object.fromEntries(
      variables.map(([name, given]) => [name, typeof given === 'string' ? given : sourceOf(given)]),
    ),
    ...(!isRequest && { secrets: Object.fromEntries(secrets) }),
    ...(enabled === false && { enabled }),
    ...(timeout !== undefined && { timeoutMs: timeout }),
    ...(memory !== undefined && { memoryBytes: memory }),
    ...(output !== undefined && { outputBytes: output }),
  }
}

const schema = (source: Source) =>
  v.pipe(
    entrySchema(source),
    checkKeys(findMistakes),
    v.transform((entry) => toDefinition(entry, source)),
  )

const description = 'Your own programs and modules, which run on events.'

const section: Section<Definition> = {
  ...listSection('functions', description, (source) =>
    v.pipe(v.array(schema(source)), v.maxLength(FUNCTION_LIMITS.functionsMax)),
  ),
  write(stored, written, _variables, { declared, clusters, document }) {
    const isExported = (name: unknown): boolean => clusters.list().some((each) => each.name === name && !each.isManaged)
    // The file may be saved anywhere, so its commands are the resolved ones.
    const kept = [written['functions']]
      .flat()
      .filter(isMapping)
      .map((each, index) => ({ ...each, command: declared[index]?.command }))
    const added = stored.flatMap((each) => {
      const names = Array.isArray(each['clusters']) ? each['clusters'].filter(isExported) : undefined
      return names?.length === 0 ? [] : compact({ ...each, clusters: names })
    })
    const functionSettings = written['functionSettings'] ?? compact({ ...functionsFile(document).get().settings })
    return { functions: [...kept, ...added], functionSettings }
  },
}

export const functionResource = defineResource<Definition, Definition>({
  kind: 'function',
  plural: 'functions',
  description,
  schema,
  section,
  columns: ['on', 'schedule', 'clusters', 'host', 'command'],
  stored: {
    file: 'functions',
    open(open) {
      const file = functionsFile(open)
      return { get: () => file.get().functions, set: (functions) => file.set({ ...file.get(), functions }) }
    },
  },
  key: ({ name }) => nameKey(name),
  name: ({ name }) => name,
  countMax: FUNCTION_LIMITS.functionsMax,
  sharing: 'this-server',
  onDetach: 'with-history',
  // Arguments may be secret.
  access: { read: 'admin', write: 'admin', scope: 'console' },
  canDisable: true,
  entryOf: (parsed) => parsed,
  specOf(entry, clusters) {
    const {
      clusterId: _id,
      clusterIds: _ids,
      secrets: _secrets,
      env = {},
      timeoutMs,
      memoryBytes,
      outputBytes,
      ...same
    } = entry
    const variables = Object.entries(env).map(([name, value]) => [
      name,
      typeof value === 'string' ? value : 'file' in value ? { valueFile: value.file } : { valueEnv: value.env },
    ])
    return compact({
      ...same,
      clusters: clusterNamesOf(entry, (id) => clusters.nameOf(id)),
      env: Object.fromEntries(variables),
      timeout: timeoutMs && formatExactly(timeoutMs),
      memory: memoryBytes && formatSize(memoryBytes),
      output: outputBytes && formatSize(outputBytes),
    })
  },
})
