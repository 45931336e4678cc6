/** How OpenSSH would reach a host, and what it would run for that. */
import { fail, ok, type Result } from '../../../core/base'
import type { HostCommand } from '../../../contract/hosts'
import type { HostSettings } from '../settings'
import { connectingCommands, resolvingCommands } from './commands'
import { configFiles } from './files'
import { here as thisMachine, type Here } from './here'
import { hostSettings } from './host-settings'
import { parseName } from './name'
import type { Options } from './options'
import { ownOptions } from './own-options'
import { readConfig, sourcesOf, type Reading } from './reader'
import { askSsh, succeeds } from './system-ssh'
import { expandPath, tokensOf } from './tokens'

export interface ConfigOptions {
  /** As `ssh -F`. Null: ~/.ssh/config and /etc/ssh/ssh_config. */
  readonly configFile: string | null
  /** Who asks. Without it, the user of this process. `ssh -G` heeds nothing of it but the environment. */
  readonly here?: Here
}

export interface ResolveOptions extends ConfigOptions {
  /**
   * Asks the user about the commands of `Match exec`, which run as soon as a host is looked up. After a "no" the host
   * is resolved as if each of them had failed, so that lists of hosts work where nobody can be asked. Not called if
   * there are none. `commandsIn` tells what a connection runs.
   */
  readonly mayRun: (commands: readonly HostCommand[]) => Promise<boolean>
  /**
   * The program that is asked, usually `ssh`. Null: our own reader answers alone. That takes 3 ms in place of 25, and
   * suits long lists.
   */
  readonly program?: string | null
}

/** Returns how a host is reached: `db1`, `admin@db1:2222`. Connects to nothing. */
export async function resolveHost(
  name: string,
  options: ResolveOptions,
): Promise<Result<HostSettings, 'bad-name' | 'config-unreadable' | 'ssh-failed'>> {
  const { configFile, mayRun, program = 'ssh', here = thisMachine() } = options
  const asked = parseName(name)
  if (!asked.ok) return asked
  const files = configFiles(here.uid)
  const read = (run: Reading['run']): Promise<Reading> =>
    readConfig(sourcesOf(configFile, here), asked.value, here, files, run)
  const reading = await read(null)
  const commands = resolvingCommands(reading)
  // The user can agree only to what was found: none of it runs if a part of the configuration could not be read.
  const mayExec = commands.length > 0 && files.problems.length === 0 && (await mayRun(commands))
  const answer =
    program === null
      ? ok(null)
      : await askSsh(asked.value, { program, configFile, environment: here.environment, mayExec })
  if (answer.ok && answer.value !== null) return ok(await hostSettings(name, withFiles(answer.value, reading), reading))
  // Our own reader knows fewer options than `ssh`. What it cannot read counts only where `ssh` has no answer.
  if (files.problems[0] !== undefined) return unreadable(files.problems[0])
  if (!answer.ok) return answer
  const final = mayExec ? await read((command) => succeeds(command, here.environment)) : reading
  return ok(await hostSettings(name, ownOptions(final), final))
}

/**
 * Returns what the configuration would run for a host, first for looking it up, then for connecting to it. Runs none of
 * it.
 */
export async function commandsIn(
  name: string,
  options: ConfigOptions,
): Promise<Result<readonly HostCommand[], 'bad-name' | 'config-unreadable'>> {
  const { configFile, here = thisMachine() } = options
  const asked = parseName(name)
  if (!asked.ok) return asked
  const files = configFiles(here.uid)
  const reading = await readConfig(sourcesOf(configFile, here), asked.value, here, files, null)
  const [problem] = files.problems
  return problem === undefined
    ? ok([...resolvingCommands(reading), ...connectingCommands(reading)])
    : unreadable(problem)
}

export function unreadable(problem: string): Result<never, 'config-unreadable'> {
  return fail('config-unreadable', problem, 'Correct the configuration of OpenSSH, or name another file.')
}

/**
 * `ssh -G` prints several files on one line without quotes. The line of the configuration that they come from tells
 * where each of them ends.
 */
function withFiles(answer: Options, { mentions, asked, here }: Reading): Options {
  const tokens = tokensOf(asked.host, answer, here)
  const split = ['userknownhostsfile', 'globalknownhostsfile'].map((name) => {
    const [printed = ''] = answer.get(name) ?? []
    const written = mentions.filter(({ line }) => line.keyword === name).map(({ line }) => line.words)
    const lists =
      name === 'userknownhostsfile'
        ? written.map((files) => files.map((file) => expandPath(file, tokens, here)))
        : written
    return [name, lists.find((files) => files.join(' ') === printed) ?? printed.split(' ')] as const
  })
  return new Map([...answer, ...split])
}
