/**
 * Maps a request of the window or a browser to a file of the built renderer. It never resolves to a file outside that
 * folder.
 */
import { realpathSync, statSync } from 'node:fs'
import path from 'node:path'
import { CONTENT_TYPES } from '#contract/csp'

export interface StaticFile {
  readonly file: string
  readonly contentType: string
}

const PATH_CHARACTERS_MAX = 512
/**
 * File names as the build writes them. Leading dots, backslashes, colons, percent signs and control characters are
 * rejected.
 */
const SEGMENT = /^[A-Za-z0-9_][A-Za-z0-9_.-]*$/

/**
 * `target` is the raw path and query of the request, and `root` is a real path. Returns null for "not found", whatever
 * the reason.
 */
export function resolveStaticFile(root: string, target: string): StaticFile | null {
  const pathname = target.replace(/[?#].*$/s, '')
  if (pathname.length > PATH_CHARACTERS_MAX || !pathname.startsWith('/')) return null
  const segments = pathname === '/' ? ['index.html'] : pathname.slice(1).split('/')
  if (!segments.every((segment) => SEGMENT.test(segment))) return null
  const contentType = CONTENT_TYPES[path.extname(segments.at(-1) ?? '')]
  if (contentType === undefined) return null
  try {
    const real = realpathSync(path.join(root, ...segments))
    // The separator matters: /x/renderer-evil is not in /x/renderer.
    if (!real.startsWith(root + path.sep) || !statSync(real).isFile()) return null
    return { file: real, contentType }
  } catch {
    return null
  }
}
