/**
 * Where a member listens for those of its own machine and user: a socket in a folder that only its owner can enter. It
 * saves the cost of encryption. Where there is none (Windows, another temporary folder), TLS over the member's port
 * does the same.
 */
import { createHash } from 'node:crypto'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'

/** sockaddr_un holds 108 bytes on Linux and 104 on macOS, a final zero included. */
const PATH_BYTES_MAX = 100
const NAME_LENGTH = 24

export interface LocalMember {
  readonly clusterId: string
  readonly nodeId: string
  readonly host: string
  readonly port: number
}

/** Null where a member at this address cannot be reached that way. */
export function localSocketOf({ clusterId, nodeId, host, port }: LocalMember): string | null {
  if (!/^127\.|^::1$|^localhost$/.test(host)) return null
  const directory = ownDirectory()
  if (directory === null) return null
  const name = createHash('sha256')
    .update(JSON.stringify([clusterId, nodeId, host, port]))
    .digest('hex')
    .slice(0, NAME_LENGTH)
  const file = path.join(directory, name)
  return Buffer.byteLength(file) > PATH_BYTES_MAX ? null : file
}

/**
 * Made where it is missing. Null where it is somebody else's, or others may enter: what they put there is not to be
 * trusted.
 */
function ownDirectory(): string | null {
  const uid = process.getuid?.()
  if (uid === undefined) return null
  const directory = path.join(os.tmpdir(), `quorate-${uid}`)
  try {
    fs.mkdirSync(directory, { mode: 0o700 })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') return null
  }
  const found = fs.lstatSync(directory, { throwIfNoEntry: false })
  return found?.isDirectory() === true && found.uid === uid && (found.mode & 0o077) === 0 ? directory : null
}
