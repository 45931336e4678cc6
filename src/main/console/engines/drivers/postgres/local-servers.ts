/**
 * Finds the ports of other PostgreSQL servers on this machine. Those that run under a member's OS account are
 * candidates; none is contacted.
 */
import { readdir, readFile, stat } from 'node:fs/promises'
import path from 'node:path'

const DEFAULT_SOCKET_FOLDERS = ['/var/run/postgresql', '/tmp']
const FOLDERS_MAX = 8
const PORTS_MAX = 16

interface OwnedPort {
  readonly port: number
  readonly uid: number | undefined
}

const linesOf = (file: string): Promise<string[]> =>
  readFile(file, 'utf8').then(
    (text) => text.split('\n'),
    () => [],
  )
const portsOf = (name: string): number[] => /\.s\.PGSQL\.(\d{1,5})$/.exec(name)?.slice(1).map(Number) ?? []

/** Empty on systems other than Linux. */
async function tcpListeners(): Promise<OwnedPort[]> {
  return (await Promise.all(['/proc/net/tcp', '/proc/net/tcp6'].map(linesOf)))
    .flat()
    .map((line) => line.trim().split(/\s+/))
    .flatMap(([, local = '', , state, , , , uid]) =>
      state === '0A' ? [{ port: Number.parseInt(local.slice(-4), 16), uid: Number(uid) }] : [],
    )
}

async function socketsIn(folder: string): Promise<OwnedPort[]> {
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
export async function findLocalServerPorts(port: number, folders: string): Promise<number[]> {
  const searched = [
    ...folders
      .split(',')
      .map((each) => each.trim())
      .filter((each) => each.startsWith('/'))
      .slice(0, FOLDERS_MAX),
    ...DEFAULT_SOCKET_FOLDERS,
  ]
  const [listening, listed, ...found] = await Promise.all([
    tcpListeners(),
    linesOf('/proc/net/unix'),
    ...searched.map(socketsIn),
  ])
  const owned = listening.length > 0 ? listening : found.flat()
  const uid = owned.find((each) => each.port === port)?.uid
  const hasSameOwner = (other: number): boolean =>
    uid !== undefined &&
    owned.some((each) => each.port === other) &&
    owned.every((each) => each.port !== other || each.uid === uid)
  // For servers without a UNIX socket: all other ports of the account, if it is a dedicated account.
  const accountPorts = uid === 0 || uid === process.getuid?.() ? [] : listening.map((each) => each.port)
  return [...new Set([...found.flat().map((each) => each.port), ...listed.flatMap(portsOf), ...accountPorts])]
    .filter((each) => each !== port && hasSameOwner(each))
    .slice(0, PORTS_MAX)
}
