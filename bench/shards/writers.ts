/** Clients that write, wait for the answer, and write again. The same loop drives every side of a comparison. */
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { present } from '#core/base'
import { write, type Client } from '#managed/runtime/client'
import { rounded, say, VALUE_BYTES } from '../commit/clients'
import { usedBy } from '../commit/used'
import { TIMEOUT_MS, value } from '../fleet/stage'
import { median, type Settings } from './stage'

export const VALUE = randomBytes(VALUE_BYTES)
const WARM_UP_MS = 1_000
/** New processes compile their code meanwhile. */
const FIRST_WARM_UP_MS = 2_000

/** Rejects unless the write is done. `count` numbers the writes of all clients. */
export type Write = (client: number, count: number) => Promise<unknown>

export interface Written {
  readonly tookMs: number
  readonly done: number
  readonly failed: number
  readonly longestMs: number
}

/** Warms up, and then counts the writes that are under way at any time during `work`. */
export async function writeDuring(send: Write, clients: number, work: () => Promise<unknown>): Promise<Written> {
  const counted = { done: 0, failed: 0, longestMs: 0 }
  let phase: 'warming' | 'working' | 'over' = 'warming'
  let count = 0
  const loop = async (client: number): Promise<void> => {
    while (phase !== 'over') {
      const sentMs = performance.now()
      const isDone = await send(client, count++).then(
        () => true,
        (error: unknown) => {
          if (counted.failed++ === 0) say(`A write failed: ${String(error)}`)
          return false
        },
      )
      if (phase === 'working' && isDone) counted.done++
      if (phase !== 'warming') counted.longestMs = Math.max(counted.longestMs, performance.now() - sentMs)
    }
  }
  const loops = Promise.all(Array.from({ length: clients }, (_, client) => loop(client)))
  await sleep(WARM_UP_MS)
  phase = 'working'
  const beganMs = performance.now()
  await work().finally(() => {
    phase = 'over'
  })
  const tookMs = performance.now() - beganMs
  await loops
  return { ...counted, tookMs }
}

export const keyOf = (number: number): string => `bench/${number}`

/** Each client has a session of its own. */
export async function putsOf(client: Client, clients: number, keys: number): Promise<Write> {
  const sessions = await Promise.all(
    Array.from({ length: clients }, async () => value(await client.openSession(TIMEOUT_MS))),
  )
  return async (at, count) => {
    const outcome = await write(
      present(sessions[at], 'each client has a session'),
      { kind: 'put', key: keyOf(count % keys), value: VALUE },
      client.cluster.nowMs() + TIMEOUT_MS,
    )
    if (outcome.kind !== 'done') throw new Error(JSON.stringify(outcome))
  }
}

export interface Side {
  readonly name: string
  readonly send: Write
  /** Of its servers, if their processor time is to be shown. */
  readonly pids?: readonly (number | null)[]
}

async function rateOf({ name, send, pids }: Side, clients: number, seconds: number): Promise<number> {
  const cpuUs = (): number => usedBy(pids ?? []).cpuNs / 1_000
  let usedUs = 0
  const { done, failed, tookMs } = await writeDuring(send, clients, async () => {
    const beforeUs = cpuUs()
    await sleep(seconds * 1_000)
    usedUs = cpuUs() - beforeUs
  })
  if (failed > 0) throw new Error(`${failed} writes to ${name} failed, so its rate means nothing.`)
  const perSecond = (done * 1_000) / tookMs
  say(
    `${name.padEnd(10)} ${String(clients).padStart(4)} clients ${String(rounded(perSecond)).padStart(7)}/s${pids ? `  ${rounded(usedUs / done)} µs of the nodes' CPU each` : ''}`,
  )
  return perSecond
}

/** The two sides take turns. Returns the ratio of their median rates. */
export async function compareRates(ours: Side, theirs: Side, clients: number, { rounds, seconds }: Settings) {
  const [one, other]: [number[], number[]] = [[], []]
  for (const { send } of [ours, theirs]) await writeDuring(send, clients, () => sleep(FIRST_WARM_UP_MS))
  for (let round = 0; round < rounds; round++) {
    one.push(await rateOf(ours, clients, seconds))
    other.push(await rateOf(theirs, clients, seconds))
  }
  return {
    value: median(one) / median(other),
    from: { [`${ours.name}, per second`]: median(one), [`${theirs.name}, per second`]: median(other) },
  }
}
