import { expect, it } from 'vitest'
import type { NodeObservation } from '#core/observation'
import { responding, expectedMembers, leader, momentOf, unreachable } from '#core/observe/cluster.fixture'
import type { ClusterFile } from './cluster-file'
import { DivergenceTracker } from './divergence'

const at = (term: number, last: number) => ({ term, keptAfter: term, last, committed: last })

/** The holders and n2 have committed 500 entries. Then n2 comes back on an older copy, and n3 leads with 300. */
function afterLoss(holders = ['n1']) {
  const latest = new Map<string, NodeObservation>()
  const host = {
    file: { nodes: ['n2', 'n3', ...holders].map((nodeId) => ({ nodeId })) } as ClusterFile,
    moment: () => momentOf([...latest.values()], expectedMembers(['n2', 'n3', ...holders])),
    updateFile: (file: ClusterFile) => {
      host.file = file
    },
  }
  const divergence = new DivergenceTracker(host)
  const hears = (said: NodeObservation, by = divergence): string | undefined =>
    latest.set(said.nodeId, by.annotate(said)).get(said.nodeId)?.groups[0]?.lackedBy
  for (const said of [
    ...[...holders, 'n2'].map((id) => responding(id, at(7, 500))),
    leader('n3', at(8, 300)),
    responding('n2', at(7, 300)),
  ])
    hears(said)
  return { host, divergence, hears }
}

it('a member that holds what a later leader lacked is marked also where only the next console hears of it again', () => {
  const { host, hears } = afterLoss()
  expect(hears(responding('n1', at(9, 950)), new DivergenceTracker(host))).toBe('n3')
})

it('a member that had lost those entries itself is not marked as it catches up', () => {
  expect(afterLoss().hears(responding('n2', at(8, 500)))).toBeUndefined()
})

it('the members that a forced recovery goes on with are marked no longer', () => {
  const { divergence, hears } = afterLoss(['n1', 'n4'])
  expect(hears(responding('n1', at(7, 500)))).toBe('n3')
  for (const id of ['n2', 'n3']) hears(unreachable(id))
  divergence.markAuthoritative('n1')
  expect([hears(leader('n1', at(9, 501))), hears(responding('n4', at(9, 501)))]).toEqual([undefined, undefined])
})
