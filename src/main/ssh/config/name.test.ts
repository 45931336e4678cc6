import { expect, test } from 'vitest'
import { parseName } from './name'

test.each([
  ['db1', 'db1', null, null],
  ['admin@db1:2222', 'db1', 'admin', 2222],
  ['me@corp.example@db1', 'db1', 'me@corp.example', null],
  ['büro-1', 'büro-1', null, null],
  ['::1', '::1', null, null],
  ['fe80::1%eth0', 'fe80::1%eth0', null, null],
  ['admin@[::1]:22', '::1', 'admin', 22],
  ['[10.0.0.1]', '10.0.0.1', null, null],
  ['ssh://admin@db1:22/', 'db1', 'admin', 22],
])('%s is a host', (text, host, user, port) => {
  expect(parseName(text)).toEqual({ ok: true, value: { host, user, port } })
})

test.each([
  ...['', '@db1', 'admin@', 'db1:', 'db1:0', 'db1:65536', 'db1:ssh', '[::1', '[]', 'a'.repeat(2000)],
  ...[
    '-oProxyCommand=id',
    'me@-x',
    '-x@db1',
    'db1;id',
    'db1 id',
    'db1\nid',
    'db1\0',
    '$(id)',
    '`id`',
    'a|b',
    'a&b',
    'a<b',
    'a>b',
    'a\\b',
    "a'b",
    'a"b',
    'a,b',
    '{a}',
    '*',
    '~',
    '#a',
    '!a',
  ],
  ...['$USER@db1', 'a;b@db1', 'db1\u2028', 'db1\u202e', '[-x]:22', 'ssh://-x'],
])('%j is refused', (text) => {
  expect(parseName(text)).toMatchObject({ ok: false, error: { code: 'bad-name' } })
})
