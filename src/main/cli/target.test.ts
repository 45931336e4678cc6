import { expect, test } from 'vitest'
import { parseTarget, readTarget } from './target'

test('a database login and its TLS go with the address of an engine that manages databases', () => {
  expect(parseTarget('patroni://a?sslmode=require', { dbUser: 'quorate', dbPassword: 'word' })).toMatchObject({
    value: {
      target: { tls: null, auth: null, dbAuth: { user: 'quorate', password: 'word' }, options: { sslmode: 'require' } },
    },
  })
})

test.each([
  ['postgres://a', { dbUser: 'quorate' }, 'does not use a database login'],
  ['patroni://a', { dbPassword: 'word' }, 'requires a user'],
  ['shop', { dbPassword: 'word' }, '--db-password-file requires an address'],
])('%s with %j is wrong usage', (text, options, message) => {
  expect(parseTarget(text, options)).toMatchObject({
    error: { code: 'usage', message: expect.stringContaining(message) as string },
  })
})

test.each([
  'etcd://a:2379/,b:2379/',
  'etcd://a/, b/,',
  'etcd://a b',
  'etcd://a:2379\r\nb:2379\n',
  'etcd://a;b',
  'etcd://a/,etcd://b/',
  'etcd://a ETCD://b',
])('%j names both members', (text) => {
  expect(parseTarget(text, {})).toMatchObject({ value: { target: { endpoints: ['a:2379', 'b:2379'] } } })
})

test.each([
  ['etcd://[::1]:1/,[::2],::3', { target: { endpoints: ['[::1]:1', '[::2]:2379', '[::3]:2379'] } }],
  ['postgresql://a/x,y', { target: { endpoints: ['a:5432'], options: { database: 'x,y' } } }],
  ['postgresql://a/x,b:1/x', { target: { endpoints: ['a:5432', 'b:1'], options: { database: 'x' } } }],
  ['postgresql://ann@a/x,postgresql://ann@b/x', { target: { endpoints: ['a:5432', 'b:5432'], auth: { user: 'ann' } } }],
  ['postgresql://ann@a/x?connect_timeout=5', { target: { auth: { user: 'ann' } }, ignored: ['connect_timeout'] }],
])('%s is taken', (text, value) => expect(parseTarget(text, {})).toMatchObject({ value }))

test.each([
  ['etcd://a,etcds://b', 'differ in their scheme'],
  ['postgresql://a/x,postgresql://b/y', 'differ in their path'],
  ['postgresql://ann@a,postgresql://ann:secret@b', 'differ in their credentials'],
  ['postgresql://ann:se,cret@a', 'do not belong in the target'],
  ['postgresql://a?connect_timeout=5,b:5432', 'lists a host after its parameters'],
  ['redis://secret@a', 'do not belong in the target'],
  ['nats://secret@a', 'do not belong in the target'],
])('%s is refused', async (text, words) => {
  const target = await readTarget(text, {}, {})
  expect(target).toMatchObject({ error: { message: expect.stringContaining(words) as string } })
  expect(JSON.stringify(target)).not.toContain('cret')
})

test('a JDBC address is read, and no text with a password is taken for a name', () => {
  expect(parseTarget('jdbc:mysql://a:3306/shop?user=quorate', {})).toMatchObject({
    value: { target: { engine: 'mysql' } },
  })
  for (const text of [
    'jdbc:mysql://a?password=sesame',
    'jdbc:mysql:replication://u:sesame@a',
    'host=a password=sesame',
  ])
    expect(JSON.stringify(parseTarget(text, {}))).not.toContain('sesame')
})
