/** Serves the files of the built renderer. They hold no data, so they need no login. */
import { randomBytes } from 'node:crypto'
import { createReadStream, realpathSync } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { pipeline } from 'node:stream/promises'
import { contentSecurityPolicy, pageWithNonce } from '#contract/csp'
import { fail, ok, type Result } from '#core/base'
import { resolveStaticFile } from '../static-files'
import { SECURITY_HEADERS, sendText } from './respond'

const NONCE_BYTES = 16

/** Returns the real path of the built renderer. */
export function findWindow(directory: string): Result<string, 'window-missing'> {
  try {
    const root = realpathSync(directory)
    if (resolveStaticFile(root, '/') !== null) return ok(root)
  } catch {
    // Reported below.
  }
  return fail(
    'window-missing',
    `The window is not built: there is no index.html in ${directory}.`,
    'Run `npm run build`.',
  )
}

export async function servePage(
  request: IncomingMessage,
  response: ServerResponse,
  { root, path, socketOrigin }: { readonly root: string; readonly path: string; readonly socketOrigin: string },
): Promise<void> {
  const found = resolveStaticFile(root, path)
  if (!found) return sendText(response, 404, 'Not found.')
  const nonce = randomBytes(NONCE_BYTES).toString('base64')
  try {
    const page = found.contentType.startsWith('text/html')
      ? Buffer.from(pageWithNonce(await readFile(found.file, 'utf8'), nonce))
      : null
    response.writeHead(200, {
      ...SECURITY_HEADERS,
      'Content-Security-Policy': contentSecurityPolicy(nonce, [socketOrigin]),
      'Content-Type': found.contentType,
      'Content-Length': page?.length ?? (await stat(found.file)).size,
      'Cache-Control': page ? 'no-store' : 'max-age=31536000, immutable',
    })
    if (request.method === 'HEAD' || page) response.end(request.method === 'HEAD' ? undefined : page)
    // Streams the file, so that a client that does not read cannot hold a whole file in memory.
    else await pipeline(createReadStream(found.file), response)
  } catch {
    // A new build replaced the file between the lookup and the read, or the client disconnected.
    if (response.headersSent) response.destroy()
    else sendText(response, 404, 'Not found.')
  }
}
