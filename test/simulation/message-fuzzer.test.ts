/** Fuzzes each protocol from one faulty member, and checks that no member crashes or adopts an absurd epoch. */
import { expect, it } from 'vitest'
import { seededRandom } from '#core/base'
import type { ProtocolName } from '#managed/core/machine'
import { generatePlan, PROTOCOLS, Simulation, type SimulationPlan } from '#managed/sim'
import { adapterOf, type Adapter } from '#managed/sim/protocols'
import { SimulatedKeys } from '#managed/sim/signer'
import { ALL_VARIANTS } from '../variants'
import { withFuzzedMessages } from './message-fuzzer'

const FUZZED_NODE = 'n2'
const SEEDS: Readonly<Record<ProtocolName, number>> = {
  raft: 100,
  paxos: 40,
  pbft: 15,
  'primary-backup': 20,
  chain: 20,
  quorum: 10,
  'multi-primary': 10,
}
/** Only a fuzzed message can push an epoch this high. */
const EPOCH_MAX = 2 ** 50
/** None of these ends a process. */
const FAULTS: readonly string[] = ['partition', 'loss', 'pause', 'change-members', 'transfer-leadership']
/** Reasons of the crashes that the simulator itself causes. */
const PLANNED = ['it stays down', 'its machine is restarted', 'it was removed']

/**
 * Fuzzes one member's messages. Invariants are off, since Raft and Paxos may decide wrongly with a Byzantine member.
 */
function withFuzzedNode(protocol: ProtocolName, { nodes, seed }: SimulationPlan): Adapter {
  const adapter = adapterOf(protocol)
  const members = Array.from({ length: nodes }, (_, i) => `n${i + 1}`)
  const fuzzing = {
    protocol,
    nodeId: FUZZED_NODE,
    members,
    signer: new SimulatedKeys(seed).signerOf(FUZZED_NODE),
    random: seededRandom(seed),
  }
  return {
    ...adapter,
    invariants: [],
    begin: (plan) => {
      const protocolUnderTest = adapter.begin(plan)
      const open = (nodeId: string, copy: number): ReturnType<typeof protocolUnderTest.open> => {
        const inner = protocolUnderTest.open(nodeId, copy)
        return nodeId === FUZZED_NODE ? withFuzzedMessages(inner, fuzzing) : inner
      }
      return {
        open,
        issued: (command) => {
          protocolUnderTest.issued(command)
        },
        behave: () => undefined,
        countReplies: protocolUnderTest.countReplies ?? null,
      }
    },
  }
}

/** Describes the members that crashed unexpectedly, or adopted an epoch near the integer limit. */
function failuresOf(protocol: ProtocolName, seed: number): string[] {
  const generated = generatePlan(protocol, seed, { durationMs: 5_000, livenessMs: 1_000, byzantine: [] })
  const plan = { ...generated, faults: generated.faults.filter(({ kind }) => FAULTS.includes(kind)) }
  const harm: string[] = []
  const simulation = new Simulation(plan, {
    adapter: withFuzzedNode(protocol, plan),
    continuesAfterViolation: true,
    onEvent: (event) => {
      if (event.kind === 'crash' && !PLANNED.includes(event.why)) harm.push(`${event.node} ended: ${event.why}`)
    },
  })
  simulation.run()
  for (const { id, term } of simulation.nodes())
    if (id !== FUZZED_NODE && (term ?? 0) > EPOCH_MAX) harm.push(`${id} believes in ${term}`)
  return harm
}

it.each(PROTOCOLS)('fuzzed messages from a member of %s neither crash nor poison the others', (protocol) => {
  for (let seed = 1; seed <= SEEDS[protocol] / (ALL_VARIANTS ? 1 : 3); seed++)
    expect({ seed, harm: failuresOf(protocol, seed) }).toEqual({ seed, harm: [] })
})
