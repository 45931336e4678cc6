import { expect, test } from 'vitest'
import { EtcdEndpoint } from './endpoint'

test('a closed endpoint fails its calls, and stays closed', async () => {
  const endpoint = new EtcdEndpoint('127.0.0.1:1', { tls: null, tunnel: null })
  endpoint.close()
  endpoint.reconnect()
  expect(await endpoint.status(null, Date.now() + 1_000)).toMatchObject({
    ok: false,
    error: { details: 'the connection was closed' },
  })
})
