import { expect, it } from 'vitest'
import { compareFingerprint, fingerprintGroups, hostKeyFileOf } from './fingerprint'

const SHOWN = 'SHA256:u7Kc2NwQe9ZrXh4VbT1mYdL8oJs6GfPa0RiUx3CnEvk'
const OTHER = SHOWN.replace('Evk', 'Evj')

it.each([
  ['', 'none'],
  [SHOWN, 'same'],
  ['u7Kc 2NwQ e9Zr Xh4V bT1m YdL8 oJs6 GfPa 0RiU x3Cn Evk', 'same'],
  [`256 ${SHOWN} root@db8 (ED25519)`, 'same'],
  [`256 ${OTHER} root@db8 (ED25519)`, 'different'],
  [OTHER, 'different'],
  [SHOWN.toLowerCase().replace('sha', 'SHA'), 'different'],
  ['SHA256:u7Kc', 'part'],
  ['u7Kd', 'different'],
  ['MD5:16:27:ac:a5:76:28:2d:36:63:1b:56:4d:eb:df:a6:48', 'other'],
])('%s is compared: %s', (pasted, expected) => expect(compareFingerprint(pasted, SHOWN)).toBe(expected))

it('shows all 43 characters in groups', () =>
  expect(fingerprintGroups(SHOWN).join('')).toBe(SHOWN.slice('SHA256:'.length)))
it.each([
  ['ssh-ed25519', 'ed25519'],
  ['ecdsa-sha2-nistp256', 'ecdsa'],
  ['ssh-rsa', 'rsa'],
])('%s lies in the file of %s', (type, name) => expect(hostKeyFileOf(type)).toBe(`/etc/ssh/ssh_host_${name}_key.pub`))
