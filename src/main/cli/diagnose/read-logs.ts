/** Streams log files into a digest. */
import { createReadStream, existsSync } from 'node:fs'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { Digester, HEAD_BYTES, isGzip, logDecoder, memberNamesOf, type MemberDigest } from '#core/log-files'
import { formatBytes } from '#core/observe'
import { readFailure } from '../../text-file'
import { abort, CommandError, must } from '../outcome'

const CHUNK_BYTES = 64 * 1024

/** Returns the first bytes, and the whole stream with them. */
async function peek(stream: AsyncIterable<Buffer>): Promise<{ head: Buffer; whole: AsyncIterable<Buffer> }> {
  const rest = stream[Symbol.asyncIterator]()
  let head = Buffer.alloc(0)
  while (head.length < HEAD_BYTES) {
    const next = await rest.next()
    if (next.done) break
    head = Buffer.concat([head, next.value])
  }
  async function* whole(): AsyncGenerator<Buffer> {
    yield head
    yield* { [Symbol.asyncIterator]: () => rest }
  }
  return { head, whole: whole() }
}

async function* textOf(file: string, name: string): AsyncGenerator<string> {
  const packed = await peek(file === '-' ? process.stdin : createReadStream(file, { highWaterMark: CHUNK_BYTES }))
  // The pipeline's error reaches the reader of its last stream.
  const { head, whole } = isGzip(packed.head)
    ? await peek(pipeline(packed.whole, createGunzip({ chunkSize: CHUNK_BYTES }), () => undefined))
    : packed
  const decoder = logDecoder(head, name)
  if (!decoder.ok) throw new CommandError({ ...decoder.error, code: 'invalid-input' })
  for await (const chunk of whole) yield decoder.value(chunk)
}

function explain(error: unknown, name: string): never {
  const { code } = error as NodeJS.ErrnoException
  if (code === undefined) throw error
  if (code === 'EISDIR') abort('usage', `${name} is a directory.`, 'Specify the log files in that directory.')
  if (code.startsWith('Z_'))
    abort(
      'invalid-input',
      `${name} is a damaged or incomplete gzip file.`,
      'To read the intact part, pipe zcat into this command.',
    )
  return must(readFailure(name, error))
}

/** Each word is FILE or MEMBER=FILE, and `-` is standard input. */
export async function readLogs(words: readonly string[], progress: (text: string) => void): Promise<MemberDigest[]> {
  const inputs = [...new Set(words)].map((word) => {
    const [, member, file = word] = existsSync(word) ? [] : (/^([\w.-]+)=(.+)/.exec(word) ?? [])
    return { member, file }
  })
  const members = memberNamesOf(inputs.map(({ file }) => (file === '-' ? 'stdin' : file)))
  const digester = new Digester()
  for (const [at, { file, member }] of inputs.entries()) {
    const name = file === '-' ? 'Standard input' : file
    digester.beginFile(name, member ?? members[at] ?? name)
    let read = 0
    try {
      for await (const text of textOf(file, name)) {
        digester.write(text)
        progress(`${name}: ${formatBytes((read += text.length))} read`)
      }
    } catch (error) {
      explain(error, name)
    }
  }
  return digester.finish()
}
