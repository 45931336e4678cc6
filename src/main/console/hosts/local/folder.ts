import { createPublicKey, generateKeyPair, type KeyObject } from 'node:crypto'
import { chmod, mkdir, open, readdir, readFile, rename, rm, stat } from 'node:fs/promises'
import path from 'node:path'
import { promisify } from 'node:util'
import { errorCode, fail, ok, t, type Failure } from '#core/base'
import type { Folder, HostCode } from '../host'

/** Keys and credentials are far smaller. */
const FILE_BYTES_MAX = 64 * 1024

/** Returns a `Folder` on the local disk. */
export function localFolder(directory: string): Folder {
  const write = async (file: string, text: string): ReturnType<Folder['write']> => {
    const target = path.join(directory, file)
    const temporary = `${target}.new`
    try {
      await mkdir(directory, { recursive: true, mode: 0o700 })
      await rm(temporary, { force: true })
      const handle = await open(temporary, 'wx', 0o600)
      try {
        await handle.writeFile(text)
        await handle.sync()
      } finally {
        await handle.close()
      }
      await rename(temporary, target)
      return ok(null)
    } catch (error) {
      return writeFailure(error, directory)
    }
  }
  const readPrivate = async (file: string): Promise<string | null> => {
    const target = path.join(directory, file)
    try {
      const isSmall = (await stat(target)).size <= FILE_BYTES_MAX
      return isSmall && (await isPrivate(target)) ? await readFile(target, 'utf8') : null
    } catch {
      return null
    }
  }
  return {
    path: (file = '') => path.join(directory, file),
    readPrivate,
    write,
    makeKey: async (file, type) => {
      const found = publicKeyOf(await readPrivate(file))
      if (found !== null) return ok(found)
      const pair =
        type === 'ed25519'
          ? await promisify(generateKeyPair)('ed25519')
          : await promisify(generateKeyPair)('ec', { namedCurve: 'P-256' })
      const written = await write(file, pair.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString())
      return written.ok ? ok(spki(pair.publicKey)) : written
    },
    protect: async (file) => {
      const target = path.join(directory, file)
      try {
        if (await isPrivate(target)) return ok('private')
      } catch (error) {
        return errorCode(error) === 'ENOENT' ? ok('missing') : writeFailure(error, directory)
      }
      // chmod fails on another user's file; reporting it as open is all that can be done.
      await chmod(target, 0o600).catch(() => undefined)
      return ok('open')
    },
    remove: async (except = []) => {
      try {
        if (except.length === 0) await rm(directory, { recursive: true, force: true, maxRetries: 3 })
        else
          for (const name of await readdir(directory))
            if (!except.includes(name))
              await rm(path.join(directory, name), { recursive: true, force: true, maxRetries: 3 })
        return ok(null)
      } catch (error) {
        return fail(
          'start-failed',
          t`${directory} could not be removed (${errorCode(error)}).`,
          t`Check that you own the directory and that nothing else is using it, then try deleting it again.`,
        )
      }
    },
  }
}

const spki = (key: KeyObject): string => key.export({ type: 'spki', format: 'der' }).toString('base64')

/** Returns the public key, or null if the text is not a private key. */
function publicKeyOf(text: string | null): string | null {
  try {
    return text === null ? null : spki(createPublicKey(text))
  } catch {
    return null
  }
}

/** Checks for owner-only permissions. Throws if the file does not exist. */
const isPrivate = async (file: string): Promise<boolean> =>
  process.platform === 'win32' ? (await stat(file)).isFile() : ((await stat(file)).mode & 0o077) === 0

function writeFailure(error: unknown, directory: string): { readonly ok: false; readonly error: Failure<HostCode> } {
  const code = errorCode(error)
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return fail('no-space', t`The disk that holds ${directory} is full.`, t`Free some space and try again.`)
  return fail(
    'start-failed',
    t`${directory} could not be written (${code}).`,
    t`Check that the directory belongs to you and is not read-only.`,
  )
}
