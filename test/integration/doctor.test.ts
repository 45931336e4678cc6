/** A server's own faults as its operator meets them: in the log, the metrics, `status` and `doctor`. */
import { once } from 'node:events'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { get } from 'node:https'
import type { AddressInfo } from 'node:net'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { localhostCertificate } from './support/certificate'
import { temporaryFolder } from './support/folders'
import { quorate, run } from './support/quorate'
import { until } from './support/until'

const PATIENCE_MS = 60_000

async function doctor(...flags: string[]): Promise<string[]> {
  const { code, stdout, stderr } = await run('doctor', '--json', ...flags)
  expect([code, stderr]).toEqual([1, ''])
  expect(stdout).not.toContain('s3cret')
  const { findings } = JSON.parse(stdout) as { findings: Record<string, string | null>[] }
  return findings.map(({ status, check, subject }) => [status, check, subject].join(' ').trim())
}

test('an expiring certificate and a revoked webhook reach the operator, and doctor changes nothing', async () => {
  const folder = temporaryFolder()
  const at = (name: string): string => path.join(folder, name)
  const [data, got] = [['--data', at('data')], [] as string[]]
  const mock = createServer((request, response) => {
    if (request.url === '/s3cret') response.writeHead(404).end('no_service')
    else void text(request).then((body) => response.end(() => got.push(body)))
  })
  await once(mock.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void mock.close())
  const base = `http://127.0.0.1:${(mock.address() as AddressInfo).port}`
  const [first, renewed] = [localhostCertificate({ expiresAtMs: Date.now() + 2 * 86_400_000 }), localhostCertificate()]
  writeFileSync(at('tls.pem'), first.cert + first.key)
  writeFileSync(at('chat.url'), `${base}/s3cret`)
  writeFileSync(at('token'), 'a-token-of-the-file')
  writeFileSync(
    at('quorate.yaml'),
    `server: { tls: { certFile: tls.pem, keyFile: tls.pem } }
users: [{ name: ada, role: admin, tokenFile: token }]
receivers: [{ name: chat, kind: slack, urlFile: chat.url }, { name: hook, kind: webhook, url: "${base}" }]
`,
  )
  const server = quorate(['serve', '--config', at('quorate.yaml'), ...data])
  onTestFinished(async () => void (server.child.kill(), await server.ended))
  const untilSent = (pattern: RegExp) =>
    until(
      String(pattern),
      PATIENCE_MS,
      () => got.some((each) => pattern.test(each)),
      () => server.told.stderr,
    )
  await untilSent(/server-certificate-expiry.*tls\.pem/)
  const url = `https://localhost:${await until('the port', PATIENCE_MS, () => /is at https:\S+:(\d+)/.exec(server.told.stdout)?.[1])}`
  const read = (route: string, tokenFile: string, ca: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const headers = { Authorization: `Bearer ${readFileSync(at(tokenFile), 'utf8').trim()}` }
      get(url + route, { ca, headers }, (response) => resolve(text(response))).on('error', reject)
    })

  const expected = ['critical receiver chat', 'ok receiver hook', 'ok database']
  expect(await doctor('--server', url, '--token-file', at('token'), '--server-ca', at('tls.pem'))).toEqual(
    expect.arrayContaining([...expected, 'warning certificate']),
  )
  expect(await read('/api/v1/outlook', 'token', first.cert)).toContain('tls.pem')
  writeFileSync(at('tls.pem'), renewed.cert + renewed.key)
  expect((await run('status', ...data)).stderr).toMatch(/delivered to chat.*404.*no_service/)
  await untilSent(/"resolved".*server-certificate-expiry/)
  await untilSent(/receiver-fails.*delivered to chat/)
  expect(server.told.stderr).toMatch(/"warn".*delivered to chat/)
  expect(await read('/api/v1/clusters', 'token', renewed.cert)).toContain('receiver-fails')
  expect((await read('/metrics', 'data/metrics-token', renewed.cert)).split('\n')).toEqual(
    expect.arrayContaining([
      'quorate_receiver_dropped_total{receiver="chat",kind="slack"} 1',
      'quorate_config_last_reload_successful 1',
      'quorate_history_recording 1',
    ]),
  )

  server.child.kill()
  await server.ended
  expect(await doctor(...data)).toEqual(expect.arrayContaining(expected))
  writeFileSync(at('data/history.db'), readFileSync(at('data/history.db')).fill(7, 8_192))
  writeFileSync(at('data/silences.json'), '{')
  const traces = () => [
    got.length,
    ['.', ...readdirSync(at('data'))].map((name) => [name, statSync(at(`data/${name}`)).ctimeMs]),
  ]
  const before = traces()
  expect(await doctor(...data, '--config', at('quorate.yaml'))).toEqual(
    expect.arrayContaining(['critical database', 'warning disk', 'critical receiver chat', 'ok certificate']),
  )
  expect(traces()).toEqual(before)
})
