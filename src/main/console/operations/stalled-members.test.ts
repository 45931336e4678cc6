import { expect, test } from 'vitest'
import type { GroupObservation, Ineligibility, NodeObservation } from '#core/observation'
import { derive } from '#core/observe'
import { leader, momentOf, NOW, responding } from '#core/observe/cluster.fixture'
import { costOfStopping } from './restart/readiness'
import { stalledLast, stallWarnings, successorConditions } from './stalled-members'
import type { Context } from './verb'

const stall = (reason: Ineligibility['reason'], memberId = 'n1'): Ineligibility => ({
  memberId,
  reason,
  setting: '',
  isStalled: true,
})

/** n2 leads, and reports these fields. */
function viewOf(fields: Partial<GroupObservation>, own: Partial<NodeObservation> = {}) {
  const leading = leader('n2')
  const groups = leading.groups.map((group) => ({ ...group, ...fields }))
  const moment = momentOf([responding('n1'), { ...leading, groups, ...own }, responding('n3')])
  return { moment, derivation: derive(moment, NOW) }
}

async function verdictOn(view: ReturnType<typeof viewOf>, memberId?: string): Promise<string | undefined> {
  const procedure = memberId === undefined ? {} : { candidate: { memberId, why: null } }
  const [condition] = successorConditions('switchover', procedure, view.moment, { waive: [] })
  return (await condition?.check({ observe: () => Promise.resolve(view) } as Context<unknown>))?.message.en
}

test('a stalled member is the last choice, and needs a waiver', async () => {
  const view = viewOf({ ineligible: [stall('replay-stopped')] })
  expect(stalledLast(view.moment, [{ id: 'n1' }, { id: 'n3' }])).toEqual([{ id: 'n3' }, { id: 'n1' }])
  for (const to of ['n1', undefined])
    await expect(verdictOn(view, to)).rejects.toThrow('n1 cannot take over: new writes are not being applied.')
  expect(await verdictOn(view, 'n3')).toBeUndefined()
})

test('a plan warns once of a stalled bystander', () => {
  const view = viewOf({ ineligible: [stall('unhealthy'), stall('replay-stopped')] })
  const warnings = (memberId: string) =>
    stallWarnings({ candidate: { memberId, why: null }, steps: [] }, view, { waive: [] }).map(({ en }) => en)
  expect(['n3', 'n1'].map(warnings)).toEqual([['n1 cannot take over: new writes are not being applied.'], []])
  const stop = { steps: [{ stopsMember: true }] as never }
  expect(['n3', 'n1'].map((member) => stallWarnings(stop, view, { member, waive: [] }).length)).toEqual([1, 0])
})

test('a diverged member is refused', async () => {
  const view = viewOf(
    { ineligible: [{ memberId: 'n1', reason: 'diverged', setting: '' }] },
    { progress: { findings: [{ kind: 'contents', sinceMs: NOW, memberId: 'n1' }] } },
  )
  expect(await verdictOn(view, 'n1')).toBe('n1 cannot take over: the data has diverged.')
})

test('a stalled leader can hand over', async () => {
  expect(await verdictOn(viewOf({ writesRefused: 'writes-stalled', stalledSinceMs: NOW }), 'n1')).toBeUndefined()
})

test.each([
  [[stall('unhealthy')], ['none', 'outage']],
  [[stall('replay-stopped')], ['none', 'none']],
  [
    [stall('unhealthy'), stall('unhealthy', 'n3')],
    ['none', 'none'],
  ],
])('a member that stores nothing can be restarted, and stands in for no other: %#', (ineligible, costs) => {
  expect(['n1', 'n3'].map((id) => costOfStopping(viewOf({ ineligible }), id))).toEqual(costs)
})

test('stopping the only writable member pauses writes, although the others keep the quorum', () => {
  const observations = [responding('n1'), leader('n2'), responding('n3')].map((each) => {
    const ineligible =
      each.nodeId === 'n1' ? [] : [{ memberId: each.nodeId, reason: 'configuration', setting: '' } as const]
    return { ...each, groups: each.groups.map((group) => ({ ...group, rule: 'last-view' as const, ineligible })) }
  })
  const view = { moment: momentOf(observations), derivation: viewOf({}).derivation }
  expect(['n1', 'n3'].map((id) => costOfStopping(view, id))).toEqual(['pause', 'none'])
})
