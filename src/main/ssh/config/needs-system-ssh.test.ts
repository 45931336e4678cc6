import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { localContext, resolveHost, type LocalContext } from '.'
import { ALGORITHMS } from './needs-system-ssh'

let home = ''
beforeEach(() => {
  home = mkdtempSync(path.join(tmpdir(), 'quorate-ssh-needs-'))
  mkdirSync(path.join(home, '.ssh'))
})
afterEach(() => rmSync(home, { recursive: true, force: true }))

async function needs(config: string, environment: LocalContext['environment'] = {}): Promise<string | null> {
  const configFile = path.join(home, 'config')
  writeFileSync(configFile, config)
  const settings = await resolveHost('db1', {
    configFile,
    program: null,
    here: { ...localContext(), home, uid: -2, environment },
    mayRun: async () => false,
  })
  return settings.ok ? settings.value.needsSystemSsh : settings.error.message
}

test.each([
  ['', null],
  ['PKCS11Provider none', null],
  ['PKCS11Provider /lib/opensc.so', 'PKCS11Provider'],
  ['RevokedHostKeys /etc/ssh/revoked', 'RevokedHostKeys'],
  ['HostbasedAuthentication yes', 'HostbasedAuthentication'],
  ['KexAlgorithms diffie-hellman-group14-sha256', 'KexAlgorithms'],
  ['KexAlgorithms mlkem768x25519-sha256,curve25519-sha256', null],
  ['KexAlgorithms -diffie-hellman-*', null],
  ['KexAlgorithms -curve25519*,ecdh*', 'KexAlgorithms'],
  ['HostKeyAlgorithms ssh-ed25519-cert-v01@openssh.com', 'HostKeyAlgorithms'],
])('%s: %s', async (config, option) => expect(await needs(config)).toBe(option))

test('GSSAPIAuthentication, which Debian turns on for everybody, counts only with a ticket', async () => {
  const ticket = path.join(home, 'ticket')
  expect(await needs('GSSAPIAuthentication yes', { KRB5CCNAME: `FILE:${ticket}` })).toBeNull()
  writeFileSync(ticket, '')
  expect(await needs('GSSAPIAuthentication yes', { KRB5CCNAME: `FILE:${ticket}` })).toBe('GSSAPIAuthentication')
  expect(await needs('GSSAPIAuthentication no', { KRB5CCNAME: `FILE:${ticket}` })).toBeNull()
  expect(await needs('GSSAPIAuthentication yes', { KRB5CCNAME: 'KCM:' })).toBe('GSSAPIAuthentication')
})

test('a certificate counts once its file exists, also beside a key', async () => {
  expect(await needs('CertificateFile ~/.ssh/work-cert.pub')).toBeNull()
  writeFileSync(path.join(home, '.ssh', 'work-cert.pub'), '')
  expect(await needs('CertificateFile ~/.ssh/work-cert.pub')).toBe('CertificateFile')
  expect(await needs('IdentityFile ~/.ssh/work')).toBe('CertificateFile')
  expect(await needs('IdentityFile ~/.ssh/other')).toBeNull()
})

test('a key on a security key is known by its type, whatever its name', async () => {
  const write = (type: string): void => {
    const lines = Buffer.from(`openssh-key-v1\0\0\0\0\x04none${'\0'.repeat(20)}${type}`)
      .toString('base64')
      .replace(/.{70}/g, '$&\n')
    writeFileSync(
      path.join(home, '.ssh', 'id_rsa'),
      `-----BEGIN OPENSSH PRIVATE KEY-----\n${lines}\n-----END OPENSSH PRIVATE KEY-----\n`,
    )
  }
  write('ssh-ed25519')
  expect(await needs('')).toBeNull()
  write('sk-ssh-ed25519@openssh.com')
  expect(await needs('')).toBe('SecurityKeyProvider')
})

test('ssh2 has the algorithms that we say it has', () => {
  const own = createRequire(import.meta.url)('ssh2/lib/protocol/constants.js') as Record<string, readonly string[]>
  expect(own['DEFAULT_KEX']).toEqual(expect.arrayContaining([...ALGORITHMS.KexAlgorithms]))
  expect(own['DEFAULT_CIPHER']).toEqual(expect.arrayContaining([...ALGORITHMS.Ciphers]))
  expect(own['DEFAULT_SERVER_HOST_KEY']).toEqual(expect.arrayContaining([...ALGORITHMS.HostKeyAlgorithms]))
})
