import { describe, expect, it } from 'vitest'
import type { Packet } from '../../group/group'
import { ask, begin, group, isOf, lists, replyOf, views } from './story'

describe('a view change', () => {
  it('replaces a silent primary, and what it was asked for is done', () => {
    begin({ liars: ['n0'] })
    group.behave('n0', 'silent')
    const outcomes = ask('a')
    group.run(60)
    expect(lists()).toEqual(['a', 'a', 'a'])
    expect(views()).toEqual([1, 1, 1])
    expect(replyOf(outcomes.get('n2'))).toBe('0')
    expect(group.node('n1').machine.status()).toMatchObject({ role: 'leader', isLeader: true, term: 1, leaderId: 'n1' })
  })

  it('does not happen without a request that waits', () => {
    begin({ liars: ['n0'] })
    group.behave('n0', 'silent')
    group.run(200)
    expect(views()).toEqual([0, 0, 0])
  })

  it('doubles its timeout while one primary after another is silent', () => {
    begin({ replicas: 7, liars: ['n0', 'n1'] })
    group.behave('n0', 'silent')
    group.behave('n1', 'silent')
    ask('a', ['n3'])
    let atView1 = 0
    let atView2 = 0
    for (let ticks = 1; ticks < 300 && atView2 === 0; ticks++) {
      group.run(1)
      const view = group.node('n4').machine.view
      if (view === 1 && atView1 === 0) atView1 = ticks
      if (view === 2) atView2 = ticks
    }
    expect(atView2 - atView1).toBe(40)
    group.run(5)
    expect(new Set(lists())).toEqual(new Set(['a']))
  })

  it('keeps what one replica alone has seen committed', () => {
    begin()
    ask('a', ['n0'])
    // All prepare; only n3 hears the commits.
    group.settle((packet) => packet.kind === 'commit' && packet.to !== 'n3')
    expect(group.node('n3').state.commands).toEqual(['a'])
    group.node('n3').crash()
    ask('b', ['n1', 'n2'])
    group.run(80, isOf('n0'))
    for (const id of ['n1', 'n2']) expect(group.node(id).state.commands).toEqual([])
    // n0 is back: a quorum without n3 must still bring what n3 executed.
    group.run(120)
    expect(group.node('n1').state.commands).toEqual(['a', 'b'])
    group.node('n3').restart()
    group.run(40)
    expect(new Set(lists())).toEqual(new Set(['a b']))
  })

  it('survives a crash of everyone: who has left a view does not come back to it', () => {
    begin()
    ask('a')
    group.settle((packet) => packet.kind === 'commit')
    group.run(25, (packet) => packet.kind === 'commit' || packet.kind === 'new-view')
    expect(views().every((view) => view >= 1)).toBe(true)
    for (const node of group.all) node.crash()
    for (const node of group.all) node.restart()
    expect(views().every((view) => view >= 1)).toBe(true)
    group.run(200)
    ask('a')
    group.run(100)
    expect(lists()).toEqual(['a', 'a', 'a', 'a'])
  })

  it('ignores a new-view that does not follow from its view changes', () => {
    begin({ liars: ['n1'] })
    ask('a')
    group.settle((packet) => packet.kind === 'commit' && packet.to !== 'n3')
    group.behave('n1', 'forge')
    group.run(400, (packet) => isOf('n0')(packet) && packet.kind !== 'checkpoint')
    group.run(300)
    expect(new Set(lists())).toEqual(new Set(['a']))
  })
})

describe('a replica that was cut off while a request waited there', () => {
  const isCutOff = (packet: Packet): boolean => isOf('n3')(packet)
  const isTogether = (): boolean =>
    new Set(views()).size === 1 && group.correct.every(({ machine }) => machine.isInView)

  it('takes part again at once, and nobody had to change the view', () => {
    begin()
    const outcomes = ask('a', ['n3'])
    group.run(60, isCutOff)
    group.run(20)
    expect(views()).toEqual([0, 0, 0, 0])
    expect(isTogether()).toBe(true)
    expect(replyOf(outcomes.get('n3'))).toBe('0')
    // It is margin again: without it nothing would be decided.
    group.node('n1').crash()
    const again = ask('b', ['n0', 'n2', 'n3'])
    group.settle()
    expect(['n0', 'n2', 'n3'].map((id) => replyOf(again.get(id)))).toEqual(['1', '1', '1'])
  })

  it('says so while it hears the others, and goes on when they answer', () => {
    begin()
    ask('a', ['n3'])
    // It is heard by nobody.
    group.run(60, ({ from }) => from === 'n3')
    expect(views()).toEqual([0, 0, 0, 0])
    group.run(20)
    expect(new Set(lists())).toEqual(new Set(['a']))
    expect(isTogether()).toBe(true)
  })

  it('brings the others along where a liar made it leave', () => {
    begin({ liars: ['n2'] })
    group.behave('n2', 'equivocate')
    ask('a', ['n3'])
    group.run(40, ({ from, to, kind }) => from === 'n3' && (to !== 'n2' || kind === 'request'))
    expect([group.node('n3').machine.view, group.node('n3').machine.isInView]).toEqual([1, false])
    group.run(40)
    expect(isTogether()).toBe(true)
    expect(new Set(lists())).toEqual(new Set(['a']))
    // A liar alone ends no view.
    const [view] = views()
    group.run(400)
    expect(views()).toEqual([view, view, view])
  })

  it('comes back to a view whose primary leaves it out', () => {
    begin({ liars: ['n1'] })
    group.node('n0').driver.control({ kind: 'transfer-leadership', to: null }, () => undefined)
    group.run(60, ({ from, to, kind }) => from === 'n1' && to === 'n3' && kind === 'new-view')
    expect(views()).toEqual([1, 1, 1])
    expect(isTogether()).toBe(true)
  })
})
