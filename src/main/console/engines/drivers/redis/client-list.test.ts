import { expect, test } from 'vitest'
import { clientsIn } from './client-list'

const line = (name: string, cmd: string, { flags = 'N', idle = 0, user = 'app', library = '' } = {}): string =>
  `id=1 addr=10.0.0.1:5 laddr=10.0.0.2:6379 fd=8 name=${name} age=90 idle=${idle} flags=${flags} db=0 cmd=${cmd} user=${user} resp=2 lib-name=${library}\n`
const clientsOf = (lines: readonly string[], doScriptsWrite = true) =>
  clientsIn(lines.join(''), { ownUser: 'quorate', doScriptsWrite })

test('clients have their name or their library’s, and those of Quorate and of Redis are left out', () =>
  expect(
    clientsOf([
      line('', 'get', { library: 'redis-py' }),
      line('shop', 'set'),
      line('shop', 'set', { idle: 60 }),
      line('', 'client|list', { user: 'quorate' }),
      line('quorate-canary', 'set'),
      line('', 'replconf', { flags: 'S' }),
      line('sentinel-0123abcd-cmd', 'publish'),
    ]),
  ).toMatchObject([
    { application: 'shop', user: 'app', addresses: ['10.0.0.1'], connections: 2, writers: 1 },
    { application: 'redis-py', writers: 0 },
  ]))

test.each([
  ['wait', 0, { writers: 1, active: { standby: 1 }, writes: [] }],
  ['wait', 4, { writes: [{ ageMs: 3_500, wait: 'standby' }] }],
  ['blpop', 4, { writers: 0, writes: [] }],
])('blocked in %s for %i s', (command, idle, client) =>
  expect(clientsOf([line('shop', command, { flags: 'b', idle })])).toMatchObject([client]),
)

test('a script on a replica that rejects nothing is a read', () =>
  expect(clientsOf([line('shop', 'evalsha')], false)).toMatchObject([{ writers: 0 }]))

test('many names leave a remainder', () =>
  expect(clientsOf(Array.from({ length: 500 }, (_, at) => line(`job${at}`, 'set'))).slice(20)).toEqual([
    { application: '', user: '', connections: 480, writers: 480 },
  ]))
