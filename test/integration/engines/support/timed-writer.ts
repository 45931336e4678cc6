/** A client that times its own writes, for comparison with what Quorate reports. */
import { setTimeout as delay } from 'node:timers/promises'
import { expect, onTestFinished } from 'vitest'
import type { ActivityFinding } from '#contract/activity'
import type { Watched } from './watched'

const BUCKET_MS = 10_000
type Slow = Extract<ActivityFinding, { kind: 'slow' }>

/** Repeats the write until the test ends. Returns the mean latency since a time. */
export function keepWriting(write: () => Promise<unknown>, pauseMs = 50): (sinceMs: number) => number {
  const writes: { atMs: number; ms: number }[] = []
  const ended = new AbortController()
  onTestFinished(() => ended.abort())
  void (async () => {
    while (!ended.signal.aborted) {
      const atMs = Date.now()
      await write().catch(() => undefined)
      writes.push({ atMs, ms: Date.now() - atMs })
      await delay(pauseMs)
    }
  })()
  return (sinceMs) => {
    const own = writes.filter(({ atMs }) => atMs >= sinceMs)
    return own.reduce((sum, { ms }) => sum + ms, 0) / own.length
  }
}

/** Returns the finding of a slowdown that has just begun, once it rests on 10 s. Its latency must be the writer's. */
export async function expectSlowdown(
  watched: Watched,
  latencySince: (sinceMs: number) => number,
  holdup: Slow['holdup'],
  { periodFromMs, basis }: { periodFromMs?: number; basis?: Slow['basis'] } = {},
): Promise<Slow> {
  const fromMs = BUCKET_MS * Math.ceil(Date.now() / BUCKET_MS)
  await watched.untilSeen('a whole bucket', () => Date.now() > fromMs + BUCKET_MS)
  const isSought = (each: ActivityFinding): each is Slow =>
    each.kind === 'slow' && each.holdup === holdup && each.basis === (basis ?? each.basis)
  const sinceMs = periodFromMs ?? fromMs
  const { findings } = await watched.untilActivity('slow writes', sinceMs, (each) => each.findings.some(isSought))
  const finding = findings.find(isSought)!
  expect(Math.abs(Math.log2(finding.latencyMs / latencySince(sinceMs)))).toBeLessThan(1)
  return finding
}
