import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { MEMORY_ONLY_SECRET_STORE, type KeyFiles, type SecretStore } from '#contract/ports'
import { openDocument } from '../data-directory/document'
import { Keyring } from './keyring'

const [OLD, NEW] = ['o'.repeat(32), 'n'.repeat(44)]
const SYSTEM: SecretStore = { seal: async (text) => btoa(text), unseal: async (sealed) => atob(sealed) }

/** One data directory, and `start` for each console that opens it. */
function machine() {
  const home = mkdtempSync(path.join(os.tmpdir(), 'quorate-keyring-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  const [dataDirectory, key, explicit] = [path.join(home, 'data'), path.join(home, 'key'), path.join(home, 'own')]
  mkdirSync(dataDirectory)
  const start = async (files: Partial<KeyFiles> = {}, system = MEMORY_ONLY_SECRET_STORE) => {
    const keyring = new Keyring({
      system,
      files: { default: key, ...files },
      dataDirectory,
      open: (name, schema, fallback) => openDocument(path.join(dataDirectory, name), schema, fallback, Date.now),
      onChange: () => undefined,
    })
    await keyring.prepare()
    return keyring
  }
  return { home, dataDirectory, key, explicit, start }
}

const sealed = async (keyring: Keyring, text: string): Promise<string> => String(await keyring.seal(text))

test('a secret outlasts a restart, also into another environment', async () => {
  const { start, home } = machine()
  const secret = await sealed(await start(), 'pässword')
  expect(Buffer.from(secret.slice(4), 'base64').toString()).not.toContain('ssword')
  const elsewhere = path.join(home, 'elsewhere')
  expect(await (await start({ default: elsewhere })).unseal(secret)).toBe('pässword')
  expect(existsSync(elsewhere)).toBe(false)
  for (const damaged of ['', secret.slice(0, -8), `key:AAAA${secret.slice(8)}`])
    expect(await (await start()).unseal(damaged)).toBeNull()
})

test('a system store may come and go', async () => {
  const { start, key } = machine()
  const inSystem = await sealed(await start({}, SYSTEM), 'one')
  expect(existsSync(key)).toBe(false)
  const without = await start()
  const underKey = await sealed(without, 'two')
  expect([await without.unseal(inSystem), without.whyUnreadable(inSystem).code]).toEqual([null, 'undecryptable'])
  const again = await start({}, SYSTEM)
  expect([await again.unseal(inSystem), await again.unseal(underKey)]).toEqual(['one', 'two'])
})

test('a missing key is named and not replaced, and its secrets open when it is back', async () => {
  const { start, key } = machine()
  const before = await sealed(await start(), 'before')
  renameSync(key, `${key}.away`)
  const keyring = await start()
  expect([await keyring.unseal(before), existsSync(key)]).toEqual([null, false])
  expect(keyring.whyUnreadable(before)).toMatchObject({ code: 'undecryptable', message: expect.stringContaining(key) })

  const meanwhile = await sealed(keyring, 'meanwhile')
  writeFileSync(key, readFileSync(`${key}.away`), { flag: 'a' })
  expect(await keyring.reload()).toBe(true)
  for (const each of [keyring, await start()])
    expect([await each.unseal(before), await each.unseal(meanwhile), each.keyFault]).toEqual([
      'before',
      'meanwhile',
      null,
    ])
})

test('secrets move to an explicit key, and on with its rotation', async () => {
  const { start, key, explicit } = machine()
  const secret = await sealed(await start(), 'sesame')
  expect((await start({ explicit })).explicitKeyFault).not.toBeNull()
  for (const lines of [OLD, `${NEW}\r\n${OLD}\r\n`, NEW]) {
    writeFileSync(explicit, lines)
    expect(await (await start({ explicit })).unseal(secret)).toBe('sesame')
  }
  rmSync(explicit)
  expect([await (await start()).unseal(secret), existsSync(key)]).toEqual([null, true])
})

test('a key inside the data directory gives way to one outside', async () => {
  const { start, key, dataDirectory } = machine()
  const secret = await sealed(await start({ default: path.join(dataDirectory, 'key') }), 'sesame')
  const keyring = await start()
  expect([await keyring.unseal(secret), keyring.file]).toEqual(['sesame', key])
})

test('a place that cannot be written is known at the start', async () => {
  const { start, key } = machine()
  writeFileSync(key, '')
  const keyring = await start({ default: path.join(key, 'below') })
  expect([keyring.canSeal, await keyring.seal('sesame')]).toEqual([false, null])
  expect(keyring.whyUnwritable).not.toBeNull()
})

test('a passphrase takes over from the key file, and only a forgotten one loses secrets', async () => {
  const { start } = machine()
  const first = await start()
  const early = await sealed(first, 'early')
  expect((await first.setPassphrase('short')).ok).toBe(false)
  await first.setPassphrase('the first one')

  const second = await start()
  expect([await second.unseal(early), second.whyUnreadable(early).code]).toEqual([null, 'locked'])
  const whileLocked = await sealed(second, 'while locked')

  const third = await start()
  expect([(await third.unlock('a wrong one')).ok, third.passphrase]).toEqual([false, 'locked'])
  await third.unlock('the first one')
  expect([await third.unseal(early), await third.unseal(whileLocked)]).toEqual(['early', 'while locked'])

  const fourth = await start()
  expect(await fourth.unseal(whileLocked)).toBeNull()
  await fourth.setPassphrase('the second one')
  expect([await fourth.unseal(early), fourth.whyUnreadable(early).code]).toEqual([null, 'undecryptable'])
})

test('the secrets of release 0.7 open under their key file and their passphrase', async () => {
  const { start, explicit, dataDirectory } = machine()
  writeFileSync(explicit, OLD)
  writeFileSync(
    path.join(dataDirectory, 'passphrase.json'),
    JSON.stringify({
      salt: 'tdNt0jhRK8Nun1m6n5xIOA==',
      sealedKey: 'JYRmvoqOgOZ9aGRqONmSy6cZnUgfbQW2PpmDaENdNHHSoLBItUiBxVWDTVXU2/FyyC9mq7n/IyA3G3lZJEjRiPvbBtAmy0kf',
    }),
  )
  const keyring = await start({ explicit })
  await keyring.unlock('open sesame')
  expect(await keyring.unseal('koow2phpb+lTF34PFtvI3euxvnMTx1U+gmxqWV0hiPMoerD0wNTrlFs=')).toBe('under the key')
  expect(await keyring.unseal('passphrase:ESmALzySaKSvapqpokdaJA8ZH9cYKCrEntqwezdUJZ6FHN1mN/5mzarq1wfeRKqQ')).toBe(
    'under the passphrase',
  )
})
