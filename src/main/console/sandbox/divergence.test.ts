import { expect, it } from 'vitest'
import type { NodeObservation } from '../../../core/observation'
import { answered, expecting, leader, momentOf, silent } from '../../../core/observe/cluster.fixture'
import type { ClusterFile } from './cluster-file'
import { Divergence } from './divergence'

const at = (term: number, last: number) => ({ term, keptAfter: term, last, committed: last })

/** The holders and n2 have committed 500 entries. Then n2 comes back on an older copy, and n3 leads with 300. */
function afterLoss(holders = ['n1']) {
  const latest = new Map<string, NodeObservation>()
  const host = {
    file: { nodes: ['n2', 'n3', ...holders].map((nodeId) => ({ nodeId })) } as ClusterFile,
    moment: () => momentOf([...latest.values()], expecting(['n2', 'n3', ...holders])),
    remember: (file: ClusterFile) => {
      host.file = file
    },
  }
  const divergence = new Divergence(host)
  const hears = (said: NodeObservation, by = divergence): string | undefined =>
    latest.set(said.nodeId, by.judged(said)).get(said.nodeId)?.groups[0]?.lackedBy
  for (const said of [
    ...[...holders, 'n2'].map((id) => answered(id, at(7, 500))),
    leader('n3', at(8, 300)),
    answered('n2', at(7, 300)),
  ])
    hears(said)
  return { host, divergence, hears }
}

it('a member that holds what a later leader lacked is marked also where only the next console hears of it again', () => {
  const { host, hears } = afterLoss()
  expect(hears(answered('n1', at(9, 950)), new Divergence(host))).toBe('n3')
})

it('a member that had lost those entries itself is not marked as it catches up', () => {
  expect(afterLoss().hears(answered('n2', at(8, 500)))).toBeUndefined()
})

it('the members that a forced recovery goes on with are marked no longer', () => {
  const { divergence, hears } = afterLoss(['n1', 'n4'])
  expect(hears(answered('n1', at(7, 500)))).toBe('n3')
  for (const id of ['n2', 'n3']) hears(silent(id))
  divergence.prevails('n1')
  expect([hears(leader('n1', at(9, 501))), hears(answered('n4', at(9, 501)))]).toEqual([undefined, undefined])
})
