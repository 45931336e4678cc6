/** Secrets sealed with the system's own store. Where that store would keep them readable, none is kept at all. */
import { safeStorage } from 'electron'
import type { ErrorLog } from './error-log'

/** Stores of Linux that protect nothing: their key is a constant of Chromium's source. */
const WORTHLESS_BACKENDS: readonly string[] = ['basic_text', 'unknown']
/**
 * On Linux, Chromium marks with this prefix what it sealed with that constant. It falls back on it if the keyring
 * fails.
 */
const FALLBACK_PREFIX = 'v10'

async function storeIsTrusted(): Promise<boolean> {
  if (process.platform === 'linux' && WORTHLESS_BACKENDS.includes(safeStorage.getSelectedStorageBackend())) return false
  return safeStorage.isAsyncEncryptionAvailable()
}

/** base64, or null: hold the secret in memory only. */
export async function seal(text: string, log: Pick<ErrorLog, 'write'>): Promise<string | null> {
  try {
    if (!(await storeIsTrusted())) return null
    const sealed = await safeStorage.encryptStringAsync(text)
    return process.platform === 'linux' && sealed.toString('latin1').startsWith(FALLBACK_PREFIX)
      ? null
      : sealed.toString('base64')
  } catch (error) {
    log.write('secret not sealed', error)
    return null
  }
}

/** null: the store has changed or is locked, and the person has to give the secret again. */
export async function unseal(sealed: string, log: Pick<ErrorLog, 'write'>): Promise<string | null> {
  try {
    return (await storeIsTrusted())
      ? (await safeStorage.decryptStringAsync(Buffer.from(sealed, 'base64'))).result
      : null
  } catch (error) {
    log.write('secret not unsealed', error)
    return null
  }
}
