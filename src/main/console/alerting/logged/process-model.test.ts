/** In generated logs, the timeline and the incident must agree with each other, and with the model. */
import { expect, test } from 'vitest'
import { causeByKind } from '#core/observe/causes'
import { reportOf } from './logs.fixture'
import { DIALECTS, LIVES, logOf } from './process-model.fixture'

const ENDS = { 'stop-requested': 'stop', stopped: 'stop', crashed: 'crash' }

/** `start` is the cause of the failed starts: null if there are none. */
function toldByTimeline({ timeline: { events } }) {
  const end = events.find(({ kind }) => kind in ENDS)
  const failed = events.filter(({ kind }) => kind === 'start-failed')
  return {
    end: end?.cause?.kind === 'disk-full' ? 'fault' : (ENDS[end?.kind] ?? 'kill'),
    start: failed.find(({ cause }) => cause)?.cause.kind ?? (failed.length > 0 ? 'unknown' : null),
  }
}

function toldByIncidents({ incidents }) {
  const kinds = incidents.flatMap(({ incident }) => incident.diagnosis.chain.map(({ kind }) => kind))
  const end = kinds.find((kind) => kind in ENDS)
  const known = kinds.find((kind) => causeByKind(kind)?.prevents === 'start')
  return {
    end: kinds.includes('disk-full') ? 'fault' : (ENDS[end] ?? 'kill'),
    start: known ?? (kinds.includes('start-failed') ? 'unknown' : null),
  }
}

/** Leaves out what the log does not decide: an unknown error without an announcement may be a running server's. */
function toldByModel({ end, failedStarts }) {
  if (failedStarts.some((each) => !each.endsWith('unknown'))) return { end, start: 'bad-setting' }
  if (failedStarts.includes('unknown')) return { end, start: 'unknown' }
  return failedStarts.length > 0 ? { end } : { end, start: null }
}

test.each(Object.entries(DIALECTS))('%s', { timeout: 120_000 }, async (engine, dialect) => {
  const disagreements = []
  for (const life of LIVES) {
    const log = logOf(life, dialect)
    if (log === undefined) continue
    const report = await reportOf({ a: log })
    expect(report.engine.id).toBe(engine)
    const [model, timeline, incident] = [toldByModel(life), toldByTimeline(report), toldByIncidents(report)]
    // A requested stop is no incident, unless a start fails.
    const isRoutine = life.end === 'stop' && timeline.start === null && report.incidents.length === 0
    const told = { timeline, incident: isRoutine ? timeline : incident }
    const expected = { ...timeline, ...model }
    if (JSON.stringify(told) !== JSON.stringify({ timeline: expected, incident: expected }))
      disagreements.push(JSON.stringify({ ...life, ...told }))
  }
  expect(disagreements).toEqual([])
})
