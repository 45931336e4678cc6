/**
 * Logging in to MySQL. After each start, a server asks for the password itself, so a login needs the user's word on who
 * may receive it. That is required even while the server's cache would spare it: otherwise the login would work only
 * until the next restart.
 */
import { createHash, createPublicKey, randomBytes } from 'node:crypto'
import { authPlugins, type AuthPlugin } from 'mysql2'
import { t } from '#core/base'
import { DriverError, tlsRequiredError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import { authError } from '../mysql-family/connection'
import { rejectingPlugin, type Dialect } from '../mysql-family/dialect'
import { PUBLIC_KEY, SPEC } from './spec'

const HASH = /^[\da-f]{32,64}$/
const SCRAMBLE_BYTES = 32

/** Returns what `sha256sum public_key.pem` may print: a file that the server has generated ends with a zero byte. */
function hashesOfKey(pem: Buffer): string[] {
  const file = createPublicKey(pem).export({ type: 'spki', format: 'pem' })
  return ['\0', ''].map((end) => createHash('sha256').update(file).update(end).digest('hex'))
}

/** Returns the hashes of the keys that may receive the password; null if any may. Throws if none may. */
function trustedKeysOf({ endpoint, access }: MemberConnection): readonly string[] | null {
  const given = (access.options?.[PUBLIC_KEY] ?? '').trim().toLowerCase()
  if (access.tls !== null || !access.auth?.password || given === 'any' || given === 'true') return null
  const hashes = given.split(/[\s,+]+/)
  if (hashes.every((each) => HASH.test(each))) return hashes
  throw new DriverError(
    authError(
      given === '' || given === 'false'
        ? t`${endpoint} needs the full password after each restart, and without TLS the server’s identity cannot be verified.`
        : t`${PUBLIC_KEY} is neither "any" nor a list of SHA-256 hashes, so the password was not sent to ${endpoint}.`,
      t`Use TLS (?sslMode=verify-ca with its CA, or ?sslMode=required), or add ?${PUBLIC_KEY}=HASH with the sha256sum of each server's public_key.pem. Setting ?${PUBLIC_KEY}=any trusts any server that responds.`,
    ),
  )
}

const guarded =
  (connection: MemberConnection, name: 'caching_sha2_password' | 'sha256_password'): AuthPlugin =>
  (metadata) => {
    const trusted = trustedKeysOf(connection)
    // Over TLS the server shows no key, so only a stated mode may replace the listed ones.
    if (trusted !== null && metadata.connection.config.ssl)
      throw new DriverError(tlsRequiredError(connection.endpoint, SPEC))
    const onServerPublicKey = (pem: Buffer): void => {
      const hashes = hashesOfKey(pem)
      if (trusted === null || trusted.some((each) => hashes.some((hash) => hash.startsWith(each)))) return
      throw new DriverError(
        authError(
          t`${connection.endpoint} has a public key that is not listed (${hashes[0] ?? ''}), so the password was not sent.`,
          t`If that hash is the sha256sum of the server’s public_key.pem, append it to ?${PUBLIC_KEY}=, after a comma.`,
        ),
      )
    }
    const respond = authPlugins[name]({ onServerPublicKey })(metadata)
    // A wrong first response bypasses the cache, so that a key that is not listed shows now.
    let bypassesCache = trusted !== null && name === 'caching_sha2_password'
    return (data) => {
      const response = respond(data)
      if (!bypassesCache) return response
      bypassesCache = false
      return randomBytes(SCRAMBLE_BYTES)
    }
  }

export const DIALECT: Dialect = {
  spec: SPEC,
  authOptions: (connection) => ({
    allowPublicKeyRetrieval: true,
    authPlugins: {
      mysql_clear_password: rejectingPlugin,
      caching_sha2_password: guarded(connection, 'caching_sha2_password'),
      sha256_password: guarded(connection, 'sha256_password'),
    },
  }),
  identified: 'IDENTIFIED WITH caching_sha2_password',
  flushHosts: 'TRUNCATE performance_schema.host_cache',
  statementTimeout: { variable: 'max_execution_time', unitMs: 1 },
}
