import { describe, expect, it } from 'vitest'
import { present, utf8Decode, utf8Encode } from '#core/base'
import { SessionPositions, type Level } from '../../machine'
import { decodeCommand, encodeCommand, openSessions } from '../../statemachine'
import { MemoryCluster } from '../cluster.fixture'
import type { GroupResponse, GroupRequest, Procedure, Environment } from '../procedure'
import { ShardMachine } from '../shard'
import { slotOf } from '#core/observation/slots'
import { decodeLedgerRequest, encodeLedgerRequest, type LedgerRequest } from '../transactions'
import { put, transaction } from '../transactions/harness.fixture'
import { encodeTable } from '../table-codec'
import { Router } from './router'
import type { RoutedResult, RequestOptions } from './types'

const KEYS = Array.from({ length: 40 }, (_, at) => `k${String(at).padStart(2, '0')}`)

/** A router and a cluster whose groups report their positions, and may have a stalled follower or lose responses. */
class RouterHarness {
  readonly cluster: MemoryCluster
  /** Intercepts each request. By default it is sent unchanged. */
  intercept: (
    request: GroupRequest,
    send: (done: (response: GroupResponse) => void) => void,
    done: (response: GroupResponse) => void,
  ) => void = (_, send, done) => {
    send(done)
  }
  readonly #followers = new Map<number, { readonly machine: ShardMachine; readonly index: number }>()
  readonly env: Environment
  router: Router

  constructor(groups = 3) {
    this.cluster = new MemoryCluster(groups)
    this.env = {
      ...this.cluster.env,
      sendRequest: (request, withinMs, done) => {
        this.intercept(
          request,
          (then) => {
            this.#send(request, withinMs, then)
          },
          done,
        )
      },
    }
    this.router = new Router(this.env)
  }

  #indexOf(group: number): number {
    return this.cluster.requests.filter((request) => request.group === group && request.kind === 'propose').length
  }

  #send(request: GroupRequest, withinMs: number, done: (response: GroupResponse) => void): void {
    const { cluster } = this
    const freshness = (index: number) =>
      request.requirement && { freshness: { position: { lineage: `g${request.group}`, index }, ageMs: 0 } }
    const follower =
      request.kind === 'read' && (request.requirement?.level ?? 'strong') !== 'strong'
        ? this.#followers.get(request.group)
        : undefined
    const after = request.requirement?.after
    if (follower && follower.index >= (after && 'index' in after ? after.index : 0)) {
      cluster.env.after(1, () => {
        done({
          kind: 'answered',
          reply: follower.machine.query(request.payload),
          repeated: false,
          by: 'follower',
          ...freshness(follower.index),
        })
      })
    } else if (cluster.down.has(request.group) && request.kind === 'look') {
      cluster.env.after(1, () => {
        done({ kind: 'answered', reply: cluster.execute(request), repeated: false, by: 'follower' })
      })
    } else if (cluster.down.has(request.group))
      cluster.env.after(withinMs, () => {
        done({ kind: 'failed', code: 'no-leader', message: 'Nobody leads.' })
      })
    else
      cluster.env.sendRequest(request, withinMs, (response) => {
        done(response.kind === 'answered' ? { ...response, ...freshness(this.#indexOf(request.group)) } : response)
      })
  }

  /** From now on weak reads go to a follower that applies nothing more. */
  stallFollower(group: number): void {
    const machine = new ShardMachine(group, this.cluster.first)
    machine.restore(this.cluster.shard(group).snapshot())
    this.#followers.set(group, { machine, index: this.#indexOf(group) })
  }

  /** Starts moving the key's slot in the background. */
  startMove(key: string, to: number): readonly unknown[] {
    expect(
      this.cluster.change({ kind: 'move', after: this.cluster.table.plan.id, slots: String(slotOf(key)), to }),
    ).toMatchObject({ ok: true })
    return this.cluster.start(this.cluster.plan())
  }

  move(key: string, to: number): void {
    const ended = this.startMove(key, to)
    this.cluster.advance(60_000, () => ended.length > 0)
  }

  options(more: Partial<RequestOptions> = {}): RequestOptions {
    return { untilMs: this.cluster.nowMs + 10_000, ...more }
  }

  finish<Value>(procedure: Procedure<Value>): Value {
    return this.cluster.finish(procedure, this.env)
  }

  put(key: string, text: string, session?: SessionPositions): RoutedResult {
    const routed = this.finish(
      this.router.operate(
        { kind: 'put', key, value: utf8Encode(text) },
        this.options({ requirement: session?.requirementFor('strong') }),
      ),
    )
    if (routed.kind === 'answered') session?.wrote(routed.freshness?.position ?? null)
    return routed
  }

  /** Returns the value, or else the error code or the kind of the reply. */
  get(key: string, level?: Level, session = new SessionPositions()): string | null {
    const routed = this.finish(
      this.router.query({ kind: 'get', key }, this.options({ requirement: level && session.requirementFor(level) })),
    )
    if (routed.kind !== 'answered') return routed.kind === 'failed' ? routed.code : routed.kind
    return routed.reply.kind === 'value' ? utf8Decode(routed.reply.value) : routed.reply.kind
  }

  scan(limit = 100, more: Partial<RequestOptions> = {}): RoutedResult {
    return this.finish(this.router.query({ kind: 'scan', prefix: 'k', from: '', to: null, limit }, this.options(more)))
  }

  keyIn(group: number): string {
    return present(
      KEYS.find((key) => this.cluster.groupOfKey(key) === group),
      'every group has one of the keys',
    )
  }
}

const keysIn = (routed: RoutedResult): readonly string[] =>
  routed.kind === 'answered' && routed.reply.kind === 'pairs' ? routed.reply.pairs.map(({ key }) => key) : [routed.kind]
const isWrite = ({ payload }: GroupRequest): boolean => ['operate', 'once'].includes(decodeCommand(payload)?.kind ?? '')

describe('a write', () => {
  it.each(['operate', 'once'] as const)(
    'whose response is lost while its slot moves is applied once (%s)',
    (method) => {
      const harness = new RouterHarness()
      const key = harness.keyIn(1)
      harness.intercept = (request, send, done) => {
        if (request.kind !== 'propose' || !isWrite(request)) return send(done)
        harness.intercept = (_, sendOn, then) => {
          sendOn(then)
        }
        send(() => {
          harness.startMove(key, 2)
          harness.env.after(1_500, () => {
            done({ kind: 'unknown', message: 'The answer was lost.' })
          })
        })
      }
      expect(harness.finish(harness.router[method]({ kind: 'add', key, delta: 1 }, harness.options()))).toMatchObject({
        group: 1,
        reply: { value: 1 },
      })
      expect(harness.finish(harness.router[method]({ kind: 'add', key, delta: 1 }, harness.options()))).toMatchObject({
        group: 2,
        reply: { value: 2 },
      })
    },
  )

  it('follows its slot through a hand-over, and waits only for a moment', () => {
    const harness = new RouterHarness()
    const key = harness.keyIn(1)
    const ended = harness.startMove(key, 3)
    for (let sum = 1; ended.length === 0 || sum < 5; sum++) {
      const beganMs = harness.cluster.nowMs
      expect(harness.finish(harness.router.operate({ kind: 'add', key, delta: 1 }, harness.options()))).toMatchObject({
        reply: { value: sum },
      })
      expect(harness.cluster.nowMs - beganMs).toBeLessThan(100)
    }
    expect(harness.cluster.groupOfKey(key)).toBe(3)
  })

  it('stays unknown if its group never responds, and is not sent to another group', () => {
    const harness = new RouterHarness()
    const key = harness.keyIn(1)
    harness.put(key, 'old')
    harness.intercept = (request, send, done) => {
      send((response) => {
        if (request.kind === 'propose') harness.cluster.down.add(1)
        done(request.kind === 'propose' ? { kind: 'unknown', message: 'Lost.' } : response)
      })
    }
    expect(harness.put(key, 'new').kind).toBe('unknown')
  })

  it('gets a new session after its old one has expired, and the router closes its sessions', () => {
    const harness = new RouterHarness()
    const [key, machine] = [harness.keyIn(2), harness.cluster.shard(2)]
    for (const text of ['a', 'b']) harness.put(key, text)
    expect(openSessions(machine)).toHaveLength(1)
    for (const use of openSessions(machine)) machine.apply(encodeCommand({ kind: 'expire-session', ...use }))
    expect(harness.put(key, 'c')).toMatchObject({ reply: { kind: 'done' } })
    harness.finish(harness.router.close(1_000))
    expect(openSessions(machine)).toEqual([])
  })
})

it('losing a group affects only its keys, and losing the configuration group only the locks', () => {
  const harness = new RouterHarness()
  harness.cluster.down.add(0).add(2)
  expect(harness.put(harness.keyIn(1), 'a')).toMatchObject({ reply: { kind: 'done' } })
  expect(harness.put(harness.keyIn(2), 'a')).toMatchObject({
    kind: 'failed',
    message: expect.stringMatching(/^Group 2 \(\d+ of 1,024 slots\) did not answer/) as string,
  })
  expect(harness.finish(harness.router.query({ kind: 'lock', key: 'a' }, harness.options()))).toMatchObject({
    kind: 'failed',
    code: 'no-leader',
  })
  expect(harness.scan()).toMatchObject({
    kind: 'failed',
    partial: { silent: [2], page: { pairs: [{ key: harness.keyIn(1) }] } },
  })
})

it('a request waits for a key of an in-doubt transaction, then fails as locked with its id', () => {
  const harness = new RouterHarness()
  const keys = [harness.keyIn(1), harness.keyIn(2)] as const
  harness.intercept = (request, send, done) => {
    if (decodeLedgerRequest(request.payload)?.kind === 'decide') harness.cluster.down.add(1)
    send(done)
  }
  const outcome = harness.finish(
    harness.router.transact(
      { expect: [], read: [], write: keys.map((key) => ({ kind: 'put', key, value: utf8Encode('x') })) },
      harness.options().untilMs,
    ),
  )
  expect(outcome).toMatchObject({ kind: 'unknown', id: expect.any(String) as string })
  const beganMs = harness.cluster.nowMs
  expect(harness.put(keys[1], 'y')).toMatchObject({ code: 'locked', transaction: 'id' in outcome && outcome.id })
  expect(harness.cluster.nowMs - beganMs).toBeGreaterThanOrEqual(10_000)
  expect(harness.get(keys[1])).toBe('locked')
})

it('transactions that need a lost group lock the keys of the others only once', () => {
  const harness = new RouterHarness()
  const transfer = () =>
    harness.finish(
      harness.router.transact(
        transaction({ write: [put(harness.keyIn(1), 'x'), put(harness.keyIn(2), 'x')] }),
        harness.options().untilMs,
      ),
    )
  harness.cluster.down.add(2)
  expect([transfer(), transfer()]).toMatchObject(
    new Array(2).fill({ kind: 'failed', message: expect.stringContaining('Group 2 does not answer') as string }),
  )
  expect(
    harness.cluster.requests.filter(({ payload }) => decodeLedgerRequest(payload)?.kind === 'prepare'),
  ).toHaveLength(1)
  harness.cluster.down.clear()
  expect(transfer().kind).toBe('committed')
})

it('a decision is sent with the next request to its group, or alone if none follows', () => {
  const harness = new RouterHarness()
  const both = transaction({ write: [put(harness.keyIn(1), 'x'), put(harness.keyIn(2), 'x')] })
  const moments = new Map<number, string[]>()
  harness.cluster.onRequest = ({ group, payload }) => {
    if (group === 2)
      moments.set(harness.cluster.nowMs, [
        ...(moments.get(harness.cluster.nowMs) ?? []),
        decodeLedgerRequest(payload)?.kind ?? 'read',
      ])
  }
  const transfer = () => harness.finish(harness.router.transact(both, harness.options().untilMs)).kind
  expect([transfer(), transfer(), harness.get(harness.keyIn(2)), transfer()]).toEqual([
    'committed',
    'committed',
    'x',
    'committed',
  ])
  harness.cluster.advance(2)
  expect([...moments.values()]).toEqual([
    ['prepare'],
    ['resolve', 'prepare'],
    ['resolve', 'read'],
    ['prepare'],
    ['resolve'],
  ])
})

describe('read-your-writes', () => {
  it('is answered by a follower that has the write, and causal is not', () => {
    const [harness, ann] = [new RouterHarness(), new SessionPositions()]
    const key = harness.keyIn(1)
    harness.put(key, 'of ann', ann)
    harness.stallFollower(1)
    harness.put(key, 'of ben')
    expect([harness.get(key, 'read-your-writes', ann), harness.get(key, 'causal', ann)]).toEqual(['of ann', 'of ben'])
  })

  it('holds for a later process with an old table, at a follower of the former owner', () => {
    const [harness, ann] = [new RouterHarness(), new SessionPositions()]
    const key = harness.keyIn(1)
    harness.put(key, 'old', ann)
    harness.stallFollower(1)
    harness.move(key, 2)
    harness.router = new Router(harness.env)
    harness.put(key, 'new', ann)
    harness.intercept = (request, send, done) => {
      send((response) => {
        done(
          request.kind === 'look' && response.kind === 'answered'
            ? { ...response, reply: encodeTable(harness.cluster.first) }
            : response,
        )
      })
    }
    harness.router = new Router(harness.env)
    expect([harness.get(key, 'eventual'), harness.get(key, 'read-your-writes', ann)]).toEqual(['old', 'new'])
  })

  it('holds for reads and scans after the slot has left and come back', () => {
    const [harness, ann] = [new RouterHarness(), new SessionPositions()]
    const key = harness.keyIn(1)
    harness.stallFollower(1)
    harness.move(key, 2)
    harness.put(key, 'new', ann)
    harness.move(key, 1)
    harness.router = new Router(harness.env)
    expect([harness.get(key, 'eventual'), harness.get(key, 'read-your-writes', ann)]).toEqual(['not-found', 'new'])
    expect(keysIn(harness.scan(100, { requirement: ann.requirementFor('read-your-writes') }))).toEqual([key])
  })
})

describe('a scan', () => {
  it('gives the first keys of all groups in order', () => {
    const harness = new RouterHarness()
    for (const key of KEYS) harness.put(key, key)
    expect(keysIn(harness.scan(7))).toEqual(KEYS.slice(0, 7))
    expect([harness.scan(7), harness.scan(40)]).toMatchObject([{ reply: { more: true } }, { reply: { more: false } }])
  })

  it.each([
    ['source', 1],
    ['target', 2],
  ])('has each key once if a slot moves before the %s answers', (_, late) => {
    const harness = new RouterHarness()
    for (const key of KEYS) harness.put(key, key)
    harness.intercept = (request, send, done) => {
      if (request.group !== late) return send(done)
      harness.intercept = (__, sendOn, then) => {
        sendOn(then)
      }
      harness.env.after(10, () => {
        harness.startMove(harness.keyIn(1), 2)
      })
      harness.env.after(900, () => {
        send(done)
      })
    }
    expect(keysIn(harness.scan())).toEqual(KEYS)
    expect(harness.cluster.table.moves).toMatchObject([{ state: 'done' }])
  })

  it('waits for the transactions that it finds, and not for those that come after it', () => {
    const harness = new RouterHarness()
    const keys = KEYS.filter((key) => harness.cluster.groupOfKey(key) === 2)
    const apply = (request: LedgerRequest): unknown => harness.cluster.shard(2).apply(encodeLedgerRequest(request))
    const prepare = (at: number): unknown =>
      apply({
        kind: 'prepare',
        id: `1-${at}-0`,
        groups: [1, 2],
        part: transaction({ write: [put(keys[at % keys.length] ?? '', 'x')] }),
      })
    prepare(0)
    prepare(1)
    expect(harness.scan()).toMatchObject({ code: 'locked', transaction: '1-0-0' })
    // After each request one transaction ends and another begins, so the group always holds a lock.
    let ended = 0
    harness.cluster.onRequest = ({ group }) => {
      if (group !== 2) return
      apply({ kind: 'resolve', resolutions: [{ id: `1-${ended}-0`, outcome: 'commit' }] })
      prepare(2 + ended++)
    }
    expect(keysIn(harness.scan())).toEqual(keys.slice(0, 2))
  })
})
