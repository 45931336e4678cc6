/** What describes the engine without loading code. The connection needs it for its messages. */
import { t } from '#core/base'
import type { EngineSpec } from '../../engine'
import { metricsIn } from './metrics'
import { rulesIn } from './rules'
import { MARIADB_TERMS } from './terms'

export const CANARY_TABLE = 'quorate.canary'

export const SPEC: EngineSpec = {
  id: 'mariadb',
  name: 'MariaDB',
  defaultPort: 3306,
  fields: ['ca', 'certificate', 'key', 'serverName', 'user', 'password'],
  // The values of MySQL's clients, then those of MariaDB's Connector/J.
  tls: {
    parameter: 'sslMode',
    values: {
      disabled: null,
      false: null,
      // It never falls back to plaintext.
      preferred: 'none',
      required: 'none',
      verify_ca: 'ca',
      verify_identity: 'full',
      true: 'full',
      disable: null,
      trust: 'none',
      'verify-ca': 'ca',
      'verify-full': 'full',
    },
  },
  synonyms: {
    'ssl-mode': 'sslMode',
    sslmode: 'sslMode',
    ssl: 'sslMode',
    'ssl-ca': 'ca',
    serverSslCert: 'ca',
    'ssl-cert': 'certificate',
    'ssl-key': 'key',
  },
  testedUpTo: { MariaDB: '10.11' },
  // The first packet holds protocol 10 and a version, or error 1040, 1129 or 1130, with which a server rejects a
  // client.
  greeting: { send: '', pattern: /^.{4}(\n\d[ -~]*MariaDB|\xff[\cPij]\cD(?!.*(MySQL server|'mysqladmin)))/s },
  startsPlain: true,
  blocksHosts: true,
  forgetsMembers: true,
  rules: rulesIn(MARIADB_TERMS),
  terms: {
    roles: { primary: t`Primary`, replica: t`Replica | Replicas` },
    position: t`GTID`,
    traffic: { metric: 'mariadb.queries', unit: t`queries/s` },
    writeMetric: 'mariadb.rows-changed',
    keyMetrics: ['mariadb.writes', 'mariadb.queries', 'replication.lag', 'mariadb.connections'],
  },
  metrics: metricsIn(MARIADB_TERMS),
  canaryTarget: CANARY_TABLE,
  sharedRules: [
    'client-writes-failing',
    'entry-failing',
    'writes-slow',
    'quorum-lost',
    'no-leader',
    'members-disagree',
    'two-primaries',
    'standby-astray',
    'cannot-take-over',
    'quorum-at-risk',
    'low-availability',
    'replication-lag',
    'clock-offset',
    'tls-changed',
  ],
}
