/**
 * Encrypts secrets with the system's keychain. If the keychain would leave them readable, they are not stored at all.
 */
import { safeStorage } from 'electron'
import type { ErrorLog } from './error-log'

/** Linux backends that give no protection: their key is a constant in Chromium's source. */
const INSECURE_BACKENDS: readonly string[] = ['basic_text', 'unknown']
/**
 * On Linux, Chromium gives this prefix to data encrypted with that constant key. It falls back to that key if the
 * keyring fails.
 */
const FALLBACK_PREFIX = 'v10'

/** Older Electrons have only these calls, which Electron 46 has removed. */
const syncStorage = safeStorage as unknown as {
  isEncryptionAvailable(): boolean
  encryptString(text: string): Buffer
  decryptString(bytes: Buffer): string
}
const isAsync = (): boolean => 'encryptStringAsync' in safeStorage

async function storeIsTrusted(): Promise<boolean> {
  if (process.platform === 'linux' && INSECURE_BACKENDS.includes(safeStorage.getSelectedStorageBackend())) return false
  return isAsync() ? safeStorage.isAsyncEncryptionAvailable() : syncStorage.isEncryptionAvailable()
}

/** Returns base64, or null if the secret must be held in memory only. */
export async function seal(text: string, log: Pick<ErrorLog, 'write'>): Promise<string | null> {
  try {
    if (!(await storeIsTrusted())) return null
    const sealed = isAsync() ? await safeStorage.encryptStringAsync(text) : syncStorage.encryptString(text)
    return process.platform === 'linux' && sealed.toString('latin1').startsWith(FALLBACK_PREFIX)
      ? null
      : sealed.toString('base64')
  } catch (error) {
    log.write('secret not sealed', error)
    return null
  }
}

/** Returns null if the keychain has changed or is locked. The user must then enter the secret again. */
export async function unseal(sealed: string, log: Pick<ErrorLog, 'write'>): Promise<string | null> {
  try {
    if (!(await storeIsTrusted())) return null
    const bytes = Buffer.from(sealed, 'base64')
    return isAsync() ? (await safeStorage.decryptStringAsync(bytes)).result : syncStorage.decryptString(bytes)
  } catch (error) {
    log.write('secret not unsealed', error)
    return null
  }
}
