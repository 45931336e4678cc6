/** Ports at which other servers of PostgreSQL listen on this machine. */
import { readdir, readFile } from 'node:fs/promises'

const USUAL_FOLDERS = ['/var/run/postgresql', '/tmp']
const FOLDERS_MAX = 8
const PORTS_MAX = 16

const linesOf = (file: string): Promise<string[]> => readFile(file, 'utf8').then((text) => text.split('\n'), () => [])

/** Servers without a UNIX socket: on Linux, whatever else the account of the server at `port` listens on, if that is an account of its own. */
async function ofSameAccount(port: number): Promise<number[]> {
  const listeners = (await linesOf('/proc/net/tcp')).map((line) => line.trim().split(/\s+/))
    .flatMap(([, local = '', , state, , , , uid]) => (state === '0A' ? [{ port: Number.parseInt(local.slice(-4), 16), uid: Number(uid) }] : []))
  const uid = listeners.find((each) => each.port === port)?.uid
  return uid === 0 || uid === process.getuid?.() ? [] : listeners.flatMap((each) => (each.uid === uid ? [each.port] : []))
}

/** `folders` is the unix_socket_directories of the server at `port`. Linux also lists the sockets of all other folders. */
export async function neighboursOf(port: number, folders: string): Promise<number[]> {
  const searched = [...folders.split(',').map((each) => each.trim()).filter((each) => each.startsWith('/')).slice(0, FOLDERS_MAX), ...USUAL_FOLDERS]
  const names = await Promise.all([...searched.map((folder) => readdir(folder).catch(() => [])), linesOf('/proc/net/unix')])
  const ofSockets = names.flat().flatMap((name) => /\.s\.PGSQL\.(\d{1,5})$/.exec(name)?.[1] ?? []).map(Number)
  return [...new Set([...ofSockets, ...(await ofSameAccount(port))])].filter((each) => each !== port).slice(0, PORTS_MAX)
}
