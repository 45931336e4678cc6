import { expect, test } from 'vitest'
import { MEMORY_ONLY_SECRET_STORE } from '#contract/ports'
import { ok } from '#core/base'
import type { OpenDocument } from '../data-directory'
import { PassphraseStore } from './passphrase'

test(
  'secrets outlast a restart and a change of the passphrase, but not a forgotten one',
  { timeout: 60_000 },
  async () => {
    let file: unknown = null
    const open = (() => ({ get: () => file, set: (next: unknown) => ok((file = next)) })) as unknown as OpenDocument
    const restart = () => new PassphraseStore(MEMORY_ONLY_SECRET_STORE, open)
    const first = restart()
    expect([(await first.set('short')).ok, await first.seal('sesame')]).toEqual([false, null])
    await first.set('the first one')
    const sealed = String(await first.seal('sesame'))
    await first.set('the second one')

    const second = restart()
    expect([(await second.unlock('the first one')).ok, second.state, await second.unseal(sealed)]).toEqual([
      false,
      'locked',
      null,
    ])
    await second.unlock('the second one')
    expect(await second.unseal(sealed)).toBe('sesame')

    const third = restart()
    await third.set('the third one')
    expect(await third.unseal(sealed)).toBeNull()
  },
)
