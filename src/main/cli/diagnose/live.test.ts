/** What `quorate diagnose` advises when its target is mistyped. */
import { expect, it, vi } from 'vitest'
import { ok } from '#core/base'
import { runHere } from '#test/integration/support/command-here'

vi.mock('../open-console', async (original) => ({
  ...(await original<object>()),
  openConsole: async () => ({ client: { call: async () => ok([]) }, release: async () => undefined }),
}))

it('explains that a bare host name is not an address', async () => {
  const { code, stderr } = await runHere('diagnose', 'db1')
  expect(stderr).toContain('HOST:PORT')
  expect(code).toBe(6)
})

it('explains that hosts are separated by commas', async () => {
  const { code, stderr } = await runHere('diagnose', 'orders', '--hosts', 'db1', 'db2')
  expect(stderr).toContain('with commas')
  expect(code).toBe(2)
})
