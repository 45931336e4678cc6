/** How far the data of a stopped member reaches, according to its files. */

export interface StoredPosition {
  /** In the engine's own notation. */
  readonly label: string
  /** By history, such as a timeline or a source of GTIDs: how much of it the member holds. */
  readonly reach: ReadonlyMap<string, bigint>
  readonly wasPrimary?: boolean
}

export interface PositionReader {
  /** Runs in the data directory, as its owner, and changes nothing. */
  readonly script: string
  /** Returns null unless the output proves where the member's data ends. */
  readonly parse: (output: string) => StoredPosition | null
}

const covers = (one: StoredPosition, other: StoredPosition): boolean =>
  [...other.reach].every(([history, reach]) => (one.reach.get(history) ?? -1n) >= reach)

/**
 * Returns the member that holds everything that the others hold, and of several the former primary. Two primaries may
 * have written different data at the same positions, so neither is chosen.
 */
export function newestOf<Member extends StoredPosition>(members: readonly Member[]): Member | undefined {
  if (members.filter(({ wasPrimary }) => wasPrimary).length > 1) return undefined
  const complete = members.filter((one) => members.every((other) => covers(one, other)))
  return complete.find(({ wasPrimary }) => wasPrimary) ?? complete[0]
}
