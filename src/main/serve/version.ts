import { readFileSync } from 'node:fs'
import path from 'node:path'

/**
 * Reads the version from the package.json above the bundle's folder. Each entry point passes its own folder, because
 * shared code may be bundled elsewhere.
 */
export function readVersion(bundleDirectory: string): string {
  try {
    const { version } = JSON.parse(readFileSync(path.join(bundleDirectory, '..', '..', 'package.json'), 'utf8')) as {
      version?: unknown
    }
    return typeof version === 'string' ? version : 'unknown'
  } catch {
    return 'unknown'
  }
}
