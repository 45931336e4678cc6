/** MariaDB and MySQL share a protocol, and so the code of this folder that takes a `Dialect` or an `EngineId`. */
import { createHash } from 'node:crypto'
import type { ConnectionOptions } from 'mysql2'
import { addressOf } from '#contract/engines'
import { t } from '#core/base'
import { connectionError, DriverError } from '../../connection/errors'
import type { MemberConnection } from '../../connection/member-connection'
import type { Attempt } from '../../connection/negotiation'
import type { EngineSpec } from '../../engine'
import { SPEC } from './spec'

export type EngineId = 'mariadb' | 'mysql'

export interface Dialect {
  readonly spec: EngineSpec
  /** The authentication plugins that differ from mysql2's. A plugin may throw a `DriverError`. */
  authOptions(
    connection: MemberConnection,
    attempt: Attempt,
  ): Pick<ConnectionOptions, 'authPlugins' | 'allowPublicKeyRetrieval'>
  /** True if only the holder of a listed RSA key may receive the password, which takes a login without TLS. */
  listsKeys?(connection: MemberConnection): boolean
  /** How a user that Quorate can log in as is created. */
  readonly identified: string
  /** The statement that unblocks a host. */
  readonly flushHosts: string
  /** The session variable that limits the time of a statement. */
  readonly statementTimeout: { readonly variable: string; readonly unitMs: number }
}

/** The server asks for the password itself over TLS, where it shows no RSA key. */
export class KeyNeededError extends DriverError {}

/** For plugins that would send the password itself to any server that responds. */
export const rejectingPlugin = () => () => Promise.reject(new Error('refused'))

export const MARIADB_DIALECT: Dialect = {
  spec: SPEC,
  authOptions: () => ({
    authPlugins: {
      mysql_clear_password: rejectingPlugin,
      sha256_password: rejectingPlugin,
      caching_sha2_password: rejectingPlugin,
    },
  }),
  identified: 'IDENTIFIED VIA mysql_native_password',
  flushHosts: 'FLUSH HOSTS',
  statementTimeout: { variable: 'max_statement_time', unitMs: 1_000 },
}

export interface ServerIdentity {
  readonly id: EngineId
  readonly version: string
}

/**
 * Identifies a server by its first packet; null if that leaves the engine open. Protocol 10 and the version are
 * followed by 13 bytes and the capabilities, whose lowest bit is CLIENT_MYSQL. MariaDB clears that bit, and may start
 * its version with 5.5.5.
 */
export function identifyServer(bytes: Buffer): ServerIdentity | null {
  const [, prefix, version, suffix = '', flags = '\0'] =
    /^.{3}\0\n(5\.5\.5-)?(\d{1,3}\.\d{1,3}\.\d{1,3})([ -~]*)\0.{13}(.)/s.exec(bytes.toString('latin1')) ?? []
  if (version === undefined) return null
  if (suffix.includes('MariaDB')) return { id: 'mariadb', version }
  return prefix === undefined && flags.charCodeAt(0) % 2 === 1 ? { id: 'mysql', version } : null
}

const CLIENT_SSL = 0x800

/** Reads the capabilities in the payload of a server's first packet. */
export function offersTls(bytes: Buffer): boolean {
  const at = bytes.indexOf(0, 1) + 14
  return at + 2 <= bytes.length && (bytes.readUInt16LE(at) & CLIENT_SSL) !== 0
}

const sha1 = (input: string | Buffer): Buffer => createHash('sha1').update(input).digest()

/**
 * Returns what MariaDB 11.4 and later put into the OK packet of a login, to prove that the certificate is theirs: a
 * hash of the stored password, the scramble and the certificate's fingerprint.
 */
export function certificateProof(password: string, greeting: Buffer, fingerprint: string): string {
  // The scramble is in two parts, at fixed places after the version.
  const rest = greeting.subarray(greeting.indexOf(0, 1) + 1)
  const scramble = Buffer.concat([rest.subarray(4, 12), rest.subarray(31, 43)])
  const hash = createHash('sha256')
    .update(sha1(sha1(password)))
    .update(scramble)
  return `\x01${hash.update(fingerprint.replaceAll(':', ''), 'hex').digest('hex')}`
}

/** Returns the product that only speaks the protocol, if the version in a server's first packet names one. */
export const relativeIn = (bytes: Buffer): string | undefined =>
  /^.{3}\0\n[ -~]{0,40}?(TiDB|Vitess|PlanetScale|OceanBase|ClickHouse)/s.exec(bytes.toString('latin1'))?.[1]

export function otherServerError({ endpoint, access }: MemberConnection, { id, version }: ServerIdentity): DriverError {
  const [found, expected] = id === 'mysql' ? ['MySQL', 'MariaDB'] : ['MariaDB', 'MySQL']
  const address = addressOf({ ...SPEC, id }, endpoint, access.tls === null ? false : (access.tls.verify ?? true))
  return new DriverError({
    ...connectionError(
      'wrong-engine',
      'unknown',
      'status',
      t`${endpoint} runs ${found} ${version}, not ${expected}.`,
      t`Attach the server as ${address}.`,
    ),
    otherEngine: id,
  })
}
