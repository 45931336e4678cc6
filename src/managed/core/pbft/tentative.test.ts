import fc from 'fast-check'
import { afterEach, describe, expect, it } from 'vitest'
import { toHex, utf8Decode } from '#core/base'
import type { PbftMachine } from './machine'
import { RequestWindow } from './request-window'
import type { GroupNode, Packet } from '#test/group/group'
import { PbftGroup } from '#test/group/pbft'
import { plant } from '#test/simulation/planted/switch'

const isCommit = ({ kind }: Packet): boolean => kind === 'commit'
const text = (command: Uint8Array | null): string => (command === null ? '-' : (utf8Decode(command) ?? '?'))

/** What a replica hands out from now on, in order: `tentative 1 in 0: a`, `undo`, `apply 1: a`. */
function storyOf({ machine }: GroupNode<PbftMachine>): string[] {
  const story: string[] = []
  const drain = machine.drain.bind(machine)
  machine.drain = () => {
    const effects = drain()
    const { undoTentative, apply, tentative } = effects
    if (undoTentative === true) story.push('undo')
    for (const index of new Set(apply.map((each) => each.index)))
      story.push(
        `apply ${index}: ${apply
          .filter((each) => each.index === index)
          .map(({ command }) => text(command))
          .join(' ')}`,
      )
    if (tentative)
      story.push(
        `tentative ${tentative.index} in ${tentative.term}: ${tentative.commands.map(({ command }) => text(command)).join(' ')}`,
      )
    return effects
  }
  return story
}

function begin(tentative = true): { group: PbftGroup; at: (id: string) => string[]; stories: () => string[] } {
  const group = new PbftGroup({ options: { tentative } })
  const all = new Map(group.all.map((node) => [node.id, storyOf(node)]))
  return { group, at: (id) => all.get(id) ?? [], stories: () => [...all.values()].map((story) => story.join('; ')) }
}

afterEach(() => {
  plant(null)
})

describe('tentative execution', () => {
  it('is off unless it is turned on', () => {
    const { group, stories } = begin(false)
    group.request('a', ['n0'])
    group.settle(isCommit)
    expect(stories()).toEqual(['', '', '', ''])
    group.request('b', ['n0'])
    group.settle()
    expect(stories().join()).not.toContain('tentative')
  })

  it('waits for the certificate to be on the disk: what is told must survive a crash', () => {
    const { group, at } = begin()
    group.request('a', ['n0'])
    const n2 = group.node('n2')
    const write = (): void => {
      n2.sync()
      n2.flush()
    }
    n2.isDiskHeld = true
    group.settle(isCommit)
    expect(at('n2')).toEqual([])
    // Its prepare leaves with the first write; the certificate is the second one.
    write()
    expect(n2.machine.entries(1, 2)).toHaveLength(1)
    expect(at('n2')).toEqual([])
    write()
    expect(at('n2')).toEqual(['tentative 1 in 0: a'])
  })

  it('is one sequence number ahead, and goes on when that is committed', () => {
    const { group, stories } = begin()
    group.request('a', ['n0'])
    group.settle(isCommit)
    group.request('b', ['n0'])
    group.settle(isCommit)
    expect(stories()).toEqual(Array(4).fill('tentative 1 in 0: a'))
    group.run(8)
    for (const story of stories())
      expect(story).toMatch(/^tentative 1 in 0: a; apply 1: a; (tentative 2 in 0: b; )?apply 2: b$/)
  })

  it('does not pass over a number that is not prepared', () => {
    const { group, at } = begin()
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

  it('is undone when the view is left, and done again in the next one', () => {
    const { group, stories } = begin()
    group.request('a', ['n0'])
    group.settle(isCommit)
    group.run(40, ({ kind }) => kind !== 'status' && kind !== 'suspicion')
    expect(stories()).toEqual(Array(4).fill('tentative 1 in 0: a; undo'))
    // The view changes are brought again by statuses; what was prepared is taken over.
    group.run(20, isCommit)
    for (const story of stories()) expect(story).toMatch(/^tentative 1 in 0: a; undo; tentative 1 in [1-9]\d*: a/)
    group.run(200)
    for (const story of stories()) expect(story).toMatch(/; apply 1: a(; apply \d+: -)*$/)
  })

  it('leaves reads out: a mark is answered when it is committed', () => {
    const { group, at } = begin()
    group.read('n0')
    group.settle(isCommit)
    expect(at('n0')).toEqual(['tentative 1 in 0: '])
    group.run(8)
    expect(at('n0')).toEqual(['tentative 1 in 0: ', 'apply 1: -'])
  })
})

describe('the window of executed requests', () => {
  it('says beforehand what adding would do', () => {
    const id = (value: number): string => toHex(Uint8Array.from({ length: 16 }, (_, i) => (i === 0 ? value : 0)))
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 5 }),
        fc.array(fc.nat(9)),
        fc.array(fc.nat(9)),
        (capacity, before, asked) => {
          const window = new RequestWindow(capacity)
          for (const each of before) if (!window.has(id(each))) window.add(id(each))
          const ids = asked.slice(0, capacity).map(id)
          const said = window.wouldAdd(ids)
          const encoded = toHex(window.encode())
          expect(toHex(window.encode())).toBe(encoded)
          expect(said).toEqual(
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
