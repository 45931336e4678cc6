import { expect, test } from 'vitest'
import type { NodeObservation, Position } from '../observation'
import { expectedMembers, momentOf, NOW, responding, unreachable } from '../observe/cluster.fixture'
import { EMPTY_HISTORY, withEvidence } from './history'

const ENDPOINT = 'db1:3306'

function primary(id: string, counts: Record<string, bigint>): NodeObservation {
  const report = responding(id, { rule: 'primary', role: 'primary', leader: id })
  const value = Object.values(counts).reduce((sum, count) => sum + count, 0n)
  const end: Position = { unit: 'entries', lineage: 'gtid', value, streams: { counts, label: `${id}:1-${value}` } }
  const log = { firstAvailable: end, last: end, persisted: end, committed: end, applied: end }
  return {
    ...report,
    source: { endpoint: ENDPOINT, path: 'direct' },
    groups: report.groups.map((group) => ({ ...group, log })),
  }
}

test('a reinitialized server with another id is compared with the one that had its address', () => {
  const polls = [primary('old', { old: 90n }), unreachable('new', 'unknown'), primary('new', { new: 200n })]
  const { restarts } = polls.reduce((history, poll) => {
    const expected = expectedMembers([poll.nodeId]).map((each) => ({ ...each, endpoint: ENDPOINT }))
    return withEvidence(history, { kind: 'poll', moment: momentOf([poll], expected, NOW) })
  }, EMPTY_HISTORY)
  expect(restarts).toMatchObject([{ memberId: 'new', verdict: 'lost', from: 'old:1-90' }])
})
