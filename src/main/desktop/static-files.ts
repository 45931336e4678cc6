/** Maps a URL to a file of the built renderer. It never resolves to a file outside that folder. */
import { realpathSync, statSync } from 'node:fs'
import path from 'node:path'
import { CONTENT_TYPES } from '../../contract/csp'
import { isAppUrl } from './origin'

export interface PageFile {
  readonly file: string
  readonly contentType: string
}

const PATH_CHARACTERS_MAX = 512
/**
 * File names as the build writes them. Anything else (leading dots, backslashes, colons, percent signs, NUL) is
 * rejected.
 */
const SEGMENT = /^[A-Za-z0-9_][A-Za-z0-9_.-]*$/

/**
 * @param root real path of the folder that is served
 * @returns undefined if the response should be "not found", whatever the reason
 */
export function resolvePageFile(root: string, url: string): PageFile | undefined {
  // Checks the raw text: parsing resolves dot segments, and no legitimate request contains them.
  if (!isAppUrl(url) || /[\\\0]|%|\/\.{1,2}(\/|$)/.test(url.replace(/[?#].*$/s, ''))) return undefined
  const { pathname } = new URL(url)
  if (pathname.length > PATH_CHARACTERS_MAX) return undefined
  const segments = pathname === '/' ? ['index.html'] : pathname.slice(1).split('/')
  if (!segments.every((segment) => SEGMENT.test(segment))) return undefined
  const contentType = CONTENT_TYPES[path.extname(segments.at(-1) ?? '').toLowerCase()]
  if (contentType === undefined) return undefined
  return resolveInsideRoot(root, path.join(root, ...segments), contentType)
}

/** Requires the file to be inside the root after symlinks are resolved. */
function resolveInsideRoot(root: string, file: string, contentType: string): PageFile | undefined {
  try {
    const real = realpathSync(file)
    if (!real.startsWith(root + path.sep) || !statSync(real).isFile()) return undefined
    return { file: real, contentType }
  } catch {
    return undefined
  }
}
