/** A console is killed in the middle of a change, with real processes: the next one goes on with it. */
import { expect, test } from 'vitest'
import type { ConsoleClient } from '#wire/client'
import { clientOf, createCluster, stateOf, untilState, value } from './support/console'
import { temporaryFolder } from './support/folders'
import { startServe } from './support/serve-process'
import { until } from './support/until'

const done = (client: ConsoleClient, clusterId: string) =>
  until('the change is done', 60_000, async () => {
    const { operation } = await stateOf(client, clusterId)
    expect(operation?.failure ?? null).toBeNull()
    return operation?.phase === 'done' ? operation : undefined
  })

test('a member that was being replaced, then options on their way to the members', async () => {
  const data = ['--data', temporaryFolder(), '--no-sandbox-cluster']
  const serve = await startServe(data)
  const client = clientOf(serve.url)
  const { id } = await createCluster(client, 3)
  expect(
    value(await client.call('sandbox.member', { clusterId: id, change: { kind: 'replace', nodeId: 'n2' } })),
  ).toEqual({ nodeId: 'n4' })
  process.kill(serve.pid, 'SIGKILL')
  await serve.exit

  const second = await startServe(data)
  const again = clientOf(second.url)
  expect(await done(again, id)).toMatchObject({
    kind: 'replace',
    steps: [
      { nodeId: 'n4', step: 'done' },
      { nodeId: 'n2', step: 'done' },
    ],
  })
  expect((await stateOf(again, id)).nodes.map(({ nodeId, member }) => `${nodeId} ${member}`)).toEqual([
    'n1 voter',
    'n3 voter',
    'n4 voter',
  ])
  await untilState(again, id, 'quorate')
  value(await again.call('sandbox.setOptions', { clusterId: id, options: { snapshotAfterEntries: 500 } }))
  await until('one member is done', 30_000, async () =>
    (await stateOf(again, id)).operation?.steps.some(({ step }) => step === 'done'),
  )
  process.kill(second.pid, 'SIGKILL')
  await second.exit

  const third = clientOf((await startServe(data)).url)
  expect(await done(third, id)).toMatchObject({
    kind: 'options',
    steps: [{ step: 'done' }, { step: 'done' }, { step: 'done' }],
  })
  expect((await stateOf(third, id)).nodes.map(({ runsWith }) => runsWith?.snapshotAfterEntries)).toEqual([
    500, 500, 500,
  ])
})
