/**
 * Runs a Raft plan and exports it as NDJSON, for validation against the TLA+ specification of etcd-io/raft.
 *
 * A turn is one batch of a node's inputs, whose effects are handled together.
 */
import { ok } from '#core/base'
import type { MachineRecovery, Protocol, ProtocolMachine } from '../../core/machine'
import type { RaftMachine } from '../../core/raft'
import type { FaultEvent, SimulationPlan } from '../plan'
import { raftAdapter, type Adapter } from '../protocols'
import { Simulation } from '../simulation'
import { RaftRecorder, type RaftTraceEvent, type TracedMessages } from './recorder'

/** Trace timestamps are in seconds. The specification ignores them. */
const MS_PER_SECOND = 1000
/** The specification assumes immediately durable writes, single-member changes and at-most-once delivery. */
const UNSUPPORTED_FAULTS: readonly FaultEvent['kind'][] = [
  'crash',
  'power-loss',
  'torn-write',
  'bit-rot',
  'misdirected-write',
  'misdirected-read',
  'fsync-error',
  'disk-full',
  'transfer-leadership',
  'change-members',
  'duplication',
]

/**
 * Returns one JSON line per event, or null if the protocol is not Raft. Faults that the specification cannot express
 * are removed.
 */
export function raftTraceOf(plan: SimulationPlan): readonly string[] | null {
  if (plan.protocol !== raftAdapter.name) return null
  const lines: string[] = []
  const simple: SimulationPlan = {
    ...plan,
    spares: 0,
    clocks: plan.clocks.slice(0, plan.nodes),
    faults: plan.faults.filter(({ kind }) => !UNSUPPORTED_FAULTS.includes(kind)),
    // One input per turn; otherwise the order of events within a turn is lost.
    turnMs: 0,
    network: { ...plan.network, duplicationShare: 0 },
    options: { ...plan.options, snapshotAfterEntries: 0, forwardProposals: false },
  }
  const traced: TracedMessages = new WeakMap()
  const voters = Array.from({ length: plan.nodes }, (_, i) => `n${i + 1}`)
  const emit = (event: RaftTraceEvent): void => {
    lines.push(
      JSON.stringify({
        level: 'debug',
        ts: simulation === null ? 0 : simulation.nowMs / MS_PER_SECOND,
        msg: 'trace',
        tag: 'trace',
        event,
      }),
    )
  }
  const adapter: Adapter = {
    ...raftAdapter,
    invariants: [],
    begin: (begun) => {
      const protocolUnderTest = raftAdapter.begin(begun)
      return {
        ...protocolUnderTest,
        open: (nodeId, copy) =>
          recorded(
            protocolUnderTest.open(nodeId, copy) as Protocol<RaftMachine>,
            (machine) => new RaftRecorder(nodeId, machine, voters, traced, emit),
          ),
      }
    },
  }
  let simulation: Simulation | null = null
  simulation = new Simulation(simple, { adapter })
  simulation.run()
  return lines
}

function recorded(protocol: Protocol<RaftMachine>, recorderOf: (machine: RaftMachine) => RaftRecorder): Protocol {
  return {
    ...protocol,
    recover: (config): MachineRecovery => {
      const recovery = protocol.recover(config)
      return {
        record: (record) => recovery.record(record),
        snapshot: (head) => recovery.snapshot(head),
        finish: () => {
          const finished = recovery.finish()
          return finished.ok ? ok(recording(finished.value, recorderOf(finished.value))) : finished
        },
      }
    },
  }
}

/** Wraps a machine so that the recorder sees its inputs and effects. */
function recording(machine: RaftMachine, recorder: RaftRecorder): ProtocolMachine {
  const intercepted: Partial<ProtocolMachine> = {
    tick: () => {
      machine.tick()
      recorder.after()
    },
    receive: (from, bytes) => {
      // Dropping it is legitimate, since the network may lose any message.
      if (recorder.isOutsideSpecification(bytes)) return null
      recorder.before(from, bytes)
      const kind = machine.receive(from, bytes)
      recorder.after()
      return kind
    },
    propose: (commands, tokens) => {
      machine.propose(commands, tokens)
      recorder.after()
    },
    drain: () => {
      const effects = machine.drain()
      recorder.drained([...effects.send, ...(effects.persist?.thenSend ?? [])], effects.persist !== null)
      return effects
    },
    persisted: (completion) => {
      recorder.durable(machine.inspect.lastIndex)
      machine.persisted(completion)
      recorder.after()
    },
  }
  return new Proxy(machine, {
    get: (target, name) => {
      if (name in intercepted) return Reflect.get(intercepted, name) as unknown
      const value = Reflect.get(target, name, target) as unknown
      return typeof value === 'function' ? (value as (...args: unknown[]) => unknown).bind(target) : value
    },
  })
}
