import { fork, type ChildProcess } from 'node:child_process'
import path from 'node:path'
import type { Measured } from './task'

const WRITE_BYTES = 300

/**
 * Whom the first link waits for: one follower as in Raft (`majority`), both as in primary-backup (`all`), or one after
 * the other (`line`). With `any` a late answer to the write before counts too, so that route is faster than any correct
 * one.
 */
export type Route = 'any' | 'majority' | 'all' | 'line'

/**
 * The writes of all clients, in one batch at a time, through a leader and two followers that only pass it on and flush
 * it: four messages and three flushes between processes of this runtime on this machine. What a replicated write takes
 * beyond it is the protocol's.
 */
export async function measureChain(folder: string, route: Route, clients = 1, batches = 6_000): Promise<Measured> {
  const warmUp = Math.ceil(batches / 6)
  const links: ChildProcess[] = []
  const start = <Told>(role: string, ...args: readonly string[]): Promise<Told> =>
    new Promise((resolve, reject) => {
      const link = fork(path.resolve('bench/commit/chain-process.mjs'), [role, String(clients * WRITE_BYTES), ...args])
      links.push(link)
      link.once('message', (told) => {
        resolve(told as Told)
      })
      link.once('exit', (code) => {
        reject(new Error(`a link of the chain ended with ${code ?? 'a signal'}`))
      })
    })
  const serve = async (role: string, ...ports: readonly string[]): Promise<string> => {
    const { port } = await start<{ readonly port: number }>(role, path.join(folder, `chain-${links.length}`), ...ports)
    return String(port)
  }
  try {
    const last = await serve('line')
    const leader = await (route === 'line'
      ? serve(route, await serve('line', last))
      : serve(route, await serve('line'), last))
    const { tookMs } = await start<{ readonly tookMs: readonly number[] }>('client', leader, String(batches + warmUp))
    const sorted = tookMs.slice(warmUp).sort((a, b) => a - b)
    const sumMs = sorted.reduce((total, each) => total + each, 0)
    const at = (share: number): number => sorted[Math.floor(share * sorted.length)] ?? Number.NaN
    return { opsPerSecond: (batches * clients * 1000) / sumMs, p50Ms: at(0.5), p99Ms: at(0.99), errors: 0 }
  } finally {
    for (const link of links.reverse()) link.kill()
  }
}
