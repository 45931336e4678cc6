import { expect, it } from 'vitest'
import { utf8Encode } from '#core/base'
import { encodeBatch, makeItem } from '#managed/core/pbft/batch'
import { encodeBody, encodeStatement, encodeStatementFrame, type Unsigned } from '#managed/core/pbft/codec'
import { Group } from '#managed/core/pbft/group'
import type { Proposal } from '#managed/core/pbft/types'
import type { Packet } from '../../group/group'
import { PbftGroup } from '../../group/pbft'

const OTHERS = ['n1', 'n2', 'n3']

it('a liar that proves its lie in a view that no one reaches does not get away with one in this view', () => {
  const group = new PbftGroup({ liars: ['n0'] })
  const liar = new Group(
    'group',
    'n0',
    group.all.map(({ id }) => id),
    group.keys.signerOf('n0'),
  )
  const batchOf = (command: string): Uint8Array => encodeBatch([makeItem(liar, 'command', utf8Encode(command))])
  const proposal = (view: number, command: string): Proposal => {
    const about = { view, sequence: 1, digest: liar.batchDigest(1, batchOf(command)) }
    return { ...about, signature: liar.sign(encodeStatement(0, { kind: 'pre-prepare', ...about })) }
  }
  const say = (kind: string, bytes: Uint8Array): void => {
    for (const to of OTHERS) group.deliver({ from: 'n0', to, kind, bytes })
  }
  const prePrepare = (command: string): void => {
    const { view, sequence, digest, signature } = proposal(0, command)
    say(
      'pre-prepare',
      encodeStatementFrame(
        encodeStatement(0, { kind: 'pre-prepare', view, sequence, digest }),
        signature,
        batchOf(command),
      ),
    )
  }
  group.proposed.add('a')
  group.proposed.add('b')

  let told = 0
  for (const view of [4_000, 8_000]) {
    const evidence = encodeBody(0, { kind: 'evidence', one: proposal(view, 'a'), other: proposal(view, 'b') })
    say('evidence', encodeStatementFrame(evidence, liar.sign(evidence), null))
  }
  group.settle(({ kind }) => {
    if (kind === 'evidence') told++
    return false
  })
  // Everyone knows now, and nobody has to be told on.
  for (const id of OTHERS) expect(group.node(id).events.filter(({ kind }) => kind === 'misbehaviour')).toHaveLength(2)
  expect(told).toBe(0)
  expect(OTHERS.map((id) => group.node(id).machine.view)).toEqual([0, 0, 0])

  prePrepare('a')
  prePrepare('b')
  group.settle()
  expect(OTHERS.map((id) => group.node(id).machine.view)).toEqual([1, 1, 1])
  expect(group.violation).toBeNull()
})

it('a liar leads nobody who left a view alone any further, though it proves that it lied in the next one', () => {
  const group = new PbftGroup({ liars: ['n1'] })
  const liar = new Group(
    'group',
    'n1',
    group.all.map(({ id }) => id),
    group.keys.signerOf('n1'),
  )
  const say = (message: Unsigned): void => {
    const signed = encodeBody(1, message)
    group.deliver({
      from: 'n1',
      to: 'n2',
      kind: message.kind,
      bytes: encodeStatementFrame(signed, liar.sign(signed), null),
    })
  }
  // What waits at n2 reaches nobody, so that it gives up on the view, and the liar does so with it.
  group.request('a', ['n2'])
  const isAlone = ({ from, kind }: Packet): boolean => from === 'n2' && kind !== 'status'
  group.run(30, isAlone)
  say({ kind: 'suspicion', view: 0 })
  group.settle(isAlone)
  expect(group.correct.map(({ machine }) => machine.view)).toEqual([0, 1, 0])

  const proposal = (digit: number): Proposal => {
    const about = { view: 1, sequence: 1, digest: new Uint8Array(32).fill(digit) }
    return { ...about, signature: liar.sign(encodeStatement(1, { kind: 'pre-prepare', ...about })) }
  }
  say({ kind: 'evidence', one: proposal(1), other: proposal(2) })
  say({ kind: 'suspicion', view: 1 })
  group.settle(isAlone)
  expect(group.node('n2').machine.view).toBe(1)
})
