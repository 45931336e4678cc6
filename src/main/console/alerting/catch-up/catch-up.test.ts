import { expect, test } from 'vitest'
import type { Gap } from '#contract/incidents'
import { incidentFields } from '#contract/judgement-fields'
import type { Capture } from '../../diagnosis/causes/capture'
import { findEpisodes } from '../../diagnosis/past/episodes'
import { at, END, evidenceOf, poll, PRIMARY, REWINDS, TAKES_OVER, type Log } from '../../diagnosis/past/past.fixture'
import { formatInEnglish } from '../../engines/messages'
import type { ClusterUpdate } from '../../module'
import { toIncidentCard } from '../incidents/card'
import { createDraftRecord, incidentMessage, type IncidentRecord } from '../incidents/incident-record'
import { createStop } from '../incidents/write-stops'
import { Gaps, LOOK_BACK_MS } from './gaps'
import { Placement } from './placement'

interface Given {
  readonly former?: Log
  readonly others?: Parameters<typeof evidenceOf>[0]
  readonly isDown?: boolean
  readonly reason?: Gap['reason']
  readonly isStandby?: boolean
}

/** Catches up on a failover from n1 to n2, and returns the records. Without `former`, no log is readable. */
function caughtUp(
  known: readonly IncidentRecord[],
  { former, others, isDown, reason = 'closed', isStandby }: Given,
): IncidentRecord[] {
  const records = new Map(known.map((each) => [each.id, each]))
  const episodes = findEpisodes(
    evidenceOf({
      n1: { log: former ?? [], before: poll('n1', 0, 'primary'), after: poll('n1', END, isDown ? 'down' : 'standby') },
      n2: { log: former ? TAKES_OVER : [], before: poll('n2', 0, 'standby'), after: poll('n2', END, 'primary') },
      ...others,
    }),
  )
  new Placement(
    { gap: { fromMs: at(0), toMs: at(END), reason }, episodes, onsets: [], absentIds: [], isProvisional: false },
    {
      records: () => [...records.values()],
      save: (each) => records.set(each.id, each),
      onFound: () => undefined,
      mayAlert: () => !isStandby,
    },
  ).step(at(END))
  return [...records.values()]
}

const foundDown = (): IncidentRecord => ({
  ...createDraftRecord('db-0-1', 'db', at(END), {
    rank: 1,
    family: 'member',
    cause: 'refused',
    nodeIds: ['n1'],
    sentence: incidentMessage('incident.refused', { names: 'n1' }),
    advice: '',
  }),
  isDraft: false,
  keys: ['node-failed:n1'],
  hasPrimary: true,
  facts: {
    members: [{ nodeId: 'n1', name: 'n1', state: 'down', mayRun: false }],
    symptoms: [],
    severity: 'warning',
    hasLostData: false,
    writes: 'accepted',
    hasLeader: true,
    verbs: ['start', 'rejoin'],
    lacksHostAccess: false,
  },
})

test('a member that is found down learns of its failover, and is not simply started', () => {
  expect(toIncidentCard(foundDown()).judgement).toMatchObject({ lostWrites: null, nextStep: { code: 'start' } })
  const judgement = { lostWrites: { verdict: 'unknown' }, writes: { state: 'resumed' }, nextStep: { code: 'rejoin' } }
  const polled = caughtUp([foundDown()], { isDown: true })
  expect(polled.map(toIncidentCard)).toMatchObject([{ isStartUnknown: true, judgement }])
  const cards = caughtUp(polled, { isDown: true, former: PRIMARY }).map(toIncidentCard)
  expect(cards).toMatchObject([
    { sinceMs: at(1_000), reconstructed: { reason: 'closed' }, lostWrites: [{}], judgement },
  ])
  expect(cards[0]?.isStartUnknown).toBeUndefined()
})

test('a later failover does not date the incident of a primary that is still down', () => {
  const record = { ...foundDown(), failover: { from: 'n1', to: 'n3' } }
  const second = TAKES_OVER.map(([second, text]) => [second < 0 ? second : second + 1_000, text] as const)
  const others = {
    n2: { log: TAKES_OVER, before: poll('n2', 0, 'standby'), after: poll('n2', END, 'standby') },
    n3: { log: second, before: poll('n3', 0, 'standby'), after: poll('n3', END, 'primary') },
  }
  const records = caughtUp([record], { isDown: true, former: PRIMARY, others })
  expect(records.map(toIncidentCard)).toMatchObject([{ sinceMs: at(1_000) }])
  expect(record.losses?.map(({ finding }) => finding.formerPrimaryId)).toEqual(['n2', 'n1'])
})

test('no start is advised until the logs have been read', () => {
  const record = foundDown()
  Object.assign(record.facts!, { isCatchingUp: true })
  expect(toIncidentCard(record).judgement.nextStep).toMatchObject({ code: 'await-logs', action: { kind: 'wait' } })
})

test('catching up again improves the incident, and makes no second one', () => {
  const first = caughtUp([], {})
  const cards = caughtUp(caughtUp(first, { former: REWINDS }), { former: REWINDS }).map(toIncidentCard)
  expect(cards).toMatchObject([{ id: first[0]?.id, sinceMs: at(1_000), lostWrites: [{ verdict: 'lost' }] }])
  expect(cards.map(({ judgement }) => formatInEnglish(judgement.title))[0]).toMatch(/^Failover to n2: /)
})

test('a checkpoint at the start of a segment only bounds the loss', () => {
  const former = REWINDS.map(
    ([second, text, program = 'postgres']) => [second, text.replace('0/3002000', '0/4000028'), program] as const,
  )
  expect(caughtUp([], { former }).map(toIncidentCard)).toMatchObject([
    { judgement: { lostWrites: { verdict: 'unknown', atMostBytes: 16_773_160 } } },
  ])
})

test('a past loss alerts only if it followed the last record, and only on the active server', () => {
  const mayAlert = (given: Given) => caughtUp([], { former: REWINDS, ...given })[0]?.losses?.[0]?.alertId === undefined
  expect([{}, { reason: 'unattached' as const }, { isStandby: true }].map(mayAlert)).toEqual([true, false, false])
})

test('a server that has become active alerts on the loss that it found as a standby', () => {
  const [record] = caughtUp(caughtUp([], { former: REWINDS, isStandby: true }), { former: REWINDS })
  expect(record?.losses?.map(({ alertId }) => alertId)).toEqual([undefined])
})

test('a gap ends with the first full round, opens again without responses, and survives a restart', () => {
  const round = (second: number, ids = ['n1', 'n2']) =>
    ({
      moment: {
        atMs: at(second),
        expected: [{ id: 'n1' }, { id: 'n2' }],
        observations: ids.map((id) => poll(id, second, 'standby')),
      },
    }) as unknown as ClusterUpdate
  const gaps = new Gaps(new Gaps(null, null, at(0)).stored, at(1), at(2))
  const ended = [round(3, ['n1']), round(4), round(5), round(60, []), round(100)].map(
    (each) => gaps.observe(each, 3_000)?.gap,
  )
  expect(ended.filter(Boolean)).toEqual([
    { fromMs: at(0) - LOOK_BACK_MS, toMs: at(4), reason: 'unattached' },
    { fromMs: at(5), toMs: at(100), reason: 'out-of-sight' },
  ])
})

test('a console that stops while it is blind leaves a gap that begins with its last sighting', () => {
  const gaps = new Gaps(null, at(0), at(0))
  const polled = (second: number, reachability = 'ok') => {
    const observations = [{ ...poll('n1', second, 'primary'), reachability }]
    return { moment: { atMs: at(second), expected: [{ id: 'n1' }], observations } } as unknown as ClusterUpdate
  }
  for (const each of [polled(1), polled(9, 'timeout')]) gaps.observe(each, 3_000)
  gaps.close()
  expect(new Gaps(gaps.stored, at(9), at(20)).observe(polled(21), 3_000)?.gap).toEqual({
    fromMs: at(1),
    toMs: at(21),
    reason: 'out-of-sight',
  })
})

test('a sleep is a gap although its moments are backdated, and no response that has waited ends it', () => {
  const gaps = new Gaps(null, at(0), at(0))
  const ended = [1, 60, 62].map((second) => {
    const moment = { atMs: at(1), expected: [{ id: 'n1' }], observations: [poll('n1', second, 'primary')] }
    return gaps.observe({ moment } as unknown as ClusterUpdate, 3_000)?.gap
  })
  expect(ended.slice(1)).toEqual([undefined, { fromMs: at(1), toMs: at(62), reason: 'out-of-sight' }])
})

test('a fault that has ended since the gap does not date a later incident', () => {
  const stalled = (id: string): IncidentRecord => ({
    ...foundDown(),
    id,
    head: { ...foundDown().head, family: 'effect' },
  })
  const records = [stalled('first')]
  const gap = { fromMs: at(0), toMs: at(END), reason: 'closed' } as const
  const onsets = [{ explain: () => ({ sinceMs: at(100) }) as Capture }]
  const placement = new Placement(
    { gap, episodes: [], onsets, absentIds: [], isProvisional: false },
    { records: () => records, save: () => undefined, onFound: () => undefined, mayAlert: () => true },
  )
  placement.step(at(END))
  records[0]!.untilMs = at(END + 10)
  records.push({ ...stalled('second'), sinceMs: at(END + 30) })
  placement.step(at(END + 30))
  expect(records.map(({ past }) => past?.sinceMs)).toEqual([at(100), undefined])
})

/** Returns the record with a stop of writes that the polls have seen since `second`. */
function stoppedSince(second: number, record: IncidentRecord, isPartial = false): IncidentRecord {
  const stops = [...record.stops, createStop('refused', at(second), { isPartial })]
  return { ...record, stops, facts: { ...record.facts!, writes: 'refused' } }
}

const fieldsOf = (record: IncidentRecord) =>
  Object.fromEntries(
    incidentFields(toIncidentCard(record).judgement, at(END + 30)).map(({ id, value }) => [id, value.key]),
  )

test.each([
  ['at the first poll', END, END, 'field.duration.at-least'],
  ['at the first poll, in an incident from before the gap', END, -100, 'field.duration.at-least'],
  ['after the first poll', END + 20, END, 'field.writes.stopped'],
  ['before the gap', -50, -100, 'field.writes.stopped'],
])('a stop that was first seen %s', (_when, second, openedAt, key) => {
  // The logs date the incident, but not its stop of writes.
  const gap = { fromMs: at(0), toMs: at(END), reason: 'closed' } as const
  const past = { gap, kind: 'outage', sinceMs: at(1_000), isHarmless: false, mayLoseWrites: false, takeovers: [] }
  const stops = [createStop('no-leader', null, { source: 'log' })]
  const record = stoppedSince(second, { ...foundDown(), sinceMs: at(openedAt), past, stops })
  new Placement(
    { gap, episodes: [], onsets: [], absentIds: [], isProvisional: false },
    { records: () => [record], save: () => undefined, onFound: () => undefined, mayAlert: () => true },
  ).step(at(END + 30))
  expect(fieldsOf(record)['writes']).toBe(key)
})

test('a past stop has not ended if it may be the one that the first poll finds', () => {
  const full = (): IncidentRecord => {
    const { head, facts, ...rest } = foundDown()
    return { ...rest, head: { ...head, family: 'effect', nodeIds: ['n2'] }, facts: { ...facts!, members: [] } }
  }
  const failoverBeside = (present: IncidentRecord) => caughtUp([present], { former: REWINDS })[1]!
  const doubted = failoverBeside(stoppedSince(END, full()))
  expect(toIncidentCard(doubted).judgement.writes).toMatchObject({ state: 'unknown', untilMs: null })
  expect(Object.values(fieldsOf(doubted))).not.toContain('field.repair.none')
  const others = [stoppedSince(END + 20, full()), stoppedSince(2_000, full()), stoppedSince(END, full(), true)]
  for (const ended of others.map(failoverBeside)) {
    expect(toIncidentCard(ended).judgement.writes.state).toBe('resumed')
    expect(Object.values(fieldsOf(ended))).toContain('field.repair.none')
  }
})
