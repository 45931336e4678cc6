import { describe, expect, test } from 'vitest'
import { utf8Encode } from '#core/base'
import { Group, IDS } from './group.fixture'
import { encodeMessage, type Message } from './messages'

const ALONE = { read: 1, write: 1 }
const retainedAt = (group: Group, id: string) => group.at(id).describe().store?.kept

describe('requests', () => {
  test('a write that misses its quorum is unknown; once a strong read returns it, every later one does', () => {
    const group = new Group()
    group.isolate('n1')
    expect(group.put('n1', 'k', 'never', 'strong')).toBe('not-yet')
    expect(group.put('n1', 'k', 'new')).toBe('unknown')
    group.isolate('n3')
    expect(group.get('n1', 'k', 'strong')).toBe('new')
    group.isolate('n1')
    expect(group.get('n3', 'k', 'strong')).toBe('new')
  })

  test('a weak read repairs a stale responder', () => {
    const group = new Group()
    group.isolate('n3')
    group.put('n1', 'k', 'v')
    group.isolate('n2')
    group.get('n1', 'k')
    expect(group.isConverged).toBe(true)
  })

  test('where R + W <= N the strong levels are refused, and a session waits for its own write', () => {
    const group = new Group({ read: 1, write: 2 })
    expect([group.get('n1', 'k', 'strong'), group.put('n1', 'k', 'v', 'causal')]).toEqual([
      'level-refused',
      'level-refused',
    ])
    group.isolate('n3')
    group.put('n1', 'k', 'mine')
    const session = new Map([['n1', 1]])
    expect([group.get('n3', 'k'), group.get('n3', 'k', 'read-your-writes', session)]).toEqual(['not-found', 'not-yet'])
    group.isolate('n1')
    expect(group.get('n3', 'k', 'read-your-writes', session)).toBe('mine')
    expect(group.get('n3', 'k', 'read-your-writes', new Map([['n9', 1]]))).toBe('other-lineage')
  })

  test('a partition heals with a conflict, and a context replaces exactly what was shown', () => {
    const group = new Group({ ...ALONE, conflicts: 'siblings' })
    group.isolate('n3')
    group.put('n1', 'k', 'left')
    group.put('n3', 'k', 'right')
    group.wait(10)
    expect(group.at('n3').describe()).toMatchObject({ store: { onlyHere: { updates: 1, oldestForMs: 1000 } } })
    expect(group.at('n1').describe()).toMatchObject({
      store: { onlyHere: { updates: 0 } },
      peers: [{ lag: { entries: 0n } }, { lag: { entries: 1n, seconds: 1 } }],
    })
    group.heal()
    expect(group.at('n2').describe().store?.conflicts).toMatchObject({ open: 1, keys: [{ key: 'k', versions: 2 }] })
    const { context } = group.query('n2', { kind: 'get', key: 'k' }) as { context: string }
    group.put('n1', 'k', 'unseen')
    const merge = { kind: 'replace', key: 'k', value: utf8Encode('both'), context } as const
    expect([
      group.operate('n2', { ...merge, key: 'other' }),
      group.operate('n2', { ...merge, context: `${context}0` }),
    ]).toEqual(['bad-context', 'bad-context'])
    group.operate('n2', merge)
    expect(group.get('n3', 'k')).toBe('unseen | both')
    expect(group.operate('n2', { kind: 'dequeue', key: 'q' })).toBe('needs-agreement')
    expect(group.operate('n2', { kind: 'transact', transaction: { expect: [], read: ['k'], write: [] } })).toBe(
      'needs-agreement',
    )
  })

  test('a scan at a member that missed everything pages past deleted keys and skips none', () => {
    const group = new Group()
    const keys = Array.from({ length: 60 }, (_, i) => `k${10 + i}`)
    group.isolate('n3')
    for (const key of keys) group.put('n1', key, 'v')
    for (const key of keys.slice(0, 30)) group.operate('n1', { kind: 'delete', key })
    group.isolate('n1')
    const found: string[] = []
    for (let more = true; more;) {
      const page = group.query('n3', { kind: 'list', from: `${found.at(-1) ?? ''}\0`, limit: 100 }, 'strong')
      more = page.kind === 'pairs' && page.more
      if (page.kind === 'pairs') found.push(...page.pairs.map(({ key }) => key))
    }
    expect(found).toEqual(keys.slice(30))
  })
})

describe('a member that was offline', () => {
  test.each([
    ['hints', 'digest'],
    ['anti-entropy', 'hint'],
  ])('catches up by %s alone', (_, lost) => {
    const group = new Group()
    group.isolate('n3')
    for (let i = 0; i < 600; i++) group.put('n1', `k${i}`, 'v'.repeat(1_000))
    group.passes = ({ kind }) => kind !== lost
    group.wait(700)
    expect(group.isConverged).toBe(true)
    expect(
      group
        .at('n1')
        .describe()
        .peers.map(({ lag }) => lag.entries),
    ).toEqual([0n, 0n])
  })

  test('delays the purge of a tombstone; afterwards no late frame resurrects the value, even after a snapshot', () => {
    const group = new Group()
    group.isolate('n3')
    group.put('n1', 'k', 'old')
    const late = [...group.held]
    group.operate('n1', { kind: 'delete', key: 'k' })
    group.wait()
    expect(retainedAt(group, 'n1')).toEqual({ updates: 1, waitsFor: ['n3'] })
    group.heal()
    expect(IDS.map((id) => retainedAt(group, id)?.updates)).toEqual([0, 0, 0])
    group.start('n3', [], group.at('n3').snapshot())
    group.deliver(late)
    expect(group.get('n3', 'k')).toBe('not-found')
  })

  test('delays the purge of a tombstone until its own earlier write is merged with it', () => {
    const group = new Group(ALONE)
    group.passes = ({ from, kind }) => from !== 'n3' || kind === 'have'
    group.put('n3', 'k', 'earlier')
    const late = [...group.held]
    group.wait(1)
    group.operate('n1', { kind: 'delete', key: 'k' })
    group.wait()
    group.passes = () => true
    group.deliver(late)
    expect(group.get('n1', 'k')).toBe('not-found')
  })
})

describe('a member that lost its disk', () => {
  test('detects the loss, joins no quorum until it has pulled from all peers, and resumes after its last sequence number', () => {
    const group = new Group()
    group.isolate('n3')
    group.put('n1', 'k', 'acknowledged')
    group.isolate('n2')
    group.start('n1', [])
    group.wait()
    expect(group.at('n1').describe().refill).toBe('others')
    expect([group.get('n1', 'k'), group.get('n3', 'k', 'strong')]).toEqual(['not-yet', 'not-yet'])
    group.heal()
    group.put('n1', 'next', 'v')
    expect([group.get('n1', 'k'), group.at('n1').member.number]).toEqual(['acknowledged', 2])
  })

  test('waits for the only intact replica, although another rebuilding member has responded', () => {
    const group = new Group({ read: 1, write: 3 })
    group.put('n1', 'k', 'acknowledged')
    group.isolate('n3')
    for (const id of ['n1', 'n2']) group.start(id, [])
    group.wait()
    group.passes = ({ from, kind }) => from !== 'n3' || kind === 'have'
    group.wait()
    expect(['n1', 'n2'].map((id) => group.at(id).describe().refill)).toEqual(['others', 'others'])
    group.heal()
    expect([group.get('n1', 'k'), group.get('n2', 'k')]).toEqual(['acknowledged', 'acknowledged'])
  })

  test('and runs on an old copy may use a number twice: all keep the later write and raise an alarm', () => {
    const group = new Group()
    const copy = group.at('n1').snapshot()
    group.isolate('n3')
    group.put('n1', 'k', 'first')
    group.isolate('n2')
    group.start('n1', [], copy)
    group.wait(1)
    group.put('n1', 'k', 'second')
    group.heal()
    expect([group.isConverged, group.get('n2', 'k'), group.alarms.has('number-reused')]).toEqual([true, 'second', true])
  })

  test('has late frames of its old incarnation ignored', () => {
    const group = new Group()
    group.isolate('n1')
    group.put('n1', 'k', 'ghost')
    group.start('n1', [])
    group.heal()
    group.deliver([...group.held])
    expect(group.get('n2', 'k')).toBe('not-found')
  })

  test('adopts the floor and the clock of purged tombstones', () => {
    const group = new Group()
    group.aheadMs.set('n1', 3_600_000)
    group.isolate('n3')
    group.put('n1', 'k', 'old')
    const late = [...group.held]
    group.operate('n1', { kind: 'delete', key: 'k' })
    group.heal()
    group.start('n3', [])
    group.wait()
    group.deliver(late)
    expect(group.get('n3', 'k')).toBe('not-found')
    expect(group.at('n3').member.replica.clock.last).toBe(group.at('n1').member.replica.clock.last)
    expect([...group.alarms]).toEqual(['clock-ahead'])
  })
})

describe('an invalid frame', () => {
  const store = (writer: string, number: number, stamp = 1, bytes = 1): Message => ({
    kind: 'store',
    request: 0,
    after: 0,
    upTo: 0,
    entries: [
      {
        name: 'rk',
        state: {
          context: new Map([[writer, number]]),
          versions: [{ dot: { writer, number }, stamp, atMs: 0, by: '0'.repeat(16), value: new Uint8Array(bytes) }],
        },
      },
    ],
  })

  test.each([
    ['unknown-member', store('n9', 1)],
    ['index-out-of-reach', store('n2', 2 ** 52)],
    ['epoch-out-of-reach', store('n2', 1, 2 ** 53 - 1)],
    ['contradiction', store('n2', 1, 1, 7e6)],
  ])('is rejected as %s and changes no state', (refusal, message) => {
    const group = new Group()
    const before = group.at('n1').snapshot()
    group.at('n1').receive('n2', encodeMessage(group.at('n2').member.incarnation, message))
    expect(group.events).toMatchObject([{ nodeId: 'n2', refusal }])
    expect(group.at('n1').snapshot()).toEqual(before)
    expect(group.alarms.has('unknown-member')).toBe(refusal === 'unknown-member')
  })

  test('is not sent by a member whose wall clock is beyond the cap', () => {
    const group = new Group()
    group.aheadMs.set('n1', 8e12)
    group.isolate('n1')
    group.put('n1', 'k', 'first')
    group.put('n1', 'k', 'second')
    group.heal()
    expect([group.get('n2', 'k'), group.events]).toEqual(['second', []])
  })

  test('that invents writes of a third member does not mask its later ones', () => {
    const group = new Group()
    group.at('n1').receive('n2', encodeMessage(group.at('n2').member.incarnation, store('n3', 1_000)))
    group.wait(100)
    expect(group.put('n3', 'k', 'true')).toBe('done')
    expect(group.get('n1', 'k')).toBe('true')
  })
})
