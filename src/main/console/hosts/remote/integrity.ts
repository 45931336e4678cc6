/**
 * Programs and Nodes on a host lie in folders that are named by their content. So whoever starts one can check it,
 * whichever console brought it.
 */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import path from 'node:path'
import { pipeline } from 'node:stream/promises'
import { fail, ok, type Result } from '../../../../core/base'
import { REMOTE_PLACES } from './places'

/** How much of a SHA-256, in hexadecimal, names a folder. */
export const VERSION_CHARACTERS = 16
export const PROGRAM_FILES = [REMOTE_PLACES.keeper, REMOTE_PLACES.agent] as const
export const CHANGED_HINT =
  'If nobody you know changed it, find out who did. Then remove the folder that holds it, and try again.'

/** `hashes`: those of `PROGRAM_FILES`, in that order. */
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

/** Checks a version of the program below `root`, and the executable `node` if a console has brought it. */
export async function checkProgram(root: string, version: string, node: string): Promise<Result<null, 'start-failed'>> {
  const changed = (place: string) =>
    fail('start-failed', `${place} is not what Quorate put there. It was not started.`, CHANGED_HINT)
  const nodeFolder = path.dirname(node)
  const isBrought = path.dirname(nodeFolder) === path.join(root, REMOTE_PLACES.node)
  if (isBrought && (await hashOf(node)).slice(0, VERSION_CHARACTERS) !== path.basename(nodeFolder)) return changed(node)
  const folder = path.join(root, REMOTE_PLACES.programs, version)
  const hashes = await Promise.all(PROGRAM_FILES.map((name) => hashOf(path.join(folder, name))))
  return versionOf(hashes) === version ? ok(null) : changed(folder)
}
