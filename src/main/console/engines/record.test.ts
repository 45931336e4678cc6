import { expect, test } from 'vitest'
import type { Target } from '../../../contract/engines'
import { newMembership } from './membership'
import { sealSecrets, secretsOf, unsealSecrets, withoutSecrets, withSecrets } from './record'

const NO_STORE = { seal: async () => null, unseal: async () => null }

async function afterRestart(auth: Target['auth'], store: Parameters<typeof sealSecrets>[0] = NO_STORE) {
  const target = { endpoints: ['a:1'], tls: null, auth }
  const record = { target: withoutSecrets(target), ...(await sealSecrets(store, secretsOf(target))), membership: newMembership(target.endpoints) }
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
