/** A damaged archive is reported as damaged, and a valid one is read, with the command line's inflater and the window's. */
import { constants, gzipSync, zstdCompressSync } from 'node:zlib'
import { Uint8ArrayReader, Uint8ArrayWriter, ZipWriter } from '@zip.js/zip.js'
import * as fc from 'fast-check'
import { packTar } from 'modern-tar'
import { describe, expect, it } from 'vitest'
import { inflateInBrowser, readLogs, type Inflate } from '#log-reader'
import { LINES, PIPED } from '#log-reader/compressed.fixture'
import { inflate as inflateInNode } from '#main/cli/diagnose/inflate'

const LOG = Buffer.from(LINES.join('\n'))
const INFLATERS = [inflateInNode, inflateInBrowser]

const zstd = (bytes: Uint8Array, level = 3): Buffer =>
  zstdCompressSync(bytes, {
    params: { [constants.ZSTD_c_checksumFlag]: 1, [constants.ZSTD_c_compressionLevel]: level },
  })
const tar = (files: Record<string, Uint8Array>): Promise<Uint8Array> =>
  packTar(
    Object.entries(files).map(([name, body]) => ({ header: { name, size: body.length, mtime: new Date(0) }, body })),
  )

async function zip(files: Record<string, Uint8Array>, options = {}): Promise<Uint8Array> {
  const writer = new ZipWriter(new Uint8ArrayWriter(), { useWebWorkers: false, lastModDate: new Date(1e12) })
  for (const [name, body] of Object.entries(files)) await writer.add(name, new Uint8ArrayReader(body), options)
  return writer.close()
}

async function* chunksOf(bytes: Uint8Array) {
  for (let at = 0; at < bytes.length; at += 999) yield bytes.subarray(at, at + 999)
}

/** A whole log lies beside the file, as it would in a bundle. */
async function read(name: string, bytes: Uint8Array, inflate: Inflate = inflateInNode) {
  const sources = [
    { name, bytes: chunksOf(bytes) },
    { name: 'whole', bytes: chunksOf(LOG) },
  ]
  const result = await readLogs(sources, { inflate, onProgress: () => true, hasLog: async () => true })
  if (!result.ok) throw new Error(result.error.code)
  const { digests, skipped } = result.value
  return {
    logs: digests.slice(0, -1).map(({ file, entries }) => ({ file, lines: entries.map(({ text }) => text) })),
    reasons: skipped.map(({ reason }) => reason),
  }
}

const TWO = { 'pg1.log': LOG, 'pg2.log': LOG }
const ARCHIVES = Object.entries({
  'a.gz': gzipSync(LOG),
  'a.zst': zstd(LOG),
  'long.zst': PIPED['zstd --long=31'],
  'a.bz2': PIPED.bzip2,
  'crc32.xz': PIPED['xz --check=crc32'],
  'sha256.xz': PIPED['xz --check=sha256'],
  'blocks.xz': PIPED['xz --threads=2 --block-size=1000'],
  'streamed.zip': await zip(TWO, { dataDescriptor: true }),
  'stored.zip': await zip(TWO, { dataDescriptor: false, level: 0 }),
  'zip64.zip': await zip(TWO, { zip64: true }),
  'nested.zip': await zip({ 'in.zip': await zip(TWO), 'pg3.log.zst': zstd(LOG) }, { level: 0 }),
  'packed.tar': await tar({ 'pg1.gz': gzipSync(LOG), 'pg2.zst': zstd(LOG) }),
  'stored.tar.gz': gzipSync(await tar(TWO), { level: 0 }),
  'a.tar.zst': zstd(await tar(TWO)),
})

describe.each(ARCHIVES)('%s', (name, whole) => {
  it('is read, also with zeros after it', async () => {
    for (const inflate of INFLATERS)
      for (const zeros of [0, 1, 10_240]) {
        const { logs, reasons } = await read(name, Buffer.concat([whole, Buffer.alloc(zeros)]), inflate)
        expect(reasons).toEqual([])
        expect(new Set(logs.map(({ lines }) => lines.join('\n')))).toEqual(new Set([LOG.toString()]))
      }
  })

  it('is damaged, or reads the same, after a flipped bit or a cut', async () => {
    const expected = await read(name, whole)
    const place = fc.nat(whole.length - 1)
    const flipped = fc
      .tuple(place, fc.nat(7))
      .map(([at, bit]) => whole.map((byte, each) => (each === at ? byte ^ (1 << bit) : byte)))
    const altered = fc.oneof(
      { arbitrary: flipped, weight: 3 },
      place.map((at) => whole.subarray(0, at)),
    )
    await fc.assert(
      fc.asyncProperty(altered, fc.constantFrom(...INFLATERS), async (bytes, inflate) => {
        const found = await read(name, bytes, inflate)
        if (!found.reasons.includes('damaged')) expect(found).toEqual(expected)
      }),
      { seed: 1, numRuns: 60 },
    )
  })
})

describe('an end that follows the content', () => {
  const named = Object.fromEntries(ARCHIVES)

  it.each([
    ['stored.tar.gz', 8],
    ['a.tar.zst', 4],
    ['blocks.xz', 36],
    ['sha256.xz', 56],
  ] as const)('is verified in %s, in each of its last %i bytes', async (name, count) => {
    for (let back = 1; back <= count; back++)
      for (const inflate of INFLATERS) {
        const bytes = (named[name] ?? LOG).map((byte, at, { length }) => (at === length - back ? byte ^ 1 : byte))
        expect((await read(name, bytes, inflate)).reasons).toContain('damaged')
      }
  })

  it.each(INFLATERS)('hides no gzip member whose beginning was zeroed', async (inflate) => {
    const bytes = Buffer.concat([gzipSync(LOG), gzipSync(LOG).fill(0, 0, 4)])
    expect((await read('a', bytes, inflate)).reasons).toEqual(['damaged'])
  })
})

describe('zstd', () => {
  it('joins frames, and passes over skippable and empty ones', async () => {
    const skippable = Buffer.from('5e2a4d1803000000010203', 'hex')
    const frames = [
      skippable,
      zstd(LOG.subarray(0, 99)),
      zstd(Buffer.of()),
      skippable,
      zstd(LOG.subarray(99)),
      skippable,
    ]
    expect(await read('a', Buffer.concat(frames))).toEqual({ logs: [{ file: 'a', lines: LINES }], reasons: [] })
  })

  // The compressor's checksum tells whether each byte was decoded right.
  it.each([-5, 1, 3, 9, 17])('decodes several blocks of level %i', async (level) => {
    const words = fc.sample(fc.oneof(fc.lorem(), fc.string({ unit: 'grapheme' })), { seed: 1, numRuns: 500 })
    const lines = Array.from({ length: 6_000 }, (_, at) => `${LINES[at % 40]} ${words[(at * at) % 499]} ${at}`)
    const log = Buffer.from(`${lines.join('\n')}${' '.repeat(300_000)}`)
    expect((await read('a', zstd(log, level))).reasons).toEqual([])
  })
})
