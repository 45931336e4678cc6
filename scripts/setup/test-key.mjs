// Keeps the secret key that consoles create out of the real home directory.
import { mkdtempSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'

const PREFIX = 'quorate-data-home-'

/** For this process and its children, until it exits. A worker shares the folder of its parent. */
export function useTemporaryKey() {
  delete process.env.QUORATE_SECRET_KEY_FILE
  if (process.env.XDG_DATA_HOME?.includes(PREFIX)) return
  const folder = mkdtempSync(path.join(os.tmpdir(), PREFIX))
  process.env.XDG_DATA_HOME = folder
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
}
