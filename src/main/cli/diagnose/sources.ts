/** Turns the files and directories on a command line into what the log reader takes. */
import { createReadStream, existsSync, readdirSync, realpathSync, statSync, type Stats } from 'node:fs'
import { open } from 'node:fs/promises'
import path from 'node:path'
import type { SkipReason } from '#contract/log-files'
import { CHUNK_BYTES, Unreadable, type Bytes, type LogSource, type Slices } from '#log-reader'
import { readFailure } from '../../text-file'

export const STANDARD_INPUT = 'Standard input'

function unreadable(name: string, error: unknown): Unreadable {
  const result = readFailure(name, error)
  return new Unreadable('unreadable', result.ok ? undefined : result.error)
}

async function* bytesOf(name: string, stream: () => Bytes): Bytes {
  try {
    yield* stream()
  } catch (error) {
    throw unreadable(name, error)
  }
}

const refused = (why: Unreadable | SkipReason): Bytes => ({
  [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(typeof why === 'string' ? new Unreadable(why) : why) }),
})

function slicesOf(file: string, { size }: Stats): Slices {
  async function read(offset: number, length: number): Promise<Uint8Array> {
    await using handle = await open(file)
    const { buffer, bytesRead } = await handle.read(new Uint8Array(length), 0, length, offset)
    return buffer.subarray(0, bytesRead)
  }
  return { size, read }
}

/** A link may also be broken, or part of a loop. */
function leadsToFile(link: string): boolean {
  try {
    return statSync(link).isFile()
  } catch {
    return false
  }
}

/** Pipes, devices and links to directories are read only if they were named. */
function* sourcesAt(
  name: string,
  given: Pick<LogSource, 'member' | 'isFound'>,
  seen: Set<string>,
): Generator<LogSource> {
  try {
    const stats = statSync(name)
    const real = stats.isFile() || stats.isDirectory() ? realpathSync(name) : name
    if (given.isFound && seen.has(real)) return
    seen.add(real)
    if (stats.isDirectory()) {
      const entries = readdirSync(name, { withFileTypes: true })
      // A link such as `current` gives way to the file itself.
      const ordered = entries.toSorted((one, other) => Number(one.isSymbolicLink()) - Number(other.isSymbolicLink()))
      for (const entry of ordered) {
        const child = path.join(name, entry.name)
        if (entry.isSymbolicLink() && !leadsToFile(child)) yield { name: child, bytes: refused('special') }
        else yield* sourcesAt(child, { ...given, isFound: true }, seen)
      }
    } else if (given.isFound && !stats.isFile()) yield { name, bytes: refused('special') }
    else {
      const bytes = bytesOf(name, () => createReadStream(name, { highWaterMark: CHUNK_BYTES }))
      yield { ...given, name, bytes, slices: stats.isFile() ? slicesOf(name, stats) : undefined }
    }
  } catch (error) {
    yield { name, bytes: refused(unreadable(name, error)) }
  }
}

/** Each word is FILE or MEMBER=FILE, and `-` is standard input. */
export function* sourcesOf(words: readonly string[]): Generator<LogSource> {
  const seen = new Set<string>()
  for (const word of new Set(words)) {
    const [, member, file = word] = existsSync(word) ? [] : (/^([\w.-]+)=(.+)/.exec(word) ?? [])
    if (file === '-') yield { name: STANDARD_INPUT, member, bytes: bytesOf(STANDARD_INPUT, () => process.stdin) }
    else yield* sourcesAt(file, { member }, seen)
  }
}
