/** Counts the callers of one route in HAProxy's tables, and closes the connections of those that are now denied. */
import type { CallCounts } from '#contract/mesh'
import type { Haproxy } from '../haproxy'
import { parseProcesses } from '../runtime'
import { CALLS_TABLE, OPEN_TABLE } from './extension'

type Counts = ReadonlyMap<string, CallCounts>
type Proxy = Pick<Haproxy, 'send'>

export const NO_CALLS: CallCounts = { open: 0, accepted: 0, denied: 0, wouldDeny: 0 }

export const sumOf = (all: readonly CallCounts[]): CallCounts =>
  all.reduce(
    (sum, each) => ({
      open: sum.open + each.open,
      accepted: sum.accepted + each.accepted,
      denied: sum.denied + each.denied,
      wouldDeny: sum.wouldDeny + each.wouldDeny,
    }),
    NO_CALLS,
  )

/** Parses `show table`, by caller. */
function parseCalls(text: string): Counts {
  const entries = Array.from(text.matchAll(/^0x\w+: key=([a-z\d-]{1,63}) (.*)$/gm), ([, caller = '', fields = '']) => {
    const count = (name: string): number => Number(new RegExp(String.raw`\b${name}=(\d+)`).exec(fields)?.[1] ?? 0)
    const denied = count('gpc0')
    return [
      caller,
      { open: count('conn_cur'), accepted: count('conn_cnt') - denied, denied, wouldDeny: count('gpc1') },
    ] as const
  })
  return new Map(entries)
}

async function closeConnections(proxy: Proxy, pid: number, callers: readonly string[]): Promise<void> {
  const text = await proxy.send([`@!${pid} show table ${OPEN_TABLE}`, `@!${pid} show sess`])
  // The port of a closed connection may be another caller's by now.
  const open = Array.from(text.matchAll(/ key=([a-z\d-]+)\|(\S+) use=[1-9]/g))
  const sources = new Set(open.flatMap(([, caller = '', source]) => (callers.includes(caller) ? [source] : [])))
  const sessions = Array.from(text.matchAll(/^(0x[\da-f]+): proto=\S+ src=(\S+)/gm))
  await proxy.send(sessions.flatMap(([, id, source]) => (sources.has(source) ? `@!${pid} shutdown session ${id}` : [])))
}

/** Each worker counts from zero, so the totals are kept here, across reloads. */
export class CallCounter {
  /** By worker: its last counts. */
  #workers = new Map<number, Counts>()
  #totals: Counts = new Map()
  #isCurrent = false

  /** By caller. Null unless the last reading succeeded. */
  get totals(): Counts | null {
    return this.#isCurrent ? this.#totals : null
  }

  /** Never rejects. Calls must not overlap. */
  async read(proxy: Proxy | undefined, mustClose: (caller: string) => boolean): Promise<void> {
    this.#isCurrent = proxy !== undefined && (await this.#read(proxy, mustClose).catch(() => false))
  }

  async #read(proxy: Proxy, mustClose: (caller: string) => boolean): Promise<boolean> {
    const pids = parseProcesses(await proxy.send(['show proc']))?.workers
    if (pids === undefined) return false
    const workers = new Map<number, Counts>()
    for (const pid of pids) {
      const counts = parseCalls(await proxy.send([`@!${pid} show table ${CALLS_TABLE}`]))
      workers.set(pid, counts)
      const denied = [...counts].flatMap(([caller, { open }]) => (open > 0 && mustClose(caller) ? [caller] : []))
      if (denied.length === 0) continue
      if (pid !== pids[0])
        await proxy.send(denied.map((each) => `@!${pid} set table ${CALLS_TABLE} key ${each} data.gpt0 1`))
      await closeConnections(proxy, pid, denied)
    }
    this.#add(workers)
    return true
  }

  #add(workers: ReadonlyMap<number, Counts>): void {
    const totals = new Map([...this.#totals].map(([caller, counts]) => [caller, { ...counts, open: 0 }]))
    for (const [pid, counts] of workers)
      for (const [caller, now] of counts) {
        const before = this.#workers.get(pid)?.get(caller) ?? NO_CALLS
        const growthOf = (field: keyof CallCounts): number => Math.max(0, now[field] - before[field])
        const growth = {
          ...now,
          accepted: growthOf('accepted'),
          denied: growthOf('denied'),
          wouldDeny: growthOf('wouldDeny'),
        }
        totals.set(caller, sumOf([totals.get(caller) ?? NO_CALLS, growth]))
      }
    this.#totals = totals
    // A worker that did not respond this time keeps its last counts.
    this.#workers = new Map(
      [...workers].map(([pid, counts]) => [pid, new Map([...(this.#workers.get(pid) ?? []), ...counts])]),
    )
  }
}
