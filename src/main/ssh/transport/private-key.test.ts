/** Keys in other formats than OpenSSH's own, and keys that cannot sign. The server is ssh2's, in this process. */
import { generateKeyPairSync, type KeyObject } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import ssh2, { type AuthContext, type ParsedKey } from 'ssh2'
import { expect, it, vi } from 'vitest'
import { makeKey, openTestNetwork, startTestServer } from '#test/integration/support/ssh-server'
import { NON_INTERACTIVE } from '../open'
import { offeredKeys } from './keys'

const KEYS = {
  rsa: generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey,
  ec: generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey,
}
const pkcs8 = (key: KeyObject, passphrase?: string) =>
  key.export({ type: 'pkcs8', format: 'pem', ...(passphrase && { cipher: 'aes-128-cbc', passphrase }) })

/** Lets in whoever signs with the key that they show. */
function login(context: AuthContext): void {
  if (context.method !== 'publickey') return context.reject(['publickey'])
  const { key, blob, signature, hashAlgo } = context
  const isRight =
    signature === undefined ||
    (ssh2.utils.parseKey(key.data) as ParsedKey).verify(blob ?? '', signature, hashAlgo) === true
  return isRight ? context.accept() : context.reject(['publickey'])
}

async function withKey(content: string | Buffer) {
  const { settings } = await startTestServer({ login })
  const [file = ''] = settings.identityFiles
  writeFileSync(file, content)
  return { settings, file }
}

it.each([
  ['rsa', undefined],
  ['ec', undefined],
  ['rsa', 'open sesame'],
] as const)('a PKCS#8 key of type %s logs in (passphrase: %s)', async (type, passphrase) => {
  const { settings } = await withKey(pkcs8(KEYS[type], passphrase))
  const secret = vi.fn(async ({ isRepeated }: { readonly isRepeated: boolean }) =>
    isRepeated ? 'open sesame' : 'wrong',
  )
  expect(await openTestNetwork(settings, { secret }).network.connect('db1')).toMatchObject({
    ok: true,
    value: { transport: 'ssh2' },
  })
  expect(secret).toHaveBeenCalledTimes(passphrase === undefined ? 0 : 2)
})

it.each([
  ['a key that ssh2 cannot read goes to the system ssh', pkcs8(generateKeyPairSync('ed25519').privateKey), true],
  ['a file without a key is skipped', 'rubbish', false],
])('%s, and no passphrase is asked for', async (_what, content, isForeign) => {
  const { settings, file } = await withKey(content)
  const secret = vi.fn(async () => null)
  expect(await offeredKeys(settings, { ...NON_INTERACTIVE, secret }, () => undefined)).toEqual({
    keys: [],
    onlySsh: isForeign ? expect.objectContaining({ en: `the format of the key ${file}` }) : null,
  })
  expect(secret).not.toHaveBeenCalled()
})

it('a key that could not sign is not blamed on the server', async () => {
  const key = makeKey('open sesame')
  const { settings, file } = await withKey(key.private)
  writeFileSync(`${file}.pub`, key.public)
  const { network, steps } = openTestNetwork(settings)
  const reached = await network.connect('db1')
  expect(reached).toMatchObject({
    error: {
      message: `No key could be used to log in to db1 as ops. The key ${file} could not sign: its passphrase was not given.`,
    },
  })
  expect(JSON.stringify([reached, steps])).not.toMatch(/did not accept|authorized_keys/)
})
