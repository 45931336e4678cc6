/**
 * Logging in to MySQL. After each start, a server asks for the password itself. That goes over trusted TLS, or else to
 * an RSA key that the user has named. Without TLS, the key is required even while the server's cache would spare it:
 * otherwise the login would work only until the next restart.
 */
import { createHash, createPublicKey, randomBytes } from 'node:crypto'
import { authPlugins, type AuthPlugin } from 'mysql2'
import { t } from '#core/base'
import { DriverError, tlsRequiredError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import type { Attempt } from '../../connection/negotiation'
import { authError } from '../mysql-family/connection'
import { KeyNeededError, rejectingPlugin, type Dialect } from '../mysql-family/dialect'
import { PUBLIC_KEY, SPEC } from './spec'

const HASH = /^[\da-f]{32,64}$/
const SCRAMBLE_BYTES = 32
/** With it, `caching_sha2_password` asks for the password itself. */
const FULL_AUTHENTICATION = Buffer.from([4])

/** Returns what `sha256sum public_key.pem` may print: a file that the server has generated ends with a zero byte. */
function hashesOfKey(pem: Buffer): string[] {
  const file = createPublicKey(pem).export({ type: 'spki', format: 'pem' })
  return ['\0', ''].map((end) => createHash('sha256').update(file).update(end).digest('hex'))
}

const givenKeysOf = ({ access }: MemberConnection): string => (access.options?.[PUBLIC_KEY] ?? '').trim().toLowerCase()

const listsKeys = (connection: MemberConnection): boolean =>
  connection.access.tls === null &&
  !!connection.access.auth?.password &&
  !['', 'false', 'any', 'true'].includes(givenKeysOf(connection))

/** Returns the hashes of the keys that may receive the password; null if any may. Throws if none may. */
function trustedKeysOf(connection: MemberConnection): readonly string[] | null {
  const [{ endpoint, access }, given] = [connection, givenKeysOf(connection)]
  if (!access.auth?.password || given === 'any' || given === 'true') return null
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

type PluginName = 'caching_sha2_password' | 'sha256_password'

const overTls =
  (connection: MemberConnection, attempt: Attempt, name: PluginName): AuthPlugin =>
  (metadata) => {
    const respond = authPlugins[name]({})(metadata)
    return (data) => {
      if (name === 'sha256_password' || FULL_AUTHENTICATION.equals(data)) {
        attempt.assertMayRevealPassword()
        if (listsKeys(connection)) throw new KeyNeededError(tlsRequiredError(connection.endpoint, SPEC))
      }
      return respond(data)
    }
  }

const guarded =
  (connection: MemberConnection, attempt: Attempt, name: PluginName): AuthPlugin =>
  (metadata) => {
    if (metadata.connection.config.ssl) return overTls(connection, attempt, name)(metadata)
    const trusted = trustedKeysOf(connection)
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
  listsKeys,
  authOptions: (connection, attempt) => ({
    allowPublicKeyRetrieval: true,
    authPlugins: {
      mysql_clear_password: rejectingPlugin,
      caching_sha2_password: guarded(connection, attempt, 'caching_sha2_password'),
      sha256_password: guarded(connection, attempt, 'sha256_password'),
    },
  }),
  identified: 'IDENTIFIED WITH caching_sha2_password',
  flushHosts: 'TRUNCATE performance_schema.host_cache',
  statementTimeout: { variable: 'max_execution_time', unitMs: 1 },
}
