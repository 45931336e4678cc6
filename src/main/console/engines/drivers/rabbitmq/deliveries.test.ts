import * as v from 'valibot'
import { expect, test, vi } from 'vitest'
import { Deliveries } from './deliveries'
import { replicated } from './recorded.fixture'
import { buildQueueList, SCHEMAS } from './responses'

test('among many busy queues, the one that stands still is found and then read in every round', async () => {
  const listed = Array.from({ length: 35 }, (_, at) => replicated(at === 30 ? 'stuck' : `busy${at}`))
  const [{ watched }, deliveries, get] = [buildQueueList(v.parse(SCHEMAS.queues, listed)), new Deliveries(), vi.fn()]
  get.mockImplementation(async (_page: string, path: string) => ({
    reported: {
      consumers: 1,
      messages_ready: 5,
      message_stats: { deliver_get: path.includes('stuck') ? 1 : get.mock.calls.length },
    },
  }))
  const isRead: boolean[] = []
  for (let round = 0; round < 12; round += 1) isRead.push((await deliveries.read({ get }, watched)).has('stuck'))
  expect(isRead.slice(8)).toEqual([true, true, true, true])
  expect(get).toHaveBeenCalledTimes(120)
})
