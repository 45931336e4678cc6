import type { Expected } from '../engine'
import { METRICS } from './metrics'
import { RULES } from './rules'

/** The SSLRequest message. A server answers it with one letter, before any authentication. */
export const ASK_FOR_TLS = '\x00\x00\x00\x08\x04\xd2\x16\x2f'
export const USUAL = { user: 'postgres', database: 'postgres' } as const
export const CANARY_TABLE = 'public.quorate_canary'

export const POSTGRES: Expected = {
  id: 'postgres',
  name: 'PostgreSQL',
  defaultPort: 5432,
  otherSchemes: ['postgresql'],
  defaultUser: USUAL.user,
  // `prefer` never falls back to plain text here: whoever stands in the way could force that.
  tls: {
    parameter: 'sslmode',
    values: { disable: null, allow: null, prefer: 'none', require: 'none', 'verify-ca': 'ca', 'verify-full': 'full' },
  },
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  synonyms: { dbname: 'database', sslrootcert: 'ca', sslcert: 'certificate', sslkey: 'key' },
  options: [
    { name: 'database', label: { en: 'Database', 'zh-CN': '数据库' }, usual: USUAL.database, isPath: true },
    {
      name: 'cleartext',
      label: { en: 'Password in clear text (refuse or allow)', 'zh-CN': '明文密码（refuse 或 allow）' },
      usual: 'refuse',
    },
  ],
  greeting: { send: ASK_FOR_TLS, pattern: /^[SN]$/ },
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
  atHand: () => import('./at-hand'),
}
