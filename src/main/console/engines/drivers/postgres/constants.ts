/** The part of the description that connections and verbs need. They cannot import the rest, which loads them. */
import type { EngineDescription } from '#contract/engines'
import { RULES } from './rules'

/** The server responds to SSLRequest with one letter, before any authentication. */
export const SSL_REQUEST = '\x00\x00\x00\x08\x04\xd2\x16\x2f'
export const DEFAULTS = { user: 'postgres', database: 'postgres', port: 5432 } as const

export const ENGINE: EngineDescription = {
  id: 'postgres',
  name: 'PostgreSQL',
  defaultPort: DEFAULTS.port,
  // `prefer` never falls back to plain text here: a man in the middle could force that.
  tls: {
    parameter: 'sslmode',
    values: { disable: null, allow: null, prefer: 'none', require: 'none', 'verify-ca': 'ca', 'verify-full': 'full' },
  },
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  rules: RULES,
}

/** An expression for the `serverKey` of the server that runs it. */
export const SERVER_KEY =
  'pg_catalog.floor(extract(epoch from pg_catalog.pg_postmaster_start_time()) * 1000)::bigint::text'

export const CANARY_TABLE = 'public.quorate_canary'
