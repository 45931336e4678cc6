import { expect, it } from 'vitest'
import { seededRandom } from '#core/base'
import type { ProtocolName } from '#managed/core/machine'
import { drawPlan, PROTOCOLS, Simulation, type SimulationPlan } from '#managed/sim'
import { adapterOf, type Adapter } from '#managed/sim/protocols'
import { SimulatedKeys } from '#managed/sim/signer'
import { ALL_VARIANTS } from '../variants'
import { talkingNonsense } from './nonsense'

const LIAR = 'n2'
const SEEDS: Readonly<Record<ProtocolName, number>> = {
  raft: 100,
  paxos: 40,
  pbft: 15,
  'primary-backup': 20,
  chain: 20,
  quorum: 10,
  'multi-primary': 10,
}
/** No group that was not told so gets anywhere near. */
const EPOCH_MAX = 2 ** 50
/** None of these ends a process. */
const FAULTS: readonly string[] = ['partition', 'loss', 'pause', 'change-members', 'transfer-leadership']
/** Ends that the simulator itself brings about. */
const PLANNED = ['it stays down', 'its machine is restarted', 'it was removed']

/**
 * Only the liar's own words are wrong. What a group of Raft or Paxos decides with one may be too: its invariants are
 * not looked at.
 */
function withLiar(protocol: ProtocolName, { nodes, seed }: SimulationPlan): Adapter {
  const adapter = adapterOf(protocol)
  const members = Array.from({ length: nodes }, (_, i) => `n${i + 1}`)
  const nonsense = {
    protocol,
    liar: LIAR,
    members,
    signer: new SimulatedKeys(seed).signerOf(LIAR),
    random: seededRandom(seed),
  }
  return {
    ...adapter,
    invariants: [],
    begin: (plan) => {
      const adapted = adapter.begin(plan)
      const open = (nodeId: string, copy: number): ReturnType<typeof adapted.open> => {
        const inner = adapted.open(nodeId, copy)
        return nodeId === LIAR ? talkingNonsense(inner, nonsense) : inner
      }
      return {
        open,
        issued: (command) => {
          adapted.issued(command)
        },
        behave: () => undefined,
        countReplies: adapted.countReplies ?? null,
      }
    },
  }
}

/** Members that ended, and why; and those that believe in a term at the end of all numbers. */
function harmDone(protocol: ProtocolName, seed: number): string[] {
  const drawn = drawPlan(protocol, seed, { durationMs: 5_000, livenessMs: 1_000, byzantine: [] })
  const plan = { ...drawn, faults: drawn.faults.filter(({ kind }) => FAULTS.includes(kind)) }
  const harm: string[] = []
  const simulation = new Simulation(plan, {
    adapter: withLiar(protocol, plan),
    isGoingOn: true,
    onEvent: (event) => {
      if (event.kind === 'crash' && !PLANNED.includes(event.why)) harm.push(`${event.node} ended: ${event.why}`)
    },
  })
  simulation.run()
  for (const { id, term } of simulation.nodes())
    if (id !== LIAR && (term ?? 0) > EPOCH_MAX) harm.push(`${id} believes in ${term}`)
  return harm
}

it.each(PROTOCOLS)('a member of %s that says nonsense ends and poisons no other', (protocol) => {
  for (let seed = 1; seed <= SEEDS[protocol] / (ALL_VARIANTS ? 1 : 3); seed++)
    expect({ seed, harm: harmDone(protocol, seed) }).toEqual({ seed, harm: [] })
})
