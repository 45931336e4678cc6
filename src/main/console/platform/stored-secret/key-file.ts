/** The file with the secret key: where it is, and how it is read and created. */
import { hkdfSync, randomBytes, randomUUID } from 'node:crypto'
import { existsSync, linkSync, mkdirSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import type { KeyFiles } from '#contract/ports'
import { errorCode, fail, ok, t, type Result } from '#core/base'
import { readTextFile } from '#main/text-file'
import { flushDirectory, writeDurably, writeFailure } from '../data-directory/durable-files'
import { KEY_BYTES } from './cipher'

const KEY_CHARACTERS_MIN = 32

/** The first encrypts and all decrypt, so that a key can be rotated. */
export type Keys = readonly [Buffer, ...Buffer[]]

function userDataHome(platform: NodeJS.Platform, environment: NodeJS.ProcessEnv, home: string): string {
  if (platform === 'darwin') return path.join(home, 'Library', 'Application Support')
  if (platform === 'win32') return environment['LOCALAPPDATA'] ?? path.join(home, 'AppData', 'Local')
  return path.join(home, '.local', 'share')
}

export function findKeyFiles(platform = process.platform, environment = process.env, home = os.homedir()): KeyFiles {
  const { XDG_DATA_HOME: dataHome, QUORATE_SECRET_KEY_FILE: explicit } = environment
  return {
    default: path.resolve(dataHome || userDataHome(platform, environment, home), 'quorate-key', 'secret.key'),
    ...(explicit && { explicit: path.resolve(explicit) }),
  }
}

/** One key for each line. */
export async function readKeys(file: string): Promise<Result<Keys>> {
  const read = await readTextFile(file, { bytesMax: 4_096, isRegular: true })
  if (!read.ok) return read
  const [first = '', ...others] = read.value.trim().split(/\s*\n\s*/)
  const keyOf = (line: string): Buffer => Buffer.from(hkdfSync('sha256', line, '', 'quorate secrets', KEY_BYTES))
  return [first, ...others].every((line) => line.length >= KEY_CHARACTERS_MIN)
    ? ok([keyOf(first), ...others.map(keyOf)])
    : fail('invalid-input', t`Each line of ${file} needs at least ${KEY_CHARACTERS_MIN} random characters.`)
}

/** Creates the file durably, unless it exists. Of several processes that try at once, all get the key of the first. */
export async function readOrCreateKeys(file: string): Promise<Result<Keys>> {
  const [folder, draft] = [path.dirname(file), `${file}.${randomUUID()}`]
  try {
    if (!existsSync(file)) {
      mkdirSync(folder, { recursive: true, mode: 0o700 })
      try {
        writeDurably(draft, `${randomBytes(KEY_BYTES).toString('base64')}\n`)
        // Unlike a rename, a link never replaces a file.
        linkSync(draft, file)
      } catch (error) {
        if (errorCode(error) !== 'EEXIST') throw error
      } finally {
        rmSync(draft, { force: true })
      }
      for (const each of [folder, path.dirname(folder)]) flushDirectory(each)
    }
  } catch (error) {
    return writeFailure(file, error)
  }
  return readKeys(file)
}
