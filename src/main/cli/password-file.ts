/** Passwords are read from files, never from arguments, which other users of the machine can see. */
import { fail, ok, type Result } from '#core/base'
import { readTextFile } from '../text-file'
import { processTerminal } from '../terminal/prompts'
import { standardInput } from '../terminal/input'

const FILE_BYTES_MAX = 64 * 1024
const HINT = 'Specify a file that holds the password on one line.'

/** Returns the one line of the file that is not blank, or undefined if no file is given. */
export async function readPassword(
  file: string | undefined,
  warn = (text: string): void => processTerminal().printLine(text),
): Promise<Result<string | undefined, 'usage'>> {
  if (file === undefined) return ok(undefined)
  const name = `The password file ${file}`
  const text = await readTextFile(file, { bytesMax: FILE_BYTES_MAX, name, standardInput })
  if (!text.ok) return fail('usage', text.error.message, text.error.hint ?? HINT)
  const lines = text.value.split('\n').filter((line) => line.trim() !== '')
  if (lines.length > 1) return fail('usage', `${name} has ${String(lines.length)} lines of text.`, HINT)
  const [password = ''] = lines
  // Both can be meant, but more often explain a rejected login.
  if (password === '') warn(`Warning: ${name} is empty.`)
  else if (password !== password.trim())
    warn(`Warning: ${name} has white space at the start or end of its line, which is treated as part of the password.`)
  return ok(password)
}
