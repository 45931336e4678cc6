import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import tls from 'node:tls'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { credentialsOf } from './credentials.fixture'
import { newAuthority } from './credentials'
import { keyExchangeOf, keyExchangeOptions, POST_QUANTUM_GROUP, requirePostQuantum } from './key-exchange'

const pem = newAuthority()
afterEach(() => requirePostQuantum(false))

/** Returns the agreed group, or `refused`. */
async function agree(server: tls.SecureContextOptions, client: tls.ConnectionOptions): Promise<unknown> {
  const listener = tls.createServer({ key: pem, cert: pem, ...server }, (socket) =>
    socket.on('error', () => null).end(),
  )
  await once(listener.listen(0, '127.0.0.1'), 'listening')
  const { port } = listener.address() as AddressInfo
  const socket = tls.connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ...client })
  onTestFinished(() => void (socket.destroy(), listener.close()))
  return once(socket, 'secureConnect').then(
    () => keyExchangeOf(socket),
    () => 'refused',
  )
}

test('the post-quantum group is preferred, also by a server whose client prefers another, and the others still work', async () => {
  const own = keyExchangeOptions()
  expect(await agree(own, { ecdhCurve: `X25519:${POST_QUANTUM_GROUP}` })).toBe(POST_QUANTUM_GROUP)
  expect(await agree({}, own)).toBe(POST_QUANTUM_GROUP)
  expect(await agree(own, { ecdhCurve: 'P-256', maxVersion: 'TLSv1.2' })).toBe('prime256v1')
  expect(await agree({ ecdhCurve: 'X25519' }, own)).toBe('X25519')
})

test.each([
  ['setting', () => requirePostQuantum(true)],
  ['variable', () => vi.stubEnv('QUORATE_REQUIRE_POST_QUANTUM', '1')],
])('with the %s, servers and members refuse every other key exchange', async (_, require) => {
  require()
  const [own, member] = [keyExchangeOptions(), { secureContext: credentialsOf('peer', 'n1').context }]
  expect(await agree(own, member)).toBe(POST_QUANTUM_GROUP)
  expect(await agree(own, { ecdhCurve: 'X25519' })).toBe('refused')
  expect(await agree(own, { maxVersion: 'TLSv1.2' })).toBe('refused')
  expect(await agree({ ecdhCurve: 'X25519' }, member)).toBe('refused')
})
