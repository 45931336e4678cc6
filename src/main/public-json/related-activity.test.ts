import { expect, test } from 'vitest'
import type { ActivityReport } from '#contract/activity'
import { activityOfIncident } from '#contract/activity-periods'
import type { Incident } from '#contract/incidents'
import { fail, ok, UNIT_MS } from '#core/base'
import { readRelated, type ReadReport } from './related-activity'

const SINCE_MS = UNIT_MS.d
const DAYS_LATER_MS = 4 * UNIT_MS.d

const incidentOf = (cause: string): Incident =>
  ({ clusterId: 'db', cause, sinceMs: SINCE_MS, untilMs: null, alertIds: [], counts: { election: 0 } }) as never

test('an incident that stays open for days has a short period: its start, or for failing clients the present', () => {
  expect(activityOfIncident(incidentOf('writes-slow'), DAYS_LATER_MS)).toMatchObject({
    query: { fromMs: SINCE_MS - 30_000, toMs: SINCE_MS - 30_000 + 15 * UNIT_MS.min },
    isOpen: false,
  })
  expect(activityOfIncident(incidentOf('client-writes-failing'), DAYS_LATER_MS)).toMatchObject({
    query: { fromMs: DAYS_LATER_MS - 15 * UNIT_MS.min, toMs: DAYS_LATER_MS },
    isOpen: true,
  })
  expect(activityOfIncident(incidentOf('disk-full'), DAYS_LATER_MS)).toBeNull()
})

test('a caller that may not read names gets the relevant findings without them', async () => {
  const stayed = { kind: 'follow', formerId: 'p1', leaderId: 'p2', outcome: 'stayed' }
  const report = { members: [], clients: null, findings: [{ kind: 'began', atMs: SINCE_MS }, stayed] }
  const read: ReadReport = async (name) =>
    name === 'activity.read' ? ok(report as unknown as ActivityReport) : fail('forbidden', 'No.')
  const subject = activityOfIncident(incidentOf('client-writes-failing'), DAYS_LATER_MS)
  expect(await readRelated(read, subject)).toEqual([{ ...stayed, text: expect.stringContaining('p1') }])
})
