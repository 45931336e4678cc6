import { expect, onTestFinished, test, vi } from 'vitest'
import type { ClusterSnapshot } from '../verb'
import { readEach } from './read-files'

test('a member without host access, or whose host fails or hangs, affects no other', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const service = { host: 'host', start: '', stop: '' }
  const cluster = {
    moment: { atMs: 0, expected: [], observations: [] },
    derivation: { groups: [] },
    services: { sound: service, failing: service, hanging: service },
  } as unknown as ClusterSnapshot
  const reading = readEach(cluster, ['hanging', 'failing', 'sound', 'unserved'], async ({ member: { id } }) => {
    if (id === 'failing') throw new Error('refused redis://app:hunter22@host')
    return id === 'hanging' ? new Promise(() => undefined) : { role: 'primary' }
  })
  await vi.runAllTimersAsync()
  const unread = { failure: expect.anything() }
  expect(await reading).toEqual({ hanging: unread, failing: unread, sound: { role: 'primary' }, unserved: unread })
  expect(JSON.stringify(await reading)).not.toContain('hunter22')
})
