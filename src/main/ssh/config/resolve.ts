/** Resolves how OpenSSH would connect to a host, and which commands it would run. */
import { fail, ok, t, type Result, type Text } from '#core/base'
import type { HostCommand } from '#contract/hosts'
import type { HostSettings } from '../settings'
import { connectingCommands, resolvingCommands } from './commands'
import { configFiles } from './files'
import { localContext as thisMachine, type LocalContext } from './local-context'
import { hostSettings } from './host-settings'
import { findDoubtfulLine } from './keywords'
import { parseName } from './name'
import type { Options } from './options'
import { effectiveOptions } from './effective-options'
import { readConfig, sourcesOf, type ParsedConfig } from './parser'
import { querySshOptions, runMatchExec } from './system-ssh'
import { expandPath, tokensOf } from './tokens'

export interface ConfigOptions {
  /** The configuration file, as for `ssh -F`. Null for ~/.ssh/config and /etc/ssh/ssh_config. */
  readonly configFile: string | null
  /** The local user and machine. Defaults to those of this process. `ssh -G` uses only the environment from it. */
  readonly here?: LocalContext
}

export interface ResolveOptions extends ConfigOptions {
  /**
   * Prompts the user to approve the `Match exec` commands, which run as soon as a host is resolved. After a refusal the
   * host is resolved as if each had failed, so that host lists work non-interactively. Not called if there are none.
   * `commandsIn` lists what a connection runs.
   */
  readonly mayRun: (commands: readonly HostCommand[]) => Promise<boolean>
  /**
   * The program to query, usually `ssh`. If null, only the built-in parser is used, which takes 3 ms instead of 25 and
   * suits long lists.
   */
  readonly program?: string | null
}

/** Returns the settings of a host such as `db1` or `admin@db1:2222`. Opens no connection. */
export async function resolveHost(
  name: string,
  options: ResolveOptions,
): Promise<Result<HostSettings, 'bad-name' | 'config-unreadable' | 'ssh-failed'>> {
  const { configFile, mayRun, program = 'ssh', here = thisMachine() } = options
  const parsedName = parseName(name)
  if (!parsedName.ok) return parsedName
  const files = configFiles(here.uid)
  const read = (run: ParsedConfig['run']): Promise<ParsedConfig> =>
    readConfig(sourcesOf(configFile, here), parsedName.value, here, files, run)
  const config = await read(null)
  const commands = resolvingCommands(config)
  // The user can approve only the commands that were found, so none runs if part of the configuration is unreadable.
  const mayExec = commands.length > 0 && files.problems.length === 0 && (await mayRun(commands))
  const [foreign] = files.foreign
  // The `ssh` of Windows ignores SHELL, so it could not be kept from running `Match exec`.
  const sshOptions =
    program === null || process.platform === 'win32'
      ? ok(null)
      : await querySshOptions(parsedName.value, {
          program,
          configFile,
          environment: here.environment,
          mayExec: mayExec && foreign === undefined,
        })
  // A connection may go through `ssh`, so both must read the same configuration.
  if (foreign !== undefined && !(sshOptions.ok && sshOptions.value === null))
    return fail(
      'config-unreadable',
      foreign,
      t`Save the file as UTF-8 without a byte order mark, with LF or CRLF line endings.`,
    )
  if (sshOptions.ok && sshOptions.value !== null)
    return ok(await hostSettings(name, splitKnownHostsFiles(sshOptions.value, config), config))
  // The built-in parser supports fewer options than `ssh`, so its errors count only if `ssh` gives no result.
  if (files.problems[0] !== undefined) return configUnreadable(files.problems[0])
  if (!sshOptions.ok) return sshOptions
  const doubt = program === null ? null : findDoubtfulLine(files.allLines())
  if (doubt !== null) return configUnreadable(doubt)
  const final = mayExec ? await read((command) => runMatchExec(command, here.environment)) : config
  return ok(await hostSettings(name, effectiveOptions(final), final))
}

/**
 * Returns the commands that the configuration would run for a host, first to resolve it, then to connect to it. Runs
 * none of them.
 */
export async function commandsIn(
  name: string,
  options: ConfigOptions,
): Promise<Result<readonly HostCommand[], 'bad-name' | 'config-unreadable'>> {
  const { configFile, here = thisMachine() } = options
  const parsedName = parseName(name)
  if (!parsedName.ok) return parsedName
  const files = configFiles(here.uid)
  const config = await readConfig(sourcesOf(configFile, here), parsedName.value, here, files, null)
  const [problem] = files.problems
  return problem === undefined
    ? ok([...resolvingCommands(config), ...connectingCommands(config)])
    : configUnreadable(problem)
}

export function configUnreadable(problem: Text): Result<never, 'config-unreadable'> {
  return fail('config-unreadable', problem, t`Correct the OpenSSH configuration, or specify another file.`)
}

/**
 * `ssh -G` prints several files on one line without quotes. The originating configuration line shows where each path
 * ends.
 */
function splitKnownHostsFiles(
  sshOptions: Options,
  { mentions, originalHost: parsedName, here }: ParsedConfig,
): Options {
  const tokens = tokensOf(parsedName.host, sshOptions, here)
  const split = ['userknownhostsfile', 'globalknownhostsfile'].map((name) => {
    const [printed = ''] = sshOptions.get(name) ?? []
    const written = mentions.filter(({ line }) => line.keyword === name).map(({ line }) => line.words)
    const lists =
      name === 'userknownhostsfile'
        ? written.map((files) => files.map((file) => expandPath(file, tokens, here)))
        : written
    return [name, lists.find((files) => files.join(' ') === printed) ?? printed.split(' ')] as const
  })
  return new Map([...sshOptions, ...split])
}
