import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { gzipSync } from 'node:zlib'
import { expect, onTestFinished, test, vi } from 'vitest'
import { unknown } from '#core/observation'
import { HttpClient, type HttpResponse } from '../../connection/http-client'
import { POLL_RESPONSE_BYTES_MAX } from '../../limits'
import { MetricsScraper } from './member-metrics'

const metrics = (fast: number, slow: number): string => `# HELP anything
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.2"} ${fast}
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.4"} ${fast + slow}
etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} ${fast + slow}
grpc_server_started_total{grpc_method="Put",grpc_type="unary"} ${fast + slow}
grpc_server_started_total{grpc_method="Status",grpc_type="unary"} ${fast + slow}
`

/** Returns a function that lets two seconds pass, answers, and tells the vitals. */
function member() {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const tryGet = vi.fn<HttpClient['tryGet']>()
  const reader = new MetricsScraper({ tryGet, close: () => undefined })
  return async (page: Partial<HttpResponse>, aheadMs = 0) => {
    vi.advanceTimersByTime(2_000)
    tryGet.mockResolvedValue({
      status: 200,
      text: '',
      dateMs: Math.floor((Date.now() + aheadMs) / 1_000) * 1_000,
      certificateEndsAtMs: Infinity,
      ...page,
    })
    await reader.refresh()
    return reader.latest.vitals
  }
}

test('times and rates are of what came since the last reading, and unknown after counters were reset', async () => {
  const answer = member()
  const notYet = { 'flush-p50-ms': unknown('not-measured'), 'requests-per-second': unknown('not-measured') }
  expect(await answer({ text: metrics(9_000, 0) })).toMatchObject({
    ...notYet,
    'commit-p50-ms': unknown('not-reported'),
  })
  expect(await answer({ text: metrics(9_000, 6) })).toMatchObject({
    'flush-p50-ms': 300,
    'flush-sustained-ms': 300,
    'requests-per-second': 3,
  })
  expect(await answer({ text: metrics(5, 0) })).toMatchObject(notYet)
})

test('nonsense and refusal are unknown with their reason, and the clock is read all the same', async () => {
  const answer = member()
  const text =
    'process_open_fds NaN\nprocess_open_fds -1\nprocess_open_fds <b>\netcd_server_quota_backend_bytes 1e999\n__proto__ 1'
  expect(await answer({ text })).toMatchObject({ 'open-files': unknown('not-reported'), 'clock-offset-ms': 0 })
  const refused = await answer({ status: 403 }, 60_000)
  expect(refused['open-files']).toEqual(unknown('refused'))
  expect(refused['clock-offset-ms']).toBeGreaterThan(59_000)
  expect(await answer({ text })).toMatchObject({ 'clock-offset-ms': 0 })
})

test.each<[string, number, RequestListener]>([
  ['is too long', 20_000, (_, answer) => answer.end(Buffer.alloc(POLL_RESPONSE_BYTES_MAX + 1))],
  [
    'unpacks to too much',
    20_000,
    (_, answer) =>
      answer.setHeader('content-encoding', 'gzip').end(gzipSync(Buffer.alloc(POLL_RESPONSE_BYTES_MAX + 1))),
  ],
  ['never ends', 100, (_, answer) => answer.write('process_open_fds 1\n')],
  [
    'switches protocols',
    20_000,
    (_, answer) => answer.writeHead(101, { connection: 'upgrade', upgrade: 'other' }).end(),
  ],
])('a page that %s has no text', async (_, timeoutMs, listener) => {
  const server = createServer(listener).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const reader = new HttpClient(`127.0.0.1:${(server.address() as AddressInfo).port}`, { tls: null, tunnel: null })
  onTestFinished(() => {
    reader.close()
    server.close()
  })
  expect((await reader.tryGet('/metrics', timeoutMs))?.text ?? null).toBeNull()
})
