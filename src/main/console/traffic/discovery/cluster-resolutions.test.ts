import { describe, expect, it, vi } from 'vitest'
import type { Run } from '#contract/plans'
import { fail } from '#core/base'
import { renderMessage } from '#core/observe'
import { expectedMembers, momentOf, NOW } from '#core/observe/cluster.fixture'
import { IDS, server } from '#core/observe/resolver/worlds.fixture'
import type { ClusterPorts } from '../../clusters/resolver/cluster-resolutions'
import type { ClusterSnapshot, Context } from '../../operations/verb'
import { newDisk, startDiscovery, valueOf } from './discovery.fixture'

const PRIMARY = { clusterId: 'c1', role: 'primary' } as const
let nowMs = NOW

/** A view gives the source of a, b and c: itself for a claimant, `-` for none, and `x` if it does not respond. */
async function open(disk = newDisk(), ports: Partial<ClusterPorts> = {}, idSuffix = '') {
  const { discovery, observe } = await startDiscovery({ nowMs: () => nowMs, ...ports }, disk)
  const primary = (group?: string): string =>
    valueOf(discovery.resolve({ ...PRIMARY, ...(group && { group }) }))
      .endpoints.map(({ name }) => name)
      .join()
  const see = (views: string, ageMs = 0): string => {
    for (const view of views.split(' ')) {
      nowMs += 1_000
      const sources = Object.fromEntries(
        IDS.map((id, at) => [id, view.charAt(at).replace('x', 'dead').replace('-', 'idle')]),
      )
      const observations = IDS.map((id) => server(sources, id)).map((each) => ({
        ...each,
        atMs: nowMs - ageMs,
        nodeId: each.nodeId + idSuffix,
        groups: each.groups.map((group) => ({
          ...group,
          leaderId: typeof group.leaderId === 'string' ? group.leaderId + idSuffix : null,
        })),
      }))
      observe(
        momentOf(
          observations,
          expectedMembers(IDS).map((each) => ({ ...each, id: each.id + idSuffix })),
          nowMs,
        ),
      )
    }
    return primary()
  }
  const confirm = async (member: string): Promise<void> => {
    const cluster = { info: { id: 'c1' }, moment: disk.moments.at(-1), derivation: { margin: {} } } as ClusterSnapshot
    const plan = discovery.confirmVerb.plan(
      cluster,
      { member, waive: [] },
      { incumbent: null, isIncumbent: false, isAbandoned: false },
    )
    if ('steps' in plan) await plan.steps[0]?.send?.({} as Context<unknown>)
  }
  const alerts = () => discovery.issuesOf('c1').map(({ sentence }) => renderMessage(sentence))
  return { discovery, disk, see, primary, confirm, alerts }
}

const failoverTo = (memberId: string, status: string, endedAtMs: number | null = null) =>
  ({
    state: 'running',
    endedAtMs,
    steps: [status],
    plan: { id: '1', candidate: { memberId }, steps: [{ isPointOfNoReturn: true }], members: {} },
  }) as unknown as Run

describe('the memory', () => {
  it.each(['', '2'])('outlasts the console and its history, with "%s" added to the ids', async (suffix) => {
    const { see, disk } = await open()
    expect(see('aaa xaa xbb')).toBe('b')
    const next = await open({ ...disk, moments: [] }, {}, suffix)
    expect([next.see('axa'), next.primary('main'), next.see('aba')]).toEqual(['b', 'b', 'b'])
  })

  it('is stored before a subscriber learns of a move, and only when it changes', async () => {
    const { see, disk, discovery } = await open()
    see('aaa xaa')
    const stored: unknown[] = []
    discovery.subscribe(PRIMARY, () => stored.push(disk.storedIncumbents.get()))
    see('xbb xbb')
    expect(stored[1]).toMatchObject([{ member: { id: 'b' }, abandoned: [{ id: 'a' }] }])
    expect(stored[2]).toBe(stored[1])
  })

  it('holds no move back on a full disk, but a confirmation', async () => {
    const reasons: unknown[] = []
    const { see, confirm } = await open(newDisk(), {
      storedIncumbents: { get: () => [], set: () => fail('full', 'No space.') },
      onUnsaved: (_id, reason) => reasons.push(reason),
    })
    expect([see('aaa xaa xbb axa'), reasons]).toEqual(['b', ['No space.']])
    await expect(confirm('a')).rejects.toThrow('No space.')
    expect(see('axa')).toBe('b')
  })

  it("takes over another server's move, against older responses and a late write", async () => {
    const active = await open()
    const standby = await open({ ...active.disk, moments: [] })
    for (const each of [active, standby]) each.see('aaa')
    const outdated = active.disk.storedIncumbents.get()
    active.see('xaa xbb')
    standby.see('aaa', 1_000)
    expect(standby.see('axa')).toBe('b')
    active.disk.storedIncumbents.set(outdated)
    expect([standby.see('axa'), active.disk.storedIncumbents.get()[0]?.member.id]).toEqual(['b', 'b'])
  })

  it.each([
    ['aaa xbx xbx', 'xbx'],
    ['aaa xbx xbx xbx xbx aba', 'aba'],
    ['aaa xbx xbx xbx xbx aba aba aba', 'axa'],
  ])('is seeded from the history %s at %s', async (history, now) => {
    const { see, disk } = await open()
    see(history)
    expect((await open({ ...newDisk(), moments: disk.moments })).see(now)).toBe('b')
  })

  it('reads no history for a cluster that awaits its first poll, until it is queried', async () => {
    const { see, disk } = await open()
    see('aaa xaa xbb')
    const past = vi.fn<ClusterPorts['past']>(() => fail('not-found', 'No history.'))
    const { discovery, observe } = await startDiscovery({ nowMs: () => nowMs, past }, disk)
    for (const stepMs of [1_000, 60_000]) observe(momentOf([], expectedMembers(IDS), (nowMs += stepMs)))
    expect(past).not.toHaveBeenCalled()
    expect(valueOf(discovery.resolve(PRIMARY))).toMatchObject({ isStale: true, endpoints: [{ id: 'b' }] })
    expect(past).toHaveBeenCalled()
  })

  it('answers for the past as it did then', async () => {
    const { see, discovery } = await open()
    const then = 'aaa xbb xaa xbb axa'.split(' ').map((view) => [see(view), nowMs] as const)
    const answers = await Promise.all(then.map(([, atMs]) => discovery.resolveAt(PRIMARY, atMs)))
    expect(answers.map((each) => valueOf(each).endpoints[0]?.id ?? '')).toEqual(['a', 'a', '', 'b', 'b'])
  })
})

it('follows an operation from its point of no return, and only once', async () => {
  let run = failoverTo('b', 'pending')
  const { see, confirm, disk } = await open(newDisk(), { latestRun: () => run })
  expect(see('aaa xbx')).toBe('a')
  run = failoverTo('b', 'sent')
  expect([see('xax'), see('xbx'), see('aba axa aba')]).toEqual(['a', 'b', 'b'])
  await confirm('a')
  expect([see('aba'), (await open(disk, { latestRun: () => run })).see('aba')]).toEqual(['a', 'a'])
})

it('takes a proxy as the witness for a move, unless another reaches the primary', async () => {
  const { see, discovery } = await open()
  see('aaa')
  discovery.witness('c1', 'one', { a: 'down' })
  expect(see('x--')).toBe('a')
  discovery.witness('c1', 'other', { a: 'up' })
  expect(see('xaa xbb')).toBe('a')
  discovery.witness('c1', 'other', {})
  expect(see('xbb')).toBe('b')
})

it('offers to confirm a rival, and an abandoned one only while the primary is missing', async () => {
  const { see, confirm, alerts, primary, discovery } = await open()
  expect([see('aaa abb'), discovery.primaryOf('c1', '')]).toEqual(['a', 'a'])
  expect(alerts()).toEqual([expect.stringContaining("quorate resolve 'Orders DB' --confirm b")])
  await expect(confirm('c')).rejects.toThrow('c is not responding as a primary')
  await confirm('b')
  expect([primary(), discovery.primaryOf('c1', ''), alerts()]).toEqual(['b', 'b', []])
  see('axa')
  expect(alerts()).toEqual([expect.stringContaining('Run this command only if b is permanently lost')])
})
