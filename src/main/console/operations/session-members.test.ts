import { expect, test } from 'vitest'
import { NO_FENCE } from './fence'
import { responds } from './restart/readiness'
import { Session } from './session'

const withMember = (id: string, endpoint: string) => ({ moment: { expected: [{ id, endpoint }] } })

test.each([
  ['a:1', 'own'],
  ['b:1', 'planned'],
])("a successor with a member at %s opens the plan's member as %s", async (endpoint, id) => {
  const opened: string[] = []
  const cluster = { view: () => withMember('own', endpoint), openControl: (each: string) => (opened.push(each), {}) }
  const fence = { ...NO_FENCE, signal: new AbortController().signal }
  const session = new Session(cluster as never, withMember('planned', 'a:1') as never, {} as never, {} as never, fence)
  await session.attempt((context) => void context.control('planned'), 1_000)
  expect(opened).toEqual([id])
})

test('a member that the plan knows by its address is followed past its first response', () => {
  const { moment } = withMember('7', 'a:1')
  const now = { ...moment, observations: [{ nodeId: '7', reachability: 'ok' }] }
  const ownId = (id) => new Session({ view: () => ({ moment }) }, withMember(id, 'a:1'), {}, {}).ownId(id)
  expect([ownId('a:1'), responds(now, 'a:1')]).toEqual(['7', true])
  expect([ownId('6'), responds(now, '6')]).toEqual(['6', false])
})
