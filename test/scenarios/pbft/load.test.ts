/** PBFT under continuous load: messages are delayed, and new requests keep arriving. */
import { describe, expect, it } from 'vitest'
import { utf8Encode } from '#core/base'
import { encodeBatch, makeItem } from '#managed/core/pbft/batch'
import { encodeBody, encodeStatementFrame } from '#managed/core/pbft/codec'
import { Group } from '#managed/core/pbft/group'
import { PIN_HEARTBEATS } from '#managed/core/pbft/limits'
import { ALL, submit, setUp, group, involves, replyOf, views } from './fixture'

/** Runs `steps` message delays of `ticks` each. */
function runDelayed(steps: number, ticks: number, before?: (step: number) => void): void {
  for (let step = 0; step < steps; step++) {
    before?.(step)
    for (let tick = 0; tick < ticks; tick++) for (const node of group.all) node.tick()
    group.deliverAll()
    group.flush()
    for (const node of group.all) node.sync()
    group.flush()
  }
}

function commitWithoutN3(prefix: string): void {
  for (let i = 0; i < 20; i++) {
    submit(`${prefix}${i}`, ['n0'])
    group.settle(involves('n3'))
  }
}

describe('a replica that fetches a snapshot', () => {
  it('catches up although checkpoints come faster than a transfer', () => {
    setUp({ limits: { snapshotChunkBytes: 2, trailingEntriesMax: 0, appendBytesMax: 16 } })
    commitWithoutN3('a')
    runDelayed(150, 1, (step) => submit(`b${step}`, ['n0']))
    const { length } = group.node('n0').state.commands
    expect(length).toBeGreaterThan(100)
    expect(group.node('n3').state.commands.length).toBeGreaterThan(length - 4)
  })

  it('no longer pins the log of its source after a long silence', () => {
    setUp({ limits: { trailingEntriesMax: 0 } })
    const oldestRetained = (): number =>
      Math.min(...group.all.slice(0, 3).map((node) => node.machine.status().firstIndex))
    commitWithoutN3('a')
    group.run(9, ({ kind }) => kind === 'chunk')
    commitWithoutN3('b')
    expect(oldestRetained()).toBe(21)
    group.run(3 * (PIN_HEARTBEATS + 1), involves('n3'))
    commitWithoutN3('c')
    expect(oldestRetained()).toBeGreaterThan(56)
  })
})

describe('a correct primary', () => {
  it.each([
    ['the primary', ['n0']],
    ['the backups', ['n1', 'n2']],
  ])('serves clients while a Byzantine replica floods %s with markers', (_whom, targets) => {
    setUp({ byzantine: ['n3'], limits: { appendBytesMax: 16 } })
    const attacker = new Group('group', 'n3', ALL, group.keys.signerOf('n3'))
    const flood = (step: number): void => {
      const items = encodeBatch(
        Array.from({ length: 20 }, (_, i) => makeItem(attacker, 'marker', utf8Encode(`${step} ${i}`))),
      )
      const signed = encodeBody(attacker.me, { kind: 'request', items })
      for (const to of targets)
        group.send({
          from: 'n3',
          to,
          kind: 'request',
          bytes: encodeStatementFrame(signed, attacker.sign(signed), null),
        })
    }
    runDelayed(100, 1, flood)
    const outcomes = submit('a', ['n1'])
    runDelayed(20, 1, flood)
    expect(replyOf(outcomes.get('n1'))).not.toBeNull()
    expect(views()).toEqual([0, 0, 0])
  })

  it('keeps its view while it works through a long queue', () => {
    setUp({ limits: { appendBytesMax: 16 } })
    for (let i = 0; i < 60; i++) submit(`a${i}`, ['n0'])
    runDelayed(100, 3)
    expect(views()).toEqual([0, 0, 0, 0])
    expect(group.node('n1').state.commands).toHaveLength(60)
  })

  it('keeps its view on a slow network after the timeout has doubled', () => {
    setUp()
    runDelayed(120, 8, (step) => {
      if (step % 12 === 0) submit(`a${step}`)
    })
    expect(views()).toEqual([1, 1, 1, 1])
    expect(group.node('n1').state.commands).toHaveLength(10)
  })
})
