/**
 * Commands in an SSH configuration run on this machine, as its user. The user must approve them before any of them
 * runs.
 */
import { bySurface, fail, ok, t, type Result } from '#core/base'
import type { SshErrorCode } from '#contract/ssh-connection'
import { commandsIn } from './config'
import type { Prompter } from './connection'

/** @param names the host, followed by its jump hosts */
export async function authorizeCommands(
  names: readonly [string, ...string[]],
  configFile: string | null,
  prompter: Prompter,
): Promise<Result<null, SshErrorCode>> {
  const found = await Promise.all(names.map((name) => commandsIn(name, { configFile })))
  const failed = found.find((each) => !each.ok)
  if (failed?.ok === false) return failed
  const all = found.flatMap((each) => (each.ok ? each.value : []))
  const commands = [...new Map(all.map((each) => [JSON.stringify(each), each])).values()]
  const [host] = names
  if (commands.length === 0 || (await prompter.mayRun({ host, commands }))) return ok(null)
  const list = commands.map(({ option, text, file, line }) => `${option} ${text} (${file}, line ${line})`).join('; ')
  return fail(
    'commands-refused',
    t`To reach ${host}, your SSH configuration needs to run commands on this computer, but they have not been allowed: ${list}.`,
    bySurface(
      'Read them. If they are yours, allow them in the window, or with --allow-commands.',
      t`Review the commands. If they are yours, allow them when the desktop app prompts you. On a server, they can be allowed only on the command line or in the configuration file.`,
    ),
  )
}
