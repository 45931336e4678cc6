/** Turns a definition and an event into a run: resolves the command and the secrets, and reaches the host. */
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { messageWithHint } from '#contract/failure'
import { errorText, t, TextError, textOf } from '#core/base'
import { moduleArguments, isPackaged } from '#main/installed'
import type { SshConnectionPool } from '#main/ssh'
import { shellQuote } from '#main/ssh/shell'
import { readTextFile } from '#main/text-file'
import { isModule } from './command'
import { limitsOf, type Definition } from './definitions'
import { execute, INTERRUPTED, localShell, remoteShell, withoutProcess, type RunResult, type Shell } from './process'

const SECRET_BYTES_MAX = 64 * 1024
/** The host's own Node, or one that a console has installed there. */
const REMOTE_NODE = '"$(command -v node || ls -d "$HOME"/.quorate/node/*/node 2>/dev/null | grep -m 1 . || echo node)"'

export interface LauncherPorts {
  /** The build folder. */
  readonly programs: string
  readonly network: (sshConfig: string | null) => Pick<SshConnectionPool, 'connect'>
}

export interface Launch {
  readonly runId: string
  readonly eventId: string
  /** JSON on one line. */
  readonly event: string
  readonly attempt: number
  readonly signal: AbortSignal
  /** Receives the secrets that the run gets, before it starts. */
  readonly onSecrets: (secrets: readonly string[]) => void
}

export type Launcher = (definition: Definition, launch: Launch) => Promise<RunResult>

async function readSecrets({ env = {}, secrets }: Definition): Promise<Record<string, string>> {
  const read: Record<string, string> = { ...secrets }
  for (const [name, source] of Object.entries(env)) {
    if (typeof source === 'string' || Object.hasOwn(read, name)) continue
    const file =
      'file' in source ? await readTextFile(source.file, { bytesMax: SECRET_BYTES_MAX, isRegular: true }) : null
    if (file?.ok === false) throw new TextError(t`The secret ${name} cannot be read. ${textOf(file.error, 'message')}`)
    const value = 'env' in source ? process.env[source.env] : file?.value.replace(/\r?\n$/, '')
    if (!value) throw new TextError(t`The secret ${name} is empty, or is not set in the console's environment.`)
    read[name] = value
  }
  return read
}

/** A local file with a #! line is a program, whatever its name. */
function hasInterpreter(file: string): boolean {
  try {
    return readFileSync(file, 'latin1').startsWith('#!')
  } catch {
    return false
  }
}

function startOf(
  { command, host }: Definition,
  programs: string,
): { words: string; variables?: Record<string, string> } {
  const quoted = (words: readonly string[]): string => words.map(shellQuote).join(' ')
  const [[program = ''], loader] = [command, path.join(programs, 'function.js')]
  if (!isModule(program) || (host === undefined && hasInterpreter(program))) return { words: quoted(command) }
  if (host !== undefined) {
    const source = readFileSync(loader, 'utf8')
    return { words: `${REMOTE_NODE} ${quoted(['--input-type=module', '-e', source, '--', 'function', ...command])}` }
  }
  return {
    words: quoted([process.execPath, ...moduleArguments(loader), ...command]),
    ...('electron' in process.versions && !isPackaged && { variables: { ELECTRON_RUN_AS_NODE: '1' } }),
  }
}

async function openShell(
  { host, sshConfig }: Definition,
  { network }: LauncherPorts,
  signal: AbortSignal,
): Promise<Shell> {
  signal.throwIfAborted()
  if (host === undefined) return localShell()
  const aborted = new Promise<never>((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error())))
  const connection = await Promise.race([network(sshConfig ?? null).connect(host), aborted])
  if (!connection.ok) throw new TextError(messageWithHint(connection.error))
  return remoteShell(connection.value)
}

/** Its result is a failure, not an exception, if the function cannot start. */
export const createLauncher =
  (ports: LauncherPorts): Launcher =>
  async (definition, { runId, eventId, event, attempt, signal, onSecrets }) => {
    try {
      const [granted, { words, variables }] = [await readSecrets(definition), startOf(definition, ports.programs)]
      const plain = Object.entries(definition.env ?? {}).filter(
        (entry): entry is [string, string] => typeof entry[1] === 'string',
      )
      const environment = {
        ...variables,
        ...Object.fromEntries(plain),
        ...granted,
        QUORATE_FUNCTION: definition.name,
        QUORATE_EVENT_ID: eventId,
        QUORATE_RUN_ID: runId,
        QUORATE_ATTEMPT: String(attempt),
      }
      const secrets = Object.values(granted)
      onSecrets(secrets)
      const shell = await openShell(definition, ports, signal)
      return await execute(shell, { runId, words, environment, event, secrets, signal, limits: limitsOf(definition) })
    } catch (error) {
      if (signal.aborted) return withoutProcess('interrupted', INTERRUPTED)
      return withoutProcess('failed', errorText(error))
    }
  }
