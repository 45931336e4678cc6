import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { Connection } from 'ssh2'
import { expect, it, onTestFinished, vi } from 'vitest'
import { value } from '#test/integration/support/console'
import { openTestNetwork, startTestServer } from '#test/integration/support/ssh-server'
import type * as Limits from '../limits'

/** With REKEY_MEBIBYTES the keys are renewed after as much data as in the product. */
const UPLOAD = Array<Buffer>(Number(process.env['REKEY_MEBIBYTES'] ?? 4)).fill(randomBytes(1024 * 1024))
const HOUR_MS = 60 * 60_000

vi.mock('../limits', async (original) => {
  const { SSH_LIMITS } = await original<typeof Limits>()
  return {
    SSH_LIMITS: {
      ...SSH_LIMITS,
      ...(process.env['REKEY_MEBIBYTES'] === undefined && { rekeyEveryBytes: 256 * 1024 }),
      rekeyLookEveryMs: 1,
    },
  }
})

/** Answers with the hash of what it got. */
function hashing(client: Connection): void {
  client.on('session', (accept) =>
    accept().on('exec', (begin) => {
      const stream = begin()
      const hash = createHash('sha256')
      let isScript = true
      stream
        .on('data', (data: Buffer) => {
          // The first line is the script.
          hash.update(isScript ? data.subarray(data.indexOf('\n') + 1) : data)
          isScript = false
        })
        .on('end', () => void stream.end(hash.digest('hex')))
    }),
  )
}

it(
  'session keys are renewed while data is sent, and nothing of it is lost',
  { timeout: 60_000 + 100 * UPLOAD.length },
  async () => {
    let renewed = 0
    const { settings } = await startTestServer({
      connected: (client) => {
        client.on('rekey', () => void (renewed += 1))
        hashing(client)
      },
    })
    const { stream } = value(await value(await openTestNetwork(settings).network.connect('db1')).run('sha256sum'))
    Readable.from(UPLOAD).pipe(stream)
    expect(await text(stream)).toBe(
      UPLOAD.reduce((hash, piece) => hash.update(piece), createHash('sha256')).digest('hex'),
    )
    expect(renewed).toBeGreaterThan(2)
  },
)

it('session keys are renewed after an hour without data', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const clients: Connection[] = []
  const { settings } = await startTestServer({ connected: (client) => void clients.push(client) })
  value(await openTestNetwork(settings).network.connect('db1'))
  vi.advanceTimersByTime(HOUR_MS)
  expect(await Promise.all(clients.map((client) => once(client, 'rekey')))).toHaveLength(1)
})
