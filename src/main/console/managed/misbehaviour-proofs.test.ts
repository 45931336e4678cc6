import { expect, it } from 'vitest'
import type { ClusterFile } from './cluster-file'
import { MisbehaviourProofs } from './misbehaviour-proofs'

it('what is in the file of a cluster and proves nothing is dropped', () => {
  let file = {
    clusterId: 'c',
    founders: ['n1', 'n2', 'n3', 'n4'].map((nodeId) => ({ nodeId })),
    publicKeys: [],
    proofs: ['', 'AAAA', 'not base64'].map((proof, i) => ({ nodeId: `n${i + 1}`, text: 'It lied.', proof })),
  } as unknown as ClusterFile
  new MisbehaviourProofs({
    file: () => file,
    updateFile: (next) => {
      file = next
    },
    nowMs: () => 0,
  }).dropInvalid()
  expect(file.proofs).toBeUndefined()
})
