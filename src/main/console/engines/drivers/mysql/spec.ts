/** What describes the engine without loading code. The connection needs it for its messages. */
import type { EngineSpec } from '../../engine'
import { SPEC as MARIADB } from '../mysql-family/spec'
import { METRICS } from './metrics'
import { RULES } from './rules'

export const PUBLIC_KEY = 'public-key'

export const SPEC: EngineSpec = {
  ...MARIADB,
  id: 'mysql',
  name: 'MySQL',
  fork: MARIADB.id,
  options: [
    {
      name: PUBLIC_KEY,
      label: {
        en: 'Without TLS: SHA-256 of the servers’ public keys, or "any"',
        'zh-CN': '不使用 TLS 时：服务器公钥的 SHA-256，或 "any"',
      },
      usual: '',
    },
  ],
  synonyms: { ...MARIADB.synonyms, allowPublicKeyRetrieval: PUBLIC_KEY, 'get-server-public-key': PUBLIC_KEY },
  testedUpTo: { MySQL: '9.6' },
  // Protocol 10 and a version, or error 1129 or 1130, which name the server.
  greeting: {
    send: '',
    pattern: /^.{3}\0(\n(?!5\.5\.5-|[ -~]*MariaDB)\d+\.\d+\.[ -~]+\0|\xff[ij]\cD.*(MySQL server|'mysqladmin))/s,
  },
  rules: RULES,
  terms: {
    roles: {
      primary: { en: 'Primary', 'zh-CN': '主库' },
      replica: { en: 'Replica | Replicas', 'zh-CN': '从库' },
      leader: { en: 'Primary', 'zh-CN': '主节点' },
      follower: { en: 'Secondary | Secondaries', 'zh-CN': '从节点' },
    },
    position: { en: 'GTID', 'zh-CN': 'GTID' },
    traffic: { metric: 'mysql.queries', unit: { en: 'queries/s', 'zh-CN': '查询/秒' } },
    keyMetrics: ['mysql.queries', 'mysql.replica-lag', 'mysql.connections'],
  },
  metrics: METRICS,
  sharedRules: [...(MARIADB.sharedRules ?? []), 'leader-changes'],
}
