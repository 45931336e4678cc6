/** Planning changes nothing, by the engine's own account. */
import { expect } from 'vitest'
import type { VerbInput } from '#contract/plans'
import { present } from '#core/base'
import { clientOf } from '#test/nightly/routing/clients'
import { value } from '../../support/console'
import type { watch } from './watched'

type Planner = Pick<Awaited<ReturnType<typeof watch>>, 'client'> | { readonly dataDirectory: string }

/**
 * Plans each verb of the console's only cluster. `readState` asks the engine for leader, term, settings and data; no
 * writer may run. `given` holds inputs that only the test knows.
 */
export async function expectPlansChangeNothing(
  planner: Planner,
  readState: () => unknown,
  given: VerbInput = {},
): Promise<void> {
  const client = 'client' in planner ? planner.client : await clientOf(planner)
  const clusterId = present(value(await client.call('clusters.list', {}))[0], 'it has a cluster').id
  const view = async () => value(await client.call('clusters.view', { clusterId }))
  await expect.poll(async () => (await view()).derivation.state).toMatch(/quorate|at-risk/)
  const member = (await view()).moment.observations.findLast(({ groups }) =>
    groups.some(({ role }) => role === 'follower' || role === 'standby' || role === 'replica'),
  )?.nodeId
  const before = await readState()
  const planned: string[] = []
  for (const { id: verb, inputs } of value(await client.call('operations.verbs', { clusterId }))) {
    const offered = { ...(inputs.all ? { all: true } : { member }), acceptLoss: true, ...given }
    const input = Object.fromEntries(Object.entries(offered).filter(([name]) => name in inputs))
    const reply = value(await client.call('operations.plan', { clusterId, verb, input, waive: [] }))
    if ('plan' in reply) planned.push(verb)
    expect(JSON.stringify(reply), `${verb} attempts no change`).not.toContain('this connection is read-only')
    expect(await readState(), `the state after planning ${verb}`).toEqual(before)
  }
  expect(planned).toContain('switchover')
}
