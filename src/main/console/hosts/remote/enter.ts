/**
 * Leads from a connection to a host to the keeper that runs on it: puts it there and starts it, where that is needed.
 */
import { createHash, randomBytes } from 'node:crypto'
import { readFile, stat } from 'node:fs/promises'
import path from 'node:path'
import type { Duplex } from 'node:stream'
import { fail, ok, type Result } from '../../../../core/base'
import type { EnterCode, ReachCode } from '../../../../contract/reach'
import { isPackaged } from '../../../installed'
import { quoted, type Connection } from '../../../ssh'
import { bringNode, type TellSent } from './bring-node'
import type { FromEntrance, ToEntrance } from './entrance'
import { CHANGED_HINT, PROGRAM_FILES, VERSION_CHARACTERS, versionOf } from './integrity'
import { Lines } from './lines'
import { REMOTE_PLACES } from './places'

const LIMITS = {
  /** From the first word to the keeper, the upload included. */
  enterTimeoutMs: 60_000,
} as const

const COMPLAINT_CHARACTERS_MAX = 1_000

/** The programs of the build that hosts need. */
export interface Programs {
  /** Runs on the host as text. */
  readonly entrance: string
  readonly contents: readonly Buffer[]
  /** What the host is told of them. The version is named by the content: another build is another version. */
  readonly wanted: Omit<ToEntrance, 'mark'>
  /**
   * The release and the time of the build. A hash does not tell which of two versions is newer; this text sorts by age.
   */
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
  // Files inside of app.asar have no time of their own.
  const { mtime } = await stat(isPackaged ? process.execPath : path.join(folder, REMOTE_PLACES.agent))
  return {
    entrance: await readFile(path.join(folder, 'entrance.js'), 'utf8'),
    contents,
    wanted: { version, files },
    build: `${release}, built ${mtime.toISOString()}`,
  }
}

export interface Entered {
  /** The keeper speaks on it. */
  readonly stream: Duplex
  /** Where it has the folders of clusters. */
  readonly directory: string
  /** The address on which the host was reached, as it sees it itself. */
  readonly address: string
}

const HINTS: Readonly<Record<Exclude<EnterCode, 'start-failed'>, string>> = {
  'no-node': 'Install Node 20 or newer there.',
  'node-too-old': 'Install Node 20 or newer there.',
  'no-space': 'Free some space in the home folder there.',
  'read-only': 'The home folder there has to be writable for its user.',
  'agent-changed': CHANGED_HINT,
}

/**
 * One that was brought comes first: what else is there was too old. It runs only if it has the hash that names its
 * folder. Then Node is looked for where a login shell finds it, and where people install it.
 */
const scriptFor = (entrance: string, mark: string): string => `
node=$(ls "$HOME"/${REMOTE_PLACES.root}/${REMOTE_PLACES.node}/*/node 2>/dev/null | tail -n 1)
if [ -n "$node" ] && [ "$(sha256sum < "$node" | cut -c 1-${VERSION_CHARACTERS})" != "$(basename "$(dirname "$node")")" ]; then
  echo ${mark}; echo '{"kind":"failed","code":"agent-changed","text":"The Node in ~/${REMOTE_PLACES.root}/${REMOTE_PLACES.node} is not what Quorate put there. It was not started."}'; exit
fi
[ -n "$node" ] || node=$(command -v node || for each in /usr/local/bin/node /opt/homebrew/bin/node "$HOME"/.nvm/versions/node/*/bin/node; do [ -x "$each" ] && echo "$each"; done | tail -n 1)
if [ -z "$node" ]; then echo ${mark}; echo '{"kind":"failed","code":"no-node","text":"There is no Node."}'; exit; fi
exec "$node" --input-type=module -e ${quoted(entrance)}`

/** A host without a Node that fits gets one first. */
export async function enterHost(
  connection: Connection,
  programs: Programs,
  tell: TellSent,
  nodeFile = '',
): Promise<Result<Entered, EnterCode | ReachCode>> {
  const entered = await enter(connection, programs)
  if (entered.ok || (entered.error.code !== 'no-node' && entered.error.code !== 'node-too-old')) return entered
  const brought = await bringNode(connection, entered.error, tell, nodeFile)
  return brought.ok ? enter(connection, programs) : brought
}

async function enter(
  connection: Connection,
  { entrance, contents, wanted }: Programs,
): Promise<Result<Entered, EnterCode | ReachCode>> {
  const mark = randomBytes(16).toString('hex')
  const process = await connection.run(scriptFor(entrance, mark))
  if (!process.ok) return process
  const { stream, complaints } = process.value
  const lines = new Lines(stream)
  const timer = setTimeout(() => stream.destroy(), LIMITS.enterTimeoutMs)
  stream.write(`${JSON.stringify({ mark, ...wanted } satisfies ToEntrance)}\n`)
  try {
    while ((await lines.next()) !== mark) {
      /* what the login shell prints, whatever it says */
    }
    for (let hasSent = false; ; hasSent = true) {
      const said = JSON.parse(await lines.next()) as FromEntrance
      if (said.kind === 'send' && !hasSent) for (const content of contents) stream.write(content)
      else if (said.kind === 'open')
        return ok({ stream: lines.rest(), directory: String(said.directory), address: String(said.address) })
      else
        return refuse(
          stream,
          said.kind === 'failed' ? said.code : '',
          said.kind === 'failed' ? said.text : 'It asked for the same program again.',
        )
    }
  } catch (error) {
    if (error instanceof RangeError) return refuse(stream, 'start-failed', 'Its login shell does not stop printing.')
    return refuse(
      stream,
      'start-failed',
      `Quorate could not start there. ${complaints().trim() || 'The host said nothing.'}`,
    )
  } finally {
    clearTimeout(timer)
  }
}

/** What the host says is text from outside. */
function refuse(stream: Duplex, said: string, text: string): Result<never, EnterCode> {
  stream.destroy()
  const code = (Object.keys(HINTS) as (keyof typeof HINTS)[]).find((each) => each === said)
  const message = String(text).slice(0, COMPLAINT_CHARACTERS_MAX)
  return code === undefined
    ? fail('start-failed', message, 'Log in there with ssh and look at ~/.quorate.')
    : fail(code, message, HINTS[code])
}
