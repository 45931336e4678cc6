/** Interfaces that several parts of the console need from their environment. */
import type { Text } from '#core/base'

export interface Log {
  info(text: string): void
  warn(text: string): void
  error(text: string): void
}

/** Encrypts secrets for storage, if the system supports it. */
export interface SecretStore {
  /** Returns null if the system has no secret store. The secret must then stay in memory. */
  seal(text: string): Promise<string | null>
  /** Returns null if the secret can no longer be decrypted. */
  unseal(sealed: string): Promise<string | null>
  /** Only a store with a key file has this. It never prompts, so it may be tried again and again. */
  whyUnusable?(): Promise<Text | null>
}

/** For systems without a secret store. */
export const MEMORY_ONLY_SECRET_STORE: SecretStore = { seal: async () => null, unseal: async () => null }
