import { expect, it, onTestFinished, vi } from 'vitest'
import { silentObservation, type Vitals } from '../../../core/observation'
import type { Node } from './node'
import { askRound, NodePoll } from './poll'

it('a quiet node is asked in every second round, until it has a request', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const about = { clusterId: 'c', nodeId: 'n1', name: 'n1', atMs: 0, source: { endpoint: 'n1', path: 'process' } } as const
  let vitals: Vitals = { 'requests-per-second': 0 }
  const post = ({ id }: { id: number }) => setTimeout(() => poll.receive({ kind: 'observation', id, observation: { ...silentObservation(about, 'unknown', ''), reachability: 'ok', vitals } }))
  const onObservation = vi.fn()
  const poll: NodePoll = new NodePoll({ clusterId: 'c', node: { ...about, state: 'running', post } as unknown as Node, nowMs: Date.now, onObservation })
  async function answersIn(rounds: number, everyMs: number): Promise<number> {
    onObservation.mockClear()
    for (let round = 0; round < rounds; round++) {
      askRound([poll])
      await vi.advanceTimersByTimeAsync(everyMs)
    }
    return onObservation.mock.calls.length
  }
  poll.start()
  expect([await answersIn(20, 500), await answersIn(10, 500)]).toEqual([20, 5])
  await answersIn(2, 5_000)
  expect(await answersIn(4, 5_000)).toBe(4)
  vitals = { 'requests-per-second': 1 }
  expect(await answersIn(10, 500)).toBe(10)
})
