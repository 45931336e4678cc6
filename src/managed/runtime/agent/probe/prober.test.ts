import { expect, it, onTestFinished, vi } from 'vitest'
import { parseFromAgent } from '#contract/agent'
import { CONSISTENCY_TEST_DEFAULTS, type ConsistencyTestEvent } from '#contract/consistency-test'
import { decodeCommand, decodeQuery, encodeReply, type Reply } from '#managed/core/statemachine'
import type { Operation, OperationClient } from '../../client'
import { Prober } from './prober'

type Pairs = Map<string, Uint8Array>

function answer(pairs: Pairs, { kind, payload }: Operation): Reply {
  const asked = kind === 'propose' ? decodeCommand(payload) : decodeQuery(payload)
  if (asked?.kind === 'get') {
    const value = pairs.get(asked.key)
    return value ? { kind: 'value', value } : { kind: 'not-found' }
  }
  if (asked?.kind === 'once' && asked.operation.kind === 'put') pairs.set(asked.operation.key, asked.operation.value)
  else if (asked?.kind === 'once' && asked.operation.kind === 'delete') pairs.delete(asked.operation.key)
  return { kind: 'done' }
}

/**
 * Probes two members with these pairs; null: the member answers nothing. After the load, each request takes 20 s of the
 * clock.
 */
async function probe(n1: Pairs, n2: Pairs | null, ending: 'whole' | 'disturbed') {
  let [requests, nowMs] = [0, 0]
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  const cluster: OperationClient = {
    isLeaderless: true,
    nowMs: () => nowMs,
    leader: () => null,
    setMembers: () => undefined,
    outvoted: () => new Map(),
    close: () => undefined,
    run: (operation) =>
      queueMicrotask(() => {
        nowMs += ++requests > 200 ? 20_000 : 1
        if (requests === 200) prober.end(ending)
        const pairs = operation.member === 'n2' ? n2 : n1
        operation.done(
          pairs
            ? { kind: 'ok', reply: encodeReply(answer(pairs, operation)), repeated: false }
            : { kind: 'failed', code: 'member-down', message: '' },
        )
      }),
  }
  const told: ConsistencyTestEvent[] = []
  const plan = {
    settings: { ...CONSISTENCY_TEST_DEFAULTS, consistency: 'eventual', clients: 1 },
    prefix: 'p/',
    holders: ['n1', 'n2'],
    keepsSiblings: false,
    patienceMs: 10,
  } as const
  const prober: Prober = new Prober(cluster, plan, {
    flush: (flushed) => flushed(),
    send: (sent) => {
      const message = parseFromAgent(sent)
      if (message?.kind === 'probe-news') told.push(message.news)
    },
  })
  await expect.poll(() => told.at(-1)?.kind).toBe('judged')
  return {
    ...told.find((each) => each.kind === 'judged')?.finding,
    keysLeft: told.find((each) => each.kind === 'cleared')?.keysLeft,
  }
}

it("members that come to the same values keep the promise, and only the probe's keys go", async () => {
  const pairs: Pairs = new Map([['mine', Uint8Array.of(1)]])
  expect(await probe(pairs, pairs, 'whole')).toMatchObject({ verdict: 'kept', keysLeft: 0 })
  expect([...pairs.keys()]).toEqual(['mine'])
})

it('members that stay apart after healing break it, and both lose the keys', async () => {
  const [n1, n2]: [Pairs, Pairs] = [new Map(), new Map()]
  expect(await probe(n1, n2, 'whole')).toMatchObject({ verdict: 'broken', check: 'eventual-convergence' })
  expect(n1.size + n2.size).toBe(0)
})

it('members that the user keeps apart are not blamed', async () => {
  expect(await probe(new Map(), new Map(), 'disturbed')).toMatchObject({ verdict: 'undecided' })
})

it('a silent member leaves the verdict open, unless the user took it down', async () => {
  expect(await probe(new Map(), null, 'whole')).toMatchObject({
    verdict: 'undecided',
    sentence: 'n2 answered no read after the faults were undone.',
  })
  expect(await probe(new Map(), null, 'disturbed')).toMatchObject({ verdict: 'kept' })
})
