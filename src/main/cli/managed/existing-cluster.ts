/** Compares what `cluster up` requests with the cluster that already has the name. */
import type { ManagedClusterState, NewCluster } from '#contract/managed'
import { optionChanges, OPTIONS, PROTOCOLS } from '#managed/core/protocols'

/** The settings that the user gave. Defaults do not apply to an existing cluster. */
export type GivenSettings = Partial<Omit<NewCluster, 'name'>>

const plural = (count: number, one: string, many = `${one}s`): string => `${count} ${count === 1 ? one : many}`
const setOf = (names: readonly string[]): string => [...new Set(names)].sort().join(', ')

/** Describes each setting of the cluster that differs. `groups` is its number of data groups, if it is sharded. */
export function differingSettings(
  given: GivenSettings,
  state: Pick<ManagedClusterState, 'protocol' | 'options' | 'nodes' | 'shards'>,
  groups: number | undefined,
): string[] {
  const { protocol, options, nodes, shards } = state
  const differs = <Value>(requested: Value | undefined, actual: Value, text: string): string[] =>
    requested === undefined || requested === actual ? [] : [text]
  const witnesses = nodes.filter(({ member }) => member === 'witness').length
  const hosts = setOf(nodes.flatMap(({ host }) => host ?? []))
  const port = Math.min(...nodes.map((node) => node.port))
  return [
    ...differs(given.protocol, protocol, PROTOCOLS[protocol].title),
    ...differs(given.nodes, nodes.length - witnesses, plural(nodes.length - witnesses, 'node')),
    ...differs(given.witnesses, witnesses, plural(witnesses, 'witness', 'witnesses')),
    ...differs(given.shards, groups, groups === undefined ? 'no shards' : plural(groups, 'group')),
    ...(shards ? differs(given.commit, shards.commit, `${shards.commit} commit`) : []),
    ...differs(
      given.hosts && setOf(given.hosts.map(({ name }) => name)),
      hosts,
      hosts ? `hosts ${hosts}` : 'local members',
    ),
    ...differs(given.port, port, `port ${port}`),
    ...optionChanges(protocol, options, { ...options, ...given.options }).map(
      ({ option, from }) =>
        `${OPTIONS[option].notation}=${typeof from === 'boolean' ? (from ? 'on' : 'off') : String(from)}`,
    ),
  ]
}
