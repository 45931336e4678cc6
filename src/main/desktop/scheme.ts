/** Serves the built renderer at app://quorate/, with its security headers. Pages load from nowhere else. */
import { randomBytes } from 'node:crypto'
import { realpathSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { protocol } from 'electron'
import type { Session } from 'electron'
import { PAGE_HEADERS, contentSecurityPolicy, pageWithNonce } from '#contract/csp'
import { resolveStaticFile, type StaticFile } from '../static-files'
import { APP_ORIGIN, APP_SCHEME } from './origin'

const NONCE_BYTES = 16

/** Must be called before `ready`. Grants only what a page needs: no service workers, no CSP bypass, no extensions. */
export function registerAppScheme(): void {
  protocol.registerSchemesAsPrivileged([
    {
      scheme: APP_SCHEME,
      privileges: { standard: true, secure: true, supportFetchAPI: true, corsEnabled: true, codeCache: true },
    },
  ])
}

/** Reads the URL as raw text: parsing would resolve dot segments, which no legitimate request contains. */
export const resolvePageFile = (root: string, url: string): StaticFile | null =>
  url.startsWith(APP_ORIGIN) ? resolveStaticFile(root, url.slice(APP_ORIGIN.length)) : null

async function respond(root: string, request: Request): Promise<Response> {
  const found = request.method === 'GET' || request.method === 'HEAD' ? resolvePageFile(root, request.url) : null
  const nonce = randomBytes(NONCE_BYTES).toString('base64')
  const headers = { ...PAGE_HEADERS, 'Content-Security-Policy': contentSecurityPolicy(nonce) }
  if (found === null)
    return new Response('Not found', {
      status: 404,
      headers: { ...headers, 'Content-Type': 'text/plain; charset=utf-8' },
    })
  const isPage = found.file.endsWith('.html')
  const body = isPage
    ? pageWithNonce(await readFile(found.file, 'utf8'), nonce)
    : new Uint8Array(await readFile(found.file))
  return new Response(body, {
    headers: {
      ...headers,
      'Content-Type': found.contentType,
      'Cache-Control': isPage ? 'no-store' : 'max-age=31536000, immutable',
    },
  })
}

/** @param folder the folder of the built renderer */
export function serveApp(session: Session, folder: string): void {
  const root = realpathSync(folder)
  session.protocol.handle(APP_SCHEME, (request) => respond(root, request))
}
