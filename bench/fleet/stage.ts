/** What the parts of the fleet benchmark share: servers, processes, and their end. */
import { execFileSync, spawn, type ChildProcess, type StdioOptions } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import type { Result } from '#core/base'
import { rounded, say } from '../commit/clients'

export interface Figure {
  /** With its unit. */
  readonly what: string
  readonly value: number
  readonly atMost?: number
  readonly atLeast?: number
  /** The measurements that the value comes from. */
  readonly from?: Readonly<Record<string, number>>
}

export const TIMEOUT_MS = 60_000
const ends: (() => unknown)[] = []

export const atEnd = (end: () => unknown): void => void ends.push(end)

/** Ends what a part has started, the last thing first. */
export async function cleanUp(): Promise<void> {
  for (let end = ends.pop(); end !== undefined; end = ends.pop()) await end()
}

/**
 * Measures, ends what was started, and tells each figure beside its budget. A budget that is missed makes the exit code
 * 1.
 */
export async function judged(
  measure: () => Promise<readonly Figure[]>,
): Promise<readonly (Figure & { readonly isMet: boolean })[]> {
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => void cleanUp().finally(() => process.exit(1)))
  return (await measure().finally(cleanUp)).map((figure) => {
    const { what, value: measured, atMost, atLeast } = figure
    const isMet = measured <= (atMost ?? Infinity) && measured >= (atLeast ?? -Infinity)
    say(
      `${isMet ? 'met   ' : 'MISSED'} ${what}: ${rounded(measured)} (${atMost === undefined ? `at least ${rounded(atLeast ?? 0)}` : `at most ${atMost}`})`,
    )
    if (!isMet) process.exitCode = 1
    return { ...figure, isMet }
  })
}

/** Measures the parts that `only` names, or all of them, and prints their figures. */
export async function judgeParts(
  parts: ReadonlyMap<string, () => Promise<readonly Figure[]>>,
  only: string | undefined,
): Promise<void> {
  const asked = only?.split(',') ?? [...parts.keys()]
  if (!asked.every((name) => parts.has(name))) {
    say(`Parts: ${[...parts.keys()].join(', ')}`)
    process.exit(2)
  }
  const figures: Figure[] = []
  for (const [name, measure] of parts) if (asked.includes(name)) figures.push(...(await judged(measure)))
  console.log(asJson(figures))
}

export const asJson = (results: unknown): string =>
  JSON.stringify(
    results,
    (_key, each: unknown) => (typeof each === 'number' && !Number.isInteger(each) ? rounded(each) : each),
    2,
  )

export function value<Value>(result: Result<Value>): Value {
  if (!result.ok) throw new Error(result.error.message)
  return result.value
}

export const percentile = (values: readonly number[], share: number): number =>
  Float64Array.from(values).sort()[Math.floor(share * values.length)] ?? Number.NaN

export async function millisecondsOf(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now()
  await work()
  return performance.now() - beganMs
}

export function startNode(
  args: readonly string[],
  stdio: StdioOptions,
): { readonly child: ChildProcess; readonly stop: () => Promise<unknown> } {
  const child = spawn(process.execPath, args, { stdio })
  const exited = once(child, 'exit')
  const stop = (): Promise<unknown> => (child.kill(), exited)
  atEnd(stop)
  return { child, stop }
}

export interface Servers {
  readonly folder: string
  readonly config: string
  readonly names: readonly string[]
  /** Each server has namespaces of its own. */
  readonly isolated: boolean
}

export function startServers(hosts: number, jumps: number, ...flags: readonly string[]): Servers {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'quorate-fleet-'))
  const dir = path.join(folder, 'ssh')
  const sshd = (...args: readonly string[]) => execFileSync(process.execPath, ['tools/sshd.mjs', ...args, '--dir', dir])
  atEnd(() => rmSync(folder, { recursive: true, force: true }))
  sshd('up', '--hosts', String(hosts), '--jumps', String(jumps), ...flags)
  atEnd(() => sshd('down'))
  const { isolated } = JSON.parse(readFileSync(path.join(dir, 'bench.json'), 'utf8')) as Pick<Servers, 'isolated'>
  return {
    folder,
    isolated,
    config: path.join(dir, 'ssh_config'),
    names: Array.from({ length: hosts }, (_, i) => `host${i + 1}`),
  }
}
