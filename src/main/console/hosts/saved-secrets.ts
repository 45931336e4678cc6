/** Passwords and passphrases that the user chose to save. The secret store encrypts them. */
import * as v from 'valibot'
import type { Log, SecretStore } from '#contract/ports'
import type { OpenDocument } from '../platform/data-directory'

const schema = v.array(v.object({ about: v.string(), sealed: v.string() }))

export interface SavedSecrets {
  /** Returns null if no secret is saved. The promise resolves to null if the secret can no longer be decrypted. */
  read(about: string): Promise<string | null> | null
  isLocked(about: string): boolean
  save(about: string, text: string): Promise<void>
  forget(about: string): Promise<void>
}

export const NO_SAVED_SECRETS: SavedSecrets = {
  read: () => null,
  isLocked: () => false,
  save: () => Promise.resolve(),
  forget: () => Promise.resolve(),
}

export function openSavedSecrets(open: OpenDocument, store: SecretStore, log: Pick<Log, 'warn'>): SavedSecrets {
  const document = open('ssh-secrets.json', schema, [])
  /**
   * Serializes changes. The system may prompt the user before it encrypts, and a secret deleted in the meantime must
   * stay deleted.
   */
  let writeQueue = Promise.resolve()
  const change = (about: string, seal: () => Promise<string | null>): Promise<void> =>
    (writeQueue = writeQueue.then(async () => {
      const sealed = await seal().catch(() => null)
      const others = document.get().filter((each) => each.about !== about)
      if (sealed === null && others.length === document.get().length) return
      const written = document.set(sealed === null ? others : [...others, { about, sealed }])
      if (!written.ok) log.warn(written.error.message)
    }))
  return {
    read: (about) => {
      const saved = document.get().find((each) => each.about === about)
      return saved === undefined ? null : store.unseal(saved.sealed).catch(() => null)
    },
    isLocked: (about) =>
      document.get().some((each) => each.about === about && store.whyUnreadable?.(each.sealed).code === 'locked'),
    save: (about, text) => change(about, () => store.seal(text)),
    forget: (about) => change(about, () => Promise.resolve(null)),
  }
}
