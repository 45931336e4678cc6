import { expect, test } from 'vitest'
import { NO_FENCE } from './fence'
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
