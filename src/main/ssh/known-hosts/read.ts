import { readFile, stat } from 'node:fs/promises'
import { fail, ok, type Result } from '../../../core/base'
import { parseKnownHosts, type KnownHostsLine } from './parse'

/** Room for 50,000 hashed lines with RSA keys. */
const FILE_BYTES_MAX = 32 * 1024 * 1024
const LINES_MAX = 100_000

/** OpenSSH takes these as empty files: missing ones, and global ones that only root may read. */
const LIKE_EMPTY = ['ENOENT', 'ENOTDIR', 'EACCES']

type Lines = Result<readonly KnownHostsLine[], 'known-hosts-unreadable'>

/**
 * Reads known_hosts files in the order given: the user's first, then the global ones. Fails if a file cannot be read
 * whole, because its hosts would look new, even those whose key was revoked.
 */
export async function readKnownHosts(files: readonly string[]): Promise<Lines> {
  const all = await Promise.all(files.map(readLines))
  return all.find((lines) => !lines.ok) ?? ok(all.flatMap((lines) => (lines.ok ? lines.value : [])))
}

/** Files as they were last read, for many hosts that connect at once: reading 10,000 hashed lines takes 50 ms. */
const lastRead = new Map<string, { readonly version: string; readonly lines: Promise<Lines> }>()

async function readLines(file: string): Promise<Lines> {
  try {
    const status = await stat(file)
    // /dev/null is given where no host shall be known.
    if (!status.isFile()) return ok([])
    if (status.size > FILE_BYTES_MAX) return unreadable(file, `it has more than ${FILE_BYTES_MAX / 1024 / 1024} MB`)
    const version = [status.dev, status.ino, status.size, status.mtimeMs, status.ctimeMs].join()
    const last = lastRead.get(file)
    if (last?.version === version) return await last.lines
    const lines = readFile(file, 'utf8').then((text) => parse(text, file))
    lastRead.set(file, { version, lines })
    return await lines
  } catch (error) {
    lastRead.delete(file)
    const code = (error as NodeJS.ErrnoException).code ?? 'unknown'
    return LIKE_EMPTY.includes(code) ? ok([]) : unreadable(file, code)
  }
}

function parse(text: string, file: string): Lines {
  const lines = parseKnownHosts(text, file)
  return lines.length > LINES_MAX ? unreadable(file, `it has more than ${LINES_MAX} lines`) : ok(lines)
}

const unreadable = (file: string, reason: string): Lines =>
  fail('known-hosts-unreadable', `${file} could not be read: ${reason}.`, 'Correct the file, then connect again.')
