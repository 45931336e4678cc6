/**
 * Programs and Node binaries on a host are stored in content-addressed folders, so they can be verified at start,
 * whichever console installed them.
 */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import path from 'node:path'
import { pipeline } from 'node:stream/promises'
import { fail, ok, t, type Result } from '#core/base'
import { REMOTE_PATHS } from './paths'

/** Number of hex digits of the SHA-256 used as a folder name. */
export const VERSION_CHARACTERS = 16
export const PROGRAM_FILES = [REMOTE_PATHS.keeper, REMOTE_PATHS.agent] as const
export const CHANGED_HINT = t`If the change is unexpected, find out who made it. Then remove the directory that holds the file, and try again.`

/** Computes the version from the hashes of `PROGRAM_FILES`, in that order. */
export const versionOf = (hashes: readonly string[]): string =>
  createHash('sha256').update(hashes.join()).digest('hex').slice(0, VERSION_CHARACTERS)

/** Returns '' if the file cannot be read. */
function hashOf(file: string): Promise<string> {
  const hash = createHash('sha256')
  return pipeline(createReadStream(file), hash).then(
    () => hash.digest('hex'),
    () => '',
  )
}

/** Verifies a program version under `root`, and the `node` executable if a console installed it. */
export async function checkProgram(root: string, version: string, node: string): Promise<Result<null, 'start-failed'>> {
  const changed = (location: string) =>
    fail('start-failed', t`${location} differs from what Quorate installed. It was not started.`, CHANGED_HINT)
  const nodeFolder = path.dirname(node)
  const isInstalledByQuorate = path.dirname(nodeFolder) === path.join(root, REMOTE_PATHS.node)
  if (isInstalledByQuorate && (await hashOf(node)).slice(0, VERSION_CHARACTERS) !== path.basename(nodeFolder))
    return changed(node)
  const folder = path.join(root, REMOTE_PATHS.programs, version)
  const hashes = await Promise.all(PROGRAM_FILES.map((name) => hashOf(path.join(folder, name))))
  return versionOf(hashes) === version ? ok(null) : changed(folder)
}
