// Keeps the secret key that consoles create out of the real home directory.
import { mkdtempSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'

/** For this process and its children, until it exits. */
export function useTemporaryKey() {
  delete process.env.QUORATE_SECRET_KEY_FILE
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-data-home-'))
  process.env.XDG_DATA_HOME = folder
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
}
