import { expect, test } from 'vitest'
import { lineOf, remarksOf } from './brief'
import { leader, momentOf, NOW, responding, unreachable } from './cluster.fixture'
import { derive } from './derive'
import { renderMessage } from './messages'

test('remarks name what is wrong, and repeat no field', () => {
  const before = momentOf([responding('n1'), leader('n2'), responding('n3')])
  expect(remarksOf(derive(before, NOW).sentence)).toEqual([])
  const failed = momentOf(before.observations.with(2, unreachable('n3', 'refused')))
  const atMs = NOW + 82_000
  const observations = [responding('n1', { atMs }), leader('n2', { atMs }), unreachable('n3', 'refused', atMs)]
  const { sentence } = derive({ ...before, atMs, observations }, atMs, undefined, [before, failed])
  expect(remarksOf(sentence).map((each) => renderMessage(each))).toEqual(['n3 down for 82 s.'])
})

test('the line under a headline leaves the evidence to the incident', () => {
  const parameters = {
    findingKey: 'progress.finding.table-lock',
    writesKey: 'progress.writes.counted',
    count: 3,
    name: 'p1',
    forMs: 42_000,
    evidence: 'blocked by pid 7',
  }
  const line = lineOf({ key: 'writes.stopped', parameters: {}, rest: [{ key: 'progress.explained', parameters }] })
  expect(renderMessage(line)).toBe('3 writes are waiting for a table lock on p1; writes have been queuing for 42 s.')
})
