/**
 * Passwords and passphrases that a person has asked to keep. The system's secret store seals them; without one nothing
 * is kept.
 */
import path from 'node:path'
import * as v from 'valibot'
import type { Log, SecretStore } from '../../contract/ports'
import { openDocument } from './data-directory'

const schema = v.array(v.object({ about: v.string(), sealed: v.string() }))

export interface KeptSecrets {
  /** Null if none is kept. The promise is null if it can no longer be opened. */
  read(about: string): Promise<string | null> | null
  keep(about: string, text: string): Promise<void>
  forget(about: string): Promise<void>
}

export const NOTHING_KEPT: KeptSecrets = {
  read: () => null,
  keep: () => Promise.resolve(),
  forget: () => Promise.resolve(),
}

export function openKeptSecrets(
  dataDirectory: string,
  store: SecretStore,
  { nowMs, log }: { readonly nowMs: () => number; readonly log: Pick<Log, 'warn'> },
): KeptSecrets {
  const document = openDocument(path.join(dataDirectory, 'ssh-secrets.json'), schema, [], nowMs)
  /** A system may ask its user before it seals. What is forgotten meanwhile stays forgotten. */
  let last = Promise.resolve()
  const change = (about: string, seal: () => Promise<string | null>): Promise<void> =>
    (last = last.then(async () => {
      const sealed = await seal().catch(() => null)
      const others = document.get().filter((each) => each.about !== about)
      if (sealed === null && others.length === document.get().length) return
      const written = document.set(sealed === null ? others : [...others, { about, sealed }])
      if (!written.ok) log.warn(written.error.message)
    }))
  return {
    read: (about) => {
      const kept = document.get().find((each) => each.about === about)
      return kept === undefined ? null : store.unseal(kept.sealed).catch(() => null)
    },
    keep: (about, text) => change(about, () => store.seal(text)),
    forget: (about) => change(about, () => Promise.resolve(null)),
  }
}
