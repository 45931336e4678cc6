import { expect, it } from 'vitest'
import { describeAlgorithms, findWeakAlgorithms, type NegotiatedAlgorithms } from './algorithms'

const GOOD: NegotiatedAlgorithms = {
  kex: 'curve25519-sha256',
  hostKey: 'ssh-ed25519',
  cipher: 'aes256-gcm@openssh.com',
  mac: '<implicit>',
}

it('what was agreed on is told whole', () => {
  expect(describeAlgorithms(GOOD).en).toBe(
    'curve25519-sha256 (not post-quantum), cipher aes256-gcm@openssh.com, host key ssh-ed25519',
  )
  expect(
    describeAlgorithms({ ...GOOD, kex: 'mlkem768x25519-sha256', cipher: 'aes128-ctr', mac: 'hmac-sha2-256' }).en,
  ).toBe('mlkem768x25519-sha256 (post-quantum), cipher aes128-ctr with hmac-sha2-256, host key ssh-ed25519')
})

it.each([
  ['kex', 'diffie-hellman-group1-sha1'],
  ['kex', 'diffie-hellman-group-exchange-sha1'],
  ['hostKey', 'ssh-rsa'],
  ['hostKey', 'ssh-rsa-cert-v01@openssh.com'],
  ['hostKey', 'ssh-dss'],
  ['cipher', 'aes256-cbc'],
  ['cipher', '3des-cbc'],
  ['mac', 'hmac-sha1'],
  ['mac', 'hmac-sha1-etm@openssh.com'],
  ['mac', 'hmac-md5-96'],
] as const)('as %s, %s is weak', (part, name) =>
  expect(findWeakAlgorithms({ ...GOOD, [part]: name }, true)).toEqual([name]),
)

it.each([
  ['kex', 'diffie-hellman-group14-sha256'],
  ['kex', 'sntrup761x25519-sha512@openssh.com'],
  ['hostKey', 'rsa-sha2-512'],
  ['cipher', 'chacha20-poly1305@openssh.com'],
  ['mac', 'umac-128-etm@openssh.com'],
] as const)('as %s, %s is not', (part, name) => expect(findWeakAlgorithms({ ...GOOD, [part]: name }, true)).toEqual([]))
