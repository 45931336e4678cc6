import { describe, expect, it } from 'vitest'
import { present, utf8Decode, utf8Encode } from '#core/base'
import { SessionPositions, type Level } from '../../machine'
import { decodeCommand, encodeCommand, openSessions } from '../../statemachine'
import { MemoryCluster } from '../cluster.fixture'
import type { Answer, Ask, Procedure, Reach } from '../procedure'
import { ShardMachine } from '../shard'
import { slotOf } from '#core/observation/slots'
import { decodeLedgerRequest, encodeLedgerRequest, type LedgerRequest } from '../transactions'
import { put, transaction } from '../transactions/shop.fixture'
import { encodeTable } from '../table-codec'
import { Router } from './router'
import type { Routed, Wish } from './types'

const KEYS = Array.from({ length: 40 }, (_, at) => `k${String(at).padStart(2, '0')}`)

/** A router and a cluster whose groups report their positions, and may have a stalled follower or lose responses. */
class Shop {
  readonly cluster: MemoryCluster
  /** Intercepts each request. By default it is sent unchanged. */
  meddle: (ask: Ask, send: (done: (answer: Answer) => void) => void, done: (answer: Answer) => void) => void = (
    _,
    send,
    done,
  ) => {
    send(done)
  }
  readonly #followers = new Map<number, { readonly machine: ShardMachine; readonly index: number }>()
  readonly reach: Reach
  router: Router

  constructor(groups = 3) {
    this.cluster = new MemoryCluster(groups)
    this.reach = {
      ...this.cluster.reach,
      ask: (ask, withinMs, done) => {
        this.meddle(
          ask,
          (then) => {
            this.#send(ask, withinMs, then)
          },
          done,
        )
      },
    }
    this.router = new Router(this.reach)
  }

  #indexOf(group: number): number {
    return this.cluster.asked.filter((ask) => ask.group === group && ask.kind === 'propose').length
  }

  #send(ask: Ask, withinMs: number, done: (answer: Answer) => void): void {
    const { cluster } = this
    const standing = (index: number) =>
      ask.demand && { standing: { position: { lineage: `g${ask.group}`, index }, ageMs: 0 } }
    const follower =
      ask.kind === 'read' && (ask.demand?.level ?? 'strong') !== 'strong' ? this.#followers.get(ask.group) : undefined
    const after = ask.demand?.after
    if (follower && follower.index >= (after && 'index' in after ? after.index : 0)) {
      cluster.reach.after(1, () => {
        done({
          kind: 'answered',
          reply: follower.machine.query(ask.payload),
          repeated: false,
          by: 'follower',
          ...standing(follower.index),
        })
      })
    } else if (cluster.down.has(ask.group) && ask.kind === 'look') {
      cluster.reach.after(1, () => {
        done({ kind: 'answered', reply: cluster.answer(ask), repeated: false, by: 'follower' })
      })
    } else if (cluster.down.has(ask.group))
      cluster.reach.after(withinMs, () => {
        done({ kind: 'failed', code: 'no-leader', message: 'Nobody leads.' })
      })
    else
      cluster.reach.ask(ask, withinMs, (answer) => {
        done(answer.kind === 'answered' ? { ...answer, ...standing(this.#indexOf(ask.group)) } : answer)
      })
  }

  /** From now on weak reads go to a follower that applies nothing more. */
  stickFollower(group: number): void {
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

  wish(more: Partial<Wish> = {}): Wish {
    return { untilMs: this.cluster.nowMs + 10_000, ...more }
  }

  finish<Value>(procedure: Procedure<Value>): Value {
    return this.cluster.finish(procedure, this.reach)
  }

  put(key: string, text: string, session?: SessionPositions): Routed {
    const routed = this.finish(
      this.router.operate(
        { kind: 'put', key, value: utf8Encode(text) },
        this.wish({ demand: session?.demand('strong') }),
      ),
    )
    if (routed.kind === 'answered') session?.wrote(routed.standing?.position ?? null)
    return routed
  }

  /** Returns the value, or else the error code or the kind of the reply. */
  get(key: string, level?: Level, session = new SessionPositions()): string | null {
    const routed = this.finish(
      this.router.query({ kind: 'get', key }, this.wish({ demand: level && session.demand(level) })),
    )
    if (routed.kind !== 'answered') return routed.kind === 'failed' ? routed.code : routed.kind
    return routed.reply.kind === 'value' ? utf8Decode(routed.reply.value) : routed.reply.kind
  }

  scan(limit = 100, more: Partial<Wish> = {}): Routed {
    return this.finish(this.router.query({ kind: 'scan', prefix: 'k', from: '', to: null, limit }, this.wish(more)))
  }

  keyIn(group: number): string {
    return present(
      KEYS.find((key) => this.cluster.groupOfKey(key) === group),
      'every group has one of the keys',
    )
  }
}

const keysIn = (routed: Routed): readonly string[] =>
  routed.kind === 'answered' && routed.reply.kind === 'pairs' ? routed.reply.pairs.map(({ key }) => key) : [routed.kind]
const isWrite = ({ payload }: Ask): boolean => ['operate', 'once'].includes(decodeCommand(payload)?.kind ?? '')

describe('a write', () => {
  it.each(['operate', 'once'] as const)('whose response is lost while its slot moves is applied once (%s)', (way) => {
    const shop = new Shop()
    const key = shop.keyIn(1)
    shop.meddle = (ask, send, done) => {
      if (ask.kind !== 'propose' || !isWrite(ask)) return send(done)
      shop.meddle = (_, sendOn, then) => {
        sendOn(then)
      }
      send(() => {
        shop.startMove(key, 2)
        shop.reach.after(1_500, () => {
          done({ kind: 'unknown', message: 'The answer was lost.' })
        })
      })
    }
    expect(shop.finish(shop.router[way]({ kind: 'add', key, delta: 1 }, shop.wish()))).toMatchObject({
      group: 1,
      reply: { value: 1 },
    })
    expect(shop.finish(shop.router[way]({ kind: 'add', key, delta: 1 }, shop.wish()))).toMatchObject({
      group: 2,
      reply: { value: 2 },
    })
  })

  it('follows its slot through a hand-over, and waits only for a moment', () => {
    const shop = new Shop()
    const key = shop.keyIn(1)
    const ended = shop.startMove(key, 3)
    for (let sum = 1; ended.length === 0 || sum < 5; sum++) {
      const beganMs = shop.cluster.nowMs
      expect(shop.finish(shop.router.operate({ kind: 'add', key, delta: 1 }, shop.wish()))).toMatchObject({
        reply: { value: sum },
      })
      expect(shop.cluster.nowMs - beganMs).toBeLessThan(100)
    }
    expect(shop.cluster.groupOfKey(key)).toBe(3)
  })

  it('stays unknown if its group never responds, and is not sent to another group', () => {
    const shop = new Shop()
    const key = shop.keyIn(1)
    shop.put(key, 'old')
    shop.meddle = (ask, send, done) => {
      send((answer) => {
        if (ask.kind === 'propose') shop.cluster.down.add(1)
        done(ask.kind === 'propose' ? { kind: 'unknown', message: 'Lost.' } : answer)
      })
    }
    expect(shop.put(key, 'new').kind).toBe('unknown')
  })

  it('gets a new session after its old one has expired, and the router closes its sessions', () => {
    const shop = new Shop()
    const [key, machine] = [shop.keyIn(2), shop.cluster.shard(2)]
    for (const text of ['a', 'b']) shop.put(key, text)
    expect(openSessions(machine)).toHaveLength(1)
    for (const use of openSessions(machine)) machine.apply(encodeCommand({ kind: 'expire-session', ...use }))
    expect(shop.put(key, 'c')).toMatchObject({ reply: { kind: 'done' } })
    shop.finish(shop.router.close(1_000))
    expect(openSessions(machine)).toEqual([])
  })
})

it('losing a group affects only its keys, and losing the configuration group only the locks', () => {
  const shop = new Shop()
  shop.cluster.down.add(0).add(2)
  expect(shop.put(shop.keyIn(1), 'a')).toMatchObject({ reply: { kind: 'done' } })
  expect(shop.put(shop.keyIn(2), 'a')).toMatchObject({
    kind: 'failed',
    message: expect.stringMatching(/^Group 2 \(\d+ of 1,024 slots\) did not answer/) as string,
  })
  expect(shop.finish(shop.router.query({ kind: 'lock', key: 'a' }, shop.wish()))).toMatchObject({
    kind: 'failed',
    code: 'no-leader',
  })
  expect(shop.scan()).toMatchObject({
    kind: 'failed',
    partial: { silent: [2], page: { pairs: [{ key: shop.keyIn(1) }] } },
  })
})

it('a request waits for a key of an in-doubt transaction, then fails as locked with its id', () => {
  const shop = new Shop()
  const keys = [shop.keyIn(1), shop.keyIn(2)] as const
  shop.meddle = (ask, send, done) => {
    if (decodeLedgerRequest(ask.payload)?.kind === 'decide') shop.cluster.down.add(1)
    send(done)
  }
  const outcome = shop.finish(
    shop.router.transact(
      { expect: [], read: [], write: keys.map((key) => ({ kind: 'put', key, value: utf8Encode('x') })) },
      shop.wish().untilMs,
    ),
  )
  expect(outcome).toMatchObject({ kind: 'unknown', id: expect.any(String) as string })
  const beganMs = shop.cluster.nowMs
  expect(shop.put(keys[1], 'y')).toMatchObject({ code: 'locked', transaction: 'id' in outcome && outcome.id })
  expect(shop.cluster.nowMs - beganMs).toBeGreaterThanOrEqual(10_000)
  expect(shop.get(keys[1])).toBe('locked')
})

it('transactions that need a lost group lock the keys of the others only once', () => {
  const shop = new Shop()
  const transfer = () =>
    shop.finish(
      shop.router.transact(
        transaction({ write: [put(shop.keyIn(1), 'x'), put(shop.keyIn(2), 'x')] }),
        shop.wish().untilMs,
      ),
    )
  shop.cluster.down.add(2)
  expect([transfer(), transfer()]).toMatchObject(
    new Array(2).fill({ kind: 'failed', message: expect.stringContaining('Group 2 does not answer') as string }),
  )
  expect(shop.cluster.asked.filter(({ payload }) => decodeLedgerRequest(payload)?.kind === 'prepare')).toHaveLength(1)
  shop.cluster.down.clear()
  expect(transfer().kind).toBe('committed')
})

it('a decision is sent with the next request to its group, or alone if none follows', () => {
  const shop = new Shop()
  const both = transaction({ write: [put(shop.keyIn(1), 'x'), put(shop.keyIn(2), 'x')] })
  const moments = new Map<number, string[]>()
  shop.cluster.onAsked = ({ group, payload }) => {
    if (group === 2)
      moments.set(shop.cluster.nowMs, [
        ...(moments.get(shop.cluster.nowMs) ?? []),
        decodeLedgerRequest(payload)?.kind ?? 'read',
      ])
  }
  const transfer = () => shop.finish(shop.router.transact(both, shop.wish().untilMs)).kind
  expect([transfer(), transfer(), shop.get(shop.keyIn(2)), transfer()]).toEqual([
    'committed',
    'committed',
    'x',
    'committed',
  ])
  shop.cluster.advance(2)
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
    const [shop, ann] = [new Shop(), new SessionPositions()]
    const key = shop.keyIn(1)
    shop.put(key, 'of ann', ann)
    shop.stickFollower(1)
    shop.put(key, 'of ben')
    expect([shop.get(key, 'read-your-writes', ann), shop.get(key, 'causal', ann)]).toEqual(['of ann', 'of ben'])
  })

  it('holds for a later process with an old table, at a follower of the former owner', () => {
    const [shop, ann] = [new Shop(), new SessionPositions()]
    const key = shop.keyIn(1)
    shop.put(key, 'old', ann)
    shop.stickFollower(1)
    shop.move(key, 2)
    shop.router = new Router(shop.reach)
    shop.put(key, 'new', ann)
    shop.meddle = (ask, send, done) => {
      send((answer) => {
        done(
          ask.kind === 'look' && answer.kind === 'answered'
            ? { ...answer, reply: encodeTable(shop.cluster.first) }
            : answer,
        )
      })
    }
    shop.router = new Router(shop.reach)
    expect([shop.get(key, 'eventual'), shop.get(key, 'read-your-writes', ann)]).toEqual(['old', 'new'])
  })

  it('holds for reads and scans after the slot has left and come back', () => {
    const [shop, ann] = [new Shop(), new SessionPositions()]
    const key = shop.keyIn(1)
    shop.stickFollower(1)
    shop.move(key, 2)
    shop.put(key, 'new', ann)
    shop.move(key, 1)
    shop.router = new Router(shop.reach)
    expect([shop.get(key, 'eventual'), shop.get(key, 'read-your-writes', ann)]).toEqual(['not-found', 'new'])
    expect(keysIn(shop.scan(100, { demand: ann.demand('read-your-writes') }))).toEqual([key])
  })
})

describe('a scan', () => {
  it('gives the first keys of all groups in order', () => {
    const shop = new Shop()
    for (const key of KEYS) shop.put(key, key)
    expect(keysIn(shop.scan(7))).toEqual(KEYS.slice(0, 7))
    expect([shop.scan(7), shop.scan(40)]).toMatchObject([{ reply: { more: true } }, { reply: { more: false } }])
  })

  it.each([
    ['source', 1],
    ['target', 2],
  ])('has each key once if a slot moves before the %s answers', (_, late) => {
    const shop = new Shop()
    for (const key of KEYS) shop.put(key, key)
    shop.meddle = (ask, send, done) => {
      if (ask.group !== late) return send(done)
      shop.meddle = (__, sendOn, then) => {
        sendOn(then)
      }
      shop.reach.after(10, () => {
        shop.startMove(shop.keyIn(1), 2)
      })
      shop.reach.after(900, () => {
        send(done)
      })
    }
    expect(keysIn(shop.scan())).toEqual(KEYS)
    expect(shop.cluster.table.moves).toMatchObject([{ state: 'done' }])
  })

  it('waits for the transactions that it finds, and not for those that come after it', () => {
    const shop = new Shop()
    const keys = KEYS.filter((key) => shop.cluster.groupOfKey(key) === 2)
    const take = (request: LedgerRequest): unknown => shop.cluster.shard(2).apply(encodeLedgerRequest(request))
    const prepare = (at: number): unknown =>
      take({
        kind: 'prepare',
        id: `1-${at}-0`,
        groups: [1, 2],
        part: transaction({ write: [put(keys[at % keys.length] ?? '', 'x')] }),
      })
    prepare(0)
    prepare(1)
    expect(shop.scan()).toMatchObject({ code: 'locked', transaction: '1-0-0' })
    // After each request one transaction ends and another begins, so the group always holds a lock.
    let ended = 0
    shop.cluster.onAsked = ({ group }) => {
      if (group !== 2) return
      take({ kind: 'resolve', resolutions: [{ id: `1-${ended}-0`, outcome: 'commit' }] })
      prepare(2 + ended++)
    }
    expect(keysIn(shop.scan())).toEqual(keys.slice(0, 2))
  })
})
