/** A Byzantine PBFT replica gains nothing by publishing evidence of its own equivocation in other views. */
import { expect, it } from 'vitest'
import { utf8Encode } from '#core/base'
import { encodeBatch, makeItem } from '#managed/core/pbft/batch'
import { encodeBody, encodeStatement, encodeStatementFrame, type Unsigned } from '#managed/core/pbft/codec'
import { Group } from '#managed/core/pbft/group'
import type { Proposal } from '#managed/core/pbft/types'
import type { Packet } from '../../group/group'
import { PbftGroup } from '../../group/pbft'

const OTHERS = ['n1', 'n2', 'n3']

it('evidence for a far-future view does not mask equivocation in the current one', () => {
  const group = new PbftGroup({ byzantine: ['n0'] })
  const attacker = new Group(
    'group',
    'n0',
    group.all.map(({ id }) => id),
    group.keys.signerOf('n0'),
  )
  const batchOf = (command: string): Uint8Array => encodeBatch([makeItem(attacker, 'command', utf8Encode(command))])
  const proposal = (view: number, command: string): Proposal => {
    const about = { view, sequence: 1, digest: attacker.batchDigest(1, batchOf(command)) }
    return { ...about, signature: attacker.sign(encodeStatement(0, { kind: 'pre-prepare', ...about })) }
  }
  const send = (kind: string, bytes: Uint8Array): void => {
    for (const to of OTHERS) group.deliver({ from: 'n0', to, kind, bytes })
  }
  const prePrepare = (command: string): void => {
    const { view, sequence, digest, signature } = proposal(0, command)
    send(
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

  let rebroadcasts = 0
  for (const view of [4_000, 8_000]) {
    const evidence = encodeBody(0, { kind: 'evidence', one: proposal(view, 'a'), other: proposal(view, 'b') })
    send('evidence', encodeStatementFrame(evidence, attacker.sign(evidence), null))
  }
  group.settle(({ kind }) => {
    if (kind === 'evidence') rebroadcasts++
    return false
  })
  // Every replica reports the misbehaviour, but none rebroadcasts the evidence.
  for (const id of OTHERS) expect(group.node(id).events.filter(({ kind }) => kind === 'misbehaviour')).toHaveLength(2)
  expect(rebroadcasts).toBe(0)
  expect(OTHERS.map((id) => group.node(id).machine.view)).toEqual([0, 0, 0])

  prePrepare('a')
  prePrepare('b')
  group.settle()
  expect(OTHERS.map((id) => group.node(id).machine.view)).toEqual([1, 1, 1])
  expect(group.violation).toBeNull()
})

it('evidence against the next primary does not push a replica that left its view alone any further', () => {
  const group = new PbftGroup({ byzantine: ['n1'] })
  const attacker = new Group(
    'group',
    'n1',
    group.all.map(({ id }) => id),
    group.keys.signerOf('n1'),
  )
  const send = (message: Unsigned): void => {
    const signed = encodeBody(1, message)
    group.deliver({
      from: 'n1',
      to: 'n2',
      kind: message.kind,
      bytes: encodeStatementFrame(signed, attacker.sign(signed), null),
    })
  }
  // n2's request reaches no one, so n2 suspects the primary. The Byzantine replica adds its own suspicion.
  group.request('a', ['n2'])
  const isAlone = ({ from, kind }: Packet): boolean => from === 'n2' && kind !== 'status'
  group.run(30, isAlone)
  send({ kind: 'suspicion', view: 0 })
  group.settle(isAlone)
  expect(group.correct.map(({ machine }) => machine.view)).toEqual([0, 1, 0])

  const proposal = (digit: number): Proposal => {
    const about = { view: 1, sequence: 1, digest: new Uint8Array(32).fill(digit) }
    return { ...about, signature: attacker.sign(encodeStatement(1, { kind: 'pre-prepare', ...about })) }
  }
  send({ kind: 'evidence', one: proposal(1), other: proposal(2) })
  send({ kind: 'suspicion', view: 1 })
  group.settle(isAlone)
  expect(group.node('n2').machine.view).toBe(1)
})
