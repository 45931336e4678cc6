/** The fields of `core/observation` in a recording. */
import * as v from 'valibot'
import { treated } from './anonymize'
import {
  address,
  all,
  clusterName,
  code,
  dropped,
  fields,
  flag,
  group,
  host,
  id,
  ids,
  integer,
  localized,
  matching,
  measured,
  member,
  metricKey,
  name,
  number,
  place,
  term,
  text,
  time,
  user,
} from './fields'

const quantity = measured(number)
const amount = measured(integer)

const exactPosition = fields(
  { unit: v.picklist(['entries', 'bytes']), lineage: name, value: integer },
  { notation: code, streams: fields({ counts: v.record(name, integer), label: text }) },
)
const position = measured(exactPosition)

const peer = fields(
  {
    id,
    stage: code,
    position,
    lag: fields({ entries: amount, bytes: amount, seconds: quantity, silentForMs: quantity, basis: code }),
    flow: measured(term),
  },
  { name: member, stages: v.record(code, position), sync: code, ...all(flag, 'isSubscriber', 'isArchiver') },
)

const slot = fields(
  { name, kind: code, isActive: flag, keptBytes: amount, state: code },
  { database: name, limitBytes: integer },
)

const leaderless = fields({
  onlyHere: fields(all(quantity, 'updates', 'oldestForMs')),
  conflicts: fields({
    ...all(number, 'open', 'settled'),
    keys: v.array(fields({ key: name, versions: number, sinceAtMs: quantity })),
  }),
  kept: fields({ updates: number, waitsFor: ids }),
})

const slots = matching(/^[\d,-]*$/)
const keys = v.array(name)
const waitsFor = v.nullable(fields({}, { group: number, transaction: id, key: name }))
const outcome = { state: code, failure: v.nullable(code) }
const transaction = fields({ id, keys, groups: v.array(number), ...all(number, 'coordinator', 'keyCount', 'forMs') })
const sagaStep = fields({ keys, group: number, state: code })
const shard = fields(
  {
    slots,
    ...all(number, 'keys', 'bytes', 'preparedCount', 'lastWaitedMs'),
    prepared: v.array(transaction),
    sagas: v.array(fields({ id, ...outcome, steps: v.array(sagaStep), waitsFor, forMs: number })),
  },
  { writesPerSecond: number, sagasLeftOut: fields(all(number, 'unfinished', 'finished')) },
)
const shardEntry = fields({
  ...all(number, 'id', 'version'),
  ...all(ids, 'founders', 'members', 'wanted'),
  slots,
  preferredLeader: id,
  isLeaving: flag,
})
const placement = fields({
  table: fields({
    ...all(number, 'version', 'nextGroupId', 'nextMoveId'),
    commit: code,
    groups: v.array(shardEntry),
    plan: fields({ kind: code, ...all(number, 'id', 'added', 'removed') }),
    moves: v.array(fields({ slots, ...outcome, ...all(number, 'id', 'from', 'to') })),
  }),
  progress: v.array(fields({ waitsFor, ...all(number, 'id', 'copiedBytes', 'totalBytes') })),
})

export const groupReport = fields(
  {
    groupId: group,
    role: measured(code),
    fence: measured(fields({ kind: code, value: integer }, { label: dropped(text) })),
    members: measured(v.array(fields({ name: member, id, address, voter: flag }, { witness: flag, half: code }))),
    leaderId: measured(v.nullable(id)),
    log: fields(all(position, 'firstAvailable', 'last', 'persisted', 'committed', 'applied'), {
      committedEarlier: exactPosition,
      keptAfter: integer,
      keptBy: id,
    }),
    peers: v.array(peer),
  },
  {
    ...all(code, 'kind', 'refill', 'failover', 'writesRefused', 'writesInDoubt', 'route', 'purpose', 'managerState'),
    ...all(number, 'needed', 'canLoseMax', 'rank', 'limitBytes', 'stalledSinceMs', 'behindSeconds'),
    ...all(
      flag,
      'wouldEvict',
      'followsUnnamed',
      'expelsMembers',
      'isFedFromArchive',
      'hasFailsafe',
      'isFailoverUnknown',
    ),
    ...all(id, 'successorId', 'lackedBy'),
    rule: v.union([code, fields(all(number, 'read', 'write'))]),
    isr: fields({ ids, minimum: number, wanted: number }),
    votingGroups: v.array(v.record(id, number)),
    waitsFor: fields(
      { count: number, among: ids },
      { refusesBy: text, ...all(flag, 'isCountHidden', 'isLoweredByManager') },
    ),
    ineligible: v.array(
      fields(
        { memberId: id, reason: code, setting: text },
        { isStalled: flag, isUnrelayed: flag, isUnmanaged: flag, isAhead: flag, hasSourceGoneBack: flag },
      ),
    ),
    sources: ids,
    forkedAt: exactPosition,
    slots: v.array(slot),
    unattachedSource: address,
    view: fields(all(number, 'size', 'arbiters'), { weight: fields(all(number, 'own', 'total')) }),
    store: leaderless,
    shard,
    placement,
  },
)

const link = fields(
  {
    peerId: id,
    connected: measured(flag),
    ...all(quantity, 'rttMs', 'bytesPerSecond', 'silentForMs'),
    messagesPerSecond: v.record(term, number),
  },
  { lossShare: number, recentOutages: number, keyExchange: dropped(v.nullable(measured(text))) },
)

const explanation = { subject: name, detail: text, localized }
const reading = fields(
  { rule: code },
  { ...explanation, value: number, about: v.nullable(id), presumesDown: ids, wordedAs: code },
)
const finding = fields(
  { kind: code, sinceMs: number },
  {
    ...explanation,
    ...all(code, 'rule', 'stops'),
    isClusterWide: flag,
    blocker: fields({}, { sessionId: id, application: name }),
    memberId: id,
    groupId: group,
    count: number,
  },
)
const limit = fields(
  { of: code, setting: term },
  { scope: name, isClusterWide: flag, usage: fields(all(number, 'used', 'max')), ...all(code, 'raises', 'rejects') },
)
const progress = fields(
  {},
  {
    committedAtMs: number,
    hasObstacle: flag,
    rejectsClients: text,
    hasInvalidCertificate: flag,
    localized,
    limits: v.array(limit),
    findings: v.array(finding),
  },
)

const clientFailure = fields(
  { sinceMs: time, ...all(number, 'errorsPerSecond', 'writesPerSecond') },
  { code: term, earlierPerSecond: number, ...all(flag, 'hadCommits', 'isOfLogins', 'isOfWriter', 'isMisdirected') },
)

const clientWrites = fields(
  {},
  {
    ...all(clientFailure, 'failure', 'coincidence'),
    slow: fields(
      { holdup: code, sinceMs: time, latencyMs: number },
      { ...all(number, 'usualMs', 'statements', 'share'), standbyIds: v.array(id), isUncompared: flag },
    ),
    hasOldWrite: flag,
    silence: fields({ sinceMs: time, earlierPerSecond: number }),
    failingLogins: fields({ errorsPerSecond: number }, { code: term }),
    isInDoubt: flag,
    isIdle: flag,
    isTooEarly: flag,
  },
)

const consumedPartition = fields({
  id: group,
  consumer: v.nullable(name),
  ...all(v.nullable(integer), 'committed', 'end'),
  ...all(number, 'lag', 'stillForMs'),
})
const consumerGroup = fields({
  name,
  ...all(term, 'state', 'protocol'),
  ...all(number, 'members', 'lag', 'trendPerSecond', 'stillForMs', 'partitionCount'),
  isLowerBound: flag,
  partitions: v.array(consumedPartition),
})

const certificate = v.nullable(fields(all(text, 'issuer', 'fingerprint')))

export const observation = fields(
  {
    name: member,
    ...all(id, 'clusterId', 'nodeId'),
    atMs: time,
    rttMs: quantity,
    source: fields({ endpoint: address, path: code }),
    reachability: code,
    groups: v.array(groupReport),
    links: v.array(link),
    alarms: v.array(fields({ code: term, text }, { about: id, proof: text, localized })),
    // The name of a build may follow.
    version: measured(matching(/^v?\d+(\.\d+){0,2}/)),
    storage: fields(all(amount, 'usedBytes', 'inUseBytes', 'quotaBytes')),
    extras: treated(v.record(text, v.union([text, number, integer, flag])), () => ({})),
  },
  {
    lacksSecret: v.union([flag, v.literal('locked')]),
    ...all(flag, 'isOtherCluster', 'isUnidentified', 'isUnpolled', 'isSuspected', 'isUntimed'),
    ...all(flag, 'isSwitchingOver', 'hasMoreGroups', 'isOwnLimit', 'isReportedReady', 'isUnjoined'),
    ...all(flag, 'isOutOfReach', 'isWatcher', 'needsStore'),
    unreachedPeers: v.array(address),
    tlsChange: fields({ endpoint: address, ...all(certificate, 'before', 'after') }, { isUnproven: flag }),
    plaintextLogins: v.array(text),
    ...all(number, 'graceMs', 'latencyLimitMs', 'recentOutages'),
    lagAges: v.array(fields({ groupId: group, memberId: id, ms: number })),
    startedAtMs: time,
    promotions: v.array(fields({ memberId: id, atMs: time }, { isPlanned: flag })),
    ...all(host, 'unreachedHost', 'reservedHost'),
    ...all(text, 'reason', 'hiddenBy'),
    localized,
    relative: term,
    untested: fields({ name: term, unknownClaims: v.array(code) }),
    ...all(address, 'clientAddress', 'publishedAddress'),
    ...all(id, 'lockHolderId', 'rivalOf'),
    ...all(flag, 'isCopy', 'isRelayed'),
    pausedBy: v.array(text),
    persistence: fields(
      { kind: code, keys: number },
      { ...all(number, 'unsavedChanges', 'logBytes', 'baseBytes', 'lastingKeys', 'loadedKeys'), runId: dropped(text) },
    ),
    location: fields({}, { host, ...all(place, 'rack', 'zone', 'region') }),
    peerStatus: v.record(id, code),
    canary: fields({ outcome: code, atMs: time }, { latencyMs: number, error: text, localized }),
    clientWrites,
    entryPoints: v.array(
      fields(
        { name: address, address, ...all(code, 'to', 'result'), sinceMs: time },
        {
          memberId: id,
          latencyMs: number,
          rightAtMs: time,
          error: text,
          localized,
          ...all(flag, 'arePoolsRead', 'isRoute'),
          canary: code,
          queue: fields({ pool: name, count: number }),
        },
      ),
    ),
    serverKey: dropped(text),
    routeFaults: v.array(fields({ name, kind: code }, { member })),
    progress,
    joining: fields({ stage: code }, { ...all(number, 'copiedBytes', 'totalBytes'), isUnconfirmed: flag }),
    operation: fields({ id, ...all(code, 'verb', 'state', 'next') }),
    plannedStop: fields({ by: user, sinceMs: time }, { untilMs: time, maintenanceOf: host }),
    dependency: fields({ clusterId: id, name: clusterName, writes: code, canLose: number }, { isAtRisk: flag }),
    manager: fields({ name: term, failsOver: flag, source: code }, { isOptIn: flag, command: text, address: text }),
    consumerGroups: fields({ listed: v.array(consumerGroup), total: number, atMs: time }),
    readings: v.array(reading),
    vitals: v.record(metricKey, quantity),
    metrics: v.record(metricKey, number),
  },
)

export const expectedMember = fields(
  { name: member, id, endpoint: address, voter: flag },
  { witness: flag, host, ...all(place, 'rack', 'domain', 'region') },
)
