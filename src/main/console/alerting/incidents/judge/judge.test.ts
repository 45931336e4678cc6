import { describe, expect, test } from 'vitest'
import { groupedIncident, visibleIncident } from '#contract/incident-groups'
import { commandOf } from '#contract/judgement-command'
import { actionMessage, fieldRows, incidentFields } from '#contract/judgement-fields'
import { t } from '#core/base'
import { formatInEnglish } from '#console/engines/messages'
import { toIncidentCard } from '../card'
import type { IncidentRecord } from '../incident-record'
import { judge } from '.'
import { diagnosed, failedOver, headOf, member, recordOf, SINCE_MS, STOPPED, symptom, vacancy } from './records.fixture'

const OVER = { untilMs: SINCE_MS + 90_000 }
const RUNNING = { members: [member('pg2', null)] }
const HUNG = { members: [member('pg2', 'down', true)] }
const leaderless = (advice: string) => ({
  ...STOPPED,
  hasLeader: false,
  symptoms: [symptom('no-leader', { advice, nodeIds: [], isEffect: true, stopsWrites: true })],
})
const lock = { table: 'public.orders', application: 'daily-report', sessionId: '77' }
const LOCKED = recordOf(
  { head: headOf('writes-waiting') },
  {
    ...STOPPED,
    ...RUNNING,
    lock,
    symptoms: [symptom('writes-waiting', { advice: 'advice.progress.table-lock', lock })],
  },
)
const REJOINING = {
  atMs: 0,
  clusterId: 'c1',
  runId: 'ab12',
  verb: 'rejoin',
  title: t`Rejoin`,
  subject: 'pg2',
  by: 'kim',
}
const unconfirmed = (parameters = {}): IncidentRecord =>
  recordOf(failedOver('on-disk'), {
    members: [member('pg1', null), member('pg2', 'down')],
    symptoms: [symptom('primary-unconfirmed', { nodeIds: ['id-pg1'], isEffect: true, parameters })],
    verbs: ['rejoin', 'confirm-primary'],
  })
const BOTH_DOWN = {
  hasLeader: false,
  members: [{ ...member('pg2', 'down'), risk: 'superseded', holderIds: ['id-pg1'] }, member('pg1', 'down')],
}
const FAILED_START = { actions: [{ ...REJOINING, atMs: SINCE_MS + 9_000, verb: 'start', state: 'failed' }] }
const astray = (isRecent: boolean, advice = 'advice.standby.left-behind') => ({
  members: [member('pg2', 'not-replicating')],
  symptoms: [symptom('standby-astray', { advice, isRecent })],
})
const withoutFacts = ({ facts: _facts, ...record }: IncidentRecord): IncidentRecord => record

test.each([
  ['warning', 'pg2 down', recordOf()],
  ['warning', 'pg2 went down', recordOf({}, RUNNING)],
  ['warning', 'pg2 stopped responding', recordOf({ head: headOf('silent') }, RUNNING)],
  [
    'warning',
    'Member not replicating (pg3)',
    recordOf(
      { times: 2 },
      { members: [member('pg3', 'not-replicating')], symptoms: [symptom('standby-astray', { nodeIds: ['id-pg3'] })] },
    ),
  ],
  ['warning', 'pg2 went down, 3 times', recordOf({ ...OVER, times: 3 })],
  ['critical', 'Writes stopped: pg2 down', recordOf({}, STOPPED)],
  ['critical', 'Write recovery not confirmed: pg2 down', recordOf({}, { ...STOPPED, writes: 'unknown' })],
  ['critical', 'Failover from pg2 to pg1: Writes were lost, 31 s down', recordOf(failedOver())],
  ['critical', 'Failover from pg2 to pg1: 39 transactions lost, 31 s down', recordOf(failedOver('on-disk'))],
  ['critical', 'Failover from pg2 to pg1: 39 transactions lost, 31 s down', withoutFacts(recordOf(failedOver('gone')))],
  [
    'critical',
    'Failover to pg1: 39 transactions lost, 31 s down',
    recordOf({ ...failedOver('saved'), failover: { from: 'orders-postgres-2.eu-west-1.internal', to: 'pg1' } }),
  ],
  [
    'critical',
    'Failover from pg2 to pg1: down for up to 51 s',
    recordOf({ ...failedOver(), losses: [], stops: [vacancy(30_000, 50_200)] }),
  ],
  [
    'warning',
    'Failover from pg2 to pg1',
    recordOf({ ...failedOver(), losses: [], stops: [vacancy(0, 68_000)] }, { writes: 'unknown' }),
  ],
  ['critical', 'Failover from pg2 to pg1: 31 s down', recordOf({ ...failedOver(), losses: [], times: 2 })],
  ['warning', 'Member diverged (pg2)', recordOf({}, { ...RUNNING, symptoms: [symptom('member-diverged')] })],
  [
    'critical',
    'JetStream is off (pg2)',
    recordOf({}, { ...RUNNING, severity: 'critical', symptoms: [symptom('nats.jetstream-off')] }),
  ],
  [
    'critical',
    'A sentinel cannot start a failover',
    recordOf(
      { head: headOf('quorum-lost') },
      {
        ...RUNNING,
        severity: 'critical',
        symptoms: [symptom('redis.sentinel-no-quorum', { nodeIds: [] }), symptom('quorum-lost')],
      },
    ),
  ],
  ['warning', 'Duplicate server ID on pg2', recordOf(diagnosed('same-id'), HUNG)],
  ['critical', 'Writes to orders blocked by daily-report', LOCKED],
  ['info', 'pg2 stepped down', recordOf({ head: headOf('stepped-down') }, { ...RUNNING, severity: 'info' })],
])('%s: %s', (severity, title, record) => {
  const whole = judge(record)
  expect([whole.severity, formatInEnglish(whole.title)]).toEqual([severity, title])
})

test.each<[string, IncidentRecord, string?, string?]>([
  ['a standby that is down', recordOf(), 'start', 'plan orders start pg2'],
  [
    'one without host access',
    recordOf({}, { lacksHostAccess: true }),
    'start-by-hand',
    'cluster service orders pg2 --detect',
  ],
  [
    'the only one without host access',
    recordOf({}, { members: [{ ...member('pg2', 'down'), lacksHostAccess: true }] }),
    'start-by-hand',
    'cluster service orders pg2 --detect',
  ],
  ['one that hangs', recordOf({}, HUNG), 'reach-member'],
  [
    'a full disk',
    recordOf({ ...failedOver(), ...diagnosed('disk-full', { isPresent: true }) }),
    'free-disk',
    'hosts --members',
  ],
  [
    'a freed disk',
    recordOf({ ...failedOver(), ...diagnosed('disk-full', { isPresent: false }) }),
    'rejoin',
    'plan orders rejoin pg2',
  ],
  [
    'a bad setting',
    recordOf(diagnosed('bad-setting', { isPresent: true })),
    'correct-setting',
    'plan orders start pg2',
  ],
  ['damaged data', recordOf(diagnosed('corrupt')), 'rejoin', 'plan orders rejoin pg2 --rebuild'],
  [
    'a removed log',
    recordOf(diagnosed('log-removed'), { verbs: ['reinitialize'] }),
    'reinitialize',
    'plan orders reinitialize pg2',
  ],
  [
    'unsaved writes',
    recordOf(failedOver('on-disk'), { verbs: ['start', 'reinitialize'] }),
    'save-writes',
    'cluster service orders pg2',
  ],
  [
    'a running repair',
    recordOf({ actions: [{ ...REJOINING, state: 'running' }] }),
    'await-operation',
    'operations wait ab12',
  ],
  ['a rejoin', recordOf({ ...failedOver('saved'), ...OVER }), 'review-lost-writes', 'incidents show i --commits'],
  ['a review', recordOf({ ...failedOver('saved', true), ...OVER }), 'acknowledge', 'incidents acknowledge i'],
  ['an acknowledgement', recordOf({ ...failedOver('saved'), ...OVER, awaitsAcknowledgement: false })],
  ['the end', recordOf(OVER, leaderless('advice.promote'))],
  ['a killed backend', recordOf({ ...OVER, ...diagnosed('killed.child') }), 'check-statement', 'logs orders pg2'],
  ['a dead primary', recordOf({}, leaderless('advice.promote')), 'start', 'plan orders start pg2'],
  [
    'a primary that did not start',
    recordOf(FAILED_START, leaderless('advice.promote')),
    'failover',
    'plan orders failover',
  ],
  [
    'a primary that did not start, and logged why',
    recordOf(
      { ...FAILED_START, diagnosis: { chain: [], unread: [], savedLines: 1, quotedNodeIds: ['id-pg2'] } },
      leaderless('advice.promote'),
    ),
    'read-log',
    'logs orders pg2',
  ],
  [
    'a damaged primary',
    recordOf(diagnosed('corrupt'), leaderless('advice.promote')),
    'failover',
    'plan orders failover',
  ],
  ['a standby whose log is being read', recordOf({}, astray(true)), 'read-log', 'logs orders pg2'],
  [
    'a standby whose log tells nothing',
    recordOf({}, astray(false, 'advice.standby.detached')),
    'read-log',
    'logs orders pg2',
  ],
  ['the last symptom', recordOf({}, RUNNING), 'await-end'],
  ['a loss of sight', recordOf({}, { ...RUNNING, writes: 'unknown' }), 'check-directly', 'observe orders'],
  ['the loss of both primaries', recordOf(failedOver(), BOTH_DOWN), 'start', 'plan orders start pg1'],
  [
    'a ZooKeeper server without a quorum',
    recordOf({}, { ...RUNNING, symptoms: [symptom('zookeeper.read-only')] }),
    'restore-members',
    'observe orders',
  ],
  ['a standby in an outdated epoch', recordOf({}, astray(false)), 'rejoin', 'plan orders rejoin pg2'],
  ['a lost primary', recordOf({}, { ...leaderless('advice.promote'), ...HUNG }), 'failover', 'plan orders failover'],
  [
    'one with a manager',
    recordOf({ manager: 'repmgr' }, { ...leaderless('advice.promote'), ...HUNG }),
    'ask-manager',
    'observe orders',
  ],
  ['one with automatic failover', recordOf({}, leaderless('advice.watch-failover')), 'await-failover'],
  [
    'one whose manager has found no candidate',
    recordOf(diagnosed('no-candidate', { isCause: false }), leaderless('advice.watch-failover')),
    'start',
    'plan orders start pg2',
  ],
  ['a promotion by hand', unconfirmed(), 'confirm-primary', 'plan orders confirm-primary pg1'],
  ['the return of an abandoned primary', unconfirmed({ last: 'pg2' }), 'isolate-member', 'observe orders'],
  [
    'a full primary whose replica is down',
    recordOf({}, { symptoms: [symptom('redis.out-of-memory', { stopsWrites: true })] }),
    'raise-memory-limit',
  ],
  [
    'a login that one member rejects',
    recordOf(
      {},
      { ...RUNNING, symptoms: [symptom('not-observed', { advice: 'advice.fix-login', isOnlyMember: true })] },
    ),
    'check-login',
    'logs orders pg2',
  ],
  [
    'a lock queue with evidence',
    {
      ...LOCKED,
      ...diagnosed('lock', { sentence: { key: 'diagnosis.lock', parameters: { session: '77', ref: '77@ac17' } } }),
    },
    'terminate',
    'plan orders terminate pg2 --session 77@ac17',
  ],
  [
    'commits that wait for a stalled replica',
    recordOf(
      {},
      {
        ...RUNNING,
        symptoms: [
          symptom('writes-stalled', { stopsWrites: true, explainedBy: 'member-stalled' }),
          symptom('member-stalled', { isStall: true }),
        ],
      },
    ),
    'relieve-replica',
    'observe orders',
  ],
  [
    'unassigned slots',
    recordOf(
      {},
      {
        ...RUNNING,
        symptoms: [symptom('redis.cluster-down', { stopsWrites: true }), symptom('redis.slots-uncovered')],
      },
    ),
    'cover-slots',
    'observe orders',
  ],
  ['a lock queue', LOCKED, 'terminate', 'plan orders terminate pg2 --session 77'],
  [
    'a rejected password',
    recordOf({}, { ...RUNNING, symptoms: [symptom('not-observed', { advice: 'advice.fix-login' })] }),
    'enter-credentials',
    'cluster set orders --from-file password=FILE',
  ],
])('the step after %s', (...[, record, code, command]) => {
  const { nextStep } = judge(record)
  const found = commandOf(nextStep, { clusterName: 'orders', incidentId: 'i' })
  expect([nextStep?.code, found]).toEqual([code, command ? `quorate ${command}` : null])
})

test.each([
  [['start'], 'save-writes'],
  [['rejoin'], 'rejoin'],
])('with the verbs %j, a surplus of log alone is not called lost writes', (verbs, code) => {
  const record = recordOf(failedOver(), { verbs })
  const onHost = { state: 'on-disk', count: 840, unit: 'bytes', host: 'db2' } as const
  record.losses = record.losses!.map((each) => ({ ...each, isIdle: true, onHost }))
  const { judgement, what } = toIncidentCard(record)
  expect(judgement.nextStep).toMatchObject({ code, sentence: { key: expect.stringMatching(/unproven$/) } })
  expect(what.filter(({ key }) => key.startsWith('incident.found.'))).toEqual([])
})

test('an incident that opens after a gap states the whole gap, and the later pauses', () => {
  const gap = { fromMs: SINCE_MS - 60_000, toMs: SINCE_MS, reason: 'closed' } as const
  const past = { gap, kind: 'failover', sinceMs: null, takeovers: [] }
  expect(toIncidentCard(recordOf({ past, unseenMs: 6_000 })).what).toContainEqual({
    key: 'incident.unseen',
    parameters: { forMs: 66_000 },
  })
})

test.each([
  [{ isCatchingUp: true }, 'Failover from pg2 to pg1', 'Reading logs…'],
  [{}, 'Failover from pg2 to pg1: down for up to 68 s', 'At most 68 s'],
])('title and field agree on the downtime in a gap: %j', (facts, title, field) => {
  const gap = { fromMs: SINCE_MS - 68_000, toMs: SINCE_MS, reason: 'closed' } as const
  const past = { gap, kind: 'failover', sinceMs: null, takeovers: [] }
  // The polls and the logs bound the same stop.
  const stops = [{ ...vacancy(0, 68_000), source: 'log', sinceMs: null }, vacancy(0, 68_000)]
  const whole = judge(recordOf({ ...failedOver(), losses: [], stops, past }, facts))
  expect([formatInEnglish(whole.title), fieldRows({ judgement: whole }, 0, formatInEnglish)[1]?.[1]]).toEqual([
    title,
    field,
  ])
})

test('the step for failing clients sends nobody to a log, whose error the cause quotes', () => {
  const symptoms = [symptom('client-writes-failing', { advice: 'advice.client-writes', stopsWrites: true })]
  const { nextStep } = judge(recordOf({}, { ...RUNNING, symptoms }))
  expect([nextStep!.sentence, nextStep!.detail!].map(formatInEnglish).join()).not.toMatch(/\blog\b/)
})

test.each([
  [{ isFiring: true }, 'field.unknown'],
  [{}, 'field.repair.none'],
])('nothing is left to repair only once the alerts have resolved: %j', (facts, key) => {
  expect(incidentFields(judge(recordOf({}, { ...RUNNING, ...facts })), 0).at(-1)?.value.key).toBe(key)
})

test('a process that is gone is all that is known of the cause', () => {
  const whole = judge(recordOf(diagnosed('gone', { isCause: false })))
  expect(fieldRows({ judgement: whole }, 0, formatInEnglish)[0]).toEqual([
    'Cause',
    'The process on pg2 exited for an unknown reason.',
  ])
})

test('writes that were in doubt are not called unaffected', () =>
  expect(judge(recordOf(OVER, { wasInDoubt: true })).writes.state).toBe('unknown'))

test.each([
  ['its own cluster', 'c1', 'unknown'],
  ['another cluster', 'c2', 'unaffected'],
])('after an election that only the logs of %s (%s) show, writes are %s', (_, clusterId, state) => {
  const record = recordOf(diagnosed('promoted', { isCause: false, clusterId }))
  expect(judge(record).writes.state).toBe(state)
})

test('an incident begins with its stop of writes', () => {
  const noticedAtMs = SINCE_MS + 15_000
  expect(toIncidentCard(recordOf({ sinceMs: noticedAtMs }, STOPPED))).toMatchObject({ sinceMs: SINCE_MS, noticedAtMs })
})

test('a name cannot add to a command', () => {
  const { nextStep } = judge(recordOf({}, { members: [member("--all'; ls", 'down')] }))
  expect(commandOf(nextStep, { clusterName: 'my db', incidentId: 'i' })).toBe(
    String.raw`quorate plan -- 'my db' start '--all'\''; ls'`,
  )
})

test('the fields have one figure, the best count, and who acted', () => {
  const stops = [vacancy(30_400, 31_200)]
  const record = recordOf({ ...failedOver('on-disk'), stops, actions: [{ ...REJOINING, state: 'failed' }] })
  expect(Object.fromEntries(fieldRows({ judgement: judge(record) }, 0, formatInEnglish))).toEqual({
    Cause: 'Unknown',
    'Writes stopped': 'About 31 s',
    'Lost writes': '39 transactions (only on pg2, not saved yet)',
    'Still to repair': 'pg2 is down',
    'What was done': 'Rejoin pg2, by kim: not completed',
  })
})

describe('a store that hangs', () => {
  const { symptoms } = leaderless('advice.watch-failover')
  const shop = recordOf(
    { id: 'shop-0-1', clusterId: 'shop', head: headOf('dependency-down', { nodeIds: [] }) },
    { ...STOPPED, members: [], storeId: 'c1', symptoms: [...symptoms, symptom('dependency-down')] },
  )
  const grouped = (store, dependent) =>
    groupedIncident(store.id, { kind: 'cluster', clusterId: 'c1' }, [
      { ...toIncidentCard(store), clusterName: 'dcs', isStore: true },
      { ...toIncidentCard(dependent), clusterName: 'shop', isStore: false },
    ])
  const card = grouped(recordOf(diagnosed('slow-disk', { isPresent: true }), STOPPED), shop)

  test('has nothing left to repair only once no cluster has an alert', () => {
    const { judgement } = grouped(
      recordOf({}, RUNNING),
      recordOf({ clusterId: 'shop' }, { ...RUNNING, isFiring: true }),
    )
    expect(incidentFields(judgement, 0).at(-1)?.value.key).toBe('field.unknown')
  })

  test('leads to its disk', () => {
    expect(formatInEnglish(card.judgement.title)).toBe('Store dcs is unavailable: writes stopped in shop')
    expect(card.judgement.nextStep).toMatchObject({ code: 'relieve-disk', clusterId: 'c1' })
  })

  test.each([
    ['shop', /c1|dcs|pg2/],
    ['c1', /shop/],
  ])('is judged by %s alone for who sees only that', (clusterId, hidden) => {
    const { judgement, accounts } = visibleIncident(card, (id) => id === clusterId) ?? {}
    expect(judgement?.nextStep?.clusterId).toBe(clusterId)
    expect(JSON.stringify([judgement, accounts])).not.toMatch(hidden)
  })
})

test.each(['postgres.read-only-in-part', 'postgres.cnpg-operator-stopped', 'postgres.replay-paused'])(
  '%s states its own cause',
  (code) => {
    expect(judge(recordOf({ head: headOf(code, { advice: `advice.${code}` }) }, RUNNING)).cause?.kind).toBe(code)
  },
)

test.each([
  ['before you resort to a failover', recordOf({}, leaderless('advice.promote'))],
  ['the startup error', recordOf(FAILED_START)],
])('a start is explained: %s', (words, record) => {
  expect(formatInEnglish(judge(record).nextStep.sentence)).toContain(words)
})

test.each([
  ['a stall', headOf('zookeeper.stalled', { advice: 'advice.zookeeper.stalled', stopsWrites: true })],
  ['a login that one member rejects', headOf('not-observed', { advice: 'advice.fix-login' })],
])('%s is not its own cause', (_, head) => {
  const symptoms = [symptom(head.cause, { advice: head.advice, isOnlyMember: true })]
  expect(judge(recordOf({ head }, { ...RUNNING, symptoms })).cause).toBeNull()
})

test.each([
  ['rejoin', t`Rejoin`, 'pg2', 'Rejoin pg2'],
  ['terminate', t`Terminate a session`, '757', 'Terminate a session (757)'],
])('the action %s names its subject', (verb, title, subject, expected) => {
  const action = { atMs: SINCE_MS, clusterId: 'c1', runId: 'r1', verb, title, subject, by: 'alice', state: 'done' }
  expect(formatInEnglish(actionMessage(action))).toBe(`${expected}, by alice: done`)
})

test('a standby that stays paused comes before the restart that began the incident', () => {
  const nodeIds = ['id-pg3']
  const chain = [diagnosed('stopped'), diagnosed('setting-too-low', { nodeIds, isCause: false })].flatMap(
    (each) => each.diagnosis.chain,
  )
  const { title, cause } = judge(
    recordOf(
      { diagnosis: { chain, unread: [], savedLines: 0 } },
      {
        members: [member('pg2', null), member('pg3', 'not-replicating')],
        symptoms: [symptom('postgres.setting-too-low', { nodeIds })],
      },
    ),
  )
  expect([formatInEnglish(title), cause?.kind]).toEqual([expect.stringMatching(/\(pg3\)$/), 'setting-too-low'])
})

test('a member whose replication login is refused is not recovering', () => {
  const change = {
    ...diagnosed('login-refused', { isPresent: true }),
    recovery: { nodeIds: ['id-pg2'], areBack: true },
  }
  const { isRecovering, judgement } = toIncidentCard(recordOf(change, { members: [member('pg2', 'catching-up')] }))
  expect([isRecovering, judgement.toRepair[0]?.state]).toEqual([undefined, 'not-replicating'])
})

test('a second stop of writes gives a lower bound if the first is only bounded', () => {
  const whole = judge(recordOf({ stops: [vacancy(39_000, 70_000)] }, STOPPED))
  expect(fieldRows({ judgement: whole }, SINCE_MS + 15_000, formatInEnglish)[1]?.[1]).toMatch(/^At least 54 s/)
})

test('a second stop of writes adds to the first, without the time between them', () => {
  const whole = judge(recordOf({ stops: [vacancy(51_000, 52_000)] }, STOPPED))
  expect(fieldRows({ judgement: whole }, SINCE_MS + 15_000, formatInEnglish)[1]?.[1]).toMatch(
    /^66 s so far .*51 s of that before/,
  )
})

test.each(['on-disk', 'saved', 'archived', 'gone'] as const)('uncounted files that are %s prove no loss', (state) => {
  const losses = failedOver(state).losses.map((each) => ({
    ...each,
    finding: { ...each.finding, verdict: 'none-known' as const },
    onHost: { ...each.onHost, count: null },
  }))
  expect(toIncidentCard(recordOf({ losses })).what.map(formatInEnglish).join(' ')).not.toContain('lost writes')
})

test('the repair of a standby that commits wait for says how writes resume', () => {
  const advice = 'advice.restore-standbys'
  const symptoms = [symptom('quorum-lost', { advice, nodeIds: [], isEffect: true, stopsWrites: true })]
  expect(judge(recordOf({}, { ...STOPPED, symptoms })).nextStep).toMatchObject({
    code: 'start',
    detail: { key: advice },
  })
})

test('the files that a missed failover has rewritten are not listed as changed first', () => {
  const sentence = { key: 'change.file', parameters: {} }
  const listed = [-5, 5, 40].map((seconds) => ({ atMs: SINCE_MS + seconds * 1_000, kind: 'file-changed', sentence }))
  const takeovers = [{ atMs: SINCE_MS + 4_000, sentence }]
  const gap = { fromMs: 0, toMs: SINCE_MS, reason: 'closed' }
  const past = { gap, kind: 'failover', sinceMs: SINCE_MS, takeovers }
  expect(toIncidentCard(recordOf({ past, comparison: { listed } })).changedFirst).toEqual([listed[0], listed[2]])
})

test('a frozen former primary waits for the last primary, and is resumed with care beside that', () => {
  const frozen = diagnosed('frozen', { isPresent: true })
  const stepWith = (risk, facts = {}) => {
    const members = [member('pg1', 'down'), { ...member('pg2', 'down', true), risk, leader: 'pg1' }]
    return judge(recordOf(frozen, { members, ...facts })).nextStep
  }
  const alone = stepWith('superseded', leaderless('advice.restore-members'))
  expect(alone).toMatchObject({ code: 'start', member: { name: 'pg1' } })
  expect(stepWith('second-primary')).toMatchObject({ code: 'resume-process', precautions: ['second-primary'] })
})

describe('an attempt changes the step', () => {
  const reason = t`Not enough space.`
  const refusals = (verb, memberId, isUnknown = false) => [{ verb, memberId, reason, isUnknown }]
  const stepOf = (change, facts) => judge(recordOf(change, facts)).nextStep

  test('a refused start beside a leader leads to a rejoin', () => {
    expect(stepOf({}, {})).toMatchObject({ code: 'start' })
    expect(stepOf({}, { refusals: refusals('start', 'id-pg2') })).toMatchObject({ code: 'rejoin' })
  })

  test('a refused plan without an alternative comes after its reason', () => {
    const facts = { ...leaderless('advice.promote'), ...HUNG, refusals: refusals('failover', null) }
    expect(formatInEnglish(stepOf({}, facts).sentence)).not.toBe(
      formatInEnglish(stepOf({}, { ...facts, refusals: [] }).sentence),
    )
  })

  test('the member with the newest data can be declared lost once its start has failed', () => {
    const facts = { ...BOTH_DOWN, ...STOPPED, verbs: ['start', 'declare-lost'] }
    const failed = { actions: FAILED_START.actions.map((each) => ({ ...each, subject: 'pg1' })) }
    expect(stepOf(failed, facts)).toMatchObject({
      member: { name: 'pg1' },
      wayOut: { action: { verb: 'declare-lost', input: { member: 'id-pg1' } } },
    })
  })
})
