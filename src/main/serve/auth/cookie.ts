/** A cookie that scripts cannot read. */
import type { IncomingMessage } from 'node:http'

export interface Cookie {
  read(request: IncomingMessage): string | null
  /** Returns a Set-Cookie header for the page at `baseUrl`. The value must be base64url. */
  write(baseUrl: URL, value: string, lifetimeMs: number): string
  clear(baseUrl: URL): string
}

export function createCookie(name: string, sameSite: 'Strict' | 'Lax'): Cookie {
  const pattern = new RegExp(`(?:^|; *)${name}=([\\w-]+)`)
  const write: Cookie['write'] = ({ pathname, protocol }, value, lifetimeMs) =>
    `${name}=${value}; Path=${pathname}; Max-Age=${Math.ceil(lifetimeMs / 1000)}; HttpOnly; SameSite=${sameSite}${protocol === 'https:' ? '; Secure' : ''}`
  return {
    read: ({ headers }) => pattern.exec(headers.cookie ?? '')?.[1] ?? null,
    write,
    clear: (baseUrl) => write(baseUrl, '', 0),
  }
}
