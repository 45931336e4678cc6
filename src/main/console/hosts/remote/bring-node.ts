/** Puts a Node on a host that has none, or one that is too old. */
import { createHash, randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { promisify } from 'node:util'
import { constants, gzip } from 'node:zlib'
import { fail, ok, type Failure, type Result } from '../../../../core/base'
import type { EnterCode, ReachCode } from '../../../../contract/reach'
import type { Connection } from '../../../ssh'
import { VERSION_CHARACTERS } from './integrity'
import { Lines } from './lines'
import { packageFor, readNode } from './node-package'
import { REMOTE_PLACES } from './places'

/** A slow line takes minutes for it. */
const UPLOAD_TIMEOUT_MS = 9 * 60_000
const MEGABYTE = 1_000_000

/** Sent in pieces, so that people see how far it is. */
const PIECE_BYTES = MEGABYTE

/**
 * Prints three lines: the system, its C library, and whether a program in Quorate's folder could run. Leaves nothing.
 */
const LOOK_SCRIPT = `uname -sm; getconf GNU_LIBC_VERSION || echo other
export LC_ALL=C
folder="$HOME"/${REMOTE_PLACES.root}
[ -d "$folder" ] || folder=$HOME
if file=$(mktemp "$folder/.try.XXXXXX" 2>&1); then chmod 700 "$file"; "$file" 2>/dev/null && home=fine || home=noexec; rm -f "$file"; else home="unwritable $file"; fi
echo "$home"`

type Brought = Result<null, EnterCode | ReachCode>

/** Hears what is sent to a host, before and while that is done. `share`: how much of it, from 0 to 1. */
export type TellSent = (text: string, share: number) => void

/** @param why what the host has: that is the failure where nothing better can be brought */
export async function bringNode(
  connection: Connection,
  why: Failure<EnterCode | ReachCode>,
  tell: TellSent,
  nodeFile: string,
): Promise<Brought> {
  const found = await linesOf(connection, () => LOOK_SCRIPT, null, 3)
  if (!found.ok) return found
  const [system = '', library = '', home = ''] = found.value.lines
  const wanted = packageFor(system, library)
  if (wanted === null)
    return {
      ok: false,
      error: { ...why, message: `${why.message} None that Quorate has runs there (${system}, ${library}).` },
    }
  if (home === 'noexec')
    return fail(
      why.code,
      `${why.message} Programs in the home folder may not run.`,
      'Install Node 20 or newer there, or mount the folder without noexec.',
    )
  if (/^unwritable.*(Read-only|denied)/.test(home))
    return fail(
      'read-only',
      `${why.message} None can be put there.`,
      'The home folder there has to be writable for its user.',
    )
  const read = await readNode(wanted, () => tell(`${why.message} ${wanted.name} is fetched.`, 0), nodeFile)
  if (!read.ok) return fail(why.code, `${why.message} ${read.error.message}`, read.error.hint)
  const node = read.value
  const content = await promisify(gzip)(node, { level: constants.Z_BEST_SPEED })
  const told = (share: number): void =>
    tell(`${why.message} It gets Node ${wanted.version}: ${Math.ceil(content.length / MEGABYTE)} MB are sent.`, share)
  told(0)
  const hash = createHash('sha256').update(node).digest('hex')
  const put = await linesOf(connection, () => putScript(hash, content.length), pieces(content, told), 1)
  if (!put.ok || put.value.lines[0] === 'done') return put.ok ? ok(null) : put
  const { complaints } = put.value
  if (/space|quota/i.test(complaints))
    return fail('no-space', `There is no room for Node: ${complaints}`, 'Free some space in the home folder there.')
  return fail(
    'start-failed',
    `Node could not be put there: ${complaints || 'it arrived damaged or does not start'}.`,
    'Install Node 20 or newer there.',
  )
}

function* pieces(content: Buffer, told: (share: number) => void): Generator<Buffer> {
  for (let at = 0; at < content.length; at += PIECE_BYTES) {
    yield content.subarray(at, at + PIECE_BYTES)
    told(Math.min(1, (at + PIECE_BYTES) / content.length))
  }
}

/** It gets its name once it is whole and has run. */
const putScript = (hash: string, bytes: number): string => `umask 077
to="$HOME"/${REMOTE_PLACES.root}/${REMOTE_PLACES.node}/${hash.slice(0, VERSION_CHARACTERS)}
mkdir -p "$to" && head -c ${bytes} | gunzip > "$to/new.$$" && [ "$(sha256sum < "$to/new.$$" | cut -c 1-64)" = ${hash} ] && chmod 700 "$to/new.$$" && "$to/new.$$" -e 0 && mv -f "$to/new.$$" "$to/node" && echo done || { rm -f "$to/new.$$"; echo failed; }`

interface Said {
  readonly lines: readonly string[]
  readonly complaints: string
}

/** Runs a script, and returns the first lines that it prints itself: a login shell may say something before. */
async function linesOf(
  connection: Connection,
  script: () => string,
  input: Iterable<Buffer> | null,
  count: number,
): Promise<Result<Said, ReachCode | 'start-failed'>> {
  const mark = randomBytes(16).toString('hex')
  const process = await connection.run(`echo ${mark}\n${script()}`)
  if (!process.ok) return process
  const { stream, complaints } = process.value
  const timer = setTimeout(() => stream.destroy(), UPLOAD_TIMEOUT_MS)
  const reader = new Lines(stream)
  if (input !== null) Readable.from(input).pipe(stream, { end: false })
  try {
    while ((await reader.next()) !== mark) {
      /* what the login shell prints */
    }
    const lines: string[] = []
    while (lines.length < count) lines.push(await reader.next())
    return ok({ lines, complaints: complaints().trim() })
  } catch {
    return fail(
      'start-failed',
      `The host ended in the middle. ${complaints().trim()}`,
      'Try again. If it stays like that, install Node 20 or newer there.',
    )
  } finally {
    clearTimeout(timer)
    stream.destroy()
  }
}
