/** What this node says of itself: the protocol's own word, and what transport and log measured. */
import type { FromAgent } from '#contract/agent'
import { EPOCH_END } from '../../core/machine'
import { unknown, type Alarm, type LinkObservation, type NodeObservation } from '#core/observation'
import type { Driver, PeerTraffic, Rest } from '../driver'
import type { LinkStatistics } from '../ports'
import type { TcpTransport } from '../tcp'
import type { NodeGroups } from './groups'
import { AGENT_PROCESS_LIMITS } from './limits'
import { LossMeter } from './loss-meter'
import { VERSION } from './version'
import type { VitalsMeter } from './vitals'

export interface Observed {
  readonly clusterId: string
  readonly nodeId: string
  readonly endpoint: string
  readonly groups: NodeGroups
  readonly rest: Pick<Rest, 'isResting'>
  readonly transport: TcpTransport
  readonly meter: VitalsMeter
  readonly alarms: () => readonly Alarm[]
  readonly clients: () => number
  readonly nowMs: () => number
  readonly send: (message: FromAgent) => void
}

const TERMS_USED_UP: Alarm = {
  code: 'terms-used-up',
  text: 'Its terms are used up, so it elects nobody. If all members run, "quorate cluster recover NAME --restart-terms" brings the cluster back.',
}

type Counts = Readonly<Record<string, number>>

const sum = (bytes: readonly number[]): bigint => BigInt(bytes.reduce((all, each) => all + each, 0))

type Statistics = readonly ReturnType<Driver['statistics']>[]

const total = <Each>(all: readonly Each[], of: (each: Each) => number): number =>
  all.reduce((sum, each) => sum + of(each), 0)

/** Messages of all groups by peer and kind. */
function sentByPeer(statistics: Statistics): ReadonlyMap<string, Counts> {
  const counts = new Map<string, Record<string, number>>()
  for (const [peerId, { sent }] of statistics.flatMap(({ peers }) => Object.entries(peers))) {
    const kinds = counts.get(peerId) ?? {}
    for (const [kind, count] of Object.entries(sent)) kinds[kind] = (kinds[kind] ?? 0) + count
    counts.set(peerId, kinds)
  }
  return counts
}

/** Keeps what the last observation counted, for rates. */
export class Observer {
  private readonly observed: Observed
  private readonly lossMeters = new Map<string, LossMeter>()
  private countedAtMs: number
  private counted: ReadonlyMap<string, Counts> = new Map()
  private rates: ReadonlyMap<string, Counts> = new Map()

  constructor(observed: Observed) {
    this.observed = observed
    this.countedAtMs = observed.nowMs()
  }

  answer(id: number): void {
    this.observed.send({ kind: 'observation', id, observation: this.observe() })
  }

  /** The console knows where and when it asked, and fills in atMs, rttMs and source. */
  private observe(): NodeObservation {
    const { clusterId, nodeId, endpoint, groups, meter } = this.observed
    const { driver } = groups.main
    const statistics = groups.counted.map((each) => each.driver.statistics())
    return {
      clusterId,
      nodeId,
      name: nodeId,
      atMs: Date.now(),
      rttMs: unknown('not-measured'),
      source: { endpoint, path: 'process' },
      reachability: 'ok',
      groups: groups.describe(),
      links: this.links(statistics),
      alarms: [
        ...this.observed.alarms(),
        ...groups.alarms(),
        ...(driver.machine.alarms?.() ?? []),
        ...(driver.status().term > EPOCH_END ? [TERMS_USED_UP] : []),
      ],
      version: VERSION,
      storage: {
        usedBytes: sum(groups.all.map(({ wal }) => wal.bytesUsed())),
        inUseBytes: sum(groups.all.map(({ wal }) => wal.bytesInUse())),
        quotaBytes: unknown('not-supported'),
      },
      vitals: meter.read(
        driver.machine.status().leaderId,
        total(statistics, ({ snapshots }) => snapshots.taken + snapshots.installed),
      ),
      extras: this.extras(statistics),
    }
  }

  private links(statistics: Statistics): readonly LinkObservation[] {
    this.count(statistics)
    return this.observed.transport
      .statistics()
      .map((link) => ({
        peerId: link.peerId,
        connected: link.connected,
        rttMs: link.rttMs ?? unknown('not-measured'),
        bytesPerSecond: link.bytesPerSecond,
        messagesPerSecond: this.rates.get(link.peerId) ?? {},
        ...(link.keyExchange !== undefined && { keyExchange: link.keyExchange }),
        ...this.lossOf(link),
        silentForMs: link.silentForMs ?? unknown('not-measured'),
      }))
  }

  private lossOf({ peerId, frames }: LinkStatistics): Pick<LinkObservation, 'lossShare'> {
    if (frames === undefined) return {}
    const meter = this.lossMeters.get(peerId) ?? new LossMeter()
    this.lossMeters.set(peerId, meter)
    const lossShare = meter.read(this.observed.nowMs(), frames)
    return lossShare > 0 ? { lossShare } : {}
  }

  private count(statistics: Statistics): void {
    const now = this.observed.nowMs()
    const seconds = (now - this.countedAtMs) / 1000
    if (
      seconds * 1000 <
      (this.observed.rest.isResting ? AGENT_PROCESS_LIMITS.restingRateWindowMs : AGENT_PROCESS_LIMITS.rateWindowMs)
    )
      return
    const rates = new Map<string, Counts>()
    const counts = sentByPeer(statistics)
    for (const [peerId, sent] of counts) {
      const before = this.counted.get(peerId) ?? {}
      // A group that was closed takes its counts with it.
      rates.set(
        peerId,
        Object.fromEntries(
          Object.entries(sent).map(([kind, count]) => [kind, Math.max(0, count - (before[kind] ?? 0)) / seconds]),
        ),
      )
    }
    this.countedAtMs = now
    this.counted = counts
    this.rates = rates
  }

  private extras(statistics: Statistics): NodeObservation['extras'] {
    const { groups, clients } = this.observed
    const { driver } = groups.main
    const { tentative, snapshots } = driver.statistics()
    const { highestTerm } = driver.machine.status()
    const entriesApplied = total(statistics, (each) => each.entriesApplied)
    const disks = groups.counted.map((each) => each.wal.statistics())
    const flushes = total(disks, (each) => each.flushes)
    // The busiest log speaks for the disk.
    const disk = disks.reduce((busiest, each) => (each.flushes > busiest.flushes ? each : busiest))
    const measured = { fsyncP50Ms: disk.flushP50Ms, fsyncP99Ms: disk.flushP99Ms, recordsPerFsync: disk.recordsPerFlush }
    return {
      ...Object.fromEntries(
        Object.entries(measured).flatMap(([name, value]) => (value === null ? [] : [[name, value]])),
      ),
      ...(flushes > 0 ? { entriesPerFsync: entriesApplied / flushes } : {}),
      fsyncs: flushes,
      entriesApplied,
      bytesSent: total(
        statistics.flatMap(({ peers }) => Object.values(peers)),
        ({ bytesSent }) => bytesSent,
      ),
      ...(tentative.confirmed + tentative.undone > 0
        ? { tentativeConfirmed: tentative.confirmed, tentativeUndone: tentative.undone }
        : {}),
      ...refusedFrames(groups.all.flatMap((each) => Object.values(each.driver.statistics().peers))),
      ...countedFrames(this.observed.transport.statistics()),
      proposalsWaiting: total(statistics, ({ proposals }) => proposals.waiting),
      readsWaiting: total(statistics, ({ reads }) => reads.waiting),
      clients: clients(),
      resting: this.observed.rest.isResting,
      // Connections whose other end did not prove that it belongs to the cluster.
      strangersRefused: this.observed.transport.strangers,
      ...groups.extras(),
      ...(highestTerm === undefined ? {} : { highestTerm }),
      snapshotsTaken: total(statistics, (each) => each.snapshots.taken),
      snapshotsInstalled: total(statistics, (each) => each.snapshots.installed),
      snapshotIndex: snapshots.newest?.index ?? 0,
      pid: process.pid,
    }
  }
}

/** How many frames came from each peer; how many are missing or came twice only if there are any. */
const countedFrames = (links: readonly LinkStatistics[]): Record<string, number> =>
  Object.fromEntries(
    links.flatMap(({ peerId, frames }) =>
      Object.entries({
        Received: frames?.received ?? 0,
        Missing: frames?.missing ?? 0,
        Doubled: frames?.doubled ?? 0,
      }).flatMap(([name, count]) => (count > 0 ? [[`frames${name}.${peerId}`, count]] : [])),
    ),
  )

/** Frames of other members that this one has dropped since its start, by reason; nothing where there were none. */
function refusedFrames(peers: readonly PeerTraffic[]): Record<string, number> {
  const counts: Record<string, number> = {}
  for (const { malformed, refused } of peers) {
    for (const [why, count] of Object.entries({ ...(malformed > 0 ? { malformed } : {}), ...refused })) {
      const name = `framesRefused.${why}`
      counts[name] = (counts[name] ?? 0) + count
    }
  }
  return counts
}
