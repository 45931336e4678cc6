import fs from 'node:fs'
import path from 'node:path'
import { crc32 } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { Result } from '#core/base'
import type { LogRecord, StorageFailureCode } from '#managed/runtime/ports'
import { openWal } from '#managed/runtime/disk'
import type { OpenedWal, Wal } from '#managed/runtime/wal'
import { mayMount, mountSmallDisk } from './support/disk'
import { temporaryFolder } from './support/folders'

const IDENTITY = { clusterId: 'c1', nodeId: 'n1' }
const SEGMENT_BYTES = 4096
const FIRST = 'segment-000000001.log'

const open = (directory: string, identity = IDENTITY, segmentBytes = SEGMENT_BYTES) =>
  openWal({ directory, identity, segmentBytes, nowMs: () => performance.now() })

async function opened(directory: string): Promise<OpenedWal> {
  const result = await open(directory)
  if (!result.ok) throw new Error(result.error.message)
  return result.value
}

const append = (wal: Wal, records: readonly LogRecord[]): Promise<Result<undefined, StorageFailureCode>> =>
  new Promise((resolve) => {
    wal.append(records, resolve)
  })
const close = (wal: Wal): Promise<void> =>
  new Promise((resolve) => {
    wal.close(resolve)
  })
const record = (type: number, text: string): LogRecord => ({ type, payload: Buffer.from(text) })
const texts = (records: Iterable<LogRecord>): string[] =>
  [...records].map(({ type, payload }) => `${type}:${Buffer.from(payload).toString()}`)

const copyOf = (base: string): string => {
  const directory = temporaryFolder()
  fs.cpSync(base, directory, { recursive: true })
  return directory
}

/** Changes the bytes of a file in place. */
function change(file: string, damage: (bytes: Buffer) => void): void {
  const bytes = fs.readFileSync(file)
  damage(bytes)
  fs.writeFileSync(file, bytes)
}

const markOf = (directory: string): string => path.join(directory, 'mark')

/**
 * A log of three flushes, closed; returns where each flush begins, where the last one ends, and the mark as it was
 * before that.
 */
async function threeFlushes(directory: string): Promise<{ starts: number[]; end: number; markBefore: Buffer }> {
  const { wal } = await opened(directory)
  const starts: number[] = []
  let markBefore = Buffer.alloc(0)
  for (const word of ['first', 'second', 'third and last']) {
    starts.push(wal.bytesInUse())
    markBefore = fs.readFileSync(markOf(directory))
    await append(wal, [record(7, word)])
  }
  const end = wal.bytesInUse()
  await close(wal)
  return { starts, end, markBefore }
}

/** The same, but the process ended before it knew the last flush to be durable. */
async function lastUnfinished(): Promise<{ base: string; starts: number[]; end: number }> {
  const base = temporaryFolder()
  const { starts, end, markBefore } = await threeFlushes(base)
  fs.writeFileSync(markOf(base), markBefore)
  return { base, starts, end }
}

async function recoveredTexts(directory: string): Promise<string[] | string> {
  const result = await open(directory)
  if (!result.ok) return result.error.code
  const read = texts(result.value.recovered)
  await close(result.value.wal)
  return read
}

describe('a log that was closed', () => {
  test('reads back what was appended, in order, across segments', async () => {
    const directory = temporaryFolder()
    const { wal } = await opened(directory)
    const written = Array.from({ length: 200 }, (_, i) => record(i % 256, 'x'.repeat(i) + i))
    const locations = wal.append(written.slice(0, 100), () => {
      /* the second append ends later */
    })
    expect(texts([wal.read(locations[42] as number)])).toEqual(texts([written[42] as LogRecord]))
    expect(await append(wal, written.slice(100))).toEqual({ ok: true, value: undefined })
    expect(texts([wal.read(locations[42] as number)])).toEqual(texts([written[42] as LogRecord]))
    await close(wal)
    const again = await opened(directory)
    const recovered = [...again.recovered]
    expect(texts(recovered)).toEqual(texts(written))
    expect(recovered.map(({ location }) => location).slice(0, 100)).toEqual(locations)
    expect(again.wal.bytesUsed()).toBeGreaterThan(3 * SEGMENT_BYTES)
    await close(again.wal)
  })

  test('a burst over many segments leaves no gap between them at any moment', async () => {
    const directory = temporaryFolder()
    const { wal } = await opened(directory)
    let done = false
    const look = (): void => {
      const segments = fs
        .readdirSync(directory)
        .filter((name) => name.endsWith('.log'))
        .sort()
      expect(segments).toEqual(segments.map((_name, i) => `segment-${String(i + 1).padStart(9, '0')}.log`))
      if (!done) setImmediate(look)
    }
    look()
    for (let burst = 0; burst < 10; burst += 1)
      await append(
        wal,
        Array.from({ length: 1 + burst }, (_, i) => record(1, 'b'.repeat(1500) + i)),
      )
    done = true
    await close(wal)
    expect(await recoveredTexts(directory)).toHaveLength(55)
  })

  test('closing finishes what was appended, new segments included', async () => {
    const directory = temporaryFolder()
    const { wal } = await opened(directory)
    const appended = append(
      wal,
      Array.from({ length: 20 }, (_, i) => record(1, 'c'.repeat(1000) + i)),
    )
    await close(wal)
    expect(await appended).toMatchObject({ ok: true })
    expect(await recoveredTexts(directory)).toHaveLength(20)
  })

  test('many appends share one flush', async () => {
    const { wal } = await opened(temporaryFolder())
    await Promise.all(Array.from({ length: 50 }, (_, i) => append(wal, [record(1, String(i))])))
    expect(wal.statistics()).toMatchObject({ flushes: 1, records: 50 })
    await close(wal)
  })

  test('holds any sequence of appends, restarts included', async () => {
    const step = fc.oneof(
      fc.constant('restart' as const),
      fc.array(fc.record({ type: fc.integer({ min: 0, max: 255 }), payload: fc.uint8Array({ maxLength: 1500 }) }), {
        maxLength: 6,
      }),
    )
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 12 }), async (steps) => {
        const directory = temporaryFolder()
        const model: LogRecord[] = []
        let { wal } = await opened(directory)
        for (const each of steps) {
          if (each === 'restart') {
            await close(wal)
            const again = await opened(directory)
            expect(texts(again.recovered)).toEqual(texts(model))
            wal = again.wal
          } else {
            model.push(...each)
            await append(wal, each)
          }
        }
        await close(wal)
        expect(await recoveredTexts(directory)).toEqual(texts(model))
      }),
      { numRuns: 40 },
    )
  })
})

describe('a torn tail', () => {
  test('cut short at every byte of the last record: the records before it are there, and the log goes on', async () => {
    const { base, starts, end } = await lastUnfinished()
    for (let at = starts[2] as number; at < end; at += 1) {
      const directory = copyOf(base)
      change(path.join(directory, FIRST), (bytes) => bytes.fill(0, at))
      const { wal, recovered } = await opened(directory)
      const read = texts(recovered)
      const whole = read.length === 3
      // The last bytes of a record are padding: where nothing but padding was cut, the record is whole.
      expect(read).toEqual(['7:first', '7:second', ...(whole ? ['7:third and last'] : [])])
      if (at < end - 7) expect(whole).toBe(false)
      await append(wal, [record(7, 'after')])
      await close(wal)
      expect((await recoveredTexts(directory)).at(-1)).toBe('7:after')
    }
  })

  test('any byte of the last record changed: it is gone, never misread', async () => {
    const { base, starts, end } = await lastUnfinished()
    const padded = end - 8
    for (let at = starts[2] as number; at < end; at += 1) {
      for (const mask of [0x01, 0x80, 0xff]) {
        const directory = copyOf(base)
        change(path.join(directory, FIRST), (bytes) => {
          bytes[at] = (bytes[at] as number) ^ mask
        })
        const read = await recoveredTexts(directory)
        const expected = ['7:first', '7:second']
        if (at >= padded && read.length === 3) expect(read).toEqual([...expected, '7:third and last'])
        else expect(read).toEqual(expected)
      }
    }
  })

  test('pages of one flush that reached the disk out of order are a torn tail, not damage', async () => {
    const directory = temporaryFolder()
    const { wal } = await opened(directory)
    await append(wal, [record(1, 'durable')])
    const from = wal.bytesInUse()
    const markBefore = fs.readFileSync(markOf(directory))
    await append(wal, [record(1, 'lost'), record(1, 'there'), record(1, 'there too')])
    await close(wal)
    fs.writeFileSync(markOf(directory), markBefore)
    change(path.join(directory, FIRST), (bytes) => bytes.fill(0, from, from + 24))
    expect(await recoveredTexts(directory)).toEqual(['1:durable'])
    expect(await recoveredTexts(directory)).toEqual(['1:durable'])
  })
})

describe('a last flush that was durable', () => {
  test('any byte of it changed, or zeros from there on, is reported', async () => {
    const base = temporaryFolder()
    const { starts, end } = await threeFlushes(base)
    // The last bytes of a record are padding, which carries no meaning.
    for (let at = starts[2] as number; at < end - 7; at += 1) {
      const flipped = copyOf(base)
      change(path.join(flipped, FIRST), (bytes) => {
        bytes[at] = (bytes[at] as number) ^ 0x10
      })
      expect(await recoveredTexts(flipped)).toBe('corrupt')
      const zeroed = copyOf(base)
      change(path.join(zeroed, FIRST), (bytes) => bytes.fill(0, at))
      expect(await recoveredTexts(zeroed)).toBe('corrupt')
    }
  })

  test('a flush that failed is written again before it counts: the page cache still has it, the disk may not', async () => {
    const directory = temporaryFolder()
    const { wal } = await opened(directory)
    await append(wal, [record(1, 'durable')])
    const from = wal.bytesInUse()
    const refuse = (): never => {
      throw Object.assign(new Error('the disk refuses'), { code: 'EIO' })
    }
    const flushes = [
      vi.spyOn(fs, 'fdatasyncSync').mockImplementation(refuse),
      vi.spyOn(fs, 'fdatasync').mockImplementation((_fd, done) => {
        process.nextTick(done, Object.assign(new Error('the disk refuses'), { code: 'EIO' }))
      }),
    ]
    expect(await append(wal, [record(1, 'refused')])).toMatchObject({ ok: false, error: { code: 'disk-failed' } })
    await close(wal)
    for (const flush of flushes) flush.mockRestore()
    const written = vi.spyOn(fs, 'writeSync')
    onTestFinished(() => {
      written.mockRestore()
    })
    expect(await recoveredTexts(directory)).toEqual(['1:durable', '1:refused'])
    const calls: readonly (readonly unknown[])[] = written.mock.calls
    const rewritten = calls.filter(
      ([, data, , , position]) => position === from && Buffer.isBuffer(data) && data.includes('refused'),
    )
    expect(rewritten).toHaveLength(1)
  })
})

describe('a log that is not all there', () => {
  const lived = async (): Promise<string> => {
    const directory = temporaryFolder()
    await threeFlushes(directory)
    return directory
  }

  test('a segment that is shorter than it was made is damage, wherever it ends', async () => {
    const base = await lived()
    for (const bytes of [0, 20, 100, SEGMENT_BYTES / 2, SEGMENT_BYTES - 1]) {
      const directory = copyOf(base)
      fs.truncateSync(path.join(directory, FIRST), bytes)
      expect(await recoveredTexts(directory)).toBe('corrupt')
    }
  })

  test('a log that lived and is gone is damage, and so is one whose mark is gone', async () => {
    const base = await lived()
    for (const names of [[FIRST], ['mark'], [FIRST, 'mark']]) {
      const directory = copyOf(base)
      for (const name of names) fs.rmSync(path.join(directory, name))
      expect(await recoveredTexts(directory)).toBe('corrupt')
    }
  })

  test('an older copy of a segment, and the segment of another log, are told', async () => {
    const directory = temporaryFolder()
    const first = await opened(directory)
    await append(first.wal, [record(1, 'old')])
    const older = fs.readFileSync(path.join(directory, FIRST))
    await append(first.wal, [record(1, 'new')])
    await close(first.wal)
    for (const segment of [older, fs.readFileSync(path.join(await lived(), FIRST))]) {
      const damaged = copyOf(directory)
      fs.writeFileSync(path.join(damaged, FIRST), segment)
      expect(await recoveredTexts(damaged)).toBe('corrupt')
    }
  })

  test('one slot of the mark may be damaged: the other one tells how far the log goes', async () => {
    const base = await lived()
    for (const slot of [0, 4096]) {
      const directory = copyOf(base)
      change(markOf(directory), (bytes) => {
        bytes[slot + 9] = (bytes[slot + 9] as number) ^ 1
      })
      expect(await recoveredTexts(directory)).toHaveLength(3)
    }
    change(markOf(base), (bytes) => bytes.fill(0))
    expect(await recoveredTexts(base)).toBe('corrupt')
  })

  test('a log of the first format, without ids and a mark, opens as before and has both from then on', async () => {
    const directory = await lived()
    fs.rmSync(markOf(directory))
    fs.writeFileSync(path.join(directory, 'identity.json'), '{"format":1,"clusterId":"c1","nodeId":"n1"}')
    change(path.join(directory, FIRST), (bytes) => {
      bytes.fill(0, 20, 28)
      bytes.writeUInt32LE(crc32(bytes.subarray(0, 28)), 28)
    })
    expect(await recoveredTexts(directory)).toHaveLength(3)
    expect(await recoveredTexts(directory)).toHaveLength(3)
    change(path.join(directory, FIRST), (bytes) => bytes.fill(0, 100))
    expect(await recoveredTexts(directory)).toBe('corrupt')
  })
})

describe('damage before the tail', () => {
  test('any byte of an earlier flush changed is reported, and never dropped in silence', async () => {
    const base = temporaryFolder()
    const { starts } = await threeFlushes(base)
    const whole = fs.readFileSync(path.join(base, FIRST))
    for (let at = 0; at < (starts[2] as number); at += 1) {
      const directory = temporaryFolder()
      fs.cpSync(base, directory, { recursive: true })
      const damaged = Buffer.from(whole)
      damaged[at] = (damaged[at] as number) ^ 0x10
      fs.writeFileSync(path.join(directory, FIRST), damaged)
      const read = await recoveredTexts(directory)
      // Padding and the unused bytes of the segment header are covered by no checksum and carry no meaning.
      if (read !== 'corrupt') expect(read).toEqual(['7:first', '7:second', '7:third and last'])
      else expect(read).toBe('corrupt')
    }
  })

  test.each([
    ['the first', 1],
    ['one in the middle', 2],
    ['the last that is sealed off', 3],
  ])('%s segment missing', async (_name, missing) => {
    const directory = temporaryFolder()
    const { wal } = await opened(directory)
    for (let i = 0; i < 9; i += 1) await append(wal, [record(1, 'y'.repeat(1000) + i)])
    await close(wal)
    fs.unlinkSync(path.join(directory, `segment-00000000${missing}.log`))
    for (const name of fs.readdirSync(directory))
      if (name === 'segment-000000004.log') fs.unlinkSync(path.join(directory, name))
    expect(await recoveredTexts(directory)).toBe('corrupt')
  })

  test('bytes of another place never pass for a record', async () => {
    const directory = temporaryFolder()
    const { starts, end } = await threeFlushes(directory)
    const file = path.join(directory, FIRST)
    const bytes = fs.readFileSync(file)
    bytes.copy(bytes, end, starts[2], end)
    fs.writeFileSync(file, bytes)
    expect(await recoveredTexts(directory)).toHaveLength(3)
  })
})

describe('whose folder it is', () => {
  test('a folder of another cluster or node is refused and left alone', async () => {
    const directory = temporaryFolder()
    await threeFlushes(directory)
    for (const other of [
      { clusterId: 'c2', nodeId: 'n1' },
      { clusterId: 'c1', nodeId: 'n2' },
    ]) {
      const result = await open(directory, other)
      expect(result).toMatchObject({ ok: false, error: { code: 'wrong-folder' } })
    }
    expect(await recoveredTexts(directory)).toHaveLength(3)
  })

  test('two at once are refused, under any name of the folder', async () => {
    const directory = temporaryFolder()
    const link = `${directory}-link`
    fs.symlinkSync(directory, link)
    onTestFinished(() => {
      fs.unlinkSync(link)
    })
    const { wal } = await opened(directory)
    expect(await open(link)).toMatchObject({ ok: false, error: { code: 'in-use' } })
    await close(wal)
    expect(await recoveredTexts(link)).toEqual([])
  })
})

test.skipIf(!mayMount())('a full disk stops the log with no-space, and what was acknowledged is there', async () => {
  const directory = temporaryFolder()
  mountSmallDisk(directory, '64k')
  const { wal } = await opened(directory)
  let acknowledged = 0
  let outcome = await append(wal, [record(1, 'z'.repeat(1000))])
  for (; outcome.ok && acknowledged < 1000; acknowledged += 1)
    outcome = await append(wal, [record(1, 'z'.repeat(1000))])
  expect(outcome).toMatchObject({ ok: false, error: { code: 'no-space' } })
  expect(await append(wal, [record(1, 'more')])).toMatchObject({ ok: false, error: { code: 'no-space' } })
  await close(wal)
  const read = await recoveredTexts(directory)
  expect(read.length).toBeGreaterThanOrEqual(acknowledged)
})
