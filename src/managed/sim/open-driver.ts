/**
 * Opens the real driver over the simulated ports.
 *
 * The driver connects a protocol's state machine to storage, network and application. Callbacks of an earlier
 * incarnation (process) of the node are ignored. `founders` are the initial members, and `copy` distinguishes Byzantine
 * twins. `plan.store` is set only for a leaderless group. `plan.rest` enables quiescence. A lineage identifies a log's
 * history, which a forced recovery replaces.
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
import type { AdaptedProtocol } from './protocols'
import type { QuiescenceHost } from './quiescence'
import { streamOf } from './streams'
import type { Trace } from './trace'

/** The wall time at which a simulation begins: far enough from 0 for clocks to jump back. */
const WALL_START_MS = 86_400_000

interface DriverEnvironment {
  readonly plan: SimulationPlan
  readonly adapted: AdaptedProtocol
  readonly founders: readonly ReportedMember[]
  readonly configuration: ConfigurationService | null
  readonly trace: Trace
  readonly quiescence: QuiescenceHost | null
  readonly nowMs: number
  send(node: SimulatedNode, to: string, bytes: Uint8Array, kind: string): void
  restored(node: SimulatedNode, index: number): void
}

export function openDriver(
  cluster: DriverEnvironment,
  node: SimulatedNode,
  application: CountedMachine,
  recovered: readonly RecoveredRecord[],
  onEvent: (event: MachineEvent) => void,
): Result<Driver, 'corrupt'> {
  const { plan, adapted } = cluster
  const { options } = plan
  const { incarnation, id, copy } = node
  return Driver.open({
    protocol: adapted.open(id, copy, node.rebuilds > 0),
    groupId: 'simulated',
    nodeId: id,
    members: cluster.founders.some((member) => member.id === id)
      ? cluster.founders
      : [...cluster.founders, { id, name: id, address: id, voter: false }],
    timing: plan.timing,
    random: streamOf(plan.seed, `machine ${id} ${copy} ${incarnation}`),
    storage: trackedStorage(node, recovered),
    transport: {
      send: (to, bytes, kind) => {
        if (node.incarnation === incarnation) cluster.send(node, to, bytes, kind ?? '')
      },
      statistics: () => [],
    },
    stateMachine: application,
    wallMs: () =>
      Math.floor(WALL_START_MS + cluster.nowMs + (plan.store?.wallSkewsMs[node.index] ?? 0) + node.jumpedMs),
    recovered,
    onRestored: (index) => {
      cluster.restored(node, index)
    },
    requestFlush: () => {
      if (node.incarnation === incarnation) node.isFlushDue = true
    },
    onEvent,
    onBusy:
      plan.rest &&
      (() => {
        cluster.quiescence?.busy(node)
      }),
    onReconfigure: (request) => {
      cluster.configuration?.propose(node, request)
    },
    ...(plan.workload.sessionsPerLevel !== undefined && {
      levels: { lineage: () => 'simulated', nowMs: () => cluster.nowMs },
    }),
    onStopped: () => {
      if (node.incarnation !== incarnation) return
      node.hasStopped = true
      cluster.trace.cover('fail-stop')
    },
    limits: {
      appendBytesMax: options.appendBytesMax,
      inflightMessagesMax: options.inflightMessagesMax,
      logWindowBytesMax: options.logWindowBytesMax,
      trailingEntriesMax: options.trailingEntriesMax,
      snapshotChunkBytes: options.snapshotChunkBytes,
      snapshotAfterEntries: options.snapshotAfterEntries === 0 ? Number.MAX_SAFE_INTEGER : options.snapshotAfterEntries,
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
      while ((locations[node.released] ?? location) < location) node.released += 1
      log.release(location)
    },
    read: (location) => log.read(location),
    bytesUsed: () => log.bytesUsed(),
  }
}
