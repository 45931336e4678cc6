/**
 * Commands of an SSH configuration run on this machine, as its user. A person agrees to them before the first of them
 * runs.
 */
import { fail, ok, type Result } from '../../core/base'
import type { ReachCode } from '../../contract/reach'
import { commandsIn } from './config'
import type { Questions } from './connection'

/** @param names the host, then those on the way to it */
export async function askForCommands(
  names: readonly [string, ...string[]],
  configFile: string | null,
  questions: Questions,
): Promise<Result<null, ReachCode>> {
  const found = await Promise.all(names.map((name) => commandsIn(name, { configFile })))
  const unread = found.find((each) => !each.ok)
  if (unread?.ok === false) return unread
  const all = found.flatMap((each) => (each.ok ? each.value : []))
  const commands = [...new Map(all.map((each) => [JSON.stringify(each), each])).values()]
  const [host] = names
  if (commands.length === 0 || (await questions.mayRun({ host, commands }))) return ok(null)
  const list = commands.map(({ option, text, file, line }) => `${option} ${text} (${file}, line ${line})`).join('; ')
  return fail(
    'commands-refused',
    `To reach ${host}, your SSH configuration runs commands on this computer, which nobody has allowed: ${list}.`,
    'Read them. If they are yours, allow them in the window, or with --allow-commands.',
  )
}
