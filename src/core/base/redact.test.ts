import { expect, test } from 'vitest'
import { redactDocument, redactMessage, redactSetting, redactStatement } from './redact'

test.each([
  [
    `select "a1", t2.b from t where c = 'it''s' and d = $1 and e > 1.5e-3`,
    `select "a1", t2.b from t where c = ? and d = $1 and e > ?`,
  ],
  [String.raw`select 'a\', E'b\'c', $x$d$$e$x$, $$f$$ -- it's`, 'select ?, ?, ?, ? /* ? */'],
  [`insert into t values ('cut of`, 'insert into t values (?'],
])('a statement loses its literals: %s', (given, redacted) => expect(redactStatement(given)).toBe(redacted))

test('double quotes and backslashes depend on the dialect', () =>
  expect(redactStatement("select `a 1`, \"b\", 'c\\'d', 0x4f", 'backslash')).toBe('select `a 1`, ?, ?, ?'))

test.each([
  'host=a password=sesame user=b',
  `conninfo 'password=''open sesame'' user=b'`,
  'postgres://app:open@sesame@db/shop',
  '{"password": "open sesame"}',
  'AWS_SECRET_ACCESS_KEY=sesame wal-g',
  'backup --password sesame',
  'Authorization: Basic sesame==',
  `>>> 'requirepass open sesame'`,
  `>>> 'user app on >sesame ~*'`,
  `CREATE USER a IDENTIFIED BY 'sesame'`,
  'Key (lower(email))=(a) sesame) already exists.',
  'Failing row contains (1, delete from sesame).',
  `Duplicate entry 'o'sesame' for key 'PRIMARY'`,
  `Query: 'INSERT INTO t VALUES ('sesame')'`,
  `Anweisung: select 'sesame'`,
  `parameters: $1 = 'sesame'`,
  'E11000 duplicate key error dup key: { email: "sesame" }',
  String.raw`request "put:<key:\"sesame\" >" took too long`,
  'parameter "app.password" changed to "sesame"',
])('a message loses its data: %s', (text) => expect(redactMessage(text)).not.toContain('sesame'))

test.each([
  'could not write to file "pg_wal/xlogtemp.12": No space left on device',
  'password authentication failed for user "app"',
  `Access denied for user 'app'@'10.0.0.1' (using password: YES)`,
  `unknown variable 'max_conections=10'`,
  'failed to bind 10.0.0.1:2379: errno 98',
  'Add to sudoers: ops ALL=(root) NOPASSWD: /usr/bin/dmesg',
  'could not select a sync source after 3 attempts',
])('a message keeps its names: %s', (text) => expect(redactMessage(text)).toBe(text))

test('settings and documents', () => {
  expect([redactSetting('masterauth', 'a'), redactSetting('password_encryption', 'md5')]).toEqual(['?', 'md5'])
  expect(redactDocument({ a: [1, { b: 'c' }], d: new Uint8Array(2) })).toEqual({ a: ['?', { b: '?' }], d: '?' })
})
