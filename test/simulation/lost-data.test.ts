/**
 * The alarm for lost data is never false: the simulator hurts clusters in every way that their protocols survive, and a
 * console hears of them late and out of step.
 */
import { expect, it } from 'vitest'
import { present, seededRandom } from '#core/base'
import type { NodeObservation } from '#core/observation'
import { advanceDataLossState, INITIAL_DERIVATION_STATE, type DataLossState } from '#core/observe'
import { drawPlan, Simulation } from '#managed/sim'
import { ALL_VARIANTS } from '../variants'

const SEEDS = Number(process.env['LOST_DATA_SEEDS'] ?? (ALL_VARIANTS ? 8 : 3))
const LOOK_EVERY_MS = 25
/** So rarely does a member's newer word reach the console, and then any of those since the last. */
const HEARD_SHARE = 0.1

it.each(['raft', 'paxos'] as const)('of %s', (protocol) => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = seededRandom(seed)
    const simulation = new Simulation(drawPlan(protocol, seed))
    const unheard = new Map<string, NodeObservation[]>()
    const heard = new Map<string, NodeObservation>()
    let known: DataLossState = INITIAL_DERIVATION_STATE
    for (let atMs = 0; atMs <= simulation.endMs && !simulation.isDone; atMs += LOOK_EVERY_MS) {
      simulation.runUntil(atMs)
      const moment = simulation.moment()
      for (const observation of moment.observations) {
        const words = [...(unheard.get(observation.nodeId) ?? []), observation]
        // In order: the console asks a member again only once it has answered.
        if (random.next() < HEARD_SHARE)
          heard.set(observation.nodeId, present(words.splice(0, random.integer(1, words.length + 1)).at(-1), 'a word'))
        unheard.set(observation.nodeId, words)
      }
      known = advanceDataLossState({ ...moment, observations: [...heard.values()] }, known)
      expect([...known.lost.values()], `${protocol}, seed ${seed}, ${atMs} ms`).toEqual([])
    }
  }
})
