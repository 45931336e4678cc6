import { expect, test, vi } from 'vitest'
import { MemberConnection } from './member-connection'

test('TLS ends before the connection under it, or Node would crash in a handshake that still runs', () => {
  const line = new MemberConnection('127.0.0.1:1', {
    tls: { ca: null, certificate: null, key: null, serverName: null },
    auth: null,
    tunnel: null,
  })
  const plain = line.openPlainSocket()
  const [under, over] = [vi.spyOn(plain, 'destroy'), vi.spyOn(line.upgradeToTls(plain), 'destroy')]
  line.close()
  expect(over).toHaveBeenCalledBefore(under)
})
