/**
 * Three real servers of Consul, Nomad or Vault, with access control. Each has a loopback address of its own and the
 * same ports, as on three hosts. Nothing contacts another machine.
 */
import { randomUUID } from 'node:crypto'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Target } from '#contract/engines'
import { issueCertificate, newKeyPair } from '#trust/certificate'
import {
  formVault,
  ONE_UNSEAL_KEY,
  serveConsul,
  serveNomad,
  serveVault,
  type Config,
  type Product,
} from '#test/recipes/hashicorp'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import type { Firewall } from './firewall'
import type { Store } from './operations-writer'
import { PATIENCE_MS, Servers } from './servers'
import { programsOf } from './versions'

export type { Product }
export const NAMES = ['n1', 'n2', 'n3'] as const
const REQUEST_TIMEOUT_MS = 10_000

export function isInstalled(product: Product): boolean {
  if (programsOf(product) !== null) return true
  const message = `${product} from conda-forge is missing. Install it with: npm run nightly -- platforms`
  if (process.env['CI']) throw new Error(`CI skips no test, and ${message}`)
  console.warn(`SKIPPED: ${message}`)
  return false
}

/** The least privileges, as in the reference. */
export const POLICIES = {
  consul: { monitor: 'agent_prefix "" { policy = "read" }\noperator = "read"' },
  nomad: { monitor: 'agent { policy = "read" }\noperator { policy = "read" }' },
  vault: {
    monitor: ['sys/storage/raft/autopilot/state', 'sys/ha-status']
      .map((each) => `path "${each}" { capabilities = ["read"] }`)
      .join('\n'),
    operator: 'path "sys/step-down" { capabilities = ["update", "sudo"] }',
  },
} as const

/** Vault's optional further grant. */
export const IN_FLIGHT_GRANT = 'path "sys/in-flight-req" { capabilities = ["read"] }'

/** Gossip uses UDP, and `freePorts` holds the UDP ports of 127.0.0.1. */
const hostOf = (name: string): string => `127.0.0.1${name.slice(1)}`

export class HashiCorpCluster {
  readonly product: Product
  readonly servers: Servers
  /** `root` may do everything, and `powerless` nothing. */
  readonly tokens = { root: '', monitor: '', operator: '', powerless: '' }
  readonly #ports: Readonly<Record<'http' | 'rpc' | 'gossip' | 'unused', number>>
  readonly #firewall: Firewall | undefined
  readonly #authority = newKeyPair()
  #isSecure = false
  #unsealKey = ''

  /** With `isSecure`, Vault advertises a second port with TLS, at which it is observed. */
  static async start(product: Product, firewall?: Firewall, isSecure = false): Promise<HashiCorpCluster> {
    const cluster = new HashiCorpCluster(product, await freePorts(4), firewall)
    cluster.#isSecure = isSecure
    try {
      await {
        consul: () => cluster.#startConsul(),
        nomad: () => cluster.#startNomad(),
        vault: () => cluster.#startVault(),
      }[product]()
    } catch (cause) {
      const log = cluster.servers.logOf('n1').slice(-2_000)
      await cluster.close()
      throw new Error(`${product} did not start:\n${log}`, { cause })
    }
    return cluster
  }

  private constructor(
    product: Product,
    [http = 0, rpc = 0, gossip = 0, unused = 0]: readonly number[],
    firewall: Firewall | undefined,
  ) {
    this.#firewall = firewall
    this.product = product
    this.servers = new Servers(product)
    this.#ports = { http, rpc, gossip, unused }
  }

  endpointOf(name: string): string {
    return `${hostOf(name)}:${this.#ports.http}`
  }

  target(token = this.tokens.monitor): Target {
    const auth = { user: 'token', password: token }
    if (!this.#isSecure) return { engine: this.product, endpoints: [this.endpointOf('n1')], tls: null, auth }
    const { publicKey, privateKey: issuerKey } = this.#authority
    const ca = issueCertificate({ subject: 'CA', issuer: 'CA', publicKey, issuerKey, isAuthority: true })
    const tls = { ca, certificate: null, key: null, serverName: 'localhost' }
    return { engine: this.product, endpoints: [this.secureEndpointOf('n1')], tls, auth }
  }

  secureEndpointOf(name: string): string {
    return `${hostOf(name)}:${this.#ports.unused}`
  }

  /** Returns the listener's settings. A running server reads the files on SIGHUP. */
  writeCertificate(name: string, validForMs = 365 * 86_400_000): object {
    const { publicKey, privateKey } = newKeyPair()
    const certificate = issueCertificate({
      subject: 'localhost',
      issuer: 'CA',
      publicKey,
      issuerKey: this.#authority.privateKey,
      isAuthority: false,
      expiresAtMs: Date.now() + validForMs,
    })
    return {
      tls_cert_file: this.servers.file(`${name}.pem`, certificate),
      tls_key_file: this.servers.file(`${name}.key`, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()),
    }
  }

  request(name: string, route: string, body?: unknown, token = this.tokens.root, method = 'PUT'): Promise<Response> {
    return fetch(`http://${this.endpointOf(name)}/v1/${route}`, {
      headers: token === '' ? {} : { [`x-${this.product}-token`]: token },
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
      redirect: 'manual',
      ...(body !== undefined && { method, body: JSON.stringify(body) }),
    })
  }

  /** Calls the API as root, and repeats the call until it succeeds. */
  async api<Body>(name: string, route: string, body?: unknown, method?: string): Promise<Body> {
    let last = ''
    const { text } = await until(`${route} at ${name}`, PATIENCE_MS, async () => {
      const response = await this.request(name, route, body, undefined, method).catch(() => null)
      last = (await response?.text()) ?? 'no response'
      if (response?.ok) return { text: last }
      return delay(200, false as const)
    }).catch((cause: unknown) => {
      throw new Error(`${route}: ${last}`, { cause })
    })
    return JSON.parse(text || 'null') as Body
  }

  /** The server that reports that it leads. */
  leader(among: readonly string[] = NAMES): Promise<string> {
    const route = { consul: 'agent/self', nomad: 'agent/self', vault: 'sys/leader' }[this.product]
    const leads = async (name: string): Promise<string> => {
      if (!/"state":"Leader"|"is_self":true/.test(await (await this.request(name, route)).text()))
        throw new Error(`${name} does not lead`)
      return name
    }
    return until('a leader', PATIENCE_MS, () => Promise.any(among.map(leads)).catch(() => delay(100, false as const)))
  }

  async unseal(name: string): Promise<void> {
    await this.api(name, 'sys/unseal', { key: this.#unsealKey })
  }

  /** Consul's keys, Nomad's variables or Vault's secrets. */
  store(): Store {
    const { route, body, list } = {
      consul: { route: 'kv/w/', body: 1, list: 'kv/w/?keys' },
      nomad: { route: 'var/w/', body: { Items: { a: 'b' } }, list: 'vars?prefix=w/' },
      vault: { route: 'w/', body: { a: 'b' }, list: 'w/?list=true' },
    }[this.product]
    return {
      connect: async () => {
        const leader = await this.leader()
        return {
          write: async (key) => {
            const response = await this.request(leader, route + key, body)
            const text = await response.text()
            if (!response.ok) throw new Error(text)
          },
          close: () => undefined,
        }
      },
      readAll: async () => {
        const listed = await this.api<(string | { Path: string })[] | { data: { keys: string[] } }>(
          await this.leader(),
          list,
        )
        return (Array.isArray(listed) ? listed : listed.data.keys).map((each) =>
          path.basename(typeof each === 'string' ? each : each.Path),
        )
      },
    }
  }

  close(): Promise<void> {
    return this.servers.close()
  }

  #spawn(name: string, recipe: typeof serveConsul, config: Config): void {
    const place = this.servers.place(name, (command) => this.#firewall?.wrap(name, command) ?? command)
    const file = this.servers.pathOf(`${name}.json`)
    const peers = NAMES.map((each) => `${hostOf(each)}:${this.#ports.gossip}`)
    recipe(place, { file, dataDir: this.servers.folder(name), address: hostOf(name), peers }, config)
  }

  async #untilThreeVoters(route: string): Promise<void> {
    await until('three voters', PATIENCE_MS, async () => {
      const text = JSON.stringify(await this.api(await this.leader(), route))
      return text.match(/"voter":true|"status":"(leader|voter)"/gi)?.length === NAMES.length || delay(200, false)
    })
  }

  async #startConsul(): Promise<void> {
    const { http, rpc, gossip } = this.#ports
    this.tokens.root = randomUUID()
    for (const name of NAMES)
      this.#spawn(name, serveConsul, {
        node_meta: { zone: `zone-${name}` },
        ports: { http, server: rpc, serf_lan: gossip, serf_wan: -1, dns: -1, grpc: -1 },
        acl: { enabled: true, default_policy: 'deny', tokens: { master: this.tokens.root, agent: this.tokens.root } },
      })
    await this.#untilThreeVoters('operator/raft/configuration')
    await this.api('n1', 'acl/policy', { Name: 'monitor', Rules: POLICIES.consul.monitor })
    const create = async (Policies: object[]) =>
      (await this.api<{ SecretID: string }>('n1', 'acl/token', { Policies })).SecretID
    this.tokens.monitor = await create([{ Name: 'monitor' }])
    this.tokens.powerless = await create([])
  }

  async #startNomad(): Promise<void> {
    const { http, rpc, gossip, unused } = this.#ports
    for (const name of NAMES)
      this.#spawn(name, serveNomad, {
        advertise: { http: hostOf(name), rpc: hostOf(name), serf: hostOf(name) },
        ports: { http, rpc, serf: gossip },
        server: { num_schedulers: 0 },
        consul: { address: `127.0.0.1:${unused}` },
        acl: { enabled: true },
      })
    this.tokens.root = (await this.api<{ SecretID: string }>('n1', 'acl/bootstrap', {})).SecretID
    await this.#untilThreeVoters('operator/raft/configuration')
    const create = async (Name: string, Rules: string): Promise<string> => {
      await this.api('n1', `acl/policy/${Name}`, { Name, Rules })
      return (await this.api<{ SecretID: string }>('n1', 'acl/token', { Type: 'client', Policies: [Name] })).SecretID
    }
    this.tokens.monitor = await create('monitor', POLICIES.nomad.monitor)
    this.tokens.powerless = await create('powerless', 'quota { policy = "read" }')
    this.tokens.operator = this.tokens.root
  }

  async #startVault(): Promise<void> {
    for (const name of NAMES)
      this.#spawn(name, serveVault, {
        listener: [
          { address: this.endpointOf(name), cluster_address: `${hostOf(name)}:${this.#ports.rpc}`, tls_disable: true },
          ...(this.#isSecure
            ? [
                {
                  address: this.secureEndpointOf(name),
                  cluster_address: `${hostOf(name)}:${this.#ports.gossip}`,
                  ...this.writeCertificate(name),
                },
              ]
            : []),
        ].map((tcp) => ({ tcp })),
        api_addr: this.#isSecure ? `https://${this.secureEndpointOf(name)}` : `http://${this.endpointOf(name)}`,
        cluster_addr: `https://${hostOf(name)}:${this.#ports.rpc}`,
      })
    await this.api('n1', 'sys/seal-status')
    const initialized = await this.api<{ keys: [string]; root_token: string }>('n1', 'sys/init', ONE_UNSEAL_KEY)
    ;[this.#unsealKey, this.tokens.root] = [initialized.keys[0], initialized.root_token]
    await formVault(this.api.bind(this), NAMES, { key: this.#unsealKey, firstEndpoint: this.endpointOf('n1') })
    for (const [role, policy] of Object.entries({
      ...POLICIES.vault,
      powerless: 'path "none" { capabilities = ["read"] }',
    })) {
      await this.api('n1', `sys/policies/acl/${role}`, { policy })
      const { auth } = await this.api<{ auth: { client_token: string } }>('n1', 'auth/token/create', {
        policies: [role],
      })
      Object.assign(this.tokens, { [role]: auth.client_token })
    }
    await this.#untilThreeVoters('sys/storage/raft/autopilot/state')
  }
}
