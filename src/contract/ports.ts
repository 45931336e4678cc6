/** Interfaces that several parts of the console need from their environment. */
import type { Failure } from '#core/base'

export interface Log {
  info(text: string): void
  warn(text: string): void
  error(text: string): void
}

/** Encrypts secrets for storage, if the system supports it. */
export interface SecretStore {
  /** Returns null if there is no place for a key. The secret must then stay in memory. */
  seal(text: string): Promise<string | null>
  /** Returns null if the secret cannot be decrypted now. */
  unseal(sealed: string): Promise<string | null>
  /** Why `unseal` has returned null. */
  whyUnreadable?(sealed: string): Failure<'locked' | 'undecryptable'>
}

/** The absolute paths of the secret key. */
export interface KeyFiles {
  /** Created when it is first needed. */
  readonly default: string
  /** The user's choice, which is never created. */
  readonly explicit?: string
}

/** For systems without a secret store. */
export const MEMORY_ONLY_SECRET_STORE: SecretStore = { seal: async () => null, unseal: async () => null }
