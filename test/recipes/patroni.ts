import type { Place } from './place'

export const SCOPE = 'shop'

interface Member {
  readonly file: string
  readonly apiEndpoint: string
  readonly databaseEndpoint: string
  /** The dynamic configuration. */
  readonly dcs: object
  /** These have further entries of the sections of their names. */
  readonly etcd3: object
  readonly postgresql: object
  readonly restapi?: object
  readonly initdb?: readonly object[]
  /** Further top-level lines. */
  readonly settings?: readonly string[]
}

const listenAt = (endpoint: string): object => ({ listen: endpoint, connect_address: endpoint })

/** Each top-level key is one line of the file, since JSON is YAML too. */
export function servePatroni<Spawned>(place: Place<Spawned>, member: Member): Spawned {
  const { file, dcs, etcd3, postgresql, restapi, initdb = [], settings = [] } = member
  const config = {
    scope: SCOPE,
    name: place.name,
    watchdog: { mode: 'off' },
    restapi: { ...listenAt(member.apiEndpoint), ...restapi },
    etcd3,
    bootstrap: {
      dcs: { postgresql: { use_pg_rewind: true }, ...dcs },
      initdb: ['no-sync', ...initdb, { 'wal-segsize': '1' }],
    },
    postgresql: {
      ...listenAt(member.databaseEndpoint),
      basebackup: [{ checkpoint: 'fast' }, 'no-sync'],
      ...postgresql,
    },
  }
  place.write(file, [...Object.entries(config).map(([key, value]) => `${key}: ${JSON.stringify(value)}`), ...settings])
  return place.serve(['patroni', file])
}
