/** The root file system of all machines. It is installed once, which takes minutes, and kept in the cache. */
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import path from 'node:path'
import { promisify } from 'node:util'
import { cacheDirectory } from '#scripts/setup/places.mjs'

const SCRIPT = path.join(import.meta.dirname, 'root.sh')
const OUTPUT_BYTES_MAX = 64 * 1_024 ** 2

let installed: Promise<string> | undefined

async function install(): Promise<string> {
  const version = createHash('sha256').update(readFileSync(SCRIPT)).digest('hex').slice(0, 12)
  const folder = path.join(cacheDirectory(), `debian-systemd-${version}`)
  if (existsSync(folder)) return folder
  const partial = mkdtempSync(`${folder}.partial-`)
  const namespaces = ['--mount', '--pid', '--uts', '--ipc', '--fork', '--kill-child', '--mount-proc']
  try {
    await promisify(execFile)('unshare', [...namespaces, 'sh', SCRIPT, `${partial}/root`], {
      maxBuffer: OUTPUT_BYTES_MAX,
    })
    if (!existsSync(folder)) renameSync(`${partial}/root`, folder)
    return folder
  } finally {
    rmSync(partial, { recursive: true, force: true })
  }
}

export const debianRoot = (): Promise<string> => (installed ??= install())
