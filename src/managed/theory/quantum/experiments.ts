/**
 * Samples three quantum experiments from the probabilities in tables.ts: BB84 key distribution, leader election with a
 * W state, and teleportation over a noisy relay.
 */
import { present, seededRandom, type Random } from '#core/base'
import { AXES, ELECTIONS, ERRORS, MEMBERS, SAME_BIT, TELEPORTED, type Axis } from './tables'

export interface QuantumSetup {
  readonly photons: number
  /** The fraction of photons that Eve intercepts and resends, from 0 to 1. */
  readonly interceptedShare: number
  readonly elections: number
  /** Whether the members' qubits are entangled in a W state, or independent. */
  readonly state: keyof typeof ELECTIONS
  readonly qubits: number
  /** The chance that the relay replaces a qubit by a random one. */
  readonly noiseShare: number
}

export interface Polarised {
  readonly axis: Axis
  readonly bit: 0 | 1
}

export interface Photon {
  readonly alice: Polarised
  /** What the eavesdropper measured; null if she let the photon pass. */
  readonly eve: Polarised | null
  readonly bob: Polarised
  /** `dropped`: the bases differ. `compared`: Alice and Bob disclose the bit, to estimate the error rate. */
  readonly use: 'dropped' | 'compared' | 'key'
}

export interface QuantumRecord {
  readonly photons: readonly Photon[]
  /** For each election, the members that measured 1. */
  readonly elections: readonly (readonly number[])[]
  /**
   * Of `qubits`, how many passed Bob's test for the prepared state: after teleportation, and after Alice measured them
   * and Bob made a copy.
   */
  readonly relay: { readonly qubits: number; readonly teleported: number; readonly copied: number }
}

const PHOTON_AXES = ['z', 'x'] as const
const pick = <Item>(random: Random, items: readonly Item[]): Item =>
  present(items[random.integer(0, items.length)], 'there is an item')
const prepare = (random: Random, axes: readonly Axis[]): Polarised => ({
  axis: pick(random, axes),
  bit: pick(random, [0, 1] as const),
})

/** Returns the result, which is also the state after the measurement. */
const measure = (random: Random, { axis: prepared, bit }: Polarised, axis: Axis): Polarised => ({
  axis,
  bit: random.next() < SAME_BIT[prepared][axis] ? bit : bit === 0 ? 1 : 0,
})

function sendPhoton(random: Random, interceptedShare: number): Photon {
  const alice = prepare(random, PHOTON_AXES)
  const eve = random.next() < interceptedShare ? measure(random, alice, pick(random, PHOTON_AXES)) : null
  const bob = measure(random, eve ?? alice, pick(random, PHOTON_AXES))
  return { alice, eve, bob, use: alice.axis === bob.axis ? pick(random, ['compared', 'key'] as const) : 'dropped' }
}

/** Samples a joint measurement, and returns the members that saw 1. Bit i of an index of `chances` is member i. */
function elect(random: Random, chances: readonly number[]): readonly number[] {
  let draw = random.next()
  const result = chances.findIndex((chance) => (draw -= chance) < 0)
  return Array.from({ length: MEMBERS }, (_, member) => member).filter((member) => ((result >> member) & 1) === 1)
}

function sendQubits(random: Random, { qubits, noiseShare }: QuantumSetup): QuantumRecord['relay'] {
  let [teleported, copied] = [0, 0]
  for (let sent = 0; sent < qubits; sent++) {
    const qubit = prepare(random, AXES)
    const error = random.next() < noiseShare ? pick(random, ERRORS) : 'none'
    if (random.next() < TELEPORTED[error][qubit.axis]) teleported++
    if (measure(random, measure(random, qubit, pick(random, AXES)), qubit.axis).bit === qubit.bit) copied++
  }
  return { qubits, teleported, copied }
}

/** Each experiment has its own random stream, so changing one does not affect the others. */
export function experiment(setup: QuantumSetup, seed: number): QuantumRecord {
  const seeds = seededRandom(seed)
  const stream = (): Random => seededRandom(seeds.integer(0, 2 ** 32))
  const [keys, votes, relay] = [stream(), stream(), stream()]
  return {
    photons: Array.from({ length: setup.photons }, () => sendPhoton(keys, setup.interceptedShare)),
    elections: Array.from({ length: setup.elections }, () => elect(votes, ELECTIONS[setup.state])),
    relay: sendQubits(relay, setup),
  }
}
