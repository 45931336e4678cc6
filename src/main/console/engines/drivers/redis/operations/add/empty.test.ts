import { expect, test } from 'vitest'
import { parseFields } from '../../fields'
import { holdsNothing, whyNotEmpty } from './empty'

const HEADER = 'REDIS0010\xfa\x09redis-ver\x067.0.15\xfa\x0aredis-bits\xc0\x40\xfa\x05ctime\xc2\x01\x02\x03\x04'
const END = `\xff${'\0'.repeat(8)}`

test.each([
  ['an empty file', '', true],
  ['a snapshot without keys', HEADER + END, true],
  ['a snapshot with a key', `${HEADER}\xfe\x00\x00\x01k\x01v${END}`, false],
  ['a snapshot with a function', `${HEADER}\xf5\x01f${END}`, false],
  ['an empty snapshot with commands after it', `${HEADER}${END}*1\r\n`, false],
  ['a truncated snapshot', HEADER, false],
  ['commands', '*3\r\n$3\r\nSET\r\n', false],
])('whether %s holds nothing', (_, content, expected) => {
  expect(holdsNothing(Buffer.from(content, 'latin1'))).toBe(expected)
})

const infoWith = (change: object) =>
  parseFields(
    Object.entries({ redis_mode: 'standalone', role: 'master', connected_slaves: 0, ...change })
      .map((each) => each.join(':'))
      .join('\r\n'),
  )

test.each([
  { db9: 'keys=1,expires=0' },
  { number_of_libraries: 1 },
  { connected_slaves: 1 },
  { role: 'slave' },
  { redis_mode: 'cluster' },
  { loading: 1 },
  { pubsub_channels: 1 },
])('a server with %j is not empty', (change) => {
  expect(whyNotEmpty('new', infoWith({}))).toBeNull()
  expect(whyNotEmpty('new', infoWith(change))).not.toBeNull()
})
