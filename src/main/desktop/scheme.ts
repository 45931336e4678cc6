/** Serves the built renderer at app://quorate/, with its security headers. Pages load from nowhere else. */
import { randomBytes } from 'node:crypto'
import { readFileSync, realpathSync } from 'node:fs'
import { protocol } from 'electron'
import type { ProtocolRequest, ProtocolResponse, Session } from 'electron'
import { PAGE_HEADERS, contentSecurityPolicy, pageWithNonce } from '#contract/csp'
import { resolveStaticFile, type StaticFile } from '../static-files'
import { APP_ORIGIN, APP_SCHEME } from './origin'

const NONCE_BYTES = 16
/** Chromium's net::ERR_FAILED. */
const REQUEST_FAILED = -2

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

function respond(root: string, { method, url }: ProtocolRequest): ProtocolResponse {
  const found = method === 'GET' || method === 'HEAD' ? resolvePageFile(root, url) : null
  const nonce = randomBytes(NONCE_BYTES).toString('base64')
  const headers = { ...PAGE_HEADERS, 'Content-Security-Policy': contentSecurityPolicy(nonce) }
  if (found === null)
    return {
      statusCode: 404,
      headers: { ...headers, 'Content-Type': 'text/plain; charset=utf-8' },
      data: Buffer.from('Not found'),
    }
  const isPage = found.file.endsWith('.html')
  const content = readFileSync(found.file)
  return {
    headers: {
      ...headers,
      'Content-Type': found.contentType,
      'Cache-Control': isPage ? 'no-store' : 'max-age=31536000, immutable',
    },
    data: isPage ? Buffer.from(pageWithNonce(content.toString(), nonce)) : content,
  }
}

/** @param folder the folder of the built renderer */
export function serveApp(session: Session, folder: string): void {
  const root = realpathSync(folder)
  // Its successor, `protocol.handle`, loads Node's whole fetch client before the first paint.
  session.protocol.registerBufferProtocol(APP_SCHEME, (request, reply) => {
    try {
      reply(respond(root, request))
    } catch {
      reply({ error: REQUEST_FAILED })
    }
  })
}
