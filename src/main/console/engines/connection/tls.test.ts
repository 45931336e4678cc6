import { expect, test } from 'vitest'
import { loadTls } from './tls'

test("the CA `system` means the system's authorities, with the name checked", async () => {
  const loaded = await loadTls({ ca: 'system', certificate: null, key: null, serverName: null, verify: 'ca' }, 0)
  expect(loaded).toMatchObject({ ok: true, value: { ca: null, verify: 'full' } })
})
