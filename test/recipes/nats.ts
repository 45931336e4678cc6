import type { Place } from './place'

interface Server {
  readonly file: string
  readonly listen: string
  /** Null: without JetStream. */
  readonly store: { readonly folder: string; readonly limits: readonly string[] } | null
  readonly cluster: { readonly name: string; readonly listen: string; readonly peers: readonly string[] }
  /** Further lines, with the accounts. */
  readonly settings: readonly string[]
}

export function serveNats<Spawned>(place: Place<Spawned>, { file, listen, store, cluster, settings }: Server): Spawned {
  const routes = cluster.peers.map((peer) => `"nats-route://${peer}"`)
  const jetStream = store && [`store_dir: "${store.folder}"`, ...store.limits]
  place.write(file, [
    `server_name: ${place.name}`,
    `listen: ${listen}`,
    jetStream ? `jetstream { ${jetStream.join(', ')} }` : '',
    `cluster { name: ${cluster.name}, listen: ${cluster.listen}, routes: [${routes.join(', ')}] }`,
    ...settings,
  ])
  return place.serve(['nats-server', '-c', file])
}
