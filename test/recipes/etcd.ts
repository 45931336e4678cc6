import type { Place } from './place'

interface Member {
  readonly program?: string
  readonly clientUrl: string
  /** The advertised peer URL of every member, by name. */
  readonly peers: Readonly<Record<string, string>>
  /** These two are for a member that is not reached where it listens. */
  readonly advertisedClientUrl?: string
  readonly listenPeerUrl?: string
  readonly flags: readonly string[]
}

export function serveEtcd<Spawned>(place: Pick<Place<Spawned>, 'name' | 'serve'>, member: Member): Spawned {
  const { program = 'etcd', clientUrl, peers, flags } = member
  const cluster = Object.entries(peers).map(([name, url]) => `${name}=${url}`)
  return place.serve([
    program,
    `--name=${place.name}`,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${member.advertisedClientUrl ?? clientUrl}`,
    `--listen-peer-urls=${member.listenPeerUrl ?? peers[place.name]}`,
    `--initial-advertise-peer-urls=${peers[place.name]}`,
    `--initial-cluster=${cluster.join()}`,
    ...flags,
  ])
}
