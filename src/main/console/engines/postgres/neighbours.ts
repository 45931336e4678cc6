/**
 * Ports at which other servers of PostgreSQL listen on this machine. Those under the account of a member are
 * candidates; none is contacted.
 */
import { readdir, readFile, stat } from 'node:fs/promises'
import path from 'node:path'

const USUAL_FOLDERS = ['/var/run/postgresql', '/tmp']
const FOLDERS_MAX = 8
const PORTS_MAX = 16

interface Owned {
  readonly port: number
  readonly uid: number | undefined
}

const linesOf = (file: string): Promise<string[]> =>
  readFile(file, 'utf8').then(
    (text) => text.split('\n'),
    () => [],
  )
const portsOf = (name: string): number[] => /\.s\.PGSQL\.(\d{1,5})$/.exec(name)?.slice(1).map(Number) ?? []

/** Empty on other systems than Linux. */
async function listeners(): Promise<Owned[]> {
  return (await Promise.all(['/proc/net/tcp', '/proc/net/tcp6'].map(linesOf)))
    .flat()
    .map((line) => line.trim().split(/\s+/))
    .flatMap(([, local = '', , state, , , , uid]) =>
      state === '0A' ? [{ port: Number.parseInt(local.slice(-4), 16), uid: Number(uid) }] : [],
    )
}

async function socketsIn(folder: string): Promise<Owned[]> {
  const names = await readdir(folder).catch(() => [])
  return Promise.all(
    names.flatMap((name) =>
      portsOf(name).map(async (port) => ({ port, uid: (await stat(path.join(folder, name)).catch(() => null))?.uid })),
    ),
  )
}

/**
 * `folders` is the unix_socket_directories of the server at `port`. Linux also lists the sockets of all other folders.
 */
export async function neighboursOf(port: number, folders: string): Promise<number[]> {
  const searched = [
    ...folders
      .split(',')
      .map((each) => each.trim())
      .filter((each) => each.startsWith('/'))
      .slice(0, FOLDERS_MAX),
    ...USUAL_FOLDERS,
  ]
  const [listening, listed, ...found] = await Promise.all([
    listeners(),
    linesOf('/proc/net/unix'),
    ...searched.map(socketsIn),
  ])
  const owned = listening.length > 0 ? listening : found.flat()
  const uid = owned.find((each) => each.port === port)?.uid
  const isOwn = (other: number): boolean =>
    uid !== undefined &&
    owned.some((each) => each.port === other) &&
    owned.every((each) => each.port !== other || each.uid === uid)
  // Servers without a UNIX socket: whatever else the account listens on, if that is an account of its own.
  const ofAccount = uid === 0 || uid === process.getuid?.() ? [] : listening.map((each) => each.port)
  return [...new Set([...found.flat().map((each) => each.port), ...listed.flatMap(portsOf), ...ofAccount])]
    .filter((each) => each !== port && isOwn(each))
    .slice(0, PORTS_MAX)
}
