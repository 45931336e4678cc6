/** Runs writing clients in a process of their own. */
import { spawn } from 'node:child_process'
import path from 'node:path'
import type { ClientTask, Measured } from './task'

export const VALUE_BYTES = 256
const WARM_UP_MS = 1_000
/** The number at which each was fastest of 1, 4, 8, 16 and 64 (etcd) and of 1 and 4 (Quorate). */
const CONNECTIONS_MAX = { quorate: 1, etcd: 4 } as const

export const say = (text: string): void => {
  process.stderr.write(`${text}\n`)
}
export const rounded = (value: number): number => Number(value.toPrecision(4))
export const ratio = (ours = Number.NaN, theirs = Number.NaN): number => rounded(ours / theirs)

export function runClients(target: ClientTask['target'], clients: number, seconds: number): Promise<Measured> {
  const connections = Math.min(clients, CONNECTIONS_MAX[target.kind])
  const task: ClientTask = {
    target,
    clients,
    connections,
    valueBytes: VALUE_BYTES,
    warmUpMs: WARM_UP_MS,
    measureMs: seconds * 1000,
  }
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [path.resolve('out/bench/client-process.mjs'), JSON.stringify(task)], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    let output = ''
    child.stdout.on('data', (chunk: Buffer) => {
      output += chunk.toString()
    })
    child.once('exit', (code) => {
      if (code !== 0) {
        reject(new Error(`the client process ended with ${code ?? 'a signal'}`))
        return
      }
      const measured = JSON.parse(output) as Measured
      say(
        `${target.kind.padEnd(8)} ${String(clients).padStart(4)} clients  ${String(rounded(measured.opsPerSecond)).padStart(7)}/s  p50 ${rounded(measured.p50Ms)} ms  p99 ${rounded(measured.p99Ms)} ms${measured.errors > 0 ? `  ${measured.errors} errors` : ''}`,
      )
      resolve(measured)
    })
  })
}

/** The round with the median rate; its latencies belong to it. */
export function middle(runs: readonly Measured[]): Omit<Measured, 'errors'> | null {
  const run = [...runs].sort((a, b) => a.opsPerSecond - b.opsPerSecond)[Math.floor(runs.length / 2)]
  return run === undefined
    ? null
    : {
        opsPerSecond: rounded(run.opsPerSecond),
        p50Ms: rounded(run.p50Ms),
        p99Ms: rounded(run.p99Ms),
        coresBusy: run.coresBusy && rounded(run.coresBusy),
      }
}
