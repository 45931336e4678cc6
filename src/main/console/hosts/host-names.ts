/** Finds all members of a host, whichever of its names each is known by. Pure. */
import { nameKey } from '#core/base'

export interface PlacedMember {
  readonly clusterId: string
  readonly nodeId: string
  /** Of its host, the most specific first: the SSH host, the failure domain, the address. */
  readonly names: readonly (string | undefined)[]
}

const keysOf = ({ names }: PlacedMember): string[] => names.flatMap((each) => (each === undefined ? [] : nameKey(each)))

/** True if a cluster tells two members of this name apart by a more specific one, as behind a NAT. */
const isAmbiguous = (key: string, all: readonly PlacedMember[]): boolean => {
  const named = all.filter((each) => keysOf(each).slice(1).includes(key) && keysOf(each)[0] !== key)
  return named.some((one) =>
    named.some((other) => one.clusterId === other.clusterId && keysOf(one)[0] !== keysOf(other)[0]),
  )
}

/** `keys` are all names of the host, as `nameKey`s. */
export function hostNamed(
  given: string,
  all: readonly PlacedMember[],
): { readonly name: string; readonly keys: ReadonlySet<string>; readonly members: readonly PlacedMember[] } {
  const keys = new Set([nameKey(given)])
  for (const key of keys)
    for (const other of all.map(keysOf).flatMap((own) => (own.includes(key) ? own : [])))
      if (!keys.has(other) && !isAmbiguous(other, all)) keys.add(other)
  const members = all.filter((each) => keysOf(each).some((key) => keys.has(key)))
  const best = [0, 1].flatMap((rank) => members.flatMap(({ names }) => names[rank] ?? []))[0]
  return { name: best === undefined || isAmbiguous(nameKey(given), all) ? given : best, keys, members }
}
