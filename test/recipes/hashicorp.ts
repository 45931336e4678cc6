/** Consul, Nomad and Vault. None checks for updates. */
import { randomUUID } from 'node:crypto'
import path from 'node:path'
import { programsOf } from '../integration/engines/support/versions'
import type { Place } from './place'

const ARGUMENTS = { consul: ['agent', '-config-file'], nomad: ['agent', '-config'], vault: ['server', '-config'] }
const ENVIRONMENT = { CHECKPOINT_DISABLE: '1', DBUS_SESSION_BUS_ADDRESS: 'disabled:' }

export type Product = keyof typeof ARGUMENTS

export interface Server {
  /** Ends with `.json`. */
  readonly file: string
  readonly dataDir: string
  readonly address: string
  /** Where all servers gossip. Vault's join through its API instead. */
  readonly peers: readonly string[]
}

/** Further keys of the configuration. Nomad's two sections are merged with the recipe's. */
export interface Config {
  readonly server?: object
  readonly consul?: object
  readonly [key: string]: unknown
}

function serve<Spawned>(place: Place<Spawned>, product: Product, file: string, config: object): Spawned {
  place.write(file, [JSON.stringify(config)])
  return place.serve([path.join(programsOf(product) ?? '', product), ...ARGUMENTS[product], file], ENVIRONMENT)
}

export const serveConsul = <Spawned>(place: Place<Spawned>, server: Server, config: Config): Spawned =>
  serve(place, 'consul', server.file, {
    ...config,
    server: true,
    node_name: place.name,
    node_id: randomUUID(),
    data_dir: server.dataDir,
    bind_addr: server.address,
    client_addr: server.address,
    bootstrap_expect: server.peers.length,
    retry_join: server.peers,
    retry_interval: '1s',
    performance: { raft_multiplier: 2 },
    disable_update_check: true,
  })

/** Servers only: a client would ask the metadata addresses of clouds. */
export const serveNomad = <Spawned>(place: Place<Spawned>, server: Server, config: Config): Spawned =>
  serve(place, 'nomad', server.file, {
    ...config,
    name: place.name,
    data_dir: server.dataDir,
    bind_addr: server.address,
    server: {
      enabled: true,
      bootstrap_expect: server.peers.length,
      raft_multiplier: 2,
      server_join: { retry_join: server.peers, retry_interval: '1s' },
      ...config.server,
    },
    consul: { auto_advertise: false, server_auto_join: false, client_auto_join: false, ...config.consul },
    disable_update_check: true,
  })

/** `config` has the listeners and the advertised addresses. */
export const serveVault = <Spawned>(place: Place<Spawned>, server: Server, config: Config): Spawned =>
  serve(place, 'vault', server.file, {
    storage: {
      raft: {
        path: server.dataDir,
        node_id: place.name,
        performance_multiplier: 2,
        autopilot_reconcile_interval: '3s',
      },
    },
    ...config,
    disable_mlock: true,
  })

/** The body of `sys/init`. */
export const ONE_UNSEAL_KEY = { secret_shares: 1, secret_threshold: 1 }

/** Unseals the first server, which is initialised, and joins the others. `put` repeats a call until it succeeds. */
export async function formVault(
  put: (name: string, route: string, body: object) => Promise<unknown>,
  [first, ...others]: readonly [string, ...string[]],
  { key, firstEndpoint }: { readonly key: string; readonly firstEndpoint: string },
): Promise<void> {
  await put(first, 'sys/unseal', { key })
  await put(first, 'sys/storage/raft/autopilot/configuration', { server_stabilization_time: '1s' })
  await Promise.all(
    others.map(async (name) => {
      await put(name, 'sys/storage/raft/join', { leader_api_addr: `http://${firstEndpoint}` })
      await put(name, 'sys/unseal', { key })
    }),
  )
  await put(first, 'sys/mounts/w', { type: 'kv' })
}
