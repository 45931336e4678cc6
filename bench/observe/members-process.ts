/** Serves the stand-ins. Its parent sends a plan, and later the order to let members die. */
import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { STAND_INS, type Recording, type Seat } from './stand-ins'

export interface Plan {
  readonly recording: Recording
  readonly clusters: readonly { readonly engine: keyof typeof STAND_INS; readonly ports: readonly number[] }[]
}

/** One member dies in each of so many clusters, from the first on. */
export interface Deaths {
  readonly deaths: number
  readonly intervalMs: number
}

/** Asks for the time between two polls of a member, since the last such order. */
export interface Rounds {
  readonly intervalMs: number
}

/** All members of so many clusters, from the first on, stop responding. They close nothing, as behind a firewall. */
export interface Silence {
  readonly silent: number
}

/** Kills the primary of the cluster at this position, or starts it again. */
export interface PrimaryFate {
  readonly primaryOf: number
  readonly isUp: boolean
}

export type Order = Plan | Deaths | Rounds | Silence | PrimaryFate

export interface RoundsSeen {
  /** Polls that did not come, in the clusters without a fault. One round is allowed for the edges of the period. */
  readonly missed: number
  readonly longestGapMs: number
}

type Polled = Record<'cluster' | 'count' | 'lastAtMs' | 'longestGapMs', number>

let polls: Polled[] = []
let countedSinceMs = performance.now()
let silentClusters = 0

function roundsSeen({ intervalMs }: Rounds): RoundsSeen {
  const nowMs = performance.now()
  const due = Math.floor((nowMs - countedSinceMs) / intervalMs) - 1
  const gapOf = ({ longestGapMs, lastAtMs }: Polled): number => Math.max(longestGapMs, nowMs - lastAtMs)
  // In a run of few rounds, the allowance would hide a skipped one.
  const missedOf = (each: Polled): number => Math.max(0, due - each.count, Math.round(gapOf(each) / intervalMs) - 1)
  const seen = {
    missed: polls.reduce((sum, each) => sum + missedOf(each), 0),
    longestGapMs: Math.max(...polls.map(gapOf)),
  }
  for (const each of polls) Object.assign(each, { count: 0, longestGapMs: 0 })
  countedSinceMs = nowMs
  return seen
}

/** The last member of each cluster: what waits for the next question to it, and how it dies. */
const doomed: { onAsked: (() => void) | null; readonly die: () => void }[] = []

const primaries: Readonly<Record<'die' | 'start', () => unknown>>[] = []

async function serve({ recording, clusters }: Plan): Promise<void> {
  for (const [cluster, { engine, ports }] of clusters.entries()) {
    for (const [member, port] of ports.entries()) {
      const sockets = new Set<Socket>()
      const fate: (typeof doomed)[number] = {
        onAsked: null,
        die: () => {
          server.close()
          for (const socket of sockets) socket.destroy()
        },
      }
      const polled = { cluster, count: 0, lastAtMs: performance.now(), longestGapMs: 0 }
      polls.push(polled)
      const onAsked = (): void => {
        const nowMs = performance.now()
        polled.count += 1
        polled.longestGapMs = Math.max(polled.longestGapMs, nowMs - polled.lastAtMs)
        polled.lastAtMs = nowMs
        fate.onAsked?.()
      }
      const seat: Seat = { cluster, member, ports, onAsked, isSilent: () => cluster < silentClusters }
      const answer = STAND_INS[engine](seat, recording)
      const server = createServer({ noDelay: true }, (socket) => {
        sockets.add(socket.on('error', () => undefined).once('close', () => sockets.delete(socket)))
        if (seat.isSilent()) socket.resume()
        else answer(socket)
      })
      const start = () => once(server.listen(port, '127.0.0.1'), 'listening')
      await start()
      primaries[cluster] ??= { die: fate.die, start }
      doomed[cluster] = fate
    }
  }
}

/**
 * Members die at times that are spread evenly between two questions to them. Drawn times would move the median by more
 * than the budget allows.
 */
const kill = ({ deaths, intervalMs }: Deaths): Promise<number[]> =>
  Promise.all(
    doomed.slice(0, deaths).map(
      (fate, at) =>
        new Promise<number>((resolve) => {
          fate.onAsked = () => {
            fate.onAsked = null
            setTimeout(
              () => {
                fate.die()
                resolve(Date.now())
              },
              ((at + 0.5) / deaths) * intervalMs,
            )
          }
        }),
    ),
  )

function silence({ silent }: Silence): void {
  silentClusters = silent
  polls = polls.filter(({ cluster }) => cluster >= silent)
}

function setPrimary({ primaryOf, isUp }: PrimaryFate): unknown {
  polls = polls.filter(({ cluster }) => cluster !== primaryOf)
  return isUp ? primaries[primaryOf]?.start() : primaries[primaryOf]?.die()
}

function obey(order: Order): unknown {
  if ('primaryOf' in order) return setPrimary(order)
  if ('deaths' in order) return kill(order)
  if ('silent' in order) return silence(order)
  return 'clusters' in order ? serve(order) : roundsSeen(order)
}

process
  .on('disconnect', () => process.exit())
  .on('message', (order: Order) => void Promise.resolve(obey(order)).then((answer) => process.send?.(answer ?? null)))
