import * as v from 'valibot'
import { expect, test } from 'vitest'
import { parseExactJson } from '#core/base'
import { GroupCache } from '../../polling/group-cache'
import { deriveBrokerState } from '../../polling/broker-metrics.fixture'
import { NOT_REPORTED } from '../../polling/observation-builders'
import { jszSchema } from './responses'
import { NATS } from './description'
import { jetStreamStateOf } from './raft-groups'
import { limited, replica } from './recorded.fixture'

const NAMES = ['n1', 'n2', 'n3'] as const
const known = NAMES.map((name) => ({ id: name, name, addresses: [`${name}:4222`], voter: true }))
const FULL = { storage: 4_500_342 }
type Changes = Parameters<typeof limited>[1]

function read(self: (typeof NAMES)[number], changes: Changes) {
  const jsz = v.parse(jszSchema, parseExactJson(limited(self, changes)))
  const storage = { usedBytes: jsz.storage, inUseBytes: NOT_REPORTED, quotaBytes: jsz.config.max_storage }
  return { ...jetStreamStateOf(jsz, { self, known, isLameDuck: false }, new GroupCache()), storage }
}

const seen = (all: Changes, ofOne: Readonly<Record<string, Changes>> = {}) =>
  deriveBrokerState(NATS, Object.fromEntries(NAMES.map((name) => [name, read(name, { ...all, ...ofOne[name] })])))

test.each<[string, Changes, string, readonly string[]]>([
  ['no limit', {}, 'accepted', []],
  ['max_msgs with discard old', { config: { max_msgs: 3 } }, 'accepted', []],
  [
    'room for one message',
    { config: { max_msgs: 4, max_bytes: 80_152, discard: 'new' }, account: { reserved_storage: 240_456 } },
    'accepted',
    [],
  ],
  ['max_msgs with discard new', { config: { max_msgs: 3, discard: 'new' } }, 'refused', ['nats.stream-full']],
  ['max_bytes with discard new', { config: { max_bytes: 70_000, discard: 'new' } }, 'refused', ['nats.stream-full']],
  [
    'a full bucket, whose keys can be replaced',
    { config: { max_bytes: 70_000, max_msgs_per_subject: 1, discard: 'new' } },
    'unknown',
    ['nats.stream-full'],
  ],
  [
    'no room in the account for three replicas',
    { account: { reserved_storage: 230_000 } },
    'refused',
    ['nats.account-full'],
  ],
  ['full file stores', { server: FULL }, 'refused', ['nats.file-store-full']],
  [
    'full file stores, and no leader for that reason',
    { server: FULL, cluster: { replicas: NAMES.map((name) => replica(name)) } },
    'refused',
    ['nats.file-store-full'],
  ],
  [
    'full memory stores',
    { server: { memory: 2_500_000 }, config: { storage: 'memory' } },
    'refused',
    ['nats.memory-store-full'],
  ],
  [
    'full memory stores beside a stream on disk',
    { server: { memory: 2_500_000 } },
    'accepted',
    ['nats.memory-store-full'],
  ],
  ['file stores that are nearly full', { server: { storage: 4_000_000 } }, 'accepted', ['nats.file-store']],
])('%s', (_what, changes, writes, issues) => {
  expect(seen(changes)).toMatchObject({ writes, issues })
})

test.each([{ sealed: true, discard: 'new', max_msgs: 3 }, { mirror: { name: 'ORIGIN' } }])(
  'a stream with %j is healthy, and named',
  (config) => {
    expect(seen({ config })).toMatchObject({
      writes: 'accepted',
      need: 'well',
      issues: [],
      sentence: expect.stringContaining('such as APP/ORDERS, reject publishes by design') as unknown,
    })
  },
)

test.each<[string, Readonly<Record<string, Changes>>, number]>([
  [
    'is a moment behind',
    { n2: { cluster: { leader: 'n2', replicas: [replica('n1'), replica('n3', { current: false, lag: 4 })] } } },
    1,
  ],
  [
    'catches up',
    { n2: { cluster: { leader: 'n2', replicas: [replica('n1'), replica('n3', { current: false, lag: 5_000 })] } } },
    0,
  ],
  [
    'is not responding',
    { n2: { cluster: { leader: 'n2', replicas: [replica('n1'), replica('n3', { active: 7_000_000_000 })] } } },
    0,
  ],
  ['has a full store', { n3: { server: FULL } }, 0],
])('the margin with a replica that %s', (_what, ofOne, canLose) => {
  expect(seen({}, ofOne)).toMatchObject({ writes: 'accepted', canLose })
})

test('a follower has signs of life only from its leader, and knows who is offline', () => {
  expect(read('n1', {}).peerStatus).toEqual({ n2: 'up' })
  expect(read('n1', { cluster: { replicas: [replica('n2', { offline: true }), replica('n3')] } }).peerStatus).toEqual({
    n2: 'down',
  })
})
