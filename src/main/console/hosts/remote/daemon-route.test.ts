import { expect, test, vi } from 'vitest'
import { DaemonRoute } from './daemon-route'

test('a recovered jump host remains the cause until the daemon has been tried again', async () => {
  const findSshBreak = vi.fn().mockResolvedValueOnce({ host: 'jump' }).mockResolvedValue(null)
  const route = new DaemonRoute('db', findSshBreak)
  const client = { state: 'connecting', failure: { message: 'No route.' }, onState: vi.fn() }
  route.attach(client as never)
  expect(await route.findBreak(100)).toMatchObject({ host: 'jump' })
  expect(await route.findBreak(100)).toMatchObject({ host: 'jump' })
  client.failure = { message: 'The daemon does not start.' }
  expect(await route.findBreak(100)).toMatchObject({ host: 'db', ...client.failure })
})
