import { expect, test } from 'vitest'
import { present } from '#core/base'
import { asStored, parseClusterFile, withLost, withOptions } from './cluster-file'

const host = { name: 'db1', address: '10.0.0.1', directory: '/srv', rack: 'r1' }
const node = { nodeId: 'n1', port: 7001, host, note: 'of the node' }
const common = { clusterId: 'sandbox-1', name: 'Shop', createdAtMs: 1, running: true, note: { of: 'the cluster' } }
const voters = [{ ...node, member: 'voter' }]
const current = { ...common, version: 2, protocol: 'raft', founders: voters, nodes: voters, nextNode: 2 }

test.each([
  [1, { ...common, version: 1, nodes: [node] }],
  [2, current],
])('unknown fields of version %i are stored again after a change', (_version, stored) => {
  const changed = withOptions(withLost(present(parseClusterFile(stored), 'the file'), ['n1']), {})
  expect(asStored(changed)).toEqual({ ...current, recoveries: 1, nodes: [{ ...voters[0], lost: true }] })
})
