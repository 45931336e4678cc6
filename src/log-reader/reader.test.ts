import { Uint8ArrayReader, Uint8ArrayWriter, ZipWriter } from '@zip.js/zip.js'
import { packTar } from 'modern-tar'
import { describe, expect, it } from 'vitest'
import { LOG_FILE_LIMITS } from '#contract/log-files'
import { inflateInBrowser as inflate, readLogs } from '.'
import { COMPRESSED, FILTERED, LINES, ZEROS } from './compressed.fixture'

type Files = Record<string, Uint8Array>

const LOG = Buffer.from(LINES.join('\n'))

const gzip = async (bytes: Uint8Array): Promise<Uint8Array> =>
  new Uint8Array(
    await new Response(new Blob([bytes]).stream().pipeThrough(new CompressionStream('gzip'))).arrayBuffer(),
  )
const GZIPPED = await gzip(LOG)

const tar = (files: Files) =>
  packTar(Object.entries(files).map(([name, body]) => ({ header: { name, size: body.length }, body })))

async function zip(files: Files, options = {}): Promise<Uint8Array> {
  const writer = new ZipWriter(new Uint8ArrayWriter(), { useWebWorkers: false })
  for (const [name, body] of Object.entries(files)) await writer.add(name, new Uint8ArrayReader(body), options)
  return writer.close()
}

async function* chunksOf(bytes: Uint8Array) {
  for (let at = 0; at < bytes.length; at += 1_000) yield bytes.subarray(at, at + 1_000)
}

async function read(files: Files, onProgress = () => true) {
  const sources = Object.entries(files).map(([name, bytes]) => ({ name, bytes: chunksOf(bytes) }))
  const result = await readLogs(sources, { inflate, onProgress, hasLog: async () => true })
  if (!result.ok) return { code: result.error.code }
  const { digests, skipped } = result.value
  return {
    texts: Object.fromEntries(digests.map(({ file, entries }) => [file, entries.map(({ text }) => text)])),
    skipped: Object.fromEntries(skipped.map(({ file, reason }) => [file, reason])),
  }
}

describe('readLogs', { timeout: 60_000 }, () => {
  const formats = Object.entries({ ...COMPRESSED, gzip: GZIPPED })

  it.each(formats)('reads %s, whatever the file is called', async (_format, a) => {
    expect(await read({ a })).toEqual({ texts: { a: LINES }, skipped: {} })
  })

  it.each(formats)('goes on after a %s file that is cut or altered', async (_format, whole) => {
    const altered = Buffer.from(whole).fill(0xaa, 40, 60)
    expect(await read({ cut: whole.subarray(0, -30), altered, b: LOG })).toMatchObject({
      texts: { b: LINES },
      skipped: { cut: 'damaged', altered: 'damaged' },
    })
  })

  it('reads a compressed log in an archive in an archive, and nothing deeper', async () => {
    const inner = await tar({ './n1/a.log.xz': COMPRESSED.xz, deep: await zip({ a: LOG }), 'b.gz': GZIPPED })
    expect(await read({ z: await zip({ 'in.tgz': await gzip(inner), '../c': LOG }) })).toEqual({
      texts: { 'z/in.tgz/n1/a.log.xz': LINES, 'z/in.tgz/b.gz': LINES, 'z/../c': LINES },
      skipped: { 'z/in.tgz/deep': 'too-deep' },
    })
  })

  it('lists why each file was skipped', async () => {
    const bundle = await tar({
      secret: await zip({ a: LOG }, { password: 'x', zipCrypto: true }),
      core: Uint8Array.from({ length: 9_999 }, (_, at) => at + 1),
      conf: Buffer.from('port = 5432\n'),
      filtered: FILTERED,
      cut: (await zip({ a: LOG })).subarray(0, -40),
      log: LOG,
    })
    expect(await read({ t: bundle })).toEqual({
      texts: { 't/log': LINES },
      skipped: {
        't/secret/a': 'encrypted',
        't/core': 'binary',
        't/conf': 'not-a-log',
        't/filtered': 'unsupported',
        't/cut': 'damaged',
      },
    })
  })

  it('keeps the files before the cut in an archive', async () => {
    const whole = await tar({ a: LOG, b: LOG })
    expect(await read({ t: whole.subarray(0, -2_000) })).toMatchObject({
      texts: { 't/a': LINES },
      skipped: { 't/b': 'damaged' },
    })
  })

  it.each(Object.entries(ZEROS))('gives up a %s file that expands without end', async (_format, zeros) => {
    const bomb = Buffer.concat(Array.from({ length: 1_000 }, () => zeros))
    expect(await read({ bomb, b: LOG })).toMatchObject({ texts: { b: LINES }, skipped: { bomb: 'too-large' } })
  })

  it('refuses too many files, and ends when it is told to', async () => {
    const files = Array.from({ length: LOG_FILE_LIMITS.filesMax }, (_, at) => [`${at}`, Uint8Array.of(1, 2)])
    expect(await read({ b: LOG, t: await tar(Object.fromEntries(files)) })).toEqual({ code: 'invalid-input' })
    expect(await read({ b: LOG }, () => false)).toEqual({ code: 'cancelled' })
  })
})
