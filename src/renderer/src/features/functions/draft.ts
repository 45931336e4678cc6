/** The form of a new function, and what it requests. */
import { FUNCTION_LIMITS, MIB, type NewFunction } from '#contract/functions'
import { isStepTrigger, type Trigger } from '#contract/triggers'

/** Each field of a limit, with the size of its unit. */
export const LIMIT_FIELDS = [
  { key: 'timeoutMs', label: 'timeout', unit: 's', size: 1_000 },
  { key: 'memoryBytes', label: 'memory', unit: 'MiB', size: MIB },
  { key: 'outputBytes', label: 'output', unit: 'KiB', size: 1_024 },
  { key: 'concurrency', label: 'concurrency', unit: '', size: 1 },
  { key: 'retries', label: 'retries', unit: '', size: 1 },
] as const

export const emptyDraft = () => ({
  name: '',
  clusterId: '',
  withSandbox: false,
  on: ['leader.changed'] as Trigger[],
  schedule: '',
  operations: '',
  stops: true,
  newestOnly: false,
  program: '',
  argumentLines: '',
  host: '',
  variables: '',
  secrets: '',
  limits: Object.fromEntries(LIMIT_FIELDS.map(({ key, size }) => [key, FUNCTION_LIMITS[key].default / size])) as Record<
    (typeof LIMIT_FIELDS)[number]['key'],
    number
  >,
})
export type Draft = ReturnType<typeof emptyDraft>

const linesOf = (text: string): string[] => text.split('\n').filter((line) => line.trim() !== '')

/** Returns the names and values of lines such as NAME=VALUE; null if one is not of that form. */
export function variablesOf(text: string): [string, string][] | null {
  const matches = linesOf(text).map((line) => /^\s*([A-Za-z_]\w*)=(.*)$/.exec(line))
  return matches.includes(null) ? null : matches.map((match) => [match?.[1] ?? '', match?.[2] ?? ''])
}

/** Leaves out defaults, and fields that the triggers hide. */
export function toNewFunction(draft: Draft): NewFunction {
  const [on, host, operations] = [[...new Set(draft.on)], draft.host.trim(), draft.operations.match(/[^\s,]+/g)]
  const env = [
    ...(variablesOf(draft.variables) ?? []),
    ...(variablesOf(draft.secrets) ?? []).map(([name, file]) => [name, { file }] as const),
  ]
  const limits = LIMIT_FIELDS.map(({ key, size }) => [key, Math.round(draft.limits[key] * size)] as const)
  return {
    name: draft.name.trim(),
    clusterId: draft.clusterId || null,
    ...(draft.clusterId === '' && !draft.withSandbox && { skipSandbox: true }),
    on,
    command: [draft.program.trim(), ...linesOf(draft.argumentLines)],
    ...(on.includes('schedule') && { schedule: draft.schedule.trim() }),
    ...(operations && on.some((each) => each.startsWith('operation.')) && { operations }),
    ...(!draft.stops && on.some(isStepTrigger) && { onFailure: 'continue' }),
    ...(draft.newestOnly && { newestOnly: true }),
    ...(host !== '' && { host }),
    ...(env.length > 0 && { env: Object.fromEntries<string | { file: string }>(env) }),
    ...Object.fromEntries(limits.filter(([key, value]) => value !== FUNCTION_LIMITS[key].default)),
  }
}
