/** The base of Quorate's own image, without a registry. It is installed once, and kept in the cache. */
import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import path from 'node:path'
import { promisify } from 'node:util'
import { cacheDirectory } from '#scripts/setup/places.mjs'

export async function minimalDebian(...packages: string[]): Promise<string> {
  const folder = path.join(cacheDirectory(), ['debootstrap-bookworm', ...packages].join('-'))
  if (existsSync(folder)) return folder
  const partial = `${folder}.partial`
  rmSync(partial, { recursive: true, force: true })
  mkdirSync(partial, { recursive: true })
  const flags = ['--variant=minbase', ...(packages.length > 0 ? [`--include=${packages.join()}`] : [])]
  // Its mounts end with the namespace.
  await promisify(execFile)('unshare', ['--mount', 'debootstrap', ...flags, 'bookworm', partial])
  renameSync(partial, folder)
  return folder
}
