/** Passwords are read from files, never from arguments, which other users of the machine can see. */
import { readFile } from 'node:fs/promises'
import { fail, ok, type Result } from '../../core/base'

/** Returns undefined if no file is given. */
export async function readPassword(file: string | undefined): Promise<Result<string | undefined, 'usage'>> {
  try {
    return ok(file === undefined ? undefined : (await readFile(file, 'utf8')).replace(/\r?\n$/, ''))
  } catch (error) {
    return fail(
      'usage',
      `The password file cannot be read: ${(error as Error).message}.`,
      'Give a file that holds the password on one line.',
    )
  }
}
