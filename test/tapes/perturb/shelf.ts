/** The accepted tapes. */
import { globSync } from 'node:fs'
import path from 'node:path'
import { EXTENSION, FOLDERS, loadTape, type Tape } from '../tape'

export const TAPE_NAMES: readonly string[] = globSync(`*${EXTENSION}`, { cwd: FOLDERS.accepted })
  .map((file) => path.basename(file, EXTENSION))
  .sort()

export const readTape = (name: string): Tape => loadTape(path.join(FOLDERS.accepted, name + EXTENSION))
