import * as fc from 'fast-check'
import { afterEach, describe, expect, it } from 'vitest'
import { toHex, utf8Decode } from '#core/base'
import type { PbftMachine } from './machine'
import { RequestWindow } from './request-window'
import type { GroupNode, Packet } from '#test/group/group'
import { PbftGroup } from '#test/group/pbft'
import { plant } from '#test/simulation/planted/switch'

const isCommit = ({ kind }: Packet): boolean => kind === 'commit'
const text = (command: Uint8Array | null): string => (command === null ? '-' : (utf8Decode(command) ?? '?'))

/** Records a replica's execution effects from now on, such as `tentative 1 in 0: a`, `undo`, `apply 1: a`. */
function recordEffects({ machine }: GroupNode<PbftMachine>): string[] {
  const trace: string[] = []
  const drain = machine.drain.bind(machine)
  machine.drain = () => {
    const effects = drain()
    const { undoTentative, apply, tentative } = effects
    if (undoTentative === true) trace.push('undo')
    for (const index of new Set(apply.map((each) => each.index)))
      trace.push(
        `apply ${index}: ${apply
          .filter((each) => each.index === index)
          .map(({ command }) => text(command))
          .join(' ')}`,
      )
    if (tentative)
      trace.push(
        `tentative ${tentative.index} in ${tentative.term}: ${tentative.commands.map(({ command }) => text(command)).join(' ')}`,
      )
    return effects
  }
  return trace
}

function setUp(tentative = true): { group: PbftGroup; at: (id: string) => string[]; traces: () => string[] } {
  const group = new PbftGroup({ options: { tentative } })
  const all = new Map(group.all.map((node) => [node.id, recordEffects(node)]))
  return { group, at: (id) => all.get(id) ?? [], traces: () => [...all.values()].map((trace) => trace.join('; ')) }
}

afterEach(() => {
  plant(null)
})

describe('tentative execution', () => {
  it('is off by default', () => {
    const { group, traces } = setUp(false)
    group.request('a', ['n0'])
    group.settle(isCommit)
    expect(traces()).toEqual(['', '', '', ''])
    group.request('b', ['n0'])
    group.settle()
    expect(traces().join()).not.toContain('tentative')
  })

  it('waits until the prepared certificate is durable, because the reply must survive a crash', () => {
    const { group, at } = setUp()
    group.request('a', ['n0'])
    const n2 = group.node('n2')
    const write = (): void => {
      n2.sync()
      n2.flush()
    }
    n2.isDiskHeld = true
    group.settle(isCommit)
    expect(at('n2')).toEqual([])
    // The first write releases its prepare; the second one holds the certificate.
    write()
    expect(n2.machine.entries(1, 2)).toHaveLength(1)
    expect(at('n2')).toEqual([])
    write()
    expect(at('n2')).toEqual(['tentative 1 in 0: a'])
  })

  it('runs one sequence number ahead, and continues when that is committed', () => {
    const { group, traces } = setUp()
    group.request('a', ['n0'])
    group.settle(isCommit)
    group.request('b', ['n0'])
    group.settle(isCommit)
    expect(traces()).toEqual(Array(4).fill('tentative 1 in 0: a'))
    group.run(8)
    for (const trace of traces())
      expect(trace).toMatch(/^tentative 1 in 0: a; apply 1: a; (tentative 2 in 0: b; )?apply 2: b$/)
  })

  it('does not skip a sequence number that is not prepared', () => {
    const { group, at } = setUp()
    const isFirst = ({ kind, to }: Packet): boolean => kind === 'commit' || (to === 'n3' && kind === 'prepare')
    group.request('a', ['n0'])
    group.settle(isFirst)
    group.request('b', ['n0'])
    group.settle(isCommit)
    expect(at('n3')).toEqual([])
    plant('pbft/tentative-above-uncommitted')
    group.node('n3').driver.flush()
    expect(at('n3')).toEqual(['tentative 2 in 0: b'])
  })

  it('is rolled back by a view change, and repeated in the next view', () => {
    const { group, traces } = setUp()
    group.request('a', ['n0'])
    group.settle(isCommit)
    group.run(40, ({ kind }) => kind !== 'status' && kind !== 'suspicion')
    expect(traces()).toEqual(Array(4).fill('tentative 1 in 0: a; undo'))
    // Status messages trigger retransmission of the view changes. The new view adopts the prepared batch.
    group.run(20, isCommit)
    for (const trace of traces()) expect(trace).toMatch(/^tentative 1 in 0: a; undo; tentative 1 in [1-9]\d*: a/)
    group.run(200)
    for (const trace of traces()) expect(trace).toMatch(/; apply 1: a(; apply \d+: -)*$/)
  })

  it('excludes reads, which wait until their marker is committed', () => {
    const { group, at } = setUp()
    group.read('n0')
    group.settle(isCommit)
    expect(at('n0')).toEqual(['tentative 1 in 0: '])
    group.run(8)
    expect(at('n0')).toEqual(['tentative 1 in 0: ', 'apply 1: -'])
  })
})

describe('the window of executed requests', () => {
  it('predicts the result of adding ids', async () => {
    const id = (value: number): string => toHex(Uint8Array.from({ length: 16 }, (_, i) => (i === 0 ? value : 0)))
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 5 }),
        fc.array(fc.nat(9)),
        fc.array(fc.nat(9)),
        (capacity, before, candidates) => {
          const window = new RequestWindow(capacity)
          for (const each of before) if (!window.has(id(each))) window.add(id(each))
          const ids = candidates.slice(0, capacity).map(id)
          const predicted = window.wouldAdd(ids)
          const encoded = toHex(window.encode())
          expect(toHex(window.encode())).toBe(encoded)
          expect(predicted).toEqual(
            ids.map((each) => {
              if (window.has(each)) return false
              window.add(each)
              return true
            }),
          )
        },
      ),
    )
  })
})
