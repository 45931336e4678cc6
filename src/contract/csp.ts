/** The content security policy of every page. The desktop's own scheme and the loopback server use the same one. */

/**
 * The name of the <meta> element that holds this page load's nonce, for the few style elements that components insert.
 */
export const NONCE_META_NAME = 'csp-nonce'
/** The placeholder in index.html, replaced with a fresh nonce each time the page is served. */
export const NONCE_PLACEHOLDER = '%CSP_NONCE%'

/**
 * Returns the header value for one page load.
 * @param nonce fresh random base64 for each load
 * @param connect sources other than 'self' that the page may connect to, e.g. a loopback WebSocket
 */
export function contentSecurityPolicy(nonce: string, connect: readonly string[] = []): string {
  return [
    "default-src 'none'",
    "script-src 'self'",
    `style-src 'self' 'nonce-${nonce}'`,
    "img-src 'self' data:",
    "font-src 'self'",
    ['connect-src', "'self'", ...connect].join(' '),
    // The simulator runs in a web worker.
    "worker-src 'self'",
    "object-src 'none'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
    'trusted-types vue quorate-simulator',
  ].join('; ')
}

/** Headers sent with every response, in addition to the policy. */
export const PAGE_HEADERS: Readonly<Record<string, string>> = {
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cross-Origin-Resource-Policy': 'same-origin',
}

/** Inserts the nonce into the served index.html. Adds a <meta> element if there is no placeholder. */
export function pageWithNonce(html: string, nonce: string): string {
  if (html.includes(NONCE_PLACEHOLDER)) return html.replaceAll(NONCE_PLACEHOLDER, nonce)
  return html.replace(/<head>/i, `<head><meta name="${NONCE_META_NAME}" content="${nonce}">`)
}

/** Content types of the files in a renderer build. Other files are not served. */
export const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.woff2': 'font/woff2',
  '.woff': 'font/woff',
  '.wasm': 'application/wasm',
}
