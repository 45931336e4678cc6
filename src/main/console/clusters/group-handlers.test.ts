import { expect, onTestFinished, test, vi } from 'vitest'
import { toJson } from '#core/base'
import { DEFAULT_THRESHOLDS, renderMessage } from '#core/observe'
import { expectedMembers, NOW, unreachable } from '#core/observe/cluster.fixture'
import { BROKERS, brokers } from '#core/observe/groups.fixture'
import { channelPair } from '#wire/channel'
import { clientOver } from '#wire/client'
import { serveChannel } from '#wire/serve'
import { groupsContract } from '#contract/groups'
import { groupHandlers, type GroupHandlersOptions } from './group-handlers'
import { createLive } from './live'
import { createTempHistory } from './history/recorded.fixture'

test('the view of 10,000 queues is small, and calls tell of the others, now and in the past', async () => {
  const onUpdate = vi.fn()
  const live = createLive({ nowMs: () => NOW, delayMs: () => 0, thresholds: () => DEFAULT_THRESHOLDS, onUpdate })
  live.expected('c1', expectedMembers(BROKERS))
  for (const said of brokers(10_000)) live.observe(said)
  live.tick()
  await vi.waitFor(() => expect(onUpdate).toHaveBeenCalled(), 30_000)
  live.close()
  expect(toJson(live.view('c1')).length).toBeLessThan(500_000)

  const temp = createTempHistory()
  onTestFinished(() => temp.dispose())
  const history = temp.open()
  history.recordExpected('c1', NOW - 1, expectedMembers(BROKERS))
  const down = ['mq2', 'mq3'].map((id) => unreachable(id, 'refused', NOW - 1))
  for (const said of [...brokers(30, NOW - 1).slice(0, 1), ...down]) history.record(said)
  const [near, far] = channelPair()
  serveChannel(
    far,
    groupsContract,
    groupHandlers({
      registry: { get: () => ({}) } as unknown as GroupHandlersOptions['registry'],
      live,
      read: history.read,
    }),
    { log: console },
  )
  const client = clientOver(near)
  const listed = await client.call('groups.list', {
    clusterId: 'c1',
    atMs: null,
    text: '',
    only: null,
    order: 'name',
    offset: 9_998,
    limit: 5,
    held: [],
  })
  expect(listed.ok && [listed.value.matching, ...listed.value.rows.map(({ groupId }) => groupId)]).toEqual([
    10_000,
    'q9998',
    'q9999',
  ])
  const sentenceOf = async (groupId: string | null, atMs: number | null) => {
    const view = await client.call('groups.view', { clusterId: 'c1', atMs, groupId })
    return view.ok ? renderMessage(view.value.derivation.sentence) : `${view.error.message} ${view.error.hint ?? ''}`
  }
  expect(await sentenceOf('q9999', null)).toBe(
    'Writes go on. mq1 is the leader (term 3). 3 of 3 voters agree; can lose 1.',
  )
  expect(await sentenceOf('9999', null)).toBe('The cluster has no group called 9999. Did you mean q9999?')
  expect(await sentenceOf(null, NOW - 1)).toBe(
    'Writes have stopped. 30 of 30 queues are not accepting writes (q1, q4, q7, …). mq2 and mq3 are refusing connections.',
  )
  client.close()
})
