/** Computes every entry of the tables from state vectors. Bit i of an index is qubit i. */
import { expect, it } from 'vitest'
import { AXES, ELECTIONS, ERRORS, MEMBERS, SAME_BIT, TELEPORTED, type Axis } from './tables'

type Complex = readonly [real: number, imaginary: number]
type State = readonly Complex[]
/** A 2 × 2 matrix, row by row. */
type Gate = readonly [Complex, Complex, Complex, Complex]

const R = Math.SQRT1_2
const ZERO: Complex = [0, 0]
const real = (a: number, b: number, c: number, d: number): Gate => [
  [a, 0],
  [b, 0],
  [c, 0],
  [d, 0],
]
const PAULI = {
  none: real(1, 0, 0, 1),
  x: real(0, 1, 1, 0),
  z: real(1, 0, 0, -1),
  y: [ZERO, [0, -1], [0, 1], ZERO],
} satisfies Record<string, Gate>
const H = real(R, R, R, -R)
/** Each swaps its axis with z, so it is its own inverse. */
const TURN: Record<Axis, Gate> = {
  z: PAULI.none,
  x: H,
  y: [
    [R, 0],
    [0, -R],
    [0, R],
    [-R, 0],
  ],
}
const rotation = (chanceOfOne: number): Gate =>
  real(Math.sqrt(1 - chanceOfOne), -Math.sqrt(chanceOfOne), Math.sqrt(chanceOfOne), Math.sqrt(1 - chanceOfOne))

type Placed = readonly [gate: Gate, target: number, control?: number]
const times = ([a, b]: Complex, [c, d]: Complex): Complex => [a * c - b * d, a * d + b * c]

function apply(state: State, [gate, target, control]: Placed): State {
  return state.map((amplitude, at) => {
    if (control !== undefined && ((at >> control) & 1) === 0) return amplitude
    const row = 2 * ((at >> target) & 1)
    const [one, other] = [
      times(gate[row] ?? ZERO, state[at & ~(1 << target)] ?? ZERO),
      times(gate[row + 1] ?? ZERO, state[at | (1 << target)] ?? ZERO),
    ]
    return [one[0] + other[0], one[1] + other[1]]
  })
}

const chancesOf = (qubits: number, circuit: readonly Placed[]): number[] =>
  circuit
    .reduce(
      apply,
      Array.from({ length: 2 ** qubits }, (_, at): Complex => [Number(at === 0), 0]),
    )
    .map(([a, b]) => a * a + b * b)
const chanceOf = (bit: number, qubit: number, chances: readonly number[]): number =>
  chances.reduce((sum, chance, at) => sum + (((at >> qubit) & 1) === bit ? chance : 0), 0)
const prepared = (axis: Axis, bit: number): Placed[] => [
  [bit === 1 ? PAULI.x : PAULI.none, 0],
  [TURN[axis], 0],
]
const STATES = AXES.flatMap((axis) => [0, 1].map((bit) => [axis, bit] as const))

it('a qubit that is measured along another axis gives a random bit', () => {
  for (const [axis, bit] of STATES)
    for (const measured of AXES)
      expect(chanceOf(bit, 0, chancesOf(1, [...prepared(axis, bit), [TURN[measured], 0]]))).toBeCloseTo(
        SAME_BIT[axis][measured],
        12,
      )
})

it('a W state has one 1, and separate qubits have any number', () => {
  const members = Array.from({ length: MEMBERS }, (_, member) => member)
  const handOn = (from: number): Placed[] => [
    [rotation(1 - 1 / (MEMBERS - from)), from + 1, from],
    [PAULI.x, from, from + 1],
  ]
  const circuits = {
    entangled: [[PAULI.x, 0] as const, ...members.slice(0, -1).flatMap(handOn)],
    separate: members.map((member): Placed => [rotation(1 / MEMBERS), member]),
  }
  for (const state of ['entangled', 'separate'] as const)
    expect(ELECTIONS[state]).toEqual(
      chancesOf(MEMBERS, circuits[state]).map((chance) => expect.closeTo(chance, 12) as number),
    )
})

it('a qubit that is teleported over a relay arrives with the error of the relay', () => {
  const pair = (one: number, other: number): Placed[] => [
    [H, one],
    [PAULI.x, other, one],
  ]
  // Controlled gates stand for the two measured bits and the corrections that they call for.
  const teleport = (from: number, half: number, to: number): Placed[] => [
    [PAULI.x, half, from],
    [H, from],
    [PAULI.x, to, half],
    [PAULI.z, to, from],
  ]
  for (const [axis, bit] of STATES) {
    for (const error of ERRORS) {
      // Alice has the qubits 0 and 1, the relay 2 and 3, and Bob 4. The relay first swaps the entanglement.
      const circuit: Placed[] = [
        ...prepared(axis, bit),
        ...pair(1, 2),
        ...pair(3, 4),
        [PAULI[error], 2],
        ...teleport(2, 3, 4),
        ...teleport(0, 1, 4),
        [TURN[axis], 4],
      ]
      expect(chanceOf(bit, 4, chancesOf(5, circuit))).toBeCloseTo(TELEPORTED[error][axis], 12)
    }
  }
})
