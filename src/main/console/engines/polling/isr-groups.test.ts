import { describe, expect, it } from 'vitest'
import type { NodeObservation } from '#core/observation'
import {
  advanceDerivationState,
  CatchUp,
  DEFAULT_THRESHOLDS,
  derive,
  eventsBetween,
  impactOf,
  INITIAL_DERIVATION_STATE,
  lossOf,
  renderMessage,
} from '#core/observe'
import { expectedMembers, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import { costOfStopping } from '../../operations/restart/readiness'
import { IsrGroups, type IsrGroup } from './isr-groups'

const BROKERS = [...'abcdef']
const CONTROLLERS = [...'xyz']

/** Each letter is a member, and the first that is in sync leads. */
const partition = (groupId: string, replicas: string, inSync = replicas, more: Partial<IsrGroup> = {}): IsrGroup => ({
  groupId,
  leaderId: inSync[0] ?? null,
  epoch: 1,
  replicas: [...replicas],
  inSync: [...inSync],
  minimum: Math.min(2, replicas.length),
  ...more,
})

function cluster(
  groups: readonly IsrGroup[],
  {
    down = '',
    silent = '',
    stale = '',
    controllers = CONTROLLERS,
    views = {} as Record<string, IsrGroup[]>,
    prior = INITIAL_DERIVATION_STATE,
  } = {},
) {
  const reporting = BROKERS.filter((id) => !down.includes(id))
  const observe = (self: string): NodeObservation => {
    if ((down + silent).includes(self)) return unreachable(self, down.includes(self) ? 'refused' : 'timeout')
    const own = responding(self, {
      voters: CONTROLLERS,
      leader: 'x',
      role: self === 'x' ? 'leader' : 'follower',
      atMs: stale.includes(self) ? NOW - 600_000 : NOW,
    })
    return {
      ...own,
      groups: CONTROLLERS.includes(self)
        ? own.groups.map((each) => ({ ...each, kind: 'controllers' }))
        : new IsrGroups('partition').update({ self, groups: views[self] ?? groups, reporting, nameOf: (id) => id }),
    }
  }
  const ids = [...BROKERS, ...controllers]
  const moment = momentOf(
    ids.map(observe),
    expectedMembers(ids).map((each, at) => ({ ...each, rack: `r${at % 3}` })),
  )
  const derivation = derive(moment, NOW, DEFAULT_THRESHOLDS, prior)
  const subject = { moment, derivation, thresholds: DEFAULT_THRESHOLDS, prior, isPaused: false }
  return {
    ...subject,
    summary: renderMessage(derivation.sentence),
    codes: derivation.issues.map(({ code }) => code),
    without: (gone: string) => lossOf(subject, new Set(gone)).outcome,
  }
}

const WHOLE = [partition('t-0', 'abc'), partition('t-1', 'aef'), partition('t-2', 'def')]

describe('groups with in-sync replicas', () => {
  it('summarises a healthy cluster', () => {
    const { summary, codes, derivation } = cluster(WHOLE)
    expect(summary).toBe('Writes go on. Each of 3 partitions can lose 1. The controller quorum can lose 1.')
    expect(codes).toEqual([])
    expect(derivation.totals?.members.map(({ groups }) => groups).join('')).toBe('211122000')
  })

  it('tells offline partitions from those below, at and above their minimum', () => {
    const { summary, derivation } = cluster(
      [
        partition('t-0', 'e', ''),
        partition('t-1', 'aef', 'a'),
        partition('t-2', 'abf', 'ab'),
        partition('t-3', 'abcf', 'abc'),
      ],
      { down: 'ef' },
    )
    expect(derivation.writes).toBe('partial')
    for (const text of [
      'is offline (t-0)',
      'is below the minimum ISR (t-1)',
      'is at the minimum',
      'is under-replicated',
    ])
      expect(summary).toContain(`1 of 4 partitions ${text}`)
  })

  it('knows that writes wait for a dead replica in the ISR, and doubts them for a silent one', () => {
    expect(cluster(WHOLE, { down: 'f' }).summary).toContain('2 of 3 partitions are waiting for a failed member')
    for (const fault of [{ silent: 'f' }, { stale: 'f' }])
      expect(cluster(WHOLE, fault).derivation).toMatchObject({
        writes: 'unknown',
        totals: { conditions: { unknown: 2 } },
      })
    const events = eventsBetween(cluster(WHOLE).moment, cluster(WHOLE, { down: 'c' }).moment)
    expect(events.map(({ sentence }) => renderMessage(sentence)).join()).toContain('t-0: Writes are waiting for c')
  })

  it('believes the highest epoch, not an isolated leader', () => {
    const { derivation, codes } = cluster(WHOLE.with(0, partition('t-0', 'abc', 'bc', { epoch: 2 })), {
      views: { a: WHOLE },
    })
    expect(derivation).toMatchObject({ groupId: 't-0', leader: { value: 'b' }, margin: { canLose: 0 } })
    expect(codes).toEqual(expect.arrayContaining(['members-disagree', 'under-replicated']))
  })

  it('judges every loss by every partition, although few are derived', () => {
    const groups = [...WHOLE, partition('t-3', 'abd'), partition('t-4', 'cbe', 'cb'), partition('t-5', 'cde', 'cd')]
    const view = cluster(groups)
    for (let mask = 1; mask < 64; mask += 1) {
      const gone = BROKERS.filter((_, at) => mask & (1 << at)).join('')
      const stops = groups.some(({ inSync }) => inSync.filter((id) => !gone.includes(id)).length < 2)
      expect(view.without(gone) === 'stops-writes', gone).toBe(stops)
      if (gone.length === 1) expect(costOfStopping(view, gone), gone).toBe(stops ? 'outage' : 'none')
    }
    expect([...'ae'].map((id) => new CatchUp(id).isComplete(view))).toEqual([true, false])
  })

  it('finds the one partition with two replicas in a rack', () => {
    const view = cluster([...WHOLE, partition('t-3', 'abe')])
    expect(view.derivation.margin.critical).toEqual(['r1'])
    expect(impactOf([view], ['r1'])[0]).toMatchObject({ outcome: 'stops-writes', groups: { count: 1, total: 4 } })
  })

  it('spares no broker without the controllers, and no controller that they need', () => {
    const lost = cluster(WHOLE, { down: 'xy' })
    expect(lost.derivation).toMatchObject({ writes: 'accepted', need: 'needs-you', margin: { canLose: 0 } })
    expect([lost.without('b'), costOfStopping(lost, 'b')]).toEqual(['stops-writes', 'outage'])
    expect(['z', 'yz'].map(cluster(WHOLE).without)).toEqual(['keeps-quorum', 'unknown'])
  })

  it.for([{ stale: 'xy' }, { controllers: [] }])('claims no tolerance if the quorum is unknown: %j', (fault) => {
    for (const groups of [[partition('t-0', 'abcd')], WHOLE, [...WHOLE, partition('t-3', 'abcd', 'abc')]]) {
      const { summary, derivation, without } = cluster(groups, fault)
      expect(summary).toMatch(/^Writes go on\..* Fault tolerance is unknown\./)
      expect(summary).not.toMatch(/can lose/i)
      for (const { margin } of [derivation, ...derivation.groups]) expect(margin.canLose).toBeNull()
      expect(without('b')).toBe('unknown')
    }
    expect(cluster(WHOLE, fault).derivation.need).toBe('stale' in fault ? 'watch' : 'well')
  })

  it('claims no tolerance if the minimum is hidden', () => {
    const view = cluster(WHOLE.map((each) => ({ ...each, minimum: null })))
    expect([view.derivation.writes, view.derivation.margin.canLose, view.without('b')]).toEqual([
      'accepted',
      null,
      'unknown',
    ])
  })

  it('forgets a partition that is deleted while a replica is down', () => {
    const before = cluster(WHOLE.with(0, partition('t-0', 'abc', 'ab')), { down: 'c' })
    const prior = advanceDerivationState(INITIAL_DERIVATION_STATE, before.moment)
    expect(cluster(WHOLE.slice(1), { down: 'c', prior }).derivation.writes).toBe('accepted')
  })

  it('keeps the reports of unchanged groups', () => {
    const [groups, inputs] = [new IsrGroups('shard'), { self: 'a', reporting: BROKERS, nameOf: String }]
    const before = groups.update({ ...inputs, groups: WHOLE })
    const after = groups.update({ ...inputs, groups: [partition('t-0', 'abc'), partition('t-1', 'aef', 'ae')] })
    expect(after.map((each, at) => each === before[at])).toEqual([true, false])
  })
})
