import { expect, test } from 'vitest'
import { Haproxy } from './haproxy'
import type { ProxyHost } from './ports'

function failingWith(alert: string): Haproxy {
  const host: ProxyHost = {
    name: 'edge',
    run: async () => ({ exitCode: 1, output: `[ALERT]    (7) : ${alert}\n` }),
    dial: async () => 'refused',
    lookUp: async () => [],
  }
  return new Haproxy(host, '/route')
}

test('an error is redacted', async () => {
  await expect(failingWith('unknown keyword in password=marzipan').write('')).rejects.toThrow(/password=\?$/)
})

test('a port in use is still recognised', async () => {
  const alert =
    'Binding [/route/haproxy.cfg:9] for proxy db: cannot bind socket (Address already in use) for [::1:7000]'
  await expect(failingWith(alert).start('[::1]:7000')).rejects.toThrow('cannot be opened on edge')
})

test.each(['https://marzipan@store', 'https://kim:marzipan@store'])('no part of %s shows at the cut', async (url) => {
  const alert = ` ${url}`.padStart(500 + 'an@store'.length, 'a ')
  await expect(failingWith(alert).write('')).rejects.not.toThrow('marz')
})
