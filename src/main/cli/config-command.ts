/** `quorate config`: checks and writes the configuration file of `quorate serve`. */
import path from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { messageWithHint } from '#contract/failure'
import { HISTORY_SIZE_RULE, isHistorySize, isPollIntervalAuto, parsePollInterval, pollSettings } from '#contract/system'
import { english, formatExactly } from '#core/base'
import { verbatim } from '../terminal/screen'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT } from './exit-codes'
import { jsonOption } from './flags'
import { printed, type Finish, type Outcome } from './outcome'

const counted = (count: number, noun: string): string => `${String(count)} ${noun}${count === 1 ? '' : 's'}`

/** What a failed template leaves. */
const EMPTY = {
  ok: false,
  mistakes: [{ line: 1, column: 1, key: '', message: 'The file is empty. If that is intended, write: clusters: []' }],
} as const

async function check(file: string, environment: NodeJS.ProcessEnv): Promise<Outcome> {
  const { loadConfig, formatMistake } = await import('../config')
  const read = await loadConfig(file, environment)
  const loaded = read.ok && Object.keys(read.value.written).length === 0 ? EMPTY : read
  const document = { file: path.resolve(file), valid: loaded.ok, mistakes: loaded.ok ? [] : loaded.mistakes }
  if (loaded.ok) {
    const { written } = loaded.value
    const counts = ['cluster', 'receiver', 'user'].map((noun) =>
      counted([written[`${noun}s`] ?? []].flat().length, noun),
    )
    return printed(`✓ ${file} is valid: ${counts.join(', ')}.`, EXIT.ok, document)
  }
  const lines = loaded.mistakes.map((mistake) => `${formatMistake(file, mistake)}\n`)
  return {
    exitCode: EXIT.usage,
    stderr: `${lines.join('')}✗ ${counted(lines.length, 'mistake')} in ${file}.\n`,
    document,
  }
}

function parseHistorySize(text: string): string {
  if (text === 'none') return ''
  if (text === '' || !isHistorySize(text)) throw new InvalidArgumentError(english(HISTORY_SIZE_RULE))
  return text
}

async function historySize({ call }: Context, size?: string): Promise<Outcome> {
  const settings = await (size === undefined
    ? call('system.settings', {})
    : call('system.setSettings', { historySize: size }))
  const limit = settings.historySize || null
  const text = limit === null ? 'The history has no size limit.' : `The history is limited to ${limit}.`
  return printed(text, EXIT.ok, { historySize: limit })
}

function parseInterval(text: string): number | 'auto' {
  const parsed = parsePollInterval(text)
  if (!parsed.ok) throw new InvalidArgumentError(english(messageWithHint(parsed.error)))
  return parsed.value
}

async function pollInterval({ call }: Context, interval?: number | 'auto'): Promise<Outcome> {
  const settings = await (interval === undefined
    ? call('system.settings', {})
    : call('system.setSettings', pollSettings(interval)))
  const [{ pollIntervalMs }, isAuto] = [settings, isPollIntervalAuto(settings)]
  const shown = isAuto ? 'auto: 500ms, and 2s for a quiet cluster' : formatExactly(pollIntervalMs)
  return printed(`The poll interval is ${shown}.`, EXIT.ok, { pollIntervalMs, isAuto })
}

export function configCommand(environment: NodeJS.ProcessEnv, finish: Finish): Command {
  return new Command('config')
    .description('check or write the configuration file of `quorate serve`')
    .addCommand(
      new Command('check')
        .description('report every error with its line number; reads secrets, but makes no connections')
        .argument('<file>', 'the YAML file')
        .addOption(jsonOption())
        .action(async (file: string) => finish(await check(file, environment)))
        .addHelpText('after', '\nExit codes: 0 the file is valid, 2 it has errors or cannot be read.'),
    )
    .addCommand(
      defineCommand({
        name: 'export',
        description: "print a console's clusters, rules and receivers as a file, without secrets",
        console: 'history',
        async run({ call, warn }: Context) {
          const exported = await call('config.export', {})
          const { text, variables, files } = exported
          if (variables.length > 0) warn(`Secrets are not exported. Set ${variables.join(', ')}.`)
          if (files.length > 0)
            warn(
              `Secrets are not exported. Create ${files.join(', ')} in the same directory as the configuration file.`,
            )
          return printed(verbatim(text), EXIT.ok, exported)
        },
      }),
    )
    .addCommand(
      defineCommand({
        name: 'history-size',
        description: 'show or set the size above which the oldest metrics are deleted',
        console: 'history',
        intent: (_flags, [size]) => (size === undefined ? 'reads' : 'adds'),
        run: historySize,
      }).argument('[size]', 'a size such as 500M or 20G, or none', parseHistorySize),
    )
    .addCommand(
      defineCommand({
        name: 'poll-interval',
        description: 'show or set how often each member is polled',
        console: 'history',
        intent: (_flags, [interval]) => (interval === undefined ? 'reads' : 'adds'),
        run: pollInterval,
      }).argument('[interval]', 'auto, or an interval from 200ms to 1min', parseInterval),
    )
    .addCommand(
      new Command('schema').description("print the configuration file's JSON Schema, for editors").action(async () => {
        const { configJsonSchema } = await import('../config/json-schema')
        finish(printed(configJsonSchema()))
      }),
    )
    .addHelpText(
      'after',
      `
Examples:
  $ quorate config export > quorate.yaml
  $ quorate config check quorate.yaml`,
    )
}
