import { expect, test } from 'vitest'
import type { ClientWrites } from '../observation'
import { leader, momentOf, NOW, responding } from './cluster.fixture'
import { besideEvidence, DEFAULT_THRESHOLDS, derive, ownWritesOf, renderMessage } from './index'
import { asUntimed } from './untimed'
import { issueOf } from './member-condition'

const FAILURE = { sinceMs: NOW - 20_000, code: 'NOPERM', errorsPerSecond: 9, writesPerSecond: 1 }
const FALLEN = { failure: { ...FAILURE, earlierPerSecond: 10 } }

function seen(clientWrites: ClientWrites, thresholds = {}) {
  const canary = { outcome: 'confirmed', atMs: NOW, latencyMs: 1 } as const
  const moment = momentOf([
    { ...leader('n2'), clientWrites, canary },
    { ...responding('n1'), rttMs: 900 },
    responding('n3'),
  ])
  return derive(moment, NOW, { ...DEFAULT_THRESHOLDS, rulesOff: ['high-latency'], ...thresholds })
}

test('failing clients make writes partial despite the canary, and leave the cluster’s own state alone', () => {
  const derivation = seen(FALLEN)
  expect(derivation).toMatchObject({ state: 'quorate', writes: 'partial', need: 'needs-you' })
  expect(ownWritesOf(derivation)).toBe('accepted')
  expect(renderMessage(derivation.sentence)).toContain(
    'Client writes are failing on n2: 9 errors/s (NOPERM), and writes fell from 10/s to 1/s.',
  )
  expect(derivation.evidence?.sentence?.key).toBe('evidence.canary-only')
})

test.each([
  ['writes have all but stopped', FALLEN, {}, 'critical'],
  ['the threshold is higher', FALLEN, { writeDropShare: 0.95 }, 'warning'],
  ['nothing shows earlier commits', { failure: FAILURE }, {}, 'warning'],
  ['log and counters show earlier commits', { failure: { ...FAILURE, hadCommits: true } }, {}, 'critical'],
  ['one of several writers fails', { failure: { ...FAILURE, isOfWriter: true } }, {}, 'critical'],
  ['the rule is off', FALLEN, { rulesOff: ['client-writes-failing'] }, undefined],
] as const)('the severity if %s', (_, clientWrites, thresholds, severity) => {
  expect(seen(clientWrites, thresholds).issues.find(({ code }) => code === 'client-writes-failing')?.severity).toBe(
    severity,
  )
})

const SLOW = { sinceMs: NOW - 30_000, latencyMs: 300 }

test.each([
  [{ coincidence: FALLEN.failure }, {}, [['client-errors-rose', 'warning']], 'watch'],
  [{ coincidence: FALLEN.failure }, { rulesOff: ['high-latency', 'client-writes-failing'] }, [], 'well'],
  [{ slow: { ...SLOW, holdup: 'standby', standbyIds: ['n1'] } }, {}, [['writes-slow', 'warning']], 'watch'],
  [{ coincidence: FAILURE }, {}, [['client-errors-rose', 'warning']], 'watch'],
  [{ slow: { ...SLOW, holdup: 'queue' } }, {}, [['writes-slow', 'warning']], 'watch'],
  [{ slow: { ...SLOW, holdup: 'lock' } }, { slowWaitMs: 500 }, [], 'well'],
  [{ slow: { ...SLOW, holdup: 'own', usualMs: 5, share: 0.1 } }, {}, [['writes-slower', 'info']], 'well'],
  [{ slow: { ...SLOW, holdup: 'own', usualMs: 5 } }, {}, [['writes-slower', 'warning']], 'watch'],
  [{ slow: { ...SLOW, holdup: 'own', isUncompared: true } }, {}, [['writes-slower', 'warning']], 'watch'],
  [{ coincidence: { ...FAILURE, isOfLogins: true } }, {}, [['client-errors-rose', 'warning']], 'watch'],
] as const)('%j under %j leaves writes accepted', (clientWrites, thresholds, issues, need) => {
  const derivation = seen(clientWrites, thresholds)
  expect(derivation).toMatchObject({ writes: 'accepted', need })
  expect(derivation.issues.slice(seen({}).issues.length).map(({ code, severity }) => [code, severity])).toEqual(issues)
  expect(renderMessage(derivation.sentence)).not.toMatch(/[{}]/)
})

test('a latency is rounded, and not cut off', () => {
  const { sentence } = seen({ slow: { ...SLOW, holdup: 'queue', latencyMs: 1_900 } })
  expect(renderMessage(sentence)).toContain('about 2 s')
})

test.each([
  [{ holdup: 'lock', statements: 1, latencyMs: 45_700 }, 'One statement on n2 has waited 45 s for'],
  [{ holdup: 'lock', share: 0.2 }, 'About 20 % of the writes to n2 wait for'],
  [{ holdup: 'own', share: 0.091 }, 'About 9 % of the writes to n2 are slow'],
] as const)('%j says how many writes suffer', (slow, text) => {
  const { issues } = seen({ slow: { ...SLOW, ...slow } })
  expect(issues.map(({ sentence }) => renderMessage(sentence))).toContainEqual(expect.stringContaining(text))
})

test('a collapse without errors changes the headline, and raises no issue', () => {
  const derivation = seen({ silence: { sinceMs: NOW - 60_000, earlierPerSecond: 40 } })
  expect(derivation).toMatchObject({ writes: 'accepted', need: 'well' })
  expect(derivation.sentence.key).toBe('writes.silent')
  expect(renderMessage(derivation.sentence)).toMatch(/No client has written to n2 since .* 40 writes/)
})

test('a member does not show the issue of a disabled rule', () => {
  const derivation = seen(FALLEN)
  expect(derivation.topology.nodes.flatMap((node) => issueOf(node, derivation)?.code ?? [])).toEqual([
    'client-writes-failing',
  ])
})

test('a doubt is neither health nor an issue', () => {
  const derivation = seen({ isInDoubt: true })
  expect(derivation).toMatchObject({ writes: 'unknown', ownWrites: 'accepted', need: 'watch', issues: seen({}).issues })
})

test('failed logins at a first look leave it unknown whether writes succeed', () => {
  const derivation = seen({ failingLogins: FAILURE, coincidence: { ...FAILURE, isOfLogins: true } })
  expect(derivation).toMatchObject({
    writes: 'unknown',
    ownWrites: 'accepted',
    sentence: { key: 'writes.logins-failing' },
  })
})

test('failed logins alone are quoted with their code, and raise no issue', () => {
  const derivation = seen({ failingLogins: { code: 'WRONGPASS', errorsPerSecond: 2 } })
  expect(derivation).toMatchObject({
    need: 'well',
    issues: seen({}).issues,
    sentence: { key: 'writes.logins-failing' },
  })
  expect(renderMessage(derivation.sentence)).toContain('2 errors/s (WRONGPASS)')
})

test.each([
  [null, 'idle', 'writes.checking'],
  [NOW, 'commits', 'writes.go-on'],
])('a watch that has just begun vouches for writes only after a commit: %s', (committedAtMs, kind, headline) => {
  const early = { ...leader('n2'), progress: { committedAtMs }, clientWrites: { isTooEarly: true } } as const
  const derivation = derive(momentOf([early, responding('n1'), responding('n3')]), NOW)
  expect(derivation).toMatchObject({ writes: 'accepted', need: 'well', issues: [], evidence: { kind } })
  expect(besideEvidence(derivation.sentence, derivation.evidence?.sentence?.key).key).toBe(headline)
})

const CANARY = { outcome: 'confirmed', atMs: NOW, latencyMs: 1 } as const

test.each([
  [{ progress: { committedAtMs: NOW } }, 'writes.go-on'],
  [{ progress: { committedAtMs: NOW - 60_000 } }, 'writes.idle'],
  [{ progress: { committedAtMs: NOW - 60_000, hasObstacle: true } }, 'writes.unconfirmed'],
  [
    {
      progress: { committedAtMs: null, hasObstacle: true },
      clientWrites: { silence: { sinceMs: 0, earlierPerSecond: 9 } },
    },
    'writes.unconfirmed',
  ],
  [{ canary: CANARY }, 'writes.go-on'],
  [{ canary: CANARY, clientWrites: { isIdle: true } }, 'writes.idle'],
  [{ clientWrites: { slow: { ...SLOW, holdup: 'own', share: 0.1 } } }, 'writes.slow'],
  [{ clientWrites: { coincidence: FAILURE } }, 'writes.clients-failing'],
] as const)('the headline for %j is %s', (report, headline) => {
  const { sentence, evidence } = derive(
    momentOf([{ ...leader('n2'), ...report }, responding('n1'), responding('n3')]),
    NOW,
  )
  expect(besideEvidence(sentence, evidence?.sentence?.key).key).toBe(headline)
})

test.each([{ failure: FAILURE }, { coincidence: FAILURE }])(
  '%j is still reported while polls are delayed',
  (clientWrites) => {
    const { issues } = derive(momentOf([{ ...leader('n2'), clientWrites }, responding('n1')].map(asUntimed)), NOW)
    expect(issues.filter(({ code }) => code.startsWith('client-'))).toMatchObject([{ severity: 'warning' }])
  },
)
