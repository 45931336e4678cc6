/**
 * The data loss alarm has no false positives, under any fault that the protocols tolerate, even if the console receives
 * the members' observations late and out of step.
 */
import { expect, it } from 'vitest'
import { present, seededRandom } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { advanceDataLossState, INITIAL_DERIVATION_STATE, type DataLossState } from '#core/observe'
import { generatePlan, Simulation } from '#managed/sim'
import { ALL_VARIANTS } from '../variants'

const SEEDS = Number(process.env['LOST_DATA_SEEDS'] ?? (ALL_VARIANTS ? 8 : 3))
const POLL_INTERVAL_MS = 25
/** Probability per poll that the console receives a newer observation of a member: any one since the last. */
const DELIVERY_SHARE = 0.1

it.each(['raft', 'paxos'] as const)('no false data loss alarm for %s', (protocol) => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = seededRandom(seed)
    const simulation = new Simulation(generatePlan(protocol, seed))
    const undelivered = new Map<string, NodeObservation[]>()
    const delivered = new Map<string, NodeObservation>()
    let known: DataLossState = INITIAL_DERIVATION_STATE
    for (let atMs = 0; atMs <= simulation.endMs && !simulation.isDone; atMs += POLL_INTERVAL_MS) {
      simulation.runUntil(atMs)
      const moment = simulation.moment()
      for (const observation of moment.observations) {
        const pending = [...(undelivered.get(observation.nodeId) ?? []), observation]
        // Observations stay in order, since the console polls a member again only after its response.
        if (random.next() < DELIVERY_SHARE)
          delivered.set(
            observation.nodeId,
            present(pending.splice(0, random.integer(1, pending.length + 1)).at(-1), 'a word'),
          )
        undelivered.set(observation.nodeId, pending)
      }
      known = advanceDataLossState({ ...moment, observations: [...delivered.values()] }, known)
      expect([...known.lost.values()], `${protocol}, seed ${seed}, ${atMs} ms`).toEqual([])
    }
  }
})
