import { expect, test, vi } from 'vitest'
import { SqlControl } from './control'

const server = vi.hoisted(() => ({ logIn: vi.fn(), read: vi.fn() }))
vi.mock(import('../connection'), async (original) => ({
  ...(await original()),
  Client: class {
    isOpen = true
    logIn = server.logIn
    query = (sql: string) => Promise.resolve(sql === 'STATE' ? server.read() : [{ value: '1' }])
  } as never,
}))

test('equal reads share a query, but never one that was sent or has failed', async () => {
  const control = new SqlControl('127.0.0.1:1', { tls: null, tunnel: null, auth: null } as never)
  server.logIn.mockRejectedValueOnce(new Error('refused'))
  await expect(control.read('STATE')).rejects.toThrow('refused')

  let later
  server.read.mockReturnValue('new').mockImplementationOnce(() => {
    later = control.read('STATE')
    return 'old'
  })
  expect(await Promise.all([control.read('STATE'), control.read('STATE')])).toEqual(['old', 'old'])
  await expect(later).resolves.toBe('new')
})
