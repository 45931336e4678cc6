import { expect, it } from 'vitest'
import { parseConfig } from '../config'
import { resolveEndpoint, type EndpointFlags } from './settings'

const PROXY = { behindProxy: true, url: 'https://ops.example/q' }

it.each<[EndpointFlags, object]>([
  [{}, { host: '127.0.0.1', port: 0, url: null, tls: null, proxies: null }],
  [{ listen: 'localhost:81' }, { host: '127.0.0.1', port: 81 }],
  [
    { listen: '::1', port: 81 },
    { host: '::1', port: 81 },
  ],
  [
    { listen: '[::]:81', tlsCert: 'c', tlsKey: 'k' },
    { host: '::', port: 81 },
  ],
  [
    { listen: ':81', ...PROXY },
    { host: '0.0.0.0', url: new URL('https://ops.example/q/'), proxies: ['127.0.0.0/8', '::1'] },
  ],
])('%j listens as %j', (flags, endpoint) => {
  expect(resolveEndpoint(flags)).toMatchObject({ value: endpoint })
})

it.each<[EndpointFlags, string]>([
  [{ listen: '0.0.0.0:81' }, 'needs TLS (--tls-cert and --tls-key), or a reverse proxy (--behind-proxy)'],
  [{ listen: '[::]:81', url: PROXY.url }, 'needs TLS'],
  [{ listen: '127.0.0.1:65536' }, '--listen is not valid'],
  [{ listen: '' }, '--listen is not valid'],
  [{ tlsCert: 'c' }, 'Specify both'],
  [{ behindProxy: true }, 'needs its public address (--url)'],
  [{ url: 'https://me:secret@ops.example/' }, '--url is not valid'],
  [{ url: 'https://ops.example/a;b/' }, '--url is not valid'],
  [{ ...PROXY, trustedProxy: ['10.0.0.0/33'] }, '--trusted-proxy is not valid'],
])('%j is refused', (flags, words) => {
  expect(resolveEndpoint(flags)).toMatchObject({ error: { message: expect.stringContaining(words) } })
})

it('lets a flag override the file, but not get around TLS', () => {
  const section = { listen: { host: '127.0.0.1', port: 81 } }
  expect(resolveEndpoint({ port: 82 }, section)).toMatchObject({ value: { port: 82 } })
  expect(resolveEndpoint({ listen: '0.0.0.0:81' }, section).ok).toBe(false)
})

it('names the line of each mistake in the file', () => {
  const text = `server:
  listen: 0.0.0.0:8443
  sessionLifetime: 1s
oidc:
  issuer: http://login.example
  clientId: quorate
  clientSecret: hunter2
  groups: { sre: { role: root } }`
  const parsed = parseConfig(text, '/etc/quorate.yaml', {})
  expect(parsed.ok || parsed.mistakes.map(({ line, key }) => `${line} ${key}`)).toEqual([
    '2 server.listen',
    '3 server.sessionLifetime',
    '5 oidc.issuer',
    '7 oidc.clientSecret',
    '8 oidc.groups.sre.role',
  ])
})
