/** `quorate config`: checks and writes the configuration file of `quorate serve`. */
import path from 'node:path'
import { Command, InvalidArgumentError } from 'commander'
import { HISTORY_SIZE_RULE, isHistorySize } from '#contract/system'
import { english, ok } from '#core/base'
import { historyCommand, withHistory } from './alerts/history-access'
import { EXIT } from './exit-codes'
import { jsonOption } from './flags'
import { printed, type Finish, type Outcome } from './outcome'

const counted = (count: number, noun: string): string => `${String(count)} ${noun}${count === 1 ? '' : 's'}`

/** What a failed template leaves. */
const EMPTY = {
  ok: false,
  mistakes: [{ line: 1, column: 1, key: '', message: 'The file is empty. If that is meant, write: clusters: []' }],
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

const historySize = (size: string | undefined, command: Command): Promise<Outcome> =>
  withHistory(
    command,
    async ({ client }) => {
      const settings = await (size === undefined
        ? client.call('system.settings', {})
        : client.call('system.setSettings', { historySize: size }))
      if (!settings.ok) return settings
      const limit = settings.value.historySize || null
      const text = limit === null ? 'The history has no size limit.' : `The history is limited to ${limit}.`
      return ok(printed(text, EXIT.ok, { historySize: limit }))
    },
    { adds: size !== undefined },
  )

export function configCommand(dataDirectory: string, environment: NodeJS.ProcessEnv, finish: Finish): Command {
  return new Command('config')
    .description('check or write the configuration file of `quorate serve`')
    .addCommand(
      new Command('check')
        .description('name the line of every mistake; reads the secrets, and connects to nothing')
        .argument('<file>', 'the YAML file')
        .addOption(jsonOption())
        .action(async (file: string) => finish(await check(file, environment)))
        .addHelpText('after', '\nExit codes: 0 the file is valid, 2 it has mistakes or cannot be read.'),
    )
    .addCommand(
      historyCommand(
        'export',
        "print a console's clusters, rules and receivers as a file, without secrets",
        dataDirectory,
      ).action(async (_flags: unknown, command: Command) =>
        finish(
          await withHistory(command, async ({ client, warn }) => {
            const exported = await client.call('config.export', {})
            if (!exported.ok) return exported
            const { text, variables, files } = exported.value
            if (variables.length > 0) warn(`Secrets are not exported. Set ${variables.join(', ')}.`)
            if (files.length > 0) warn(`Secrets are not exported. Create ${files.join(', ')} beside the file.`)
            return ok(printed(text, EXIT.ok, exported.value))
          }),
        ),
      ),
    )
    .addCommand(
      historyCommand('history-size', 'show or set the size above which the oldest metrics are deleted', dataDirectory)
        .argument('[size]', 'such as 500M or 20G, or none', parseHistorySize)
        .action(async (size: string | undefined, _flags: unknown, command: Command) =>
          finish(await historySize(size, command)),
        ),
    )
    .addCommand(
      new Command('schema').description("print the file's JSON Schema, for editors").action(async () => {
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
