/** Clients that time themselves, and what the console has said meanwhile. */
import { randomUUID } from 'node:crypto'
import { sleep } from '#console/platform/time/wait'
import type { Query } from '../../bed/engine'
import type { Site } from '../../bed/site'

export interface Work {
  readonly work: (query: Query, key: string) => Promise<unknown>
  readonly pauseMs: number
  readonly member?: string
  readonly as?: 'app' | 'admin'
  /** Run at the start of each session. */
  readonly setUp?: readonly string[]
}

/** Repeats `work` in one session, which it opens again only if that has closed. */
export function startClient({ db, bed }: Site, { work, pauseMs, member = 'n1', as = 'app', setUp = [] }: Work) {
  const end = new AbortController()
  const done: { atMs: number; tookMs: number }[] = []
  const errors: unknown[] = []
  async function inSession(query: Query): Promise<void> {
    for (const statement of setUp) await query(statement)
    while (!end.signal.aborted) {
      const atMs = Date.now()
      await work(query, randomUUID().slice(0, 30)).then(
        () => done.push({ atMs, tookMs: Date.now() - atMs }),
        (error) => (/closed/.test(String(error)) ? Promise.reject(error) : errors.push(error)),
      )
      await sleep(pauseMs, end.signal)
    }
  }
  async function run(): Promise<void> {
    while (!end.signal.aborted) {
      await db
        .inSession(member, { as, from: bed.host('app'), timeoutMs: 30_000 }, inSession)
        .catch((error) => errors.push(error))
      await sleep(pauseMs, end.signal)
    }
  }
  const running = run()
  const stop = (): Promise<void> => (end.abort(), running)
  return {
    done,
    errors,
    stop,
    [Symbol.asyncDispose]: stop,
    /** The mean latency of the time that the client spent in writes, in which a fast write between two locks hardly counts. */
    latencyMsSince(fromMs: number): number {
      const took = done.filter(({ atMs }) => atMs >= fromMs).map(({ tookMs }) => tookMs)
      return took.reduce((sum, each) => sum + each ** 2, 0) / took.reduce((sum, each) => sum + each, 0)
    },
  }
}

/** Those that have fired, also if they have resolved. */
export async function alertsSince({ quorate }: Site, fromMs: number) {
  const all = await quorate.call('health.list', { clusterId: null, resolvedSinceMs: fromMs, limit: 200 })
  return all.filter(({ phase, sinceMs }) => phase !== 'pending' && sinceMs >= fromMs)
}
