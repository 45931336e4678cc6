import os from 'node:os'
import path from 'node:path'

/**
 * Maximum length of a UNIX socket path: sockaddr_un has 108 bytes on Linux and 104 on macOS, including the terminating
 * NUL.
 */
const PATH_BYTES_MAX = 100

/** Returns a temporary folder in which a socket with this name stays within the path limit. */
export function socketDirectory(name: string): string {
  const folder = os.tmpdir()
  return Buffer.byteLength(path.join(folder, name)) <= PATH_BYTES_MAX ? folder : '/tmp'
}
