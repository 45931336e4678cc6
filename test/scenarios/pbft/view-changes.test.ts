import { describe, expect, it } from 'vitest'
import type { Packet } from '../../group/group'
import { submit, setUp, group, involves, executed, replyOf, views } from './fixture'

describe('a view change', () => {
  it('replaces a silent primary, and the pending request is executed', () => {
    setUp({ byzantine: ['n0'] })
    group.behave('n0', 'silent')
    const outcomes = submit('a')
    group.run(60)
    expect(executed()).toEqual(['a', 'a', 'a'])
    expect(views()).toEqual([1, 1, 1])
    expect(replyOf(outcomes.get('n2'))).toBe('0')
    expect(group.node('n1').machine.status()).toMatchObject({ role: 'leader', isLeader: true, term: 1, leaderId: 'n1' })
  })

  it('does not happen without a pending request', () => {
    setUp({ byzantine: ['n0'] })
    group.behave('n0', 'silent')
    group.run(200)
    expect(views()).toEqual([0, 0, 0])
  })

  it('doubles its timeout while one primary after another is silent', () => {
    setUp({ replicas: 7, byzantine: ['n0', 'n1'] })
    group.behave('n0', 'silent')
    group.behave('n1', 'silent')
    submit('a', ['n3'])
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
    expect(new Set(executed())).toEqual(new Set(['a']))
  })

  it('preserves a batch that only one replica saw committed', () => {
    setUp()
    submit('a', ['n0'])
    // All prepare, but only n3 receives the commits.
    group.settle((packet) => packet.kind === 'commit' && packet.to !== 'n3')
    expect(group.node('n3').state.commands).toEqual(['a'])
    group.node('n3').crash()
    submit('b', ['n1', 'n2'])
    group.run(80, involves('n0'))
    for (const id of ['n1', 'n2']) expect(group.node(id).state.commands).toEqual([])
    // n0 is back. A quorum without n3 must still recover what n3 executed.
    group.run(120)
    expect(group.node('n1').state.commands).toEqual(['a', 'b'])
    group.node('n3').restart()
    group.run(40)
    expect(new Set(executed())).toEqual(new Set(['a b']))
  })

  it('survives a crash of all replicas: none returns to a view that it left', () => {
    setUp()
    submit('a')
    group.settle((packet) => packet.kind === 'commit')
    group.run(25, (packet) => packet.kind === 'commit' || packet.kind === 'new-view')
    expect(views().every((view) => view >= 1)).toBe(true)
    for (const node of group.all) node.crash()
    for (const node of group.all) node.restart()
    expect(views().every((view) => view >= 1)).toBe(true)
    group.run(200)
    submit('a')
    group.run(100)
    expect(executed()).toEqual(['a', 'a', 'a', 'a'])
  })

  it('ignores a new-view that does not follow from its view changes', () => {
    setUp({ byzantine: ['n1'] })
    submit('a')
    group.settle((packet) => packet.kind === 'commit' && packet.to !== 'n3')
    group.behave('n1', 'forge')
    group.run(400, (packet) => involves('n0')(packet) && packet.kind !== 'checkpoint')
    group.run(300)
    expect(new Set(executed())).toEqual(new Set(['a']))
  })
})

describe('a replica that was partitioned with a pending request', () => {
  const isCutOff = (packet: Packet): boolean => involves('n3')(packet)
  const areInSameView = (): boolean =>
    new Set(views()).size === 1 && group.correct.every(({ machine }) => machine.isInView)

  it('rejoins immediately, without a view change', () => {
    setUp()
    const outcomes = submit('a', ['n3'])
    group.run(60, isCutOff)
    group.run(20)
    expect(views()).toEqual([0, 0, 0, 0])
    expect(areInSameView()).toBe(true)
    expect(replyOf(outcomes.get('n3'))).toBe('0')
    // n3 counts again: with n1 down, every quorum needs it.
    group.node('n1').crash()
    const again = submit('b', ['n0', 'n2', 'n3'])
    group.settle()
    expect(['n0', 'n2', 'n3'].map((id) => replyOf(again.get(id)))).toEqual(['1', '1', '1'])
  })

  it('stays in its view while only its outgoing messages are lost, and then resumes', () => {
    setUp()
    submit('a', ['n3'])
    // All messages from n3 are lost.
    group.run(60, ({ from }) => from === 'n3')
    expect(views()).toEqual([0, 0, 0, 0])
    group.run(20)
    expect(new Set(executed())).toEqual(new Set(['a']))
    expect(areInSameView()).toBe(true)
  })

  it('takes the others along if a Byzantine replica made it leave the view', () => {
    setUp({ byzantine: ['n2'] })
    group.behave('n2', 'equivocate')
    submit('a', ['n3'])
    group.run(40, ({ from, to, kind }) => from === 'n3' && (to !== 'n2' || kind === 'request'))
    expect([group.node('n3').machine.view, group.node('n3').machine.isInView]).toEqual([1, false])
    group.run(40)
    expect(areInSameView()).toBe(true)
    expect(new Set(executed())).toEqual(new Set(['a']))
    // A Byzantine replica alone cannot force a view change.
    const [view] = views()
    group.run(400)
    expect(views()).toEqual([view, view, view])
  })

  it('enters a view even if its primary withholds the new-view', () => {
    setUp({ byzantine: ['n1'] })
    group.node('n0').driver.control({ kind: 'transfer-leadership', to: null }, () => undefined)
    group.run(60, ({ from, to, kind }) => from === 'n1' && to === 'n3' && kind === 'new-view')
    expect(views()).toEqual([1, 1, 1])
    expect(areInSameView()).toBe(true)
  })
})
