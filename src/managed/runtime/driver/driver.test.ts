import { describe, expect, it } from 'vitest'
import { ok, seededRandom, utf8Encode, type Result } from '#core/base'
import {
  decodeMessage,
  encodeEntries,
  encodeHardState,
  encodeMessage,
  raftProtocol,
  RECORD_TYPES,
  type Entry,
  type Message,
  type RaftMachine,
  type RaftOptions,
} from '../../core/raft'
import { encodeCommand, encodeQuery, ReplicatedMachine } from '../../core/statemachine'
import type { LogRecord, RecoveredRecord, Room, Storage, StorageFailureCode } from '../ports'
import { Driver, type DriverLimits, type ProposalOutcome, type ReadOutcome } from './index'

type Done = (result: Result<undefined, StorageFailureCode>) => void

/** One node whose disk and network the test controls. */
class Harness {
  readonly records: LogRecord[] = []
  readonly writes: Done[] = []
  sent: { to: string; message: Message }[] = []
  flushes = 0
  /** How far the clock advances with each reading. */
  stepMs = 0
  #nowMs = 0
  readonly driver: Driver<RaftMachine>

  /** `joins`: the node is being added to its peers' group, and does not know its role yet. */
  constructor(
    peers: readonly string[] = [],
    limits: Partial<DriverLimits> = {},
    recovered: RecoveredRecord[] = [],
    options: Partial<RaftOptions> = {},
    joins = false,
  ) {
    this.records.push(...recovered)
    const storage: Storage = {
      append: (records, done) => {
        const first = this.records.length
        this.records.push(...records)
        this.writes.push(done)
        return records.map((_, i) => first + i)
      },
      read: (location) => this.records[location] as LogRecord,
      release: () => undefined,
      bytesUsed: () => 0,
    }
    const opened = Driver.open({
      protocol: raftProtocol(options),
      groupId: 'g',
      nodeId: 'a',
      members: ['a', ...peers].map((id) => ({ id, name: id, address: id, voter: id !== 'a' || !joins })),
      timing: { tickMs: 10, electionTicks: 5, heartbeatTicks: 1 },
      random: seededRandom(1),
      storage,
      recovered,
      limits,
      transport: {
        send: (to, frame) => void this.sent.push({ to, message: decodeMessage(frame) as Message }),
        statistics: () => [],
      },
      stateMachine: new ReplicatedMachine(),
      requestFlush: () => {
        this.flushes++
      },
      nowMs: () => (this.#nowMs += this.stepMs),
    })
    if (!opened.ok) throw new Error(opened.error.message)
    this.driver = opened.value
  }

  settle(): void {
    for (let seen = -1; seen !== this.flushes;) {
      seen = this.flushes
      this.driver.flush()
      for (const done of this.writes.splice(0)) done(ok())
    }
  }

  lead(): void {
    while (this.driver.status().role !== 'leader') {
      this.driver.tick()
      this.settle()
    }
    this.settle()
  }

  receive(from: string, message: Message): void {
    this.driver.receive(from, encodeMessage(message))
  }

  propose(command: Uint8Array): ProposalOutcome[] {
    const outcomes: ProposalOutcome[] = []
    this.driver.propose(command, (outcome) => outcomes.push(outcome))
    return outcomes
  }

  read(key: string): ReadOutcome[] {
    const outcomes: ReadOutcome[] = []
    this.driver.read(encodeQuery({ kind: 'get', key }), (outcome) => outcomes.push(outcome))
    return outcomes
  }
}

const CLIENT = '0000000000000001'
const open = encodeCommand({ kind: 'open-session', clientId: CLIENT })
const put = (sequence: number): Uint8Array =>
  encodeCommand({
    kind: 'operate',
    clientId: CLIENT,
    sequence,
    lowestOutstanding: sequence,
    operation: { kind: 'put', key: 'x', value: utf8Encode(String(sequence)) },
  })
const entry = (index: number, term: number): Entry => ({ index, term, kind: 'command', data: put(index) })

it('a node requests only one flush at a time', () => {
  const harness = new Harness()
  harness.lead()
  const before = harness.flushes
  for (let i = 0; i < 5; i++) harness.propose(open)
  expect(harness.flushes - before).toBe(1)
})

describe('limits', () => {
  it('refuse a command that is too large and one too many', () => {
    const harness = new Harness([], { commandBytesMax: 100, proposalsWaitingMax: 2, readsWaitingMax: 1 })
    harness.lead()
    expect(harness.propose(new Uint8Array(101))).toEqual([{ kind: 'too-large' }])
    const first = [harness.propose(open), harness.propose(put(1))]
    expect(harness.propose(put(2))).toEqual([{ kind: 'busy' }])
    harness.read('x')
    expect(harness.read('x')).toEqual([{ kind: 'busy' }])
    harness.settle()
    expect(first.flat().map((outcome) => outcome.kind)).toEqual(['applied', 'applied'])
  })

  it('hold back proposals over the uncommitted bytes, and let them in again once committed', () => {
    const harness = new Harness([], { uncommittedBytesMax: 100 })
    harness.lead()
    const outcomes = [open, put(1), put(2), put(3)].flatMap((command) => {
      const each = harness.propose(command)
      harness.driver.flush()
      return [each]
    })
    harness.settle()
    const kinds = outcomes.map((each) => each[0]?.kind)
    expect(kinds).toContain('busy')
    expect(kinds[0]).toBe('applied')
    const later = harness.propose(put(9))
    harness.settle()
    expect(later[0]?.kind).toBe('applied')
  })

  it('split a long run of entries into records', () => {
    const harness = new Harness([], { appendBytesMax: 200 })
    harness.lead()
    for (let i = 0; i < 20; i++) harness.propose(put(i + 1))
    harness.settle()
    const sizes = harness.records
      .filter((record) => record.type === RECORD_TYPES.entries)
      .map((record) => record.payload.length)
    expect(Math.max(...sizes)).toBeLessThanOrEqual(200)
    expect(sizes.length).toBeGreaterThan(5)
  })
})

describe('large replies', () => {
  const REPLIES = 10
  const value = new Uint8Array(1_000)

  /** A leader that stores a large value, and fits two replies with it into a turn. */
  const withLargeValue = (limits: Partial<DriverLimits> = { replyBytesMax: 1_500 }): Harness => {
    const harness = new Harness([], limits)
    harness.lead()
    harness.propose(open)
    harness.propose(
      encodeCommand({
        kind: 'operate',
        clientId: CLIENT,
        sequence: 1,
        lowestOutstanding: 1,
        operation: { kind: 'put', key: 'x', value },
      }),
    )
    harness.settle()
    return harness
  }
  /** The cumulative number of replies after each turn. */
  const turnsOf = (harness: Harness, outcomes: readonly (readonly unknown[])[]): number[] => {
    const counts: number[] = []
    while (counts.at(-1) !== REPLIES) {
      const asked = harness.flushes
      harness.driver.flush()
      for (const done of harness.writes.splice(0)) done(ok())
      counts.push(outcomes.flat().length)
      if (counts.at(-1) !== REPLIES) expect(harness.flushes).toBeGreaterThan(asked)
    }
    return counts.filter((count) => count > 0)
  }

  it('to reads are spread over several turns', () => {
    const harness = withLargeValue()
    const reads = Array.from({ length: REPLIES }, () => harness.read('x'))
    expect(turnsOf(harness, reads)).toEqual([2, 4, 6, 8, 10])
    expect(reads.flat()).toEqual(reads.map(() => ({ kind: 'answered', reply: Uint8Array.of(7, ...value) })))
  })

  it.each(['read', 'readLocal', 'command'] as const)(
    'that are slow to compute end the turn, regardless of size: %s',
    (kind) => {
      const harness = withLargeValue({ replyMsMax: 2, timedReplyBytesMin: value.length })
      harness.stepMs = 1
      const query = { kind: 'get', key: 'x' } as const
      const outcomes: unknown[] = []
      for (let i = 0; i < REPLIES; i++) {
        if (kind === 'command')
          harness.driver.propose(encodeCommand({ kind: 'ask', query }), (outcome) => outcomes.push(outcome))
        else
          harness.driver[kind](
            encodeQuery(query),
            (outcome) => outcomes.push(outcome),
            () => 'free',
          )
      }
      expect(turnsOf(harness, [outcomes])).toEqual([2, 4, 6, 8, 10])
    },
  )

  it('to commands too, and no read overtakes them', () => {
    const harness = withLargeValue()
    const asked = Array.from({ length: REPLIES }, () =>
      harness.propose(encodeCommand({ kind: 'ask', query: { kind: 'get', key: 'x' } })),
    )
    harness.propose(put(2))
    harness.driver.flush()
    for (const done of harness.writes.splice(0)) done(ok())
    const read = harness.read('x')
    expect(turnsOf(harness, asked)).toEqual([2, 4, 6, 8, 10])
    harness.settle()
    expect(read).toEqual([{ kind: 'answered', reply: Uint8Array.of(7, ...utf8Encode('2')) }])
  })

  it('wait while the buffer of a client is full, and are dropped if it has disconnected', () => {
    const harness = withLargeValue()
    const outcomes: string[] = []
    let room: Room = 'full'
    const startRead = (): void => {
      harness.driver.read(
        encodeQuery({ kind: 'get', key: 'x' }),
        ({ kind }) => outcomes.push(kind),
        () => room,
      )
    }
    startRead()
    harness.settle()
    const other = harness.read('x')
    harness.settle()
    expect([outcomes, other.length]).toEqual([[], 1])
    room = 'free'
    harness.driver.tick()
    harness.settle()
    expect(outcomes).toEqual(['answered'])
    room = 'gone'
    startRead()
    harness.settle()
    expect(outcomes).toEqual(['answered', 'dropped'])
  })

  it('for a client that does not read leave capacity for others', () => {
    const harness = new Harness([], { readsWaitingMax: 4 })
    harness.lead()
    const outcomes: string[] = []
    for (let i = 0; i < 4; i++)
      harness.driver.read(
        encodeQuery({ kind: 'get', key: 'x' }),
        ({ kind }) => outcomes.push(kind),
        () => 'full',
      )
    harness.settle()
    expect(outcomes).toEqual(['busy', 'busy'])
    const other = harness.read('x')
    harness.settle()
    expect(other).toMatchObject([{ kind: 'answered' }])
  })
})

describe('a follower', () => {
  it('counts frames that do not decode and senders it does not know', () => {
    const harness = new Harness(['b'])
    harness.driver.receive('b', new Uint8Array(3))
    harness.driver.receive('z', new Uint8Array(3))
    harness.receive('b', { kind: 'heartbeat-request', term: 1, commit: 0, readRound: 0 })
    harness.settle()
    const { peers, nonMemberFrames } = harness.driver.statistics()
    expect([
      peers['b']?.malformed,
      nonMemberFrames,
      peers['b']?.received['heartbeat-request'],
      peers['b']?.sent['heartbeat-response'],
    ]).toEqual([1, 1, 1, 1])
  })
})

it('a witness takes stateless snapshots, and so remains stateless after a restart', () => {
  const harness = new Harness(['b'], { snapshotAfterEntries: 2, trailingEntriesMax: 0 }, [], {}, true)
  const stripped = [1, 2].map((index): Entry => ({ index, term: 1, kind: 'stripped', data: new Uint8Array(0) }))
  harness.receive('b', { kind: 'append-request', term: 1, prevIndex: 0, prevTerm: 0, commit: 2, entries: stripped })
  harness.settle()
  expect(harness.driver.statistics().snapshots.newest).toMatchObject({ index: 2, stateBytes: 0, chunks: 0 })
  const again = new Harness(
    ['b'],
    {},
    harness.records.map((record, location) => ({ ...record, location })),
    {},
    true,
  )
  expect(again.driver.status().appliedIndex).toBe(2)
  again.receive('b', { kind: 'append-request', term: 1, prevIndex: 2, prevTerm: 1, commit: 3, entries: [entry(3, 1)] })
  expect(() => {
    again.settle()
  }).toThrow('keeps no state')
})

it('a witness serves no read, even one that arrived before it learned its role', () => {
  const harness = new Harness(['b'], {}, [], { followerReads: true, forwardProposals: true }, true)
  const outcomes: string[] = []
  const append = { kind: 'append-request', term: 1, prevIndex: 0, prevTerm: 0, commit: 0 } as const
  harness.receive('b', { ...append, entries: [{ index: 1, term: 1, kind: 'stripped', data: new Uint8Array(0) }] })
  harness.settle()
  const asked = (kind: 'read-request' | 'propose-request'): number =>
    harness.sent.flatMap(({ message }) => (message.kind === kind && 'id' in message ? [message.id] : [])).at(-1) ?? 0
  harness.driver.read(encodeQuery({ kind: 'get', key: 'k' }), ({ kind }) => outcomes.push(`read ${kind}`))
  harness.driver.propose(utf8Encode('c'), ({ kind }) => outcomes.push(`proposal ${kind}`))
  harness.settle()
  harness.receive('b', { kind: 'read-response', term: 1, id: asked('read-request'), index: 2 })
  harness.receive('b', { kind: 'propose-response', term: 1, id: asked('propose-request'), firstIndex: 2, accepted: 1 })
  harness.settle()
  harness.receive('b', {
    ...append,
    prevIndex: 1,
    prevTerm: 1,
    commit: 2,
    entries: [{ index: 2, term: 1, kind: 'stripped', data: new Uint8Array(0) }],
  })
  harness.settle()
  expect(outcomes.sort()).toEqual(['proposal unknown', 'read dropped'])
  harness.driver.read(encodeQuery({ kind: 'get', key: 'k' }), (outcome) => outcomes.push(JSON.stringify(outcome)))
  harness.driver.propose(utf8Encode('c'), (outcome) => outcomes.push(JSON.stringify(outcome)))
  harness.settle()
  expect(outcomes.slice(2)).toEqual(Array(2).fill('{"kind":"not-leader","leaderId":"b"}'))
})

describe('recovery', () => {
  const openWith = (...records: LogRecord[]) => {
    const recovered = records.map((record, location) => ({ ...record, location }))
    try {
      return new Harness(['b'], {}, recovered).driver.status()
    } catch (error) {
      return (error as Error).message
    }
  }
  const entries = (...list: Entry[]): LogRecord => ({ type: RECORD_TYPES.entries, payload: encodeEntries(list) })
  const hardState = (term: number, commit: number): LogRecord => ({
    type: RECORD_TYPES.hardState,
    payload: encodeHardState({ term, vote: null, commit }),
  })

  it('lets later entries overwrite earlier ones, and restores only the persisted commit index', () => {
    const status = openWith(entries(entry(1, 1), entry(2, 1), entry(3, 1)), hardState(2, 1), entries(entry(2, 2)))
    expect(status).toMatchObject({ lastIndex: 2, persistedIndex: 2, committedIndex: 1, term: 2 })
  })

  it('rejects an invalid log with a reason', () => {
    expect(openWith(entries(entry(2, 1)))).toContain('Log entries 1 to 1 are missing')
    expect(openWith({ type: 9, payload: new Uint8Array(1) })).toContain('type 9')
    expect(openWith({ type: RECORD_TYPES.entries, payload: new Uint8Array(1) })).toContain('cannot be read')
    expect(openWith(hardState(2, 0), hardState(1, 0))).toContain('goes back')
    expect(openWith(hardState(1, 4))).toContain('committed and are missing')
    expect(openWith(entries(entry(1, 1)), hardState(1, 1), entries(entry(1, 2)))).toContain('written again')
  })
})
