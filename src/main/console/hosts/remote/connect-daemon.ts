/** Connects to the host daemon over an SSH connection, installing and starting it if needed. */
import { createHash, randomBytes } from 'node:crypto'
import { readFile, stat } from 'node:fs/promises'
import path from 'node:path'
import type { Duplex } from 'node:stream'
import { fail, mapText, ok, t, type Result, type Text } from '#core/base'
import type { BootstrapErrorCode, SshErrorCode } from '#contract/ssh-connection'
import { isPackaged } from '#main/installed'
import { shellQuote, type Connection } from '#main/ssh'
import { installNode, type UploadProgress } from './install-node'
import type { BootstrapFault, BootstrapMessage, BootstrapRequest } from './bootstrap'
import { CHANGED_HINT, PROGRAM_FILES, VERSION_CHARACTERS, versionOf } from './integrity'
import { LineReader } from './line-reader'
import { REMOTE_PATHS } from './paths'

const LIMITS = {
  /** Covers the whole bootstrap, including the upload. */
  enterTimeoutMs: 60_000,
} as const

const ERROR_CHARACTERS_MAX = 1_000

/** The built programs that remote hosts need. */
export interface Programs {
  /** Source of the bootstrap script, passed to the host's Node as text. */
  readonly bootstrap: string
  readonly contents: readonly Buffer[]
  /** Manifest sent to the host. The version is a content hash, so a different build is a different version. */
  readonly wanted: Omit<BootstrapRequest, 'mark'>
  /** Release and build time. Unlike the hash, this string sorts by age. */
  readonly build: string
}

const sha256 = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex')

export async function readPrograms(folder: string, release: string): Promise<Programs> {
  const contents = await Promise.all(PROGRAM_FILES.map((name) => readFile(path.join(folder, name))))
  const files = contents.map((content, i) => ({
    name: PROGRAM_FILES[i] ?? '',
    bytes: content.length,
    sha256: sha256(content),
  }))
  const version = versionOf(files.map((file) => file.sha256))
  // Files inside app.asar have no modification time.
  const { mtime } = await stat(isPackaged ? process.execPath : path.join(folder, REMOTE_PATHS.agent))
  return {
    bootstrap: await readFile(path.join(folder, 'entrance.js'), 'utf8'),
    contents,
    wanted: { version, files },
    build: `${release}, built ${mtime.toISOString()}`,
  }
}

export interface DaemonConnection {
  /** Stream to the host daemon. */
  readonly stream: Duplex
  /** Directory that holds the cluster folders on the host. */
  readonly directory: string
  /** The address on which the host was reached, as seen by the host. */
  readonly address: string
}

const HINTS: Readonly<Record<Exclude<BootstrapErrorCode, 'start-failed'>, Text>> = {
  'no-node': t`Install Node 20 or newer on the host.`,
  'node-too-old': t`Install Node 20 or newer on the host.`,
  'no-space': t`Free some space in the home directory on the host.`,
  'read-only': t`The SSH user’s home directory on the host must be writable.`,
  'agent-changed': CHANGED_HINT,
}

/**
 * Returns the shell script that finds Node and runs the bootstrap. A Node installed by Quorate takes precedence, since
 * any other was too old, and runs only if its hash matches its folder name. Otherwise the login shell's PATH and the
 * usual install locations are searched.
 */
const bootstrapScript = (bootstrap: string, mark: string): string => `
node=$(ls "$HOME"/${REMOTE_PATHS.root}/${REMOTE_PATHS.node}/*/node 2>/dev/null | tail -n 1)
if [ -n "$node" ] && [ "$(sha256sum < "$node" | cut -c 1-${VERSION_CHARACTERS})" != "$(basename "$(dirname "$node")")" ]; then
  echo ${mark}; echo '{"kind":"failed","code":"agent-changed","text":"The Node in ~/${REMOTE_PATHS.root}/${REMOTE_PATHS.node} differs from what Quorate installed. It was not started."}'; exit
fi
[ -n "$node" ] || node=$(command -v node || for each in /usr/local/bin/node /opt/homebrew/bin/node "$HOME"/.nvm/versions/node/*/bin/node; do [ -x "$each" ] && echo "$each"; done | tail -n 1)
if [ -z "$node" ]; then echo ${mark}; echo '{"kind":"failed","code":"no-node","text":"There is no Node."}'; exit; fi
exec "$node" --input-type=module -e ${shellQuote(bootstrap)}`

/** Connects to the host daemon, installing Node first if the host has no suitable one. */
export async function connectDaemon(
  connection: Connection,
  programs: Programs,
  onProgress: UploadProgress,
  nodeFile = '',
): Promise<Result<DaemonConnection, BootstrapErrorCode | SshErrorCode>> {
  const connected = await runBootstrap(connection, programs)
  if (connected.ok || (connected.error.code !== 'no-node' && connected.error.code !== 'node-too-old')) return connected
  const installed = await installNode(connection, connected.error, onProgress, nodeFile)
  return installed.ok ? runBootstrap(connection, programs) : installed
}

async function runBootstrap(
  connection: Connection,
  { bootstrap, contents, wanted }: Programs,
): Promise<Result<DaemonConnection, BootstrapErrorCode | SshErrorCode>> {
  const mark = randomBytes(16).toString('hex')
  const process = await connection.run(bootstrapScript(bootstrap, mark))
  if (!process.ok) return process
  const { stream, stderrTail } = process.value
  const lines = new LineReader(stream)
  const timer = setTimeout(() => stream.destroy(), LIMITS.enterTimeoutMs)
  stream.write(`${JSON.stringify({ mark, ...wanted } satisfies BootstrapRequest)}\n`)
  try {
    while ((await lines.next()) !== mark) {
      /* skip login shell output, whatever it contains */
    }
    for (let hasSent = false; ; hasSent = true) {
      const reported = JSON.parse(await lines.next()) as BootstrapMessage
      if (reported.kind === 'send' && !hasSent) for (const content of contents) stream.write(content)
      else if (reported.kind === 'open')
        return ok({ stream: lines.release(), directory: String(reported.directory), address: String(reported.address) })
      else
        return bootstrapFailure(
          stream,
          reported.kind === 'failed' ? reported.code : '',
          reported.kind === 'failed'
            ? describeFault(reported.fault, String(reported.text))
            : t`The host requested the same binary again.`,
        )
    }
  } catch (error) {
    if (error instanceof RangeError)
      return bootstrapFailure(stream, 'start-failed', t`The host’s login shell keeps printing output.`)
    return bootstrapFailure(
      stream,
      'start-failed',
      t`Quorate could not start on the host. ${stderrTail().trim() || t`The host produced no output.`}`,
    )
  } finally {
    clearTimeout(timer)
  }
}

/** Closes the stream and builds the failure. The code and text from the host are untrusted. */
function bootstrapFailure(stream: Duplex, reported: string, text: Text): Result<never, BootstrapErrorCode> {
  stream.destroy()
  const code = (Object.keys(HINTS) as (keyof typeof HINTS)[]).find((each) => each === reported)
  const message = mapText(text, (each) => each.slice(0, ERROR_CHARACTERS_MAX))
  return code === undefined
    ? fail('start-failed', message, t`Log in to the host with ssh and check ~/.quorate.`)
    : fail(code, message, HINTS[code])
}

function describeFault(fault: BootstrapFault | undefined, detail: string): Text {
  if (fault === 'corrupted') return t`${detail} was corrupted in transfer.`
  if (fault === 'changed') return t`${detail} differs from what Quorate installed. It was not started.`
  if (fault === 'no-daemon') return t`The host daemon did not start: ${detail || t`it produced no output`}`
  if (fault === 'old-node') return t`Node ${detail} is too old: version 20 or newer is required.`
  return detail
}
