import { expect, test } from 'vitest'
import { targetOfDraft } from '#contract/attaching'
import { draftFromAddress, parseAddress } from '../attach/address'
import { ENGINES } from '../driver-table'
import { DriverError, tlsNotSupportedError } from './errors'
import { hasNoTlsMode, withRequiredTls } from './required-tls'

const REJECTED = new Error('no plaintext')
const NO_TLS = new DriverError(tlsNotSupportedError('db:1', { id: 'postgres', tls: { scheme: 's' } }))

/** Returns the ways that were tried, and how the login ended. */
async function logIn(endpoint: string, outcomes: { plain?: Error; tls?: Error }, options = {}): Promise<string> {
  const tried: string[] = []
  const end = await withRequiredTls(
    { endpoint, access: { tls: null, auth: null, options } },
    (error) => error === REJECTED,
    (isSecure) => {
      const way = isSecure ? 'tls' : 'plain'
      tried.push(way)
      return outcomes[way] ? Promise.reject(outcomes[way]) : Promise.resolve('in')
    },
  ).catch((error: unknown) => (error === REJECTED ? 'rejected' : 'failed'))
  return [...tried, end].join()
}

test('a login that needed TLS keeps it, also if the server stops offering it', async () => {
  expect(await logIn('a:1', { plain: REJECTED })).toBe('plain,tls,in')
  expect(await logIn('a:1', {})).toBe('tls,in')
  expect(await logIn('a:1', { tls: NO_TLS })).toBe('tls,failed')
  expect(await logIn('a:1', {}, { sslmode: 'disable' })).toBe('plain,in')
})

test('TLS is tried only after a rejection that it may explain, and not against a stated mode', async () => {
  expect(await logIn('b:1', { plain: new Error('wrong password') })).toBe('plain,failed')
  expect(await logIn('b:1', { plain: REJECTED }, { sslmode: 'disable' })).toBe('plain,rejected')
  expect(await logIn('b:1', { plain: REJECTED, tls: NO_TLS })).toBe('plain,tls,rejected')
  expect(await logIn('b:1', {})).toBe('plain,in')
})

test.each([
  ['postgres://db', true],
  ['postgres://db?sslmode=allow', true],
  ['postgres://db?sslmode=disable', false],
  ['postgres://db?sslmode=disable&sslmode=allow', true],
  ['postgres://db?sslmode=require', false],
  ['patroni://db?sslmode=disable', false],
  ['mysql://db?ssl-mode=DISABLED', false],
  ['mongodb://db', true],
  ['mongodb://db?ssl=false', false],
])('whether %s leaves TLS open: %s', (text, expected) => {
  const address = parseAddress(text, ENGINES)
  const draft = address?.engine && draftFromAddress(address.engine, address)
  expect(draft?.ok && hasNoTlsMode(targetOfDraft(draft.value))).toBe(expected)
})
