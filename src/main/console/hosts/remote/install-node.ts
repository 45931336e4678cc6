/** Installs Node on a host where it is missing or too old. */
import { createHash, randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { promisify } from 'node:util'
import { constants, gzip } from 'node:zlib'
import { fail, joined, ok, t, textOf, type Failure, type Result, type Text } from '#core/base'
import type { BootstrapErrorCode, SshErrorCode } from '#contract/ssh-connection'
import type { Connection } from '#main/ssh'
import { VERSION_CHARACTERS } from './integrity'
import { LineReader } from './line-reader'
import { packageFor, readNode } from './node-package'
import { REMOTE_PATHS } from './paths'

/** The upload takes minutes on a slow link. */
const UPLOAD_TIMEOUT_MS = 9 * 60_000
const MEGABYTE = 1_000_000

/** Uploaded in chunks so that progress can be shown. */
const CHUNK_BYTES = MEGABYTE

/**
 * Prints three lines: the platform, its C library, and whether Quorate's folder allows execution. Leaves no files
 * behind.
 */
const INSPECT_SCRIPT = `uname -sm; getconf GNU_LIBC_VERSION || echo other
export LC_ALL=C
folder="$HOME"/${REMOTE_PATHS.root}
[ -d "$folder" ] || folder=$HOME
if file=$(mktemp "$folder/.try.XXXXXX" 2>&1); then chmod 700 "$file"; "$file" 2>/dev/null && home=fine || home=noexec; rm -f "$file"; else home="unwritable $file"; fi
echo "$home"`

type InstallResult = Result<null, BootstrapErrorCode | SshErrorCode>

/** Receives progress before and during an upload to a host. `share` ranges from 0 to 1. */
export type UploadProgress = (text: Text, share: number) => void

/** @param cause what is wrong with the host's Node; returned as the failure if none can be installed */
export async function installNode(
  connection: Connection,
  cause: Failure<BootstrapErrorCode | SshErrorCode>,
  onProgress: UploadProgress,
  nodeFile: string,
): Promise<InstallResult> {
  const found = await runScript(connection, () => INSPECT_SCRIPT, null, 3)
  if (!found.ok) return found
  const [system = '', library = '', home = ''] = found.value.lines
  const wanted = packageFor(system, library)
  const why = textOf(cause, 'message')
  if (wanted === null)
    return fail(
      cause.code,
      joined(why, t`Quorate has no Node build for this host (${system}, ${library}).`),
      textOf(cause, 'hint'),
    )
  if (home === 'noexec')
    return fail(
      cause.code,
      joined(why, t`Programs in the home directory are not allowed to run.`),
      t`Install Node 20 or newer on the host, or mount the directory without noexec.`,
    )
  if (/^unwritable.*(Read-only|denied)/.test(home))
    return fail(
      'read-only',
      joined(why, t`Node cannot be installed on the host.`),
      t`The SSH user’s home directory on the host must be writable.`,
    )
  const read = await readNode(
    wanted,
    () => onProgress(joined(why, t`${wanted.name} is being downloaded.`), 0),
    nodeFile,
  )
  if (!read.ok) return fail(cause.code, joined(why, textOf(read.error, 'message')), textOf(read.error, 'hint'))
  const node = read.value
  const content = await promisify(gzip)(node, { level: constants.Z_BEST_SPEED })
  const reportShare = (share: number): void =>
    onProgress(
      joined(why, t`Installing Node ${wanted.version}: uploading ${Math.ceil(content.length / MEGABYTE)} MB.`),
      share,
    )
  reportShare(0)
  const hash = createHash('sha256').update(node).digest('hex')
  const uploaded = await runScript(
    connection,
    () => installScript(hash, content.length),
    chunks(content, reportShare),
    1,
  )
  if (!uploaded.ok || uploaded.value.lines[0] === 'done') return uploaded.ok ? ok(null) : uploaded
  const { stderr } = uploaded.value
  if (/space|quota/i.test(stderr))
    return fail(
      'no-space',
      t`There is not enough space for Node: ${stderr}`,
      t`Free some space in the home directory on the host.`,
    )
  return fail(
    'start-failed',
    t`Node could not be installed on the host: ${stderr || t`it was corrupted in transfer or does not start`}.`,
    t`Install Node 20 or newer on the host.`,
  )
}

function* chunks(content: Buffer, reportShare: (share: number) => void): Generator<Buffer> {
  for (let at = 0; at < content.length; at += CHUNK_BYTES) {
    yield content.subarray(at, at + CHUNK_BYTES)
    reportShare(Math.min(1, (at + CHUNK_BYTES) / content.length))
  }
}

/** Returns the install script. The binary gets its final name only after its hash is verified and it has run once. */
const installScript = (hash: string, bytes: number): string => `umask 077
to="$HOME"/${REMOTE_PATHS.root}/${REMOTE_PATHS.node}/${hash.slice(0, VERSION_CHARACTERS)}
mkdir -p "$to" && head -c ${bytes} | gunzip > "$to/new.$$" && [ "$(sha256sum < "$to/new.$$" | cut -c 1-64)" = ${hash} ] && chmod 700 "$to/new.$$" && "$to/new.$$" -e 0 && mv -f "$to/new.$$" "$to/node" && echo done || { rm -f "$to/new.$$"; echo failed; }`

interface ScriptOutput {
  readonly lines: readonly string[]
  readonly stderr: string
}

/** Runs a script and returns its first `count` lines, skipping any earlier output of the login shell. */
async function runScript(
  connection: Connection,
  script: () => string,
  input: Iterable<Buffer> | null,
  count: number,
): Promise<Result<ScriptOutput, SshErrorCode | 'start-failed'>> {
  const marker = randomBytes(16).toString('hex')
  const process = await connection.run(`echo ${marker}\n${script()}`)
  if (!process.ok) return process
  const { stream, stderrTail: stderr } = process.value
  const timer = setTimeout(() => stream.destroy(), UPLOAD_TIMEOUT_MS)
  const reader = new LineReader(stream)
  if (input !== null) Readable.from(input).pipe(stream, { end: false })
  try {
    while ((await reader.next()) !== marker) {
      /* skip login shell output */
    }
    const lines: string[] = []
    while (lines.length < count) lines.push(await reader.next())
    return ok({ lines, stderr: stderr().trim() })
  } catch {
    return fail(
      'start-failed',
      t`The host closed the session before it finished. ${stderr().trim()}`,
      t`Try again. If the error persists, install Node 20 or newer on the host.`,
    )
  } finally {
    clearTimeout(timer)
    stream.destroy()
  }
}
