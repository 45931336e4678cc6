/** Which parts use the proxy variables and the system's authorities. All peers are mocks on loopback. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { Server, ServerCredentials, status } from '@grpc/grpc-js'
import { SMTPServer } from 'smtp-server'
import { expect, onTestFinished, test } from 'vitest'
import { parseConfig } from '#main/config/load'
import { sendMail } from '#console/alerting/health/receivers/email'
import { testLetter } from '#console/alerting/health/receivers/message'
import { toPage } from '#console/alerting/health/receivers/page'
import { HttpClient } from '#console/engines/connection/http-client'
import { MemberConnection } from '#console/engines/connection/member-connection'
import { EtcdEndpoint } from '#console/engines/drivers/etcd/endpoint'
import { probe } from '#console/traffic/discovery/probe'
import { ApiClient, Kubernetes } from '#main/kubernetes'
import { dialServer } from '#main/remote'
import { Oidc } from '#main/serve/auth/oidc'
import { signInSettings } from '#main/serve/settings'
import { newIdentity, serveHttp, serveProxy, setVariables } from './support/mock-servers'

const { signal } = new AbortController()
const ACCESS = { tls: { ca: null, certificate: null, key: null, serverName: null }, tunnel: null, auth: null }

/** A server whose authority only the system knows, and a proxy in the environment. */
async function company() {
  const [identity, proxy] = [newIdentity(), await serveProxy('http')]
  // As an OpenID provider, it takes the code for the nonce.
  const { url } = await serveHttp(
    (request, response) =>
      void text(request).then((form) => {
        const [issuer, nonce] = [`https://${request.headers.host}/`, new URLSearchParams(form).get('code')]
        const claims = { iss: issuer, aud: 'q', sub: 'ada', groups: ['sre'], nonce, iat: 1, exp: 2 ** 40 }
        const parts = [{ alg: 'RS256' }, claims, ''].map((each) =>
          Buffer.from(JSON.stringify(each)).toString('base64url'),
        )
        const body = nonce
          ? { access_token: 'a', token_type: 'bearer', id_token: parts.join('.') }
          : { issuer, authorization_endpoint: issuer, token_endpoint: issuer }
        response.setHeader('content-type', 'application/json').end(JSON.stringify(body))
      }),
    identity,
  )
  setVariables({ https_proxy: proxy.url, http_proxy: proxy.url, SSL_CERT_FILE: identity.file })
  return { identity, proxy, url }
}

test('members and service checks trust the system, and use no proxy', async () => {
  const { identity, proxy, url } = await company()
  const grpc = new Server()
  const pair = { cert_chain: Buffer.from(identity.cert), private_key: Buffer.from(identity.key) }
  const port = await new Promise<number>((resolve) =>
    grpc.bindAsync('127.0.0.1:0', ServerCredentials.createSsl(null, [pair]), (_error, bound) => resolve(bound)),
  )
  const [http, member] = [new HttpClient(url.host, ACCESS), new MemberConnection(url.host, ACCESS)]
  const etcd = new EtcdEndpoint(`localhost:${port}`, ACCESS)
  onTestFinished(() => {
    for (const each of [http, member, etcd]) each.close()
    grpc.forceShutdown()
  })
  expect(await http.get('/', 5_000)).toMatchObject({ status: 200 })
  await once(member.openSocket(), 'secureConnect')
  expect(await etcd.status(null, Date.now() + 5_000)).toMatchObject({ error: { code: status.UNIMPLEMENTED } })
  expect(
    await probe({ kind: 'http', url: url.href, timeoutMs: 5_000 } as Parameters<typeof probe>[0], signal),
  ).toBeNull()
  expect(proxy.tunnels).toEqual([])
})

test.each(['smtp', 'smtps'])('mail by %s trusts the system', async (scheme) => {
  const { cert, key } = (await company()).identity
  const smtp = new SMTPServer({
    cert,
    key,
    secure: scheme === 'smtps',
    disableReverseLookup: true,
    onAuth: (_login, _session, done) => done(null, { user: 'me' }),
  })
  await once(smtp.on('error', () => undefined).listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => smtp.close())
  const url = new URL(`${scheme}://me:pw@localhost:${(smtp.server.address() as AddressInfo).port}`)
  const page = toPage({ letter: testLetter(0, 'en'), heard: null, resolvedAtMs: null, link: null }, 'en')
  expect(await sendMail({ kind: 'email', url, from: 'a@a.test', to: ['b@a.test'] }, page, signal)).toBeNull()
})

test('a sign-in uses the proxy, and trusts its caFile alone', async () => {
  const { identity, proxy, url } = await company()
  async function signsIn(caFile?: string): Promise<boolean | undefined> {
    const section = { issuer: url.href, clientId: 'q', caFile, groups: { sre: { role: 'admin' } } }
    const config = parseConfig(JSON.stringify({ oidc: section }), path.join(identity.directory, 'q.yaml'), {})
    const oidc = config.ok && signInSettings(config.value).oidc
    const attempt = { state: 's', nonce: 'n', verifier: 'v' }
    return oidc ? (await new Oidc(oidc).finish(new URL('?code=n&state=s', url), attempt)).ok : undefined
  }
  expect([await signsIn(), await signsIn('ca.pem'), await signsIn(newIdentity().file)]).toEqual([true, true, false])
  expect(proxy.tunnels).toHaveLength(5)
})

test('a site is dialled through the proxy', async () => {
  const { proxy, url } = await company()
  const dialled = await dialServer({ url, token: 'a'.repeat(43), version: '1' })
  expect([dialled.ok || dialled.error.message, proxy.tunnels]).toEqual([
    expect.stringContaining('HTTP 200'),
    [url.host],
  ])
})

test.each([false, true])('Kubernetes uses the proxy; with a proxy-url: %s', async (hasOwn) => {
  const [{ identity, proxy, url }, socks] = [await company(), await serveProxy('socks5')]
  const file = path.join(identity.directory, 'kubeconfig')
  const clusters = [{ name: 'c', cluster: { server: url.href, ...(hasOwn && { 'proxy-url': socks.url }) } }]
  const [contexts, users] = [
    [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    [{ name: 'u', user: { token: 't' } }],
  ]
  writeFileSync(file, JSON.stringify({ clusters, contexts, users }))
  const client = new ApiClient(new Kubernetes({ mayRun: async () => false }).login('c', file))
  onTestFinished(() => client.close())
  expect(await client.send({ path: '/version', privilege: 'read' })).toMatchObject({ value: { status: 200 } })
  expect([proxy.tunnels.length, socks.tunnels.length]).toEqual(hasOwn ? [0, 1] : [1, 0])
})
