/**
 * Opens the production driver for one process (incarnation) of a simulated node. The driver connects a protocol's state
 * machine to storage, network, clock and application, which are all simulated here.
 */
import type { Result } from '#core/base'
import type { LogRecord, MachineEvent } from '../core/machine'
import type { ReportedMember } from '#core/observation'
import { Driver } from '../runtime/driver'
import type { RecoveredRecord, Storage } from '../runtime/ports'
import type { CountedMachine } from './application'
import type { ConfigurationService } from './configuration'
import type { SimulatedNode } from './node'
import type { SimulationPlan } from './plan'
import type { ProtocolUnderTest } from './protocols'
import type { QuiescenceHost } from './quiescence'
import { streamOf } from './streams'
import type { Trace } from './trace'

/** The wall time at which a simulation begins: far enough from 0 for clocks to jump back. */
const WALL_START_MS = 86_400_000

interface DriverEnvironment {
  readonly plan: SimulationPlan
  readonly protocolUnderTest: ProtocolUnderTest
  /** The initial members. */
  readonly founders: readonly ReportedMember[]
  /** The external membership service of primary-backup and chain replication; otherwise null. */
  readonly configuration: ConfigurationService | null
  readonly trace: Trace
  /** Slows the ticks of idle nodes; null unless the plan enables that. */
  readonly quiescence: QuiescenceHost | null
  readonly nowMs: number
  send(node: SimulatedNode, to: string, bytes: Uint8Array, kind: string): void
  /** Reports that the node's application was restored from a snapshot at `index`. */
  restored(node: SimulatedNode, index: number): void
}

/** `recovered` holds the log records read from the node's disk at startup. */
export function openDriver(
  cluster: DriverEnvironment,
  node: SimulatedNode,
  application: CountedMachine,
  recovered: readonly RecoveredRecord[],
  onEvent: (event: MachineEvent) => void,
): Result<Driver, 'corrupt'> {
  const { plan, protocolUnderTest } = cluster
  const { options } = plan
  // `copy` tells apart Byzantine twins: two nodes that run under one id.
  const { incarnation, id, copy } = node
  // After a restart, late callbacks of the previous process must have no effect.
  const isCurrentProcess = (): boolean => node.incarnation === incarnation
  const isInitialMember = cluster.founders.some((member) => member.id === id)
  // Only the settings of a leaderless group (`store`) skew wall clocks.
  const wallSkewMs = plan.store?.wallSkewsMs[node.index] ?? 0
  const quiescenceSettings = plan.rest
  return Driver.open({
    protocol: protocolUnderTest.open(id, copy, node.wasRebuilt),
    groupId: 'simulated',
    nodeId: id,
    // A node that joins later starts as a learner.
    members: isInitialMember ? cluster.founders : [...cluster.founders, { id, name: id, address: id, voter: false }],
    timing: plan.timing,
    random: streamOf(plan.seed, `machine ${id} ${copy} ${incarnation}`),
    storage: trackedStorage(node, recovered),
    transport: {
      send: (to, bytes, kind) => {
        if (isCurrentProcess()) cluster.send(node, to, bytes, kind ?? '')
      },
      statistics: () => [],
    },
    stateMachine: application,
    wallMs: () => Math.floor(WALL_START_MS + cluster.nowMs + wallSkewMs + node.jumpedMs),
    recovered,
    onRestored: (index) => {
      cluster.restored(node, index)
    },
    requestFlush: () => {
      if (isCurrentProcess()) node.isFlushDue = true
    },
    onEvent,
    onBusy:
      quiescenceSettings &&
      (() => {
        cluster.quiescence?.busy(node)
      }),
    onReconfigure: (request) => {
      cluster.configuration?.propose(node, request)
    },
    // Consistency levels need a clock, and an id of the log's history (lineage), which never changes here.
    ...(plan.workload.sessionsPerLevel !== undefined && {
      levels: { lineage: () => 'simulated', nowMs: () => cluster.nowMs },
    }),
    onStopped: () => {
      if (!isCurrentProcess()) return
      node.hasStopped = true
      cluster.trace.cover('fail-stop')
    },
    limits: {
      appendBytesMax: options.appendBytesMax,
      inflightMessagesMax: options.inflightMessagesMax,
      logWindowBytesMax: options.logWindowBytesMax,
      trailingEntriesMax: options.trailingEntriesMax,
      snapshotChunkBytes: options.snapshotChunkBytes,
      // In a plan, 0 means never.
      snapshotAfterEntries: options.snapshotAfterEntries === 0 ? Number.MAX_SAFE_INTEGER : options.snapshotAfterEntries,
      // Do not wait for the log to outgrow the previous snapshot.
      snapshotExpansion: 0,
      ...options.limits,
    },
  })
}

/**
 * Wraps the node's log to track its durable records for the invariants, before the node learns that they are durable.
 */
function trackedStorage(node: SimulatedNode, recovered: readonly RecoveredRecord[]): Storage {
  const { log } = node.disk
  const durable: LogRecord[] = [...recovered]
  const locations = recovered.map(({ location }) => location)
  node.durable = durable
  node.released = 0
  return {
    append: (records, done) => {
      const appendedAt = log.append(records, (result) => {
        if (result.ok) {
          durable.push(...records)
          locations.push(...appendedAt)
        }
        done(result)
      })
      return appendedAt
    },
    release: (location) => {
      // Count the durable records before `location`, which the log may now delete.
      while ((locations[node.released] ?? location) < location) node.released += 1
      log.release(location)
    },
    read: (location) => log.read(location),
    bytesUsed: () => log.bytesUsed(),
  }
}
