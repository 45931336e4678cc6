import { readFile, stat } from 'node:fs/promises'
import { decodeText, errorCode, fail, ok, t, textOf, type Result, type Text } from '#core/base'
import { parseKnownHosts, type KnownHostsLine } from './parse'

/** Room for 50,000 hashed lines with RSA keys. */
const FILE_BYTES_MAX = 32 * 1024 * 1024
const LINES_MAX = 100_000

/** OpenSSH treats these as empty files: missing ones, and global ones that only root may read. */
const IGNORED_ERROR_CODES = ['ENOENT', 'ENOTDIR', 'EACCES']

type Lines = Result<readonly KnownHostsLine[], 'known-hosts-unreadable'>

/**
 * Reads known_hosts files in the given order: the user's first, then the global ones. Fails if a file cannot be read
 * completely, because its hosts would appear unknown, even those with a revoked key.
 */
export async function readKnownHosts(files: readonly string[]): Promise<Lines> {
  const all = await Promise.all(files.map(readLines))
  return all.find((lines) => !lines.ok) ?? ok(all.flatMap((lines) => (lines.ok ? lines.value : [])))
}

/** Cache for many hosts that connect simultaneously: parsing 10,000 hashed lines takes 50 ms. */
const fileCache = new Map<string, { readonly version: string; readonly lines: Promise<Lines> }>()

async function readLines(file: string): Promise<Lines> {
  try {
    const status = await stat(file)
    // /dev/null is configured when no host should be known.
    if (!status.isFile()) return ok([])
    if (status.size > FILE_BYTES_MAX) return unreadable(file, t`it is larger than ${FILE_BYTES_MAX / 1024 / 1024} MB`)
    const version = [status.dev, status.ino, status.size, status.mtimeMs, status.ctimeMs].join()
    const last = fileCache.get(file)
    if (last?.version === version) return await last.lines
    const lines = readFile(file, 'latin1').then((bytes) => parse(bytes, file))
    fileCache.set(file, { version, lines })
    return await lines
  } catch (error) {
    fileCache.delete(file)
    const code = errorCode(error)
    return IGNORED_ERROR_CODES.includes(code) ? ok([]) : unreadable(file, code)
  }
}

/**
 * PowerShell's `>>` appends UTF-16 and `ssh` appends UTF-8, so one file can hold both. Entries are ASCII, in which the
 * two differ only by zero bytes and a mark.
 */
const UTF16_BYTES = /\0|\xff\xfe|\xfe\xff/g

function parse(bytes: string, file: string): Lines {
  const text = decodeText(Buffer.from(bytes.replace(UTF16_BYTES, ''), 'latin1'), file, { isLenient: true })
  if (!text.ok) return fail('known-hosts-unreadable', textOf(text.error, 'message'), textOf(text.error, 'hint'))
  const lines = parseKnownHosts(text.value, file)
  return lines.length > LINES_MAX ? unreadable(file, t`it has more than ${LINES_MAX} lines`) : ok(lines)
}

const unreadable = (file: string, reason: Text): Lines =>
  fail('known-hosts-unreadable', t`${file} could not be read: ${reason}.`, t`Correct the file, then connect again.`)
