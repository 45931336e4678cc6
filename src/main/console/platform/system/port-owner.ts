import { readFile, readdir, readlink } from 'node:fs/promises'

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
