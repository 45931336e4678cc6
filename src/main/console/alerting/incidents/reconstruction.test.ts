import { expect, test } from 'vitest'
import type { GroupObservation, NodeObservation } from '#core/observation'
import { findEpisodes } from '../../diagnosis/past/episodes'
import { at, END, evidenceOf, poll, PRIMARY, TAKES_OVER } from '../../diagnosis/past/past.fixture'
import { formatInEnglish } from '../../engines/messages'
import { toIncidentCard } from './card'
import type { IncidentRecord } from './incident-record'
import { recordOfEpisode } from './reconstruction'

type Members = Parameters<typeof evidenceOf>[0]

const n1 = { before: poll('n1', 0, 'primary'), after: poll('n1', END, 'down') }
const n2 = { before: poll('n2', 0, 'standby'), after: poll('n2', END, 'primary') }

function sentinel(second: number, leaderId: string, value: bigint): NodeObservation {
  const observation = poll('s1', second, 'standby')
  const { rule: _rule, ...group } = observation.groups[0]!
  const watchers: GroupObservation = {
    ...group,
    groupId: 'sentinels',
    kind: 'watchers',
    role: 'watcher',
    leaderId,
    fence: { kind: 'redis-epoch', value },
  }
  return { ...observation, groups: [watchers] }
}

function recordOf(members: Members, known?: IncidentRecord): IncidentRecord {
  const [episode] = findEpisodes(evidenceOf({ n1, n2, ...members }))
  return recordOfEpisode(episode!, { ...episode!.period, reason: 'closed' }, false, known)
}

const timelineOf = (record: IncidentRecord) =>
  toIncidentCard(record).parts.map(({ atMs, sentence }) => [(atMs - at(0)) / 1_000, formatInEnglish(sentence)])

test('Sentinel is named if its epoch for the new primary has risen, even if only a later poll shows that', () => {
  const s1 = { before: sentinel(0, 'n1', 3n), after: sentinel(END, 'n2', 4n) }
  const record = recordOf({ s1 }, recordOf({}))
  expect(timelineOf(record).at(-1)).toEqual([END, 'Sentinel promoted n2.'])
  expect(toIncidentCard(record).what.map(formatInEnglish)).toContain('Sentinel promoted n2.')
})

test.each([
  ['its epoch is the same', { before: sentinel(0, 'n1', 3n), after: sentinel(END, 'n2', 3n) }],
  ['it names another primary', { before: sentinel(0, 'n1', 3n), after: sentinel(END, 'n3', 4n) }],
  ['its earlier epoch is unknown', { after: sentinel(END, 'n2', 4n) }],
])('Sentinel is not named if %s', (_, s1) => {
  expect(timelineOf(recordOf({ s1 })).at(-1)).toEqual([END, 'n2 took over.'])
})

test('without logs, the timeline has the polls on both sides of the primary’s end', () => {
  expect(timelineOf(recordOf({}))).toEqual([
    [0, 'n1 was last seen as primary.'],
    [END, 'n1 was found unreachable.'],
    [END, 'n2 took over.'],
  ])
})

test('the logs date the primary’s end, and replace what the polls gave', () => {
  const record = recordOf({ n1: { ...n1, log: PRIMARY }, n2: { ...n2, log: TAKES_OVER } }, recordOf({}))
  expect(timelineOf(record)).toEqual([
    [0, 'n1 was last seen as primary.'],
    [1_000, 'n1 had gone down by this time.'],
    [1_030, 'n2 took over.'],
  ])
  expect(record.counts.member).toBe(2)
})

test('no end is claimed of a primary that may have run throughout', () => {
  expect(timelineOf(recordOf({ n1: { ...n1, after: poll('n1', END, 'standby') } }))).toEqual([[END, 'n2 took over.']])
})

test('an exit that the host has recorded is the cause', () => {
  const [episode] = findEpisodes(evidenceOf({ n1, n2 }))
  const exited = { ...episode!, exit: 'SIGKILL', diagnosis: { chain: [], unread: [], savedLines: 0 } }
  const { cause } = toIncidentCard(recordOfEpisode(exited, { ...exited.period, reason: 'closed' }, false)).judgement
  expect(cause).toMatchObject({ kind: 'ended', sentence: { parameters: { reason: 'SIGKILL' } } })
})
