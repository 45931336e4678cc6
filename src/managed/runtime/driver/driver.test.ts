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

/** One node, whose disk and network are in the hands of the test. */
class Bench {
  readonly records: LogRecord[] = []
  readonly writes: Done[] = []
  sent: { to: string; message: Message }[] = []
  flushes = 0
  /** How far the clock goes on between two looks at it. */
  stepMs = 0
  #nowMs = 0
  readonly driver: Driver<RaftMachine>

  /** `joins`: it is to be added to the group of its peers, and does not know yet as what. */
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

  hear(from: string, message: Message): void {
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

it('a node asks for one flush until it gets it', () => {
  const bench = new Bench()
  bench.lead()
  const before = bench.flushes
  for (let i = 0; i < 5; i++) bench.propose(open)
  expect(bench.flushes - before).toBe(1)
})

describe('limits', () => {
  it('refuse a command that is too large and one too many', () => {
    const bench = new Bench([], { commandBytesMax: 100, proposalsWaitingMax: 2, readsWaitingMax: 1 })
    bench.lead()
    expect(bench.propose(new Uint8Array(101))).toEqual([{ kind: 'too-large' }])
    const first = [bench.propose(open), bench.propose(put(1))]
    expect(bench.propose(put(2))).toEqual([{ kind: 'busy' }])
    bench.read('x')
    expect(bench.read('x')).toEqual([{ kind: 'busy' }])
    bench.settle()
    expect(first.flat().map((outcome) => outcome.kind)).toEqual(['applied', 'applied'])
  })

  it('hold back proposals over the uncommitted bytes, and let them in again once committed', () => {
    const bench = new Bench([], { uncommittedBytesMax: 100 })
    bench.lead()
    const outcomes = [open, put(1), put(2), put(3)].flatMap((command) => {
      const each = bench.propose(command)
      bench.driver.flush()
      return [each]
    })
    bench.settle()
    const kinds = outcomes.map((each) => each[0]?.kind)
    expect(kinds).toContain('busy')
    expect(kinds[0]).toBe('applied')
    const later = bench.propose(put(9))
    bench.settle()
    expect(later[0]?.kind).toBe('applied')
  })

  it('cut a long run of entries into records', () => {
    const bench = new Bench([], { appendBytesMax: 200 })
    bench.lead()
    for (let i = 0; i < 20; i++) bench.propose(put(i + 1))
    bench.settle()
    const sizes = bench.records
      .filter((record) => record.type === RECORD_TYPES.entries)
      .map((record) => record.payload.length)
    expect(Math.max(...sizes)).toBeLessThanOrEqual(200)
    expect(sizes.length).toBeGreaterThan(5)
  })
})

describe('large replies', () => {
  const REPLIES = 10
  const value = new Uint8Array(1_000)

  /** Holds a large value, and gives two replies of it in a turn. */
  const holder = (limits: Partial<DriverLimits> = { replyBytesMax: 1_500 }): Bench => {
    const bench = new Bench([], limits)
    bench.lead()
    bench.propose(open)
    bench.propose(
      encodeCommand({
        kind: 'operate',
        clientId: CLIENT,
        sequence: 1,
        lowestOutstanding: 1,
        operation: { kind: 'put', key: 'x', value },
      }),
    )
    bench.settle()
    return bench
  }
  /** How many were answered after each turn, until all were. */
  const turnsOf = (bench: Bench, outcomes: readonly (readonly unknown[])[]): number[] => {
    const counts: number[] = []
    while (counts.at(-1) !== REPLIES) {
      const asked = bench.flushes
      bench.driver.flush()
      for (const done of bench.writes.splice(0)) done(ok())
      counts.push(outcomes.flat().length)
      if (counts.at(-1) !== REPLIES) expect(bench.flushes).toBeGreaterThan(asked)
    }
    return counts.filter((count) => count > 0)
  }

  it('to reads are given a few in each turn', () => {
    const bench = holder()
    const reads = Array.from({ length: REPLIES }, () => bench.read('x'))
    expect(turnsOf(bench, reads)).toEqual([2, 4, 6, 8, 10])
    expect(reads.flat()).toEqual(reads.map(() => ({ kind: 'answered', reply: Uint8Array.of(7, ...value) })))
  })

  it.each(['read', 'look', 'command'] as const)(
    'that are slow to make end the turn, however few their bytes: %s',
    (kind) => {
      const bench = holder({ replyMsMax: 2, timedReplyBytesMin: value.length })
      bench.stepMs = 1
      const query = { kind: 'get', key: 'x' } as const
      const outcomes: unknown[] = []
      for (let i = 0; i < REPLIES; i++) {
        if (kind === 'command')
          bench.driver.propose(encodeCommand({ kind: 'ask', query }), (outcome) => outcomes.push(outcome))
        else
          bench.driver[kind](
            encodeQuery(query),
            (outcome) => outcomes.push(outcome),
            () => 'free',
          )
      }
      expect(turnsOf(bench, [outcomes])).toEqual([2, 4, 6, 8, 10])
    },
  )

  it('to commands too, and no read overtakes them', () => {
    const bench = holder()
    const asked = Array.from({ length: REPLIES }, () =>
      bench.propose(encodeCommand({ kind: 'ask', query: { kind: 'get', key: 'x' } })),
    )
    bench.propose(put(2))
    bench.driver.flush()
    for (const done of bench.writes.splice(0)) done(ok())
    const read = bench.read('x')
    expect(turnsOf(bench, asked)).toEqual([2, 4, 6, 8, 10])
    bench.settle()
    expect(read).toEqual([{ kind: 'answered', reply: Uint8Array.of(7, ...utf8Encode('2')) }])
  })

  it('wait for a client that has to read first, and are not made for one that is gone', () => {
    const bench = holder()
    const outcomes: string[] = []
    let room: Room = 'full'
    const ask = (): void => {
      bench.driver.read(
        encodeQuery({ kind: 'get', key: 'x' }),
        ({ kind }) => outcomes.push(kind),
        () => room,
      )
    }
    ask()
    bench.settle()
    const other = bench.read('x')
    bench.settle()
    expect([outcomes, other.length]).toEqual([[], 1])
    room = 'free'
    bench.driver.tick()
    bench.settle()
    expect(outcomes).toEqual(['answered'])
    room = 'gone'
    ask()
    bench.settle()
    expect(outcomes).toEqual(['answered', 'dropped'])
  })

  it('that nobody reads take no place that others need', () => {
    const bench = new Bench([], { readsWaitingMax: 4 })
    bench.lead()
    const outcomes: string[] = []
    for (let i = 0; i < 4; i++)
      bench.driver.read(
        encodeQuery({ kind: 'get', key: 'x' }),
        ({ kind }) => outcomes.push(kind),
        () => 'full',
      )
    bench.settle()
    expect(outcomes).toEqual(['busy', 'busy'])
    const other = bench.read('x')
    bench.settle()
    expect(other).toMatchObject([{ kind: 'answered' }])
  })
})

describe('a follower', () => {
  it('counts frames that do not decode and senders it does not know', () => {
    const bench = new Bench(['b'])
    bench.driver.receive('b', new Uint8Array(3))
    bench.driver.receive('z', new Uint8Array(3))
    bench.hear('b', { kind: 'heartbeat-request', term: 1, commit: 0, readRound: 0 })
    bench.settle()
    const { peers, strangers } = bench.driver.statistics()
    expect([
      peers['b']?.malformed,
      strangers,
      peers['b']?.received['heartbeat-request'],
      peers['b']?.sent['heartbeat-response'],
    ]).toEqual([1, 1, 1, 1])
  })
})

it('a witness takes snapshots without a state, so that it does not forget that it kept none', () => {
  const bench = new Bench(['b'], { snapshotAfterEntries: 2, trailingEntriesMax: 0 }, [], {}, true)
  const stripped = [1, 2].map((index): Entry => ({ index, term: 1, kind: 'stripped', data: new Uint8Array(0) }))
  bench.hear('b', { kind: 'append-request', term: 1, prevIndex: 0, prevTerm: 0, commit: 2, entries: stripped })
  bench.settle()
  expect(bench.driver.statistics().snapshots.newest).toMatchObject({ index: 2, stateBytes: 0, chunks: 0 })
  const again = new Bench(
    ['b'],
    {},
    bench.records.map((record, location) => ({ ...record, location })),
    {},
    true,
  )
  expect(again.driver.status().appliedIndex).toBe(2)
  again.hear('b', { kind: 'append-request', term: 1, prevIndex: 2, prevTerm: 1, commit: 3, entries: [entry(3, 1)] })
  expect(() => {
    again.settle()
  }).toThrow('keeps no state')
})

it('a witness answers no read, also not one that it was asked for before it knew what it is', () => {
  const bench = new Bench(['b'], {}, [], { followerReads: true, forwardProposals: true }, true)
  const outcomes: string[] = []
  const place = { kind: 'append-request', term: 1, prevIndex: 0, prevTerm: 0, commit: 0 } as const
  bench.hear('b', { ...place, entries: [{ index: 1, term: 1, kind: 'stripped', data: new Uint8Array(0) }] })
  bench.settle()
  const asked = (kind: 'read-request' | 'propose-request'): number =>
    bench.sent.flatMap(({ message }) => (message.kind === kind && 'id' in message ? [message.id] : [])).at(-1) ?? 0
  bench.driver.read(encodeQuery({ kind: 'get', key: 'k' }), ({ kind }) => outcomes.push(`read ${kind}`))
  bench.driver.propose(utf8Encode('c'), ({ kind }) => outcomes.push(`proposal ${kind}`))
  bench.settle()
  bench.hear('b', { kind: 'read-response', term: 1, id: asked('read-request'), index: 2 })
  bench.hear('b', { kind: 'propose-response', term: 1, id: asked('propose-request'), firstIndex: 2, accepted: 1 })
  bench.settle()
  bench.hear('b', {
    ...place,
    prevIndex: 1,
    prevTerm: 1,
    commit: 2,
    entries: [{ index: 2, term: 1, kind: 'stripped', data: new Uint8Array(0) }],
  })
  bench.settle()
  expect(outcomes.sort()).toEqual(['proposal unknown', 'read dropped'])
  bench.driver.read(encodeQuery({ kind: 'get', key: 'k' }), (outcome) => outcomes.push(JSON.stringify(outcome)))
  bench.driver.propose(utf8Encode('c'), (outcome) => outcomes.push(JSON.stringify(outcome)))
  bench.settle()
  expect(outcomes.slice(2)).toEqual(Array(2).fill('{"kind":"not-leader","leaderId":"b"}'))
})

describe('recovery', () => {
  const openWith = (...records: LogRecord[]) => {
    const recovered = records.map((record, location) => ({ ...record, location }))
    try {
      return new Bench(['b'], {}, recovered).driver.status()
    } catch (error) {
      return (error as Error).message
    }
  }
  const entries = (...list: Entry[]): LogRecord => ({ type: RECORD_TYPES.entries, payload: encodeEntries(list) })
  const hardState = (term: number, commit: number): LogRecord => ({
    type: RECORD_TYPES.hardState,
    payload: encodeHardState({ term, vote: null, commit }),
  })

  it('lets later entries replace earlier ones and takes for committed only what was known to be', () => {
    const status = openWith(entries(entry(1, 1), entry(2, 1), entry(3, 1)), hardState(2, 1), entries(entry(2, 2)))
    expect(status).toMatchObject({ lastIndex: 2, persistedIndex: 2, committedIndex: 1, term: 2 })
  })

  it('refuses what no node writes, in words', () => {
    expect(openWith(entries(entry(2, 1)))).toContain('Log entries 1 to 1 are missing')
    expect(openWith({ type: 9, payload: new Uint8Array(1) })).toContain('type 9')
    expect(openWith({ type: RECORD_TYPES.entries, payload: new Uint8Array(1) })).toContain('cannot be read')
    expect(openWith(hardState(2, 0), hardState(1, 0))).toContain('goes back')
    expect(openWith(hardState(1, 4))).toContain('committed and are missing')
    expect(openWith(entries(entry(1, 1)), hardState(1, 1), entries(entry(1, 2)))).toContain('written again')
  })
})
