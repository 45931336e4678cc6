import { expect, test } from 'vitest'
import { parseTarget } from './target'

test('a database login and its TLS go with the address of an engine that manages databases', () => {
  expect(parseTarget('patroni://a?sslmode=require', { dbUser: 'quorate', dbPassword: 'word' })).toMatchObject({
    value: {
      target: { tls: null, auth: null, dbAuth: { user: 'quorate', password: 'word' }, options: { sslmode: 'require' } },
    },
  })
})

test.each([
  ['postgres://a', { dbUser: 'quorate' }, 'takes no database login'],
  ['patroni://a', { dbPassword: 'word' }, 'requires a user'],
  ['shop', { dbPassword: 'word' }, '--db-password-file requires an address'],
])('%s with %j is wrong usage', (text, options, message) => {
  expect(parseTarget(text, options)).toMatchObject({
    error: { code: 'usage', message: expect.stringContaining(message) as string },
  })
})
