/** The readiness checks of Kafka. Each broker gives its own settings, and one of them those of the topics. */
import { listFirstNames, t, TextError } from '#core/base'
import { commandLine } from '#contract/receivers'
import type { EngineReadiness } from '../../engine'
import {
  ALL_SETTINGS,
  HARMS,
  isSet,
  named,
  NEEDS,
  RESTART,
  type Check,
  type Fix,
  type Line,
  type Member,
  type Sheet,
} from '../../readiness'
import { listingOf, type CatalogObject } from '../../readiness/catalog'
import { RESOURCE, type Control } from './operations/control'
import { DeniedError } from '#console/engines/connection/denial'

const MINIMUM = 'min.insync.replicas'
const UNCLEAN = 'unclean.leader.election.enable'
const THROTTLED = ['leader', 'follower'].map((side) => `${side}.replication.throttled.replicas`)
const DISK_USED = 'fullest log directory (%)'
const DISK_USED_MAX = 85
const ORIGINS: Readonly<Record<number, string>> = { 2: 'dynamic', 3: 'cluster default', 4: 'file', 5: 'default' }
/** Kafka withholds its passwords, but not the secrets in every setting's value. */
const MAY_HOLD_SECRET = /jaas|password|secret$|keystore\.key$|user\.info$/

const CONFIGS = 'kafka-configs.sh --bootstrap-server BROKER --alter'
const REASSIGN = 'kafka-reassign-partitions.sh --bootstrap-server BROKER --execute --reassignment-json-file FILE'
const ADD_REPLICAS = [
  t`In FILE, assign more replicas to each partition, choosing brokers that have room for them.`,
  REASSIGN,
]
const acl = (rest: string): string =>
  `kafka-acls.sh --bootstrap-server BROKER --add --allow-principal User:USER ${rest}`

interface Topic {
  readonly isInternal: boolean
  /** Of the partition that has the fewest. */
  readonly replicas: number
  /** Likewise. */
  readonly inSync: number
  /** The fewest replicas that a partition keeps without one rack. NaN unless there are several racks. */
  readonly withoutRack: number
  /** NaN if it is hidden. */
  readonly minimum: number
  readonly isUnclean: boolean
  readonly isThrottled: boolean
}

interface TopicCheck extends Pick<Check, 'code' | 'severity' | 'area' | 'title' | 'harm'> {
  readonly fact: string
  readonly finds: (topic: Topic) => boolean
  /** Those of the found topics that its command is safe for. Default: all. */
  readonly isFixable?: (topic: Topic) => boolean
  /** `TOPIC` stands for each one. */
  readonly fix: readonly Line[]
}

const TOPIC_CHECKS: readonly TopicCheck[] = [
  {
    code: 'internal-single-replica',
    severity: 'critical',
    area: 'durability',
    fact: 'internal topics with one replica',
    finds: ({ isInternal, replicas }) => isInternal && replicas === 1,
    title: t`Internal topics have only one replica: {value}`,
    harm: t`A single broker failure will stop consumer groups or transactions`,
    fix: ADD_REPLICAS,
  },
  {
    code: 'single-replica',
    area: 'durability',
    fact: 'topics with one replica',
    finds: ({ isInternal, replicas }) => !isInternal && replicas === 1,
    title: t`Topics have only one replica: {value}`,
    harm: t`These topics will go offline if their broker goes down, and will be lost if its disk fails`,
    fix: ADD_REPLICAS,
  },
  {
    code: 'no-spare-replica',
    area: 'restart',
    fact: 'topics without a spare replica',
    finds: ({ replicas, minimum }) => replicas > 1 && minimum >= replicas,
    title: t`${MINIMUM} requires every replica of {value} to be in sync`,
    harm: t`Writes with acks=all will stop whenever a broker that hosts these topics goes down`,
    fix: ADD_REPLICAS,
  },
  {
    code: 'minimum-of-one',
    area: 'durability',
    fact: `topics with ${MINIMUM}=1`,
    finds: ({ replicas, minimum }) => replicas > 1 && minimum === 1,
    title: t`${MINIMUM} is 1 for {value}`,
    harm: t`A write with acks=all can be acknowledged when only one replica has it`,
    isFixable: ({ inSync }) => inSync > 2,
    fix: [
      t`Make sure that each topic has three in-sync replicas first, or a single broker failure would stop its writes. No command is shown for topics that have fewer.`,
      `${CONFIGS} --topic TOPIC --add-config ${MINIMUM}=2`,
    ],
  },
  {
    code: 'unclean-election',
    area: 'durability',
    fact: 'topics with unclean elections',
    finds: ({ replicas, isUnclean }) => replicas > 1 && isUnclean,
    title: t`Unclean leader election is enabled for {value}`,
    harm: t`An out-of-sync replica can become leader, which loses acknowledged writes`,
    fix: [`${CONFIGS} --topic TOPIC --add-config ${UNCLEAN}=false`],
  },
  {
    code: 'rack-breaks-minimum',
    area: 'placement',
    fact: 'topics that need one rack',
    finds: ({ replicas, withoutRack, minimum }) => replicas > minimum && withoutRack < minimum,
    title: t`Too many replicas of {value} share a rack`,
    harm: t`If that rack fails, these topics will drop below ${MINIMUM}`,
    fix: [t`In FILE, spread the replicas across three racks.`, REASSIGN],
  },
  {
    code: 'leftover-throttle',
    area: 'restart',
    fact: 'throttled topics',
    finds: ({ isThrottled }) => isThrottled,
    title: t`Replication is throttled, but no reassignment is running: {value}`,
    harm: t`A restarted broker will catch up slowly, or not at all`,
    fix: [`${CONFIGS} --topic TOPIC --delete-config ${THROTTLED.join()}`],
  },
]

function forEachTopic(fix: readonly Line[], list = ''): Fix {
  const topics = list.split(', ').filter((topic) => /^[\w.-]+$/.test(topic))
  return fix.flatMap((line): Line[] =>
    typeof line === 'string' && line.includes('TOPIC') ? topics.map((topic) => line.replace('TOPIC', topic)) : [line],
  )
}

const CHECKS: readonly Check[] = [
  ...TOPIC_CHECKS.map(({ fact, fix, finds: _finds, isFixable: _isFixable, ...check }): Check => ({
    ...check,
    of: [fact],
    when: isSet,
    fix: (it) => forEachTopic(fix, it.get(`fixable ${fact}`)),
    source: '#topicconfigs',
    isClusterWide: true,
  })),
  {
    code: 'no-controlled-shutdown',
    area: 'restart',
    of: ['controlled.shutdown.enable'],
    when: 'false',
    harm: t`Whenever the broker stops, writes will hang until it is fenced`,
    fix: 'true',
    source: '#brokerconfigs',
  },
  {
    code: 'no-rack',
    area: 'placement',
    of: ['broker.rack'],
    when: ({ cluster }, rack) => rack === '' && cluster.some((each) => each.get('broker.rack')),
    harm: t`Replicas may be placed in the same rack`,
    fix: t`Set broker.rack to the host’s rack, and restart the broker.`,
    source: '#basic_ops_racks',
  },
  {
    code: 'filling-disk',
    area: 'capacity',
    of: [DISK_USED],
    when: (_, used) => Number(used) >= DISK_USED_MAX,
    title: t`A log directory is {value} % full on {members}`,
    harm: t`If a log directory fills up, it will go offline until the broker restarts`,
    fix: t`Enlarge the volume, lower retention.ms or retention.bytes, or move partitions away.`,
    source: '#topicconfigs',
  },
]

/** A dynamic value overrides the file. */
function assign(name: string, value: string, { id, sheet }: Member): Fix {
  const origin = sheet.setting(name)?.origin
  if (origin === 'dynamic') return `${CONFIGS} ${commandLine(['--broker', id, '--add-config', `${name}=${value}`])}`
  if (origin === 'cluster default')
    return t`This broker uses the cluster default, which the other brokers override. Change either the default or the overrides.`
  return [t`in server.properties, or in whatever generates that file`, `${name}=${value}`, RESTART]
}

/** `stored` are the topics in this broker's log directories, which ACLs do not hide. */
async function readTopics(control: Control, sheet: Sheet, stored: readonly string[]): Promise<void> {
  const { brokers, topics } = await control.send('METADATA', { topics: null })
  const names = topics.map(({ name }) => name)
  const configs = await control.configs(RESOURCE.topic, names, [MINIMUM, UNCLEAN, ...THROTTLED])
  const valueOf = (topic: string, key: string) => configs.get(topic)?.find(({ name }) => name === key)?.value
  const throttled = new Set(names.filter((name) => THROTTLED.some((key) => valueOf(name, key))))
  if (throttled.size > 0) {
    const moving = await control.send('LIST_PARTITION_REASSIGNMENTS', { timeoutMs: 3_000, topics: null })
    for (const { name } of moving.topics) throttled.delete(name)
  }
  const racks = new Map(brokers.flatMap(({ nodeId, rack }) => (rack ? [[nodeId, rack]] : [])))
  const hasRacks = new Set(racks.values()).size > 1
  const outsideLargestRack = (ids: readonly number[]): number =>
    ids.length - Math.max(...[...Map.groupBy(ids, (id) => racks.get(id) ?? id).values()].map(({ length }) => length))
  const judged = topics.map(({ name, isInternal, partitions }) => {
    const least = (count: (ids: readonly number[]) => number): number =>
      partitions.reduce((fewest, { replicaNodes }) => Math.min(fewest, count(replicaNodes)), Infinity)
    return {
      name,
      isInternal,
      replicas: least(({ length }) => length),
      inSync: partitions.reduce((fewest, { isrNodes }) => Math.min(fewest, isrNodes.length), Infinity),
      withoutRack: hasRacks ? least(outsideLargestRack) : NaN,
      minimum: Number(valueOf(name, MINIMUM) ?? NaN),
      isUnclean: valueOf(name, UNCLEAN) === 'true',
      isThrottled: throttled.has(name),
    }
  })
  const hidden = new Set([...names, ...stored].filter((name) => !configs.has(name))).size
  const listed = (some: typeof judged): string => listFirstNames(some.map(({ name }) => name).sort(), 10)
  for (const { fact, finds, isFixable = () => true } of TOPIC_CHECKS) {
    const found = judged.filter(finds)
    if (found.length > 0 || hidden === 0) sheet.note(fact, listed(found))
    sheet.note(`fixable ${fact}`, listed(found.filter(isFixable)))
  }
  if (hidden > 0) throw new TextError(t`ACLs hide some topics, or their settings.`)
  const described = topics
    .toSorted((one, other) => (one.name < other.name ? -1 : 1))
    .map(({ name, partitions }): CatalogObject => [
      `topic ${name}`,
      [`partitions=${partitions.length}`, ...[MINIMUM, UNCLEAN].map((key) => `${key}=${valueOf(name, key)}`)],
    ])
  sheet.catalog.set('topics', listingOf('schema', described))
}

export const READINESS: EngineReadiness<Control> = {
  checks: CHECKS,
  docs: 'https://kafka.apache.org/documentation/',
  comment: '#',
  isUniform: true,
  expected: named('node.id broker.(id|rack) process.roles *listeners *log.dir log.dirs *.location'),
  harmless: named('*threads* *metric* num.replica.fetchers socket.*.buffer.bytes log.cleaner.*.size'),
  harms: [
    [named(`${MINIMUM} ${UNCLEAN} log.flush.*`), 'durability', HARMS.durability],
    [
      named('log.retention.* log.cleanup.policy offsets.retention.minutes'),
      'durability',
      t`Which records consumers can read depends on which broker is the leader`,
    ],
    [named('message.max.bytes socket.request.max.bytes max.connection*'), 'capacity', HARMS.capacity],
    [named('sasl.* ssl.* listener.* authorizer.*'), 'logins', HARMS.logins],
  ],
  copyable: named('num.partitions compression.type auto.leader.rebalance.enable group.initial.rebalance.delay.ms'),
  raisable: named('message.max.bytes socket.request.max.bytes max.connections max.connections.per.ip'),
  needs: [
    [named('*ssl.*'), NEEDS.certificate],
    [named('*.class *.class.name *.classes metric.reporters'), NEEDS.library],
    [
      named('log.retention.* log.cleanup.policy offsets.retention.minutes'),
      t`Lowering retention deletes records permanently, and raising it needs disk space.`,
    ],
  ],
  assign,
  async read({ control, observation: { nodeId, extras } }, sheet) {
    if (extras['process.roles'] === 'controller') return
    const { brokers } = await control.send('METADATA', { topics: [] })
    await sheet.attempt({ ...ALL_SETTINGS, grant: acl('--operation DescribeConfigs --cluster') }, async () => {
      const configs = (await control.configs(RESOURCE.broker, [nodeId], null)).get(nodeId)
      if (configs === undefined) throw new DeniedError(t`The broker denied the request for its settings.`)
      for (const { name, value, isSensitive, configSource, readOnly } of configs) {
        const about = { origin: ORIGINS[configSource] ?? '', isStatic: readOnly }
        if (!isSensitive) sheet.set(name, value ?? '', about, value && MAY_HOLD_SECRET.test(name) ? '?' : undefined)
      }
    })
    const directories = await sheet.attempt(
      { code: 'log-directories', title: t`Log directories`, grant: acl('--operation Describe --cluster') },
      async () => (await control.send('DESCRIBE_LOG_DIRS', { topics: null })).results,
    )
    const used = (directories ?? []).flatMap(({ totalBytes, usableBytes }) =>
      totalBytes > 0n ? Number(((totalBytes - usableBytes) * 100n) / totalBytes) : [],
    )
    if (used.length > 0) sheet.note(DISK_USED, Math.max(...used))
    if (brokers.some((each) => each.nodeId < Number(nodeId))) return
    const stored = (directories ?? []).flatMap(({ topics }) => topics.map(({ name }) => name))
    const grant = acl("--operation Describe --operation DescribeConfigs --topic '*'")
    await sheet.attempt({ code: 'topics', title: t`Topics`, grant }, () => readTopics(control, sheet, stored))
  },
}
