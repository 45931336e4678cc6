/** The readiness checks of a MongoDB replica set. */
import * as v from 'valibot'
import { commandLine } from '#contract/receivers'
import { t } from '#core/base'
import type { EngineReadiness } from '../../engine'
import {
  ALL_SETTINGS,
  between,
  CANNOT_TERMINATE,
  HARMS,
  listOf,
  MISSING_TO_TERMINATE,
  named,
  NEEDS,
  onCommandLine,
  type Check,
  type Fix,
  type Gap,
  type Member,
} from '../../readiness'
import { isVersionAtLeast } from '../../versions'
import { readCatalog } from './catalog'
import type { MongoControl } from './operations/control'

const [CONFIG, CONCERN] = ['../replica-configuration/', '../write-concern/']
const ENVELOPE = /^(ok|operationTime|\$.*|lastCommittedOpTime)$/
const record = v.record(v.string(), v.unknown())
const configSchema = v.object({
  members: v.array(v.looseObject({ host: v.string(), arbiterOnly: v.boolean() })),
  settings: v.optional(record, {}),
  writeConcernMajorityJournalDefault: v.optional(v.boolean(), true),
})

const literal = (value: string): string =>
  /^(-?[\d.]+|true|false|\[.*\])$/.test(value) ? value : JSON.stringify(value)
const COPYABLE = named(`notablescan cursorTimeoutMillis transactionLifetimeLimitSeconds logLevel
  maxTransactionLockRequestTimeoutMillis`)
const RAISABLE = named('internalQueryMax*Bytes maxSessions')
/** The least that replSetResizeOplog accepts. */
const OPLOG_MB_MIN = 990

function waitForMajority(it: Member): Fix {
  if (it.number('prompt voters') <= it.number('majority'))
    return t`First add a data-bearing voting member. Until then, writes that wait for a majority will stop if one member fails.`
  if (it.get('has default concern') === 'false') return t`Before MongoDB 4.4, each client has to ask for w: "majority".`
  const timeoutMs = it.number('defaultWriteConcern.wtimeout')
  const concern = `{ w: "majority"${timeoutMs > 0 ? `, wtimeout: ${timeoutMs}` : ''} }`
  return `db.adminCommand({ setDefaultRWConcern: 1, defaultWriteConcern: ${concern} }) // on the primary`
}

/** For a setting of the replica set, or a parameter that can be set at run time. */
function assign(name: string, value: string, it: Member): Fix {
  if (name.startsWith('rs.'))
    return `cfg = rs.conf(); cfg.${name.slice('rs.'.length)} = ${literal(value)}; rs.reconfig(cfg) // on the primary`
  const flag = commandLine(['--setParameter', `${name}=${value}`])
  const file = listOf(it.get('parameters as flags')).includes(name) ? '' : it.get('options.config')
  const line = `setParameter.${name}: ${literal(value)}`
  return [
    `db.adminCommand({ setParameter: 1, ${JSON.stringify(name)}: ${literal(value)} })`,
    file ? t`in ${file}: ${line}` : onCommandLine(flag),
  ]
}

const CHECKS: readonly Check[] = [
  { ...CANNOT_TERMINATE, source: '../privilege-actions/' },
  {
    code: 'weak-write-concern',
    area: 'durability',
    of: ['defaultWriteConcern.w'],
    when: (it, value) => it.group.length > 1 && Number(value) < it.number('majority'),
    title: t`The default write concern is w: {value}`,
    harm: t`A failover can roll back acknowledged writes`,
    fix: waitForMajority,
    isFixAddressed: true,
    source: CONCERN,
    onPromotion: 'differs',
  },
  {
    code: 'unreachable-write-concern',
    area: 'failover',
    of: ['defaultWriteConcern.w'],
    when: (it, value) => Number(value) > 1 && Number(value) >= it.number('data members'),
    title: t`The default write concern is w: {value}`,
    harm: t`If one member fails, writes will no longer be acknowledged`,
    fix: waitForMajority,
    isFixAddressed: true,
    source: CONCERN,
    onPromotion: 'fails',
  },
  {
    code: 'majority-needs-all',
    area: 'failover',
    of: ['prompt voters', 'majority'],
    when: (it, value) => it.number('voters') > 2 && Number(value) <= it.number('majority'),
    title: t`An arbiter or a delayed member has a vote, and only {value} voters can acknowledge writes`,
    harm: t`After a failover, writes with w: "majority" will be blocked`,
    fix: t`Add a data-bearing member, then remove the vote from the arbiter or the delayed member.`,
    source: '../../tutorial/mitigate-psa-performance-issues/',
    onPromotion: 'any',
  },
  {
    code: 'majority-without-journal',
    area: 'durability',
    of: ['rs.writeConcernMajorityJournalDefault'],
    when: 'false',
    harm: t`If most members crash, majority-acknowledged writes will be lost`,
    fix: (it) =>
      it.group.some(
        (each) =>
          each.get('options.storage.engine') === 'inMemory' || each.get('options.storage.journal.enabled') === 'false',
      )
        ? t`First enable journaling on every voting member.`
        : assign('rs.writeConcernMajorityJournalDefault', 'true', it),
    isFixAddressed: true,
    source: CONFIG,
  },
  {
    code: 'no-catch-up',
    area: 'durability',
    of: ['rs.settings.catchUpTimeoutMillis'],
    when: '0',
    harm: t`After a failover, the new primary will discard writes that it could have fetched from the other members`,
    fix: '-1',
    isFixAddressed: true,
    source: CONFIG,
  },
  {
    code: 'slow-election',
    area: 'failover',
    of: ['rs.settings.electionTimeoutMillis'],
    when: (_, value) => Number(value) > 30_000,
    harm: t`If the primary fails, writes will stop for the whole timeout before an election starts`,
    fix: '10000',
    isFixAddressed: true,
    source: CONFIG,
  },
  {
    code: 'hasty-election',
    area: 'failover',
    of: ['rs.settings.electionTimeoutMillis', 'rs.settings.heartbeatIntervalMillis'],
    when: (it, value) => Number(value) < it.number('rs.settings.heartbeatIntervalMillis'),
    harm: t`A short delay can force a healthy primary to step down`,
    fix: (it) =>
      assign(
        'rs.settings.electionTimeoutMillis',
        String(Math.max(10_000, 2 * it.number('rs.settings.heartbeatIntervalMillis'))),
        it,
      ),
    isFixAddressed: true,
    source: CONFIG,
  },
  {
    code: 'no-rollback-files',
    area: 'durability',
    of: ['createRollbackDataFiles'],
    when: 'false',
    harm: t`If the member rolls back writes, no copy of them will be saved`,
    fix: 'true',
    source: '../../core/replica-set-rollbacks/',
  },
  {
    code: 'small-oplog',
    area: 'capacity',
    of: ['oplogSizeMB'],
    when: (it, value) => Number(value) < 0.75 * (it.leader?.number('oplogSizeMB') ?? 0),
    harm: t`If this member is promoted, other members and change streams will fall off the oplog sooner`,
    needs: NEEDS.disk,
    fix: (it) =>
      `db.adminCommand({ replSetResizeOplog: 1, size: ${Math.max(OPLOG_MB_MIN, it.leader?.number('oplogSizeMB') ?? 0)} })`,
    source: '../../core/replica-set-oplog/',
    onPromotion: 'differs',
  },
]

export const READINESS: EngineReadiness<MongoControl> = {
  checks: CHECKS,
  certificate: { file: 'options.net.tls.certificateKeyFile' },
  docs: 'https://www.mongodb.com/docs/manual/reference/parameters/',
  comment: '//',
  expected: named(`rs.* member.* defaultWriteConcern.* oplogSizeMB saslHostName *Path options.(config|*File|*Password)
    options.net.(port|bindIp*|unixDomainSocket.*) options.(processManagement|setParameter).* options.replication.replSet*
    *ConcurrentReadTransactions *ConcurrentWriteTransactions`),
  isAutomatic: (name) => /Concurrent(Read|Write)Transactions$/.test(name),
  harmless: named('log* quiet diagnosticData* options.(systemLog|operationProfiling).* options.storage.directoryPerDB'),
  limits: named('options.net.maxIncomingConnections options.*.cacheSizeGB options.replication.oplogSizeMB'),
  harms: [
    [
      named('authenticationMechanisms options.security.authorization options.net.tls.* tlsMode'),
      'logins',
      HARMS.logins,
    ],
    [named('options.net.maxIncomingConnections maxSessions *MaxBlockingSort*'), 'capacity', HARMS.capacity],
    [named('transactionLifetimeLimitSeconds cursorTimeoutMillis maxTransactionLock*'), 'drift', HARMS.timeouts],
    [
      named('notablescan'),
      'drift',
      t`Queries without an index will succeed or fail depending on which member is the primary`,
    ],
    [
      named('ttlMonitorEnabled'),
      'drift',
      t`Whether expired documents are deleted will depend on which member is the primary`,
    ],
  ],
  loss: t`Only writes without w: "majority"`,
  copyable: COPYABLE,
  raisable: RAISABLE,
  needs: [
    [named('options.net.tls.* tlsMode'), NEEDS.certificate],
    [named('options.*.cacheSizeGB internalQueryMax*Bytes maxSessions'), NEEDS.memory],
    [
      named('options.security.*'),
      t`Before enabling access control, create users, and use the same key file or CA on all members.`,
    ],
    [
      named('options.storage.(engine|directory*|*.directoryForIndexes)'),
      t`The data directory depends on this setting, so changing it requires a new initial sync.`,
    ],
  ],
  assign,
  // A parameter leaves its startup value only by a command.
  isDeliberate: (name) => COPYABLE.test(name) || RAISABLE.test(name),
  // The timer runs from the last heartbeat, with a random 15 % on top.
  duration(leader) {
    const timeout = leader.number('rs.settings.electionTimeoutMillis')
    const min = Math.max(0, timeout - Math.min(timeout / 2, leader.number('rs.settings.heartbeatIntervalMillis')) - 500)
    return between(
      min,
      Math.min(1.15 * timeout + 3_000, min + Math.max(5_000, timeout)),
      `electionTimeoutMillis ${timeout}`,
    )
  },
  readCatalog: ({ control, isLeader }, sheet) => readCatalog(control, sheet, isLeader),
  async read({ control, access, isLeader, operatorUser }, sheet) {
    const { members, ...config } = v.parse(configSchema, (await control.read({ replSetGetConfig: 1 }))['config'])
    const { me } = await control.read({ hello: 1 })
    sheet.setAll('rs', config)
    sheet.setAll(
      'member',
      members.find(({ host }) => host === me),
    )
    const voters = members.filter(({ votes }) => Number(votes) > 0)
    const isPrompt = (each: (typeof members)[number]): boolean =>
      !each.arbiterOnly && !Number(each['secondaryDelaySecs'] ?? each['slaveDelay'])
    sheet.note('voters', voters.length)
    sheet.note('majority', Math.floor(voters.length / 2) + 1)
    sheet.note('prompt voters', voters.filter(isPrompt).length)
    sheet.note('data members', members.filter(isPrompt).length)
    // Another user's privileges are hidden.
    if (isLeader && operatorUser === null)
      sheet.note(MISSING_TO_TERMINATE, (await control.mayPerform('killop')) ? '' : 'killop')

    const user = JSON.stringify(access.monitoringAuth?.user ?? 'quorate')
    const grant = `db.getSiblingDB("admin").grantRolesToUser(${user}, ["clusterMonitor"])`
    const ask = (about: Omit<Gap, 'reason' | 'grant'>, command: object): Promise<Record<string, unknown> | undefined> =>
      sheet.attempt({ ...about, grant }, () => control.read(command))
    const status = await control.read({ serverStatus: 1, metrics: 0, wiredTiger: 0, tcmalloc: 0, locks: 0 })
    const withData = voters.filter(({ arbiterOnly }) => !arbiterOnly).length
    const version = v.parse(v.optional(v.string(), '5.0'), status['version'])
    sheet.note('has default concern', isVersionAtLeast(version, '4.4'))
    const waitsByDefault = isVersionAtLeast(version, '5.0')
    const hasImplicitOne =
      !waitsByDefault || (withData < voters.length && withData <= Math.floor(voters.length / 2) + 1)
    const concern = v.parse(v.optional(record, {}), status['defaultRWConcern'])
    sheet.setAll('defaultWriteConcern', concern['defaultWriteConcern'] ?? { w: hasImplicitOne ? 1 : 'majority' })
    const parameters = await ask(ALL_SETTINGS, { getParameter: '*' })
    for (const [name, value] of Object.entries(parameters ?? {})) if (!ENVELOPE.test(name)) sheet.setAll(name, value)
    const options = await ask({ code: 'options', title: t`Startup options` }, { getCmdLineOpts: 1 })
    if (options) {
      const parsed = v.parse(v.looseObject({ setParameter: v.optional(record, {}) }), options['parsed'])
      sheet.setAll('options', parsed)
      sheet.prefixes.push('options.')
      const argv = v.parse(v.fallback(v.array(v.string()), []), options['argv'])
      const asFlags = Object.keys(parsed.setParameter).filter((name) => argv.some((each) => each.includes(`${name}=`)))
      sheet.note('parameters as flags', asFlags.join(', '))
      const numeric = (value: unknown): number => Number(String(value).replace('true', '1').replace('false', '0'))
      for (const [name, value] of Object.entries(parsed.setParameter))
        if (Math.abs(numeric(value) - numeric(sheet.setting(name)?.value)) > 0) sheet.setSaved(name, String(value))
    }
    const oplog = await ask({ code: 'oplog', title: t`Oplog size` }, { collStats: 'oplog.rs', $db: 'local' })
    if (oplog?.['maxSize']) sheet.set('oplogSizeMB', String(Math.round(Number(oplog['maxSize']) / 2 ** 20)))
  },
}
