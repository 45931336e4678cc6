/** The hosts that a new cluster is to run on, as the form holds them. Pure. */
import { PORT_MAX, PORT_MIN } from '../../../../contract/fields'

export interface ChosenHost {
  readonly name: string
  /** The one that hosts use among themselves; empty: the one that SSH connects to. */
  readonly address: string
}

/** Reads `db1, db2=10.0.0.6`, and leaves out hosts that are chosen already. */
export function withHosts(chosen: readonly ChosenHost[], typed: string): readonly ChosenHost[] {
  const added = typed
    .split(/[\s,，]+/)
    .filter(Boolean)
    .map((each) => {
      const [name = '', address = ''] = each.split('=')
      return { name, address }
    })
  return [...new Map([...added, ...chosen].map((host) => [host.name, host])).values()].sort(
    (one, other) => placeOf(chosen, one) - placeOf(chosen, other),
  )
}

const placeOf = (chosen: readonly ChosenHost[], { name }: ChosenHost): number => {
  const at = chosen.findIndex((each) => each.name === name)
  return at < 0 ? chosen.length : at
}

/** The members are dealt out to the hosts in turn: those that the host at this place gets. */
export const membersAt = (at: number, hosts: number, nodes: number): readonly string[] =>
  Array.from({ length: nodes }, (_, i) => i)
    .filter((i) => i % hosts === at)
    .map((i) => `n${i + 1}`)

/** How many voters the first host runs, if losing it alone stops writes; else null. */
export function crowd(hosts: number, nodes: number, tolerated: number): number | null {
  const most = hosts === 0 ? 0 : membersAt(0, hosts, nodes).length
  return nodes > 1 && most > tolerated ? most : null
}

/** Reads the field for the port, which may be empty. Returns null if members cannot listen on such a port. */
export function portIn(typed: string): { readonly port?: number } | null {
  if (typed.trim() === '') return {}
  const port = Number(typed)
  return Number.isInteger(port) && port >= PORT_MIN && port <= PORT_MAX ? { port } : null
}
