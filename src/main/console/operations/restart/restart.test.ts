import { describe, expect, test } from 'vitest'
import { asTranslations } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { derive, CatchUp } from '#core/observe'
import { expectedMembers, leader, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'
import type { ClusterSnapshot, Context, Procedure, VerbRequest } from '../verb'
import { restartVerb } from '.'
import type { Switchover } from './hand-over'
import { costOfStopping } from './readiness'

function snapshot(observations: NodeObservation[]): ClusterSnapshot {
  const ids = observations.map(({ nodeId }) => nodeId)
  const moment = momentOf(observations, expectedMembers(ids))
  const services = Object.fromEntries(ids.map((id) => [id, { host: id, stop: `stop ${id}`, start: `start ${id}` }]))
  return { moment, derivation: derive(moment, NOW), services } as ClusterSnapshot
}
const HEALTHY = snapshot([responding('n1'), leader('n2'), responding('n3')])
const DEGRADED = snapshot([responding('n1'), leader('n2'), unreachable('n3', 'refused')])
const ALONE = snapshot([leader('n1', { voters: ['n1'] })])

const WORDS = asTranslations('')
const SWITCHOVER: Switchover<unknown> = {
  plan: () => ({
    summary: WORDS,
    undo: WORDS,
    candidate: { memberId: 'n1', why: null },
    tolerates: { during: 0, after: 1 },
    pause: { expectedMs: 100 },
    conditions: [],
    steps: [{ id: 'transfer', memberId: 'n2', title: WORDS, command: 'transfer' }],
  }),
}
const plan = (cluster: ClusterSnapshot, input: Partial<VerbRequest>, switchover = SWITCHOVER) =>
  restartVerb(switchover).plan(cluster, { waive: [], ...input }, {}) as Procedure<unknown>
const commandsOf = ({ steps }: Procedure<unknown>) => steps.flatMap(({ command }) => command || [])

describe('the plan of a restart', () => {
  test('takes the leader last, after its hand-over', () => {
    expect(commandsOf(plan(HEALTHY, { all: true })).join()).toBe(
      'stop n1,start n1,stop n3,start n3,transfer,stop n2,start n2',
    )
  })

  test('pauses no write for a follower, and says so where there is no member to spare', () => {
    expect(plan(HEALTHY, { member: 'n1' })).toMatchObject({ risk: 'none', tolerates: { during: 0, after: 1 } })
    expect(plan(ALONE, { member: 'n1' })).toMatchObject({ risk: 'pauses-writes', warnings: [expect.anything()] })
  })

  test('is refused if a member lacks host commands, or the leader cannot hand over', () => {
    expect(plan({ ...HEALTHY, services: {} }, { all: true })).toMatchObject({ code: 'not-offered' })
    const unable = { ...SWITCHOVER, whyNot: () => ({ message: WORDS }) }
    expect(plan(HEALTHY, { member: 'n2' }, unable)).toMatchObject({ code: 'not-offered' })
  })

  test('does not stop a member that has become the leader meanwhile', async () => {
    const now = snapshot([leader('n1'), responding('n2', { leader: 'n1' }), responding('n3', { leader: 'n1' })])
    const procedure = plan(HEALTHY, { member: 'n1' })
    const guard = (view: ClusterSnapshot) =>
      procedure.guard?.(
        { observe: () => Promise.resolve(view), signal: AbortSignal.abort() } as unknown as Context<unknown>,
        procedure.steps[0]!,
      )
    expect(await guard(HEALTHY)).toBeNull()
    expect(await guard(now)).not.toBeNull()
  })
})

test('a member that is down costs nothing to stop, and makes the others indispensable', () => {
  expect(['n1', 'n2', 'n3'].map((id) => costOfStopping(DEGRADED, id))).toEqual(['outage', 'outage', 'none'])
})

test('a member has caught up once it has applied what the leader had committed when it came back', () => {
  const progress = new CatchUp('n1')
  const at = (applied: number, committed: number) =>
    progress.isComplete(snapshot([responding('n1', { applied }), leader('n2', { committed }), responding('n3')]))
  expect([at(40, 100), at(99, 150), at(120, 200)]).toEqual([false, false, true])
})

test('for a lowered setting, the leader restarts first and does not hand over', async () => {
  const verb = restartVerb(
    SWITCHOVER,
    Object.assign(() => ({}), { inPlace: async () => ['max_connections'] }),
  )
  const request = { waive: [], all: true }
  const facts = await verb.inspect?.({} as Context<unknown>, HEALTHY, request)
  const { steps, warnings } = verb.plan(HEALTHY, request, facts ?? {}) as Procedure<unknown>
  expect(steps.flatMap(({ command }) => command || [])).toEqual(
    ['n2', 'n1', 'n3'].flatMap((id) => [`stop ${id}`, `start ${id}`]),
  )
  expect(steps[0]).toMatchObject({ pausesWrites: true, isPointOfNoReturn: true })
  expect(warnings?.[0]?.en).toContain('max_connections')
})
