import { expect, it } from 'vitest'
import { HostCorrelator } from './host-correlator'
import { createDraftRecord, incidentMessage } from './incident-record'

const NOW = 1_000_000

/** Each cluster has a member at one address, which only the first knows as db1. Null: it responds. */
function hostWith(...failedAgoMs: (number | null)[]) {
  const correlator = new HostCorrelator()
  const records = failedAgoMs.flatMap((agoMs, at) => {
    const clusterId = `c${at}`
    const expected = [{ id: 'n1', endpoint: `10.0.0.1:${at + 1}`, host: at === 0 ? 'db1' : '10.0.0.1' }]
    const nodes = [{ id: 'n1', heardAtMs: NOW, reachability: agoMs === null ? 'ok' : 'refused' }]
    correlator.step({ moment: { clusterId, expected }, derivation: { topology: { nodes } } } as never)
    const head = { family: 'member', cause: 'refused', nodeIds: ['n1'], sentence: incidentMessage('incident.refused') }
    return agoMs === null ? [] : createDraftRecord(clusterId, clusterId, NOW - agoMs, head as never)
  })
  const group = correlator.groupOf(records[0]!, (id) => records.filter(({ clusterId }) => clusterId === id), NOW)
  return { correlator, records, joined: group?.records.map(({ id }) => id) }
}

it('joins the members that failed with their host, but not one that was down before', () => {
  const { correlator, records, joined } = hostWith(1_000, 2_000, 600_000)
  expect(joined).toEqual(['c1', 'c0'])
  expect(correlator.describe('db1')).toEqual({ key: 'incident.host-down', parameters: { host: 'db1', total: 3 } })
  expect([0, 600_000].map((ms) => correlator.outlasts(records[0]!, 'db1', NOW + ms))).toEqual([false, false])
})

it('keeps failures apart while a member on the host responds', () => {
  const { correlator, records, joined } = hostWith(1_000, 2_000, null)
  expect([joined, correlator.describe('db1')]).toEqual([undefined, null])
  expect([0, 61_000].map((ms) => correlator.outlasts(records[0]!, 'db1', NOW + ms))).toEqual([false, true])
})
