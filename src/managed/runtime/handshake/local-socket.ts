/**
 * The path of a member's Unix socket, for processes of the same machine and user. It is in a directory that only the
 * owner can enter, which saves the cost of encryption. Without it (Windows, a different temporary directory),
 * connections use TLS on the member's port.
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

/** Null if a member at this address can have no local socket. */
export function localSocketOf({ clusterId, nodeId, host, port }: LocalMember): string | null {
  if (!/^127\.|^::1$|^localhost$/.test(host)) return null
  const directory = privateDirectory()
  if (directory === null) return null
  const name = createHash('sha256')
    .update(JSON.stringify([clusterId, nodeId, host, port]))
    .digest('hex')
    .slice(0, NAME_LENGTH)
  const file = path.join(directory, name)
  return Buffer.byteLength(file) > PATH_BYTES_MAX ? null : file
}

/**
 * Creates the directory if needed. Null if another user owns it or has access, since its contents are then untrusted.
 */
function privateDirectory(): string | null {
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
