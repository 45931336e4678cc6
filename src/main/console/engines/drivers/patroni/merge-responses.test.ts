import { expect, test } from 'vitest'
import type { GroupObservation } from '#core/observation'
import type { MemberResponse, PollResult } from '../../engine'
import { NOW_MS } from '../../polling/replay.fixture'
import { buildLogObservation, NOT_REPORTED, buildObservation } from '../../polling/observation-builders'
import { connectionRefusedError, connectionError } from '../../connection/errors'
import { cluster, config, primary, sender, standby } from './responses.fixture'
import { mergeResponses } from './merge-responses'
import { buildMemberResponse } from './observation'
import { parseCluster, parseMemberStatus, parseSettings } from './responses'

const patroni = (own: string, settings: object = {}): MemberResponse =>
  buildMemberResponse({
    endpoint: 'p2:8008',
    known: [],
    requestedAtMs: NOW_MS,
    rttMs: 1,
    dateMs: NOW_MS,
    certificateEndsAtMs: Infinity,
    own: parseMemberStatus(own),
    cluster: parseCluster(cluster()),
    settings: parseSettings(config(settings)),
  })

function postgres(group: Partial<GroupObservation>, more: Partial<MemberResponse['report']> = {}): PollResult {
  const usual = {
    groupId: 'wal',
    failover: 'manual',
    role: 'primary',
    fence: NOT_REPORTED,
    leaderId: 'p2',
    members: NOT_REPORTED,
    log: buildLogObservation({}),
    peers: [],
  } as const
  return {
    ok: true,
    response: {
      clusterId: '1',
      memberId: 'p2',
      members: null,
      report: buildObservation({ rttMs: 1, version: '18.6', groups: [{ ...usual, ...group }], ...more }),
    },
  }
}

test('PostgreSQL adds its refusals, listed rules and charted metrics; failover stays Patroni’s', () => {
  const { report } = mergeResponses(
    patroni(primary(), { failsafe_mode: true }),
    postgres(
      { writesRefused: 'postgres.read-only' },
      {
        readings: [{ rule: 'postgres.read-only' }, { rule: 'postgres.sync-lost' }],
        metrics: { 'postgres.xid-age': 7, 'postgres.block-reads': 1 },
      },
    ),
    true,
  )
  expect(report).toMatchObject({
    version: '3.0.2',
    readings: [{ rule: 'postgres.read-only' }],
    metrics: { 'postgres.xid-age': 7, 'patroni.timeline': 1 },
    groups: [{ groupId: 'streaming', failover: 'automatic', hasFailsafe: true, writesRefused: 'postgres.read-only' }],
  })
  expect(report.metrics).not.toHaveProperty(['postgres.block-reads'])
})

test('PostgreSQL overrules a read-only configuration that is not in force', () => {
  const { report } = mergeResponses(
    patroni(primary(), { postgresql: { parameters: { default_transaction_read_only: true } } }),
    postgres({}),
    true,
  )
  expect([report.groups[0]?.writesRefused, report.readings]).toEqual([undefined, []])
})

test.each([
  [{ synchronous_mode: true }, ['p1'], undefined],
  [{ synchronous_mode: true }, [], []],
  [{ synchronous_mode: true, synchronous_mode_strict: true }, ['p1'], ['p1', 'p3']],
  [{}, ['p1'], ['p1']],
])('with %j and %j confirming, commits depend on %j', (settings, among, expected) => {
  const own = primary({ replication: [sender('p1', 'sync'), sender('p3')] })
  expect(
    mergeResponses(patroni(own, settings), postgres({ waitsFor: { count: 1, among } }), true).report.groups[0]?.waitsFor
      ?.among,
  ).toEqual(expected)
})

test('the leader of a standby cluster leads, although its PostgreSQL follows a stranger', () => {
  const server = postgres(
    { role: 'standby', leaderId: NOT_REPORTED },
    { readings: [{ rule: 'postgres.upstream-unknown' }] },
  )
  expect(mergeResponses(patroni(standby({ role: 'standby_leader' })), server, true).report).toMatchObject({
    groups: [{ role: 'primary', leaderId: 'p2' }],
    readings: [{ rule: 'patroni.standby-cluster' }],
  })
})

test('a PostgreSQL that Patroni reports as stopped is no failure of the login', () => {
  const rulesOf = (own: string) =>
    mergeResponses(
      patroni(own),
      { ok: false, connectionError: connectionRefusedError('p2:5432') },
      true,
    ).report.readings?.map(({ rule }) => rule)
  expect([rulesOf(primary()), rulesOf(primary({ state: 'stopped', xlog: undefined }))]).toEqual([
    ['patroni.db-login'],
    ['patroni.not-running'],
  ])
})

test('a primary that has no connection left is reported, although Patroni still reads it', () => {
  const full = connectionError(
    'unreachable',
    'unknown',
    'status',
    'p2:5432 has no free connections: sorry, too many clients already.',
    '',
  )
  expect(mergeResponses(patroni(primary()), { ok: false, connectionError: full }, true).report.readings).toMatchObject([
    { rule: 'postgres.connections-exhausted' },
  ])
})
