/** The outcome probabilities of the quantum experiments' circuits. tables.test.ts derives them from state vectors. */

/** A qubit is prepared or measured along an axis. Photons use z (0° and 90°) and x (45° and 135°). */
export const AXES = ['z', 'x', 'y'] as const
export type Axis = (typeof AXES)[number]

/** By the axis of preparation and that of measurement: the chance that the measurement gives the prepared bit. */
export const SAME_BIT: Readonly<Record<Axis, Readonly<Record<Axis, number>>>> = {
  z: { z: 1, x: 0.5, y: 0.5 },
  x: { z: 0.5, x: 1, y: 0.5 },
  y: { z: 0.5, x: 0.5, y: 1 },
}

export const MEMBERS = 4
/**
 * The chance of each result of four members, who measure one qubit each. Bit i of the index is the result of member i.
 */
export const ELECTIONS = {
  /** (|0001⟩ + |0010⟩ + |0100⟩ + |1000⟩) / 2 */
  entangled: [0, 1, 1, 0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0].map((share) => share / 4),
  /** Each has (√3 |0⟩ + |1⟩) / 2, so each alone sees the same odds as in the W state. */
  separate: [81, 27, 27, 9, 27, 9, 9, 3, 27, 9, 9, 3, 9, 3, 3, 1].map((share) => share / 256),
} as const

/** Depolarising noise applies one of these four Pauli operations, each equally likely. */
export const ERRORS = ['none', ...AXES] as const
/** By the error at the relay and the axis of the qubit: the chance that the teleported qubit gives the prepared bit. */
export const TELEPORTED: Readonly<Record<(typeof ERRORS)[number], Readonly<Record<Axis, number>>>> = {
  none: { z: 1, x: 1, y: 1 },
  z: { z: 1, x: 0, y: 0 },
  x: { z: 0, x: 1, y: 0 },
  y: { z: 0, x: 0, y: 1 },
}
