import type { RoleCheck } from '../../../../../contract/routes'
import type { ConnectionConfig } from '../../engine'
import { DEFAULT_USER } from './constants'

const bulk = (word: string): string => `$${Buffer.byteLength(word)}\r\n${Buffer.from(word).toString('latin1')}\r\n`
const command = (...words: readonly string[]): string => `*${words.length}\r\n${words.map(bulk).join('')}`

/** A proxy does not verify certificates, so it sends no password over TLS. */
export function roleCheck({ auth, tls }: ConnectionConfig): RoleCheck | null {
  if (auth !== null && tls !== null) return null
  const login = auth && command('AUTH', ...(auth.user === DEFAULT_USER ? [] : [auth.user]), auth.password)
  return {
    send: `${login ?? ''}${command('INFO', 'replication')}`,
    // A sentinel has no such section.
    complete: [
      'role:master',
      'role:slave',
      '$0\r\n',
      '-NOAUTH',
      '-NOPERM',
      '-BUSY',
      '-DENIED',
      '-ERR max',
      '-ERR unknown',
    ],
    deposed: ['role:slave'],
    isAtEndpoint: true,
    hasTls: tls !== null,
    intervalMs: 100,
  }
}
