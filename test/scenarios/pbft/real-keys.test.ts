import { describe, expect, it } from 'vitest'
import type { Signer } from '#managed/core/machine'
import { provenEquivocator } from '#managed/core/pbft'
import { generateGroupKeys, signerOf } from '#managed/runtime/signer/keys.fixture'
import { PbftGroup } from '../../group/pbft'

const IDS = ['n0', 'n1', 'n2', 'n3']

function signers(): Map<string, Signer> {
  return new Map(
    [...generateGroupKeys(IDS)].map(([id, keys]) => {
      const signer = signerOf(keys)
      if (!signer.ok) throw new Error(signer.error.message)
      return [id, signer.value]
    }),
  )
}

describe('with Ed25519 keys and SHA-256', () => {
  it('orders requests, checkpoints, changes views and catches up a lagging replica', () => {
    const group = new PbftGroup({ seed: 3, signers: signers(), byzantine: ['n0'] })
    for (let i = 0; i < 20; i++) {
      group.request(`a${i}`, ['n1', 'n2'])
      group.settle((packet) => packet.to === 'n3')
    }
    group.behave('n0', 'silent')
    group.request('b', ['n1', 'n2', 'n3'])
    group.run(60)
    group.request('c', ['n1'])
    group.run(20)
    expect(group.violation).toBeNull()
    expect(new Set(group.correct.map((node) => node.state.commands.join())).size).toBe(1)
    expect(group.node('n3').state.commands).toHaveLength(22)
    expect(group.node('n3').machine.view).toBeGreaterThan(0)
  })

  it('yields proofs of equivocation that any key holder can verify, and that convict only the culprit', () => {
    const keys = signers()
    const group = new PbftGroup({ seed: 3, signers: keys, byzantine: ['n0'] })
    group.behave('n0', 'equivocate')
    for (let i = 0; i < 6; i++) group.request(`a${i}`, IDS)
    group.run(60)
    const proofs = group.correct.flatMap(({ events }) =>
      events.flatMap((event) => (event.kind === 'misbehaviour' && event.proof ? [event.proof] : [])),
    )
    expect(proofs.length).toBeGreaterThan(0)
    const verify = (id: string, bytes: Uint8Array, signature: Uint8Array): boolean =>
      keys.get('n1')?.verify(id, bytes, signature) === true
    for (const proof of proofs) {
      expect(provenEquivocator('group', IDS, verify, proof)).toBe('n0')
      expect(provenEquivocator('another group', IDS, verify, proof)).toBeNull()
      for (let at = 0; at < proof.length; at += 7)
        expect(
          provenEquivocator(
            'group',
            IDS,
            verify,
            proof.map((byte, i) => (i === at ? byte ^ 1 : byte)),
          ),
        ).toBeNull()
      // The same statement twice proves nothing.
      expect(
        provenEquivocator(
          'group',
          IDS,
          verify,
          Uint8Array.of(...proof.subarray(0, proof.length / 2), ...proof.subarray(0, proof.length / 2)),
        ),
      ).toBeNull()
    }
  })

  it('rejects a replica that signs with the wrong key', () => {
    const right = signers()
    const wrong = signers()
    const group = new PbftGroup({
      seed: 3,
      signers: new Map([...right, ['n3', wrong.get('n3') ?? (right.get('n3') as Signer)]]),
      byzantine: ['n3'],
    })
    for (let i = 0; i < 6; i++) group.request(`a${i}`, IDS)
    group.run(10)
    expect(group.violation).toBeNull()
    expect(group.correct.map((node) => node.state.commands.length)).toEqual([6, 6, 6])
    // Signature verification fails in both directions.
    expect(group.node('n3').state.commands).toEqual([])
  })
})
