import * as fc from 'fast-check'
import { describe, expect, it, onTestFinished } from 'vitest'
import { seededRandom } from '#core/base'
import type { LogRecord } from '../../runtime/ports'
import { DamagedRead } from '../../runtime/wal'
import type { DiskPlan } from '../plan'
import { SimulatedDisk } from './disk'
import { plant } from '#test/simulation/planted/switch'

const PLAN: DiskPlan = { flushMinMs: 1, flushMeanMs: 1, sectorBytes: 512, tornShare: 0.5, capacityBytes: 1 << 20 }
const record = (value: number, bytes = 40): LogRecord => ({
  type: 1 + (value % 100),
  payload: new Uint8Array(bytes).fill(value),
})

/** A disk with a manually advanced clock. */
class Bench {
  readonly outcomes: string[] = []
  readonly disk: SimulatedDisk
  private due: { readonly atMs: number; readonly run: () => void }[] = []
  private nowMs = 0

  constructor(plan: Partial<DiskPlan> = {}, seed = 1) {
    this.disk = new SimulatedDisk(
      'n1',
      { ...PLAN, ...plan },
      seededRandom(seed),
      () => this.nowMs,
      (atMs, run) => {
        this.due.push({ atMs, run })
      },
    )
    this.disk.start()
  }

  append(...records: LogRecord[]): readonly number[] {
    return this.disk.log.append(records, (result) => {
      this.outcomes.push(result.ok ? 'ok' : result.error.code)
    })
  }

  /** Advances time. The default completes all log flushes, but not the delayed flush of the durability mark. */
  settle(ms = 100): void {
    const untilMs = this.nowMs + ms
    for (;;) {
      this.disk.endTurn()
      const [next] = this.due.filter(({ atMs }) => atMs <= untilMs).sort((one, other) => one.atMs - other.atMs)
      if (next === undefined) break
      this.due = this.due.filter((each) => each !== next)
      this.nowMs = next.atMs
      next.run()
    }
    this.nowMs = untilMs
  }

  restart(after: 'crash' | 'power-loss' = 'crash'): readonly number[] | string {
    this.disk.crash()
    if (after === 'power-loss') this.disk.losePower()
    this.due = []
    const found = this.disk.start()
    return found.ok ? found.value.map(({ payload }) => payload[0] ?? -1) : found.error.code
  }
}

describe('a simulated disk', () => {
  it('retains all flushed records, and at most a prefix of whole unflushed ones', async () => {
    await fc.assert(
      fc.property(
        fc.integer(),
        fc.array(fc.integer({ min: 1, max: 2000 }), { minLength: 1, maxLength: 12 }),
        fc.nat(12),
        (seed, sizes, flushed) => {
          const bench = new Bench({}, seed)
          const durable = Math.min(flushed, sizes.length)
          for (const [i, size] of sizes.entries()) {
            if (i < durable) {
              bench.append(record(i, size))
              bench.settle()
            } else bench.append(record(i, size))
          }
          bench.disk.endTurn()
          const found = bench.restart()
          expect(found).toEqual(Array.from({ length: found.length }, (_, i) => i))
          expect(found.length).toBeGreaterThanOrEqual(durable)
          expect(found.length).toBeLessThanOrEqual(sizes.length)
        },
      ),
    )
  })

  it('appends after the recovered records across any number of restarts', async () => {
    await fc.assert(
      fc.property(
        fc.integer(),
        fc.array(fc.tuple(fc.integer({ min: 1, max: 900 }), fc.boolean()), { maxLength: 20 }),
        (seed, steps) => {
          const bench = new Bench({ tornShare: 0.7 }, seed)
          let durable = 0
          for (const [size, isCrash] of steps) {
            bench.append(record(durable, size))
            if (isCrash) {
              bench.disk.endTurn()
              const found = bench.restart()
              expect(typeof found).not.toBe('string')
              durable = found.length
            } else {
              bench.settle()
              durable++
            }
          }
          expect(bench.restart()).toEqual(Array.from({ length: durable }, (_, i) => i))
        },
      ),
    )
  })

  it('tears a flush at its sectors: some of it is there, and none of it was acknowledged', () => {
    const lengths = Array.from({ length: 60 }, (_, seed) => {
      const bench = new Bench({}, seed)
      bench.append(...Array.from({ length: 30 }, (_each, i) => record(i, 100)))
      bench.disk.endTurn()
      expect(bench.outcomes).toEqual([])
      return bench.restart().length
    })
    expect(lengths.some((length) => length > 0 && length < 30)).toBe(true)
    expect(lengths.some((length) => length === 0)).toBe(true)
  })

  it('detects every bit flip that affects a record, including in the last flush', () => {
    const found = Array.from({ length: 300 }, (_, seed) => {
      const bench = new Bench({}, seed)
      for (let i = 0; i < 4; i++) {
        bench.append(record(i, 37))
        bench.settle()
      }
      bench.settle(2000)
      bench.disk.flipBit()
      const read = bench.restart()
      if (typeof read !== 'string') expect(read).toEqual([0, 1, 2, 3])
      return read
    })
    expect(found.filter((read) => typeof read === 'string').length).toBeGreaterThan(250)
  })

  it('detects a misdirected write and never returns a wrong record', () => {
    const bench = new Bench()
    const locations = Array.from({ length: 40 }, (_, i) => {
      const [location] = bench.append(record(i, 100))
      bench.settle()
      return location ?? 0
    })
    bench.disk.isMisdirectingNext = true
    bench.append(record(40, 100))
    bench.settle()
    let damaged = 0
    for (const [i, location] of locations.entries()) {
      try {
        expect(bench.disk.log.read(location).payload[0]).toBe(i)
      } catch (error) {
        if (!(error instanceof DamagedRead)) throw error
        damaged++
      }
    }
    expect(damaged).toBeGreaterThan(0)
    expect(bench.restart()).toBe('corrupt')
  })

  /** One record is durable, and the flush of the next one fails. */
  const withFailedFlush = (seed: number): Bench => {
    const bench = new Bench({ tornShare: 0 }, seed)
    bench.append(record(0))
    bench.settle()
    bench.disk.isFailingNext = true
    bench.append(record(1))
    bench.settle()
    return bench
  }

  it('rejects appends after a failed flush until a restart, and loses that flush in a power loss', () => {
    for (let seed = 0; seed < 20; seed++) {
      const bench = withFailedFlush(seed)
      expect(bench.outcomes).toEqual(['ok', 'disk-failed'])
      bench.append(record(2))
      bench.settle()
      expect(bench.outcomes.at(-1)).toBe('disk-failed')
      expect(bench.restart('power-loss')).toEqual([0])
    }
  })

  it('may still read a failed flush after a restart; the log writes it again, so that it stays', () => {
    const found = Array.from({ length: 20 }, (_, seed) => {
      const bench = withFailedFlush(seed)
      const read = bench.restart()
      expect(bench.restart('power-loss')).toEqual(read)
      return read.length
    })
    expect(new Set(found)).toEqual(new Set([1, 2]))
  })

  it('loses a failed flush in a power loss if the log does not rewrite it', () => {
    plant('disk/last-flush-not-written-again')
    onTestFinished(() => {
      plant(null)
    })
    const lost = Array.from({ length: 20 }, (_, seed) => withFailedFlush(seed)).filter(
      (bench) => bench.restart().length === 2 && bench.restart('power-loss').length !== 2,
    )
    expect(lost.length).toBeGreaterThan(0)
  })

  it('reports no-space at its capacity', () => {
    const bench = new Bench({ capacityBytes: 100_000 })
    for (let i = 0; i < 50 && bench.outcomes.at(-1) !== 'no-space'; i++) {
      bench.append(record(i, 6000))
      bench.settle()
    }
    expect(bench.outcomes).toContain('no-space')
  })

  it('frees released segments and still recovers the remaining records', () => {
    const bench = new Bench()
    const locations = Array.from({ length: 50 }, (_, i) => {
      const [location] = bench.append(record(i, 4000))
      bench.settle()
      return location ?? 0
    })
    const before = bench.disk.log.bytesUsed()
    bench.disk.log.release(locations[30] ?? 0)
    bench.settle()
    expect(bench.disk.log.bytesUsed()).toBeLessThan(before)
    expect(bench.disk.log.read(locations[40] ?? 0).payload[0]).toBe(40)
    const found = bench.restart()
    expect(found.length).toBeLessThan(30)
    expect(found).toEqual(Array.from({ length: found.length }, (_, i) => 50 - found.length + i))
  })
})
