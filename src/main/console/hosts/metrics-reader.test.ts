import { Duplex } from 'node:stream'
import { expect, it, vi } from 'vitest'
import { fail, ok } from '#core/base'
import type { Connection } from '#main/ssh'
import { HostMetricsReader } from './metrics-reader'

/** A host whose answers the test gives. It knows the mark from the script, as a real one does. */
class FakeHost extends Duplex {
  readonly asked: string[] = []
  private readonly mark: string
  constructor(script: string) {
    super()
    this.mark = /printf '%s %s ' (\w+)/.exec(script)?.[1] ?? ''
  }

  override _read(): void {
    /* The test pushes. */
  }
  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.asked.push(chunk.toString().trim())
    done()
  }

  answer(question: string): void {
    this.push(`${this.mark} ${question} 1766508000\ncores 4\n${this.mark}\n`)
  }
}

function readHost() {
  const hosts: FakeHost[] = []
  const state = { nowMs: 1_766_508_000_000, isAway: false, figures: 0 }
  const connection = {
    transport: 'ssh2',
    run: async (script: string) => ok({ stream: hosts[hosts.push(new FakeHost(script)) - 1], stderrTail: () => '' }),
  } as unknown as Connection
  const reader = new HostMetricsReader({
    connect: async () => (state.isAway ? fail('not-reached', 'It is away.') : ok(connection)),
    nowMs: () => state.nowMs,
    onChange: () => undefined,
    onMetrics: () => void (state.figures += 1),
  })
  return { hosts, state, reader }
}

it('asks a host that hangs once only, and counts no late answer twice', async () => {
  const { hosts, state, reader } = readHost()
  reader.poll()
  await vi.waitFor(() => expect(hosts[0]?.asked).toEqual(['1']))
  state.nowMs += 20_000
  reader.poll()
  expect(hosts[0]?.asked).toEqual(['1'])
  expect(reader.unresponsiveForMs).toBe(20_000)
  hosts[0]?.answer('1')
  hosts[0]?.answer('1')
  await vi.waitFor(() => expect(reader.metrics?.cores).toBe(4))
  expect([reader.unresponsiveForMs, state.figures]).toEqual([0, 1])
  reader.close()
})

it('leaves a host that floods, and tries again after a pause that grows', async () => {
  const { hosts, state, reader } = readHost()
  reader.poll()
  await vi.waitFor(() => expect(hosts).toHaveLength(1))
  hosts[0]?.push('x'.repeat(300_000))
  await vi.waitFor(() => expect(reader.transport).toBeNull())
  expect(hosts[0]?.destroyed).toBe(true)
  reader.poll()
  state.isAway = true
  state.nowMs += 5_000
  reader.poll()
  await vi.waitFor(() => expect(reader).toMatchObject({ isConnecting: false }))
  state.isAway = false
  state.nowMs += 5_000
  reader.poll()
  expect(hosts).toHaveLength(1)
  reader.retry()
  await vi.waitFor(() => expect(hosts).toHaveLength(2))
  reader.close()
})
