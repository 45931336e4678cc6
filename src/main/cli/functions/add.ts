/** `quorate function add`. */
import path from 'node:path'
import { Option, type Command } from 'commander'
import * as v from 'valibot'
import {
  FAILURE_POLICIES,
  formatSize,
  FUNCTION_LIMITS,
  functionsContract,
  parseSize,
  type NewFunction,
} from '#contract/functions'
import { TRIGGER_NAMES, type Trigger } from '#contract/triggers'
import { closestName, fail, ok, parseDuration, type Result } from '#core/base'
import { resolveCommand } from '#console/functions/command'
import { parseInteger } from '../parse-values'

export interface AddFlags {
  readonly on?: readonly string[]
  readonly schedule?: string
  readonly operation?: readonly string[]
  readonly onFailure?: NewFunction['onFailure']
  readonly newestOnly?: boolean
  readonly skipSandbox?: boolean
  readonly host?: string
  readonly sshConfig?: string
  readonly env?: readonly string[]
  readonly secretFile?: readonly string[]
  readonly secretEnv?: readonly string[]
  readonly timeout?: string
  readonly memory?: string
  readonly output?: string
  readonly concurrency?: string
  readonly retries?: string
}

const repeatable = (flags: string, description: string): Option =>
  new Option(flags, `${description}; repeatable`).argParser((value, earlier: string[] = []) => [...earlier, value])

export const withAddOptions = (command: Command): Command =>
  command
    .argument('<name>', 'a name for the function')
    .argument(
      '<command...>',
      'the program or JavaScript module to run and its arguments, placed after --; they are not passed to a shell',
    )
    .addOption(repeatable('--on <trigger>', 'the trigger, from `quorate function triggers`'))
    .option('--schedule <cron>', 'also run the function on this cron schedule, such as "0 3 * * *"')
    .option('--cluster <name>', "run only for this cluster's events")
    .option('--skip-sandbox', 'exclude the managed clusters on this machine; applies only without --cluster')
    .addOption(repeatable('--operation <verb>', 'run only for this operation, such as switchover'))
    .addOption(
      new Option('--on-failure <policy>', 'whether a failed run stops or fails the operation; default: stop').choices(
        FAILURE_POLICIES,
      ),
    )
    .option(
      '--newest-only',
      'let a new event replace earlier events of the same kind that have not yet been processed successfully',
    )
    .option('--host <host>', 'run the function on this SSH host, where the program must be installed')
    .option('--ssh-config <file>', 'the SSH configuration that defines the host')
    .addOption(repeatable('--env <name=value>', 'set an environment variable for the function'))
    .addOption(
      repeatable('--secret-file <name=file>', 'set an environment variable from a file, which is read on each run'),
    )
    .addOption(
      repeatable('--secret-env <name[=variable]>', "copy an environment variable from the console's environment"),
    )
    .option('--timeout <duration>', 'time limit per run; default: 30s')
    .option('--memory <size>', 'memory limit per run; default: 512M')
    .option('--output <size>', 'output limit per run; default: 1M')
    .option('--concurrency <count>', 'maximum concurrent runs; default: 4')
    .option('--retries <count>', 'how many times a failed event is retried; default: 5')

export function parseTrigger(typed: string): Result<Trigger> {
  const found = TRIGGER_NAMES.find((each) => each === typed.trim().toLowerCase())
  if (found !== undefined) return ok(found)
  const closest = closestName(typed, TRIGGER_NAMES)
  return fail(
    'usage',
    `There is no trigger ${typed}.`,
    closest ? `Did you mean ${closest}?` : 'List the triggers with `quorate function triggers`.',
  )
}

function parseBytes(text: string, { min, max }: { readonly min: number; readonly max: number }): Result<number> {
  const bytes = parseSize(text) ?? NaN
  return bytes >= min && bytes <= max
    ? ok(bytes)
    : fail('usage', `${text} is not a valid size.`, `Specify a size from ${formatSize(min)} to ${formatSize(max)}.`)
}

function parseLimits(flags: AddFlags): Result<Partial<NewFunction>> {
  const { timeoutMs, memoryBytes, outputBytes, concurrency, retries } = FUNCTION_LIMITS
  const parsers: [keyof NewFunction, string | undefined, (text: string) => Result<number>][] = [
    ['timeoutMs', flags.timeout, (text) => parseDuration(text, { minMs: timeoutMs.min, maxMs: timeoutMs.max })],
    ['memoryBytes', flags.memory, (text) => parseBytes(text, memoryBytes)],
    ['outputBytes', flags.output, (text) => parseBytes(text, outputBytes)],
    ['concurrency', flags.concurrency, (text) => parseInteger(text, concurrency.min, concurrency.max, 'concurrency')],
    ['retries', flags.retries, (text) => parseInteger(text, retries.min, retries.max, 'number of retries')],
  ]
  const limits: Record<string, number> = {}
  for (const [key, text, parse] of parsers) {
    const parsed = text === undefined ? undefined : parse(text)
    if (parsed?.ok === false) return parsed
    if (parsed) limits[key] = parsed.value
  }
  return ok(limits)
}

/** No message repeats an argument, which may be a secret. */
function parseEnvironment({ env = [], secretFile = [], secretEnv = [] }: AddFlags): Result<NewFunction['env']> {
  if ([...env, ...secretFile].some((each) => !each.includes('=')))
    return fail('usage', '--env and --secret-file need a name and a value.', 'For example: --secret-file TOKEN=./token')
  const split = (text: string): [string, string] => {
    const [name = '', ...rest] = text.split('=')
    return [name, rest.join('=')]
  }
  const entries = [
    ...env.map(split),
    ...secretFile.map(split).map(([name, file]) => [name, { file: path.resolve(file) }] as const),
    ...secretEnv.map(split).map(([name, variable]) => [name, { env: variable || name }] as const),
  ]
  return ok(entries.length === 0 ? undefined : Object.fromEntries(entries))
}

/** Paths are resolved here, because the console has another working directory. */
export function parseFunction(
  name: string,
  command: readonly string[],
  flags: AddFlags,
  clusterId: string | null,
): Result<NewFunction> {
  const { schedule, onFailure, newestOnly, host, sshConfig } = flags
  const listed = (values: readonly string[] | undefined): string[] | undefined =>
    values?.flatMap((each) => each.split(','))
  const on: Trigger[] = []
  for (const trigger of listed(flags.on)?.map(parseTrigger) ?? []) {
    if (!trigger.ok) return trigger
    if (!on.includes(trigger.value)) on.push(trigger.value)
  }
  const [limits, env] = [parseLimits(flags), parseEnvironment(flags)]
  if (!limits.ok) return limits
  if (!env.ok) return env
  const optional = {
    schedule,
    operations: listed(flags.operation),
    onFailure,
    newestOnly,
    skipSandbox: flags.skipSandbox,
    host,
    sshConfig: sshConfig && path.resolve(sshConfig),
    env: env.value,
  }
  const parsed = v.safeParse(functionsContract['functions.add'].input, {
    name,
    clusterId,
    on,
    command: host === undefined ? resolveCommand(command, process.cwd()) : command,
    ...Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== undefined)),
    ...limits.value,
  })
  if (parsed.success) return ok(parsed.output)
  const [{ message, path: at }] = parsed.issues
  const reason = message.startsWith('Invalid') ? '' : ` ${message}`
  return fail(
    'usage',
    `The function's ${String(at?.[0].key)} is not valid.${reason}`,
    'See `quorate function add --help`.',
  )
}
