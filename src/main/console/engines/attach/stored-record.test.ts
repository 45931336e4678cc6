import { expect, test } from 'vitest'
import type { Target } from '#contract/engines'
import { newMembership } from '../polling/membership'
import { sealSecrets, secretsOf, unsealSecrets, withoutSecrets, withSecrets } from './stored-record'

const NO_STORE = { seal: async () => null, unseal: async () => null }

async function afterRestart(auth: Target['auth'], store: Parameters<typeof sealSecrets>[0] = NO_STORE) {
  const target = { endpoints: ['a:1'], tls: null, auth }
  const record = {
    target: withoutSecrets(target),
    ...(await sealSecrets(store, secretsOf(target))),
    membership: newMembership(target.endpoints),
  }
  const secrets = await unsealSecrets(store, record)
  return secrets && withSecrets(record.target, secrets).auth
}

test('without a secret store a password is asked for again after a restart, unless the user has none', async () => {
  expect(await afterRestart({ user: 'root', password: 'word' })).toBeNull()
  expect(await afterRestart({ user: 'root', password: '' })).toEqual({ user: 'root', password: '' })
})

test('a second password is kept without a first', async () => {
  const auth = { user: 'default', password: '', secondPassword: 'word' }
  expect(await afterRestart(auth, { seal: async (clear) => clear, unseal: async (sealed) => sealed })).toEqual(auth)
})

test('a database password is sealed, and the cluster is read without it if it was not kept', async () => {
  const target = { endpoints: ['a:1'], tls: null, auth: null, dbAuth: { user: 'quorate', password: 'word' } }
  const reverse = async (text: string) => text.split('').reverse().join('')
  for (const [store, password] of [
    [{ seal: reverse, unseal: reverse }, 'word'],
    [NO_STORE, ''],
  ] as const) {
    const record = {
      target: withoutSecrets(target),
      ...(await sealSecrets(store, secretsOf(target))),
      membership: newMembership([]),
    }
    expect(JSON.stringify(record)).not.toContain('"word"')
    const secrets = await unsealSecrets(store, record)
    expect(secrets && withSecrets(record.target, secrets).dbAuth).toEqual({ user: 'quorate', password })
  }
})
