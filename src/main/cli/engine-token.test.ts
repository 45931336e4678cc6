import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterAll, afterEach, expect, test } from 'vitest'
import { useServer } from './running-console'
import { readTarget, type TargetFlags } from './target'

const directory = mkdtempSync(path.join(tmpdir(), 'quorate-token-'))
const tokenFile = path.join(directory, 'token')
writeFileSync(tokenFile, 'in-file\n')
afterAll(() => rmSync(directory, { recursive: true }))
afterEach(() => useServer(null))

const ENVIRONMENT = { QUORATE_TOKEN: 'of-server', QUORATE_PASSWORD: 'password', VAULT_TOKEN: 'of-vault' }

async function secretsOf(address: string, flags: TargetFlags = {}): Promise<unknown> {
  const read = await readTarget(address, flags, ENVIRONMENT)
  if (!read.ok) return read.error.message
  return read.value.kind === 'address' && [read.value.target.auth?.password, read.value.ifAsked?.password]
}

test('a token comes from its file, or from the variable of its own engine', async () => {
  expect(await secretsOf('vault://a', { tokenFile })).toEqual(['in-file', undefined])
  expect(await secretsOf('vault://a')).toEqual([undefined, 'of-vault'])
  expect(await secretsOf('consul://a')).toEqual([undefined, undefined])
})

test("a server's token never goes to an engine", async () => {
  useServer({ url: 'https://a/', token: undefined, tokenFile, caFile: undefined, version: '0' })
  expect(await secretsOf('nomad://a', { tokenFile })).toEqual([undefined, undefined])
})

test.each<[string, TargetFlags, RegExp]>([
  ['etcd://a', { tokenFile }, /does not accept a token/],
  ['vault://a', { user: 'me' }, /authenticates with a token, not a user/],
  ['vault://a', { tokenFile, passwordFile: tokenFile }, /both specify the token/],
  ['vault://secret@a', {}, /do not belong in the target/],
  ['orders', { tokenFile }, /needs a server/],
])('%s with %o is refused', async (address, flags, message) => {
  expect(await secretsOf(address, flags)).toMatch(message)
})
