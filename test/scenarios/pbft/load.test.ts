/** Groups that never come to rest: messages take time, and new requests keep coming. */
import { describe, expect, it } from 'vitest'
import { utf8Encode } from '#core/base'
import { encodeBatch, makeItem } from '#managed/core/pbft/batch'
import { encodeBody, encodeStatementFrame } from '#managed/core/pbft/codec'
import { Group } from '#managed/core/pbft/group'
import { PIN_HEARTBEATS } from '#managed/core/pbft/limits'
import { ALL, ask, begin, group, isOf, replyOf, views } from './story'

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
    ask(`${prefix}${i}`, ['n0'])
    group.settle(isOf('n3'))
  }
}

describe('a replica that fetches a snapshot', () => {
  it('catches up although checkpoints come faster than a transfer', () => {
    begin({ limits: { snapshotChunkBytes: 2, trailingEntriesMax: 0, appendBytesMax: 16 } })
    commitWithoutN3('a')
    runDelayed(150, 1, (step) => ask(`b${step}`, ['n0']))
    const { length } = group.node('n0').state.commands
    expect(length).toBeGreaterThan(100)
    expect(group.node('n3').state.commands.length).toBeGreaterThan(length - 4)
  })

  it('no longer pins the log of its source after a long silence', () => {
    begin({ limits: { trailingEntriesMax: 0 } })
    const oldestKept = (): number => Math.min(...group.all.slice(0, 3).map((node) => node.machine.status().firstIndex))
    commitWithoutN3('a')
    group.run(9, ({ kind }) => kind === 'chunk')
    commitWithoutN3('b')
    expect(oldestKept()).toBe(21)
    group.run(3 * (PIN_HEARTBEATS + 1), isOf('n3'))
    commitWithoutN3('c')
    expect(oldestKept()).toBeGreaterThan(56)
  })
})

describe('a correct primary', () => {
  it.each([
    ['the primary', ['n0']],
    ['the backups', ['n1', 'n2']],
  ])('serves clients while a liar floods %s with markers', (_whom, targets) => {
    begin({ liars: ['n3'], limits: { appendBytesMax: 16 } })
    const liar = new Group('group', 'n3', ALL, group.keys.signerOf('n3'))
    const flood = (step: number): void => {
      const items = encodeBatch(
        Array.from({ length: 20 }, (_, i) => makeItem(liar, 'marker', utf8Encode(`${step} ${i}`))),
      )
      const signed = encodeBody(liar.me, { kind: 'request', items })
      for (const to of targets)
        group.send({ from: 'n3', to, kind: 'request', bytes: encodeStatementFrame(signed, liar.sign(signed), null) })
    }
    runDelayed(100, 1, flood)
    const outcomes = ask('a', ['n1'])
    runDelayed(20, 1, flood)
    expect(replyOf(outcomes.get('n1'))).not.toBeNull()
    expect(views()).toEqual([0, 0, 0])
  })

  it('keeps its view while it works through a long queue', () => {
    begin({ limits: { appendBytesMax: 16 } })
    for (let i = 0; i < 60; i++) ask(`a${i}`, ['n0'])
    runDelayed(100, 3)
    expect(views()).toEqual([0, 0, 0, 0])
    expect(group.node('n1').state.commands).toHaveLength(60)
  })

  it('keeps its view on a slow network after the timeout has doubled', () => {
    begin()
    runDelayed(120, 8, (step) => {
      if (step % 12 === 0) ask(`a${step}`)
    })
    expect(views()).toEqual([1, 1, 1, 1])
    expect(group.node('n1').state.commands).toHaveLength(10)
  })
})
