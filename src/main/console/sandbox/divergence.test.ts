import { expect, it } from 'vitest'
import type { NodeObservation } from '../../../core/observation'
import { answered, leader, momentOf } from '../../../core/observe/cluster.fixture'
import type { ClusterFile } from './cluster-file'
import { Divergence } from './divergence'

const at = (term: number, last: number) => ({ term, keptAfter: term, last, committed: last })

/** n1 and n2 have committed 500 entries. Then n2 comes back on an older copy, and n3 leads with 300. */
function afterLoss() {
  const latest = new Map<string, NodeObservation>()
  const host = {
    file: { nodes: ['n1', 'n2', 'n3'].map((nodeId) => ({ nodeId })) } as ClusterFile,
    moment: () => momentOf([...latest.values()]),
    remember: (file: ClusterFile) => { host.file = file },
  }
  const divergence = new Divergence(host)
  const hears = (said: NodeObservation, by = divergence): string | undefined => latest.set(said.nodeId, by.judged(said)).get(said.nodeId)?.groups[0]?.lackedBy
  for (const said of [answered('n1', at(7, 500)), answered('n2', at(7, 500)), answered('n2', at(7, 300)), leader('n3', at(8, 300))]) hears(said)
  return { host, divergence, hears }
}

it('a member that holds what a later leader lacked stays marked as it goes on, also for the next console', () => {
  const { host, hears } = afterLoss()
  expect(hears(answered('n1', at(8, 900)))).toBe('n3')
  expect(hears(answered('n1', at(9, 950)), new Divergence(host))).toBe('n3')
})

it('a member that had lost those entries itself is not marked as it catches up', () => {
  expect(afterLoss().hears(answered('n2', at(8, 500)))).toBeUndefined()
})

it('a member that a forced recovery goes on with is marked no longer', () => {
  const { divergence, hears } = afterLoss()
  expect(hears(answered('n1', at(7, 500)))).toBe('n3')
  divergence.prevails('n1')
  expect(hears(leader('n1', at(9, 501)))).toBeUndefined()
})
