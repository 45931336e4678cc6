import { createServer as createSecureServer } from 'node:https'
import { afterEach, expect, test } from 'vitest'
import { TOKEN_USER } from '#contract/engines'
import { closeMocks, failureAt, listen, mockCluster } from '#console/engines/drivers/opensearch/mock.fixture'
import { issueCertificate, newKeyPair } from '#trust/certificate'

afterEach(closeMocks)

test.for([
  ['quorate', 'sesame', `Basic ${btoa('quorate:sesame')}`],
  [TOKEN_USER, 'id:key', `ApiKey ${btoa('id:key')}`],
  [TOKEN_USER, 'aWQ6a2V5', 'ApiKey aWQ6a2V5'],
  [TOKEN_USER, 'eyJh.b.c', 'Bearer eyJh.b.c'],
] as const)('logs in over TLS as %s with %s', async ([user, password, header]) => {
  const { serve } = await mockCluster('healthy', (text, { request }) =>
    request.headers.authorization === header ? text : [401, ''],
  )
  const { publicKey, privateKey: issuerKey } = newKeyPair()
  const cert = issueCertificate({ subject: 'localhost', issuer: 'localhost', publicKey, issuerKey, isAuthority: true })
  const key = issuerKey.export({ type: 'pkcs8', format: 'pem' })
  const endpoint = await listen(
    createSecureServer(
      { cert, key },
      serve(() => 'n1'),
    ),
  )
  const tls = { ca: cert, certificate: null, key: null, serverName: 'localhost' }
  expect(await failureAt(endpoint, { tls, auth: { user, password } })).toBeNull()
  expect(await failureAt(endpoint, { tls, auth: { user, password: 'wrong' } })).toMatch(
    /rejected the user name|does not accept the API key/,
  )
})
