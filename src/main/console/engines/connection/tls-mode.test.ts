import { expect, test } from 'vitest'
import { targetOfDraft } from '#contract/attaching'
import { draftFromAddress, parseAddress } from '../attach/address'
import { ENGINES } from '../driver-table'
import { hasNoTlsMode } from './tls-mode'

test.each([
  ['postgres://db', true],
  ['postgres://db?sslmode=allow', true],
  ['postgres://db?sslmode=disable', false],
  ['postgres://db?sslmode=disable&sslmode=allow', true],
  ['postgres://db?sslmode=require', false],
  ['patroni://db?sslmode=disable', false],
  ['mysql://db?ssl-mode=DISABLED', false],
  ['mongodb://db', true],
  ['nats://db', true],
  ['nats://db?tls=false', false],
  ['mongodb://db?ssl=false', false],
])('whether %s leaves TLS open: %s', (text, expected) => {
  const address = parseAddress(text, ENGINES)
  const draft = address?.engine && draftFromAddress(address.engine, address)
  expect(draft?.ok && hasNoTlsMode(targetOfDraft(draft.value))).toBe(expected)
})
