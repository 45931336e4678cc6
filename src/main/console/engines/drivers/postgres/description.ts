import type { EngineSpec } from '../../engine'
import { METRICS } from './metrics'
import { RULES } from './rules'

/** The server responds to SSLRequest with one letter, before any authentication. */
export const SSL_REQUEST = '\x00\x00\x00\x08\x04\xd2\x16\x2f'
export const DEFAULTS = { user: 'postgres', database: 'postgres' } as const
export const CANARY_TABLE = 'public.quorate_canary'

export const POSTGRES: EngineSpec = {
  id: 'postgres',
  name: 'PostgreSQL',
  defaultPort: 5432,
  otherSchemes: ['postgresql'],
  defaultUser: DEFAULTS.user,
  // `prefer` never falls back to plain text here: a man in the middle could force that.
  tls: {
    parameter: 'sslmode',
    values: { disable: null, allow: null, prefer: 'none', require: 'none', 'verify-ca': 'ca', 'verify-full': 'full' },
  },
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  synonyms: { dbname: 'database', sslrootcert: 'ca', sslcert: 'certificate', sslkey: 'key' },
  options: [
    { name: 'database', label: { en: 'Database', 'zh-CN': '数据库' }, usual: DEFAULTS.database, isPath: true },
    {
      name: 'cleartext',
      label: { en: 'Password in clear text (refuse or allow)', 'zh-CN': '明文密码（refuse 或 allow）' },
      usual: 'refuse',
    },
  ],
  greeting: { send: SSL_REQUEST, pattern: /^[SN]$/ },
  startsPlain: true,
  forgetsMembers: true,
  rules: RULES,
  metrics: METRICS,
  canaryTarget: CANARY_TABLE,
  sharedRules: [
    'quorum-lost',
    'no-leader',
    'two-primaries',
    'standby-astray',
    'cannot-take-over',
    'quorum-at-risk',
    'clock-offset',
  ],
  loadDiscovery: () => import('./discovery'),
}
