/** Finds free local ports and the owners of used ones. */
import { randomInt } from 'node:crypto'
import { readFile, readdir, readlink } from 'node:fs/promises'
import { createServer } from 'node:net'
import { fail, ok } from '#core/base'
import type { Host } from '../host'

export const LOOPBACK = '127.0.0.1'
/** Below the usual ephemeral ranges, so that no outgoing connection takes a stopped node's port. */
const [PORT_LOW, PORT_HIGH] = [20_000, 32_000]
/** Maximum number of ports to try. */
const TRIES_MAX = 2_000

/** Returns true if a server can listen on the port right now. */
export function isFree(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(true)))
  })
}

export async function freePort(host: string, taken: ReadonlySet<number>): ReturnType<Host['freePort']> {
  const first = randomInt(PORT_LOW, PORT_HIGH)
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    const port = PORT_LOW + ((first - PORT_LOW + tries) % (PORT_HIGH - PORT_LOW))
    if (!taken.has(port) && (await isFree(host, port))) return ok(port)
  }
  return fail(
    'port-in-use',
    `No free port was found on ${host} between ${PORT_LOW} and ${PORT_HIGH}.`,
    'Stop other local clusters or servers and try again.',
  )
}

const LISTEN_STATE = '0A'

/** Returns the process listening on a port, as "process 12 (nginx)", or null if unknown. Linux only. */
export async function portOwner(port: number): Promise<string | null> {
  try {
    const inode = await listeningInode(port)
    if (!inode) return null
    for (const entry of await readdir('/proc')) {
      if (/^\d+$/.test(entry) && (await holdsSocket(entry, inode))) {
        return `process ${entry} (${(await readFile(`/proc/${entry}/comm`, 'utf8')).trim()})`
      }
    }
  } catch {
    // No /proc here, or it changed while it was read.
  }
  return null
}

async function listeningInode(port: number): Promise<string | null> {
  const hex = port.toString(16).toUpperCase().padStart(4, '0')
  for (const table of ['/proc/net/tcp', '/proc/net/tcp6']) {
    for (const line of (await readFile(table, 'utf8').catch(() => '')).split('\n')) {
      const columns = line.trim().split(/\s+/)
      if (columns[1]?.endsWith(`:${hex}`) && columns[3] === LISTEN_STATE) return columns[9] ?? null
    }
  }
  return null
}

async function holdsSocket(pid: string, inode: string): Promise<boolean> {
  const directory = `/proc/${pid}/fd`
  // Processes of other users cannot be read and are skipped.
  const descriptors = await readdir(directory).catch(() => [])
  for (const descriptor of descriptors) {
    if ((await readlink(`${directory}/${descriptor}`).catch(() => '')) === `socket:[${inode}]`) return true
  }
  return false
}
