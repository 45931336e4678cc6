/**
 * Three real Swarm managers. Each daemon has network, mount and pid namespaces of its own, and a bridge in a further
 * namespace joins them. None has a default route, and the machine reaches them only through their socket files.
 */
import { existsSync, readFileSync, readlinkSync } from 'node:fs'
import { request } from 'node:http'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { areRootTestsWanted, unpackedRoot } from '#scripts/setup/unpacked.mjs'
import type { Target } from '#contract/engines'
import { until } from '../../support/until'
import { PATIENCE_MS, Servers } from './servers'

export const MANAGERS = ['m1', 'm2', 'm3'] as const
const PACKAGES = ['docker.io', 'containerd', 'runc']
const REQUEST_TIMEOUT_MS = 30_000
const WRITE_TIMEOUT_MS = 3_000

export const mayRunSwarm = (): boolean => areRootTestsWanted() && PACKAGES.every((name) => unpackedRoot(name) !== null)

export interface SwarmNode {
  readonly ID: string
  readonly Version: { readonly Index: number }
  readonly Spec: object
  readonly Description: { readonly Hostname: string; readonly Engine: { readonly EngineVersion: string } }
  readonly ManagerStatus?: { readonly Leader?: true; readonly Reachability: string; readonly Addr: string }
}

const addressOf = (name: string): string => `10.99.0.${name.slice(1)}`

/** The daemon cannot write the machine's kernel settings, nor the folders that it and containerd always use. */
const CONFINE = `set -e
for each in kernel vm fs; do mount --bind -o ro /proc/sys/$each /proc/sys/$each; done
for each in /run /opt; do mount -t tmpfs tmpfs $each; done
hostname "$0"
exec "$@"`

export class Swarm {
  readonly servers = new Servers('swarm')
  /** For a manager. */
  joinToken = ''

  async start(): Promise<void> {
    await this.#addNamespace('bridge')
    await this.#ip('bridge', 'link add name br0 up type bridge')
    for (const name of MANAGERS) await this.#startDaemon(name)
    await Promise.all(MANAGERS.map((name) => this.untilUp(name)))
    const listen = (name: string) => ({ ListenAddr: `${addressOf(name)}:2377`, AdvertiseAddr: addressOf(name) })
    await this.api('m1', '/swarm/init', listen('m1'))
    this.joinToken = (await this.api<{ JoinTokens: { Manager: string } }>('m1', '/swarm')).JoinTokens.Manager
    for (const name of MANAGERS.slice(1))
      await this.api(name, '/swarm/join', {
        ...listen(name),
        RemoteAddrs: [`${addressOf('m1')}:2377`],
        JoinToken: this.joinToken,
      })
    await until('three managers', PATIENCE_MS, async () => {
      const nodes = await this.nodes('m1')
      return (
        nodes.filter(({ ManagerStatus }) => ManagerStatus?.Reachability === 'reachable').length === MANAGERS.length ||
        delay(200, false)
      )
    })
  }

  socketOf(name: string): string {
    return path.join(this.servers.directory, `${name}.sock`)
  }

  target(names: readonly string[] = MANAGERS): Target {
    return { engine: 'docker', endpoints: names.map((name) => this.socketOf(name)), tls: null, auth: null }
  }

  /** Sends a POST request if there is a body. Rejects unless it succeeds. */
  api<Body>(name: string, route: string, body?: object, timeoutMs = REQUEST_TIMEOUT_MS): Promise<Body> {
    return new Promise((resolve, reject) => {
      const options = {
        socketPath: this.socketOf(name),
        path: route,
        method: body ? 'POST' : 'GET',
        headers: { 'content-type': 'application/json' },
        agent: false,
        signal: AbortSignal.timeout(timeoutMs),
      }
      request(options, (response) => {
        text(response).then((said) => {
          if (response.statusCode === 200 || response.statusCode === 201) resolve(JSON.parse(said || 'null') as Body)
          else reject(new Error(`${route} at ${name}: ${said}`))
        }, reject)
      })
        .on('error', reject)
        .end(body && JSON.stringify(body))
    })
  }

  /** A write to the Raft log. */
  createConfig(name: string): Promise<unknown> {
    return this.api(name, '/configs/create', { Name: crypto.randomUUID(), Data: btoa('x') }, WRITE_TIMEOUT_MS)
  }

  /** Resolves once `follower` has encrypted its key. */
  async enableAutolock(leader: string, follower: string): Promise<void> {
    const { Version, Spec } = await this.api<Pick<SwarmNode, 'Version' | 'Spec'>>(leader, '/swarm')
    const locking = { ...Spec, EncryptionConfig: { AutoLockManagers: true } }
    await this.api(leader, `/swarm/update?version=${Version.Index}`, locking)
    const key = path.join(this.servers.folder(follower), 'swarm/certificates/swarm-node.key')
    await until('an encrypted key', PATIENCE_MS, () => readFileSync(key, 'utf8').includes('ENCRYPTED'))
  }

  close(): Promise<void> {
    return this.servers.close()
  }

  nodes(name: string): Promise<SwarmNode[]> {
    return this.api(name, '/nodes')
  }

  /** The leader according to one manager. */
  async leaderAt(name: string): Promise<string | undefined> {
    return (await this.nodes(name)).find(({ ManagerStatus }) => ManagerStatus?.Leader)?.Description.Hostname
  }

  async untilUp(name: string): Promise<void> {
    await until(`${name} to listen`, PATIENCE_MS, () => {
      if (this.servers.pidOf(name) === null)
        throw new Error(`${name} has ended:\n${this.servers.logOf(name).slice(-2_000)}`)
      return existsSync(this.socketOf(name)) && this.api(name, '/version').then(Boolean, () => delay(200, false))
    })
  }

  /** The bridge drops its packets. */
  async cut(name: string): Promise<void> {
    await this.#ip('bridge', `link set ${name} nomaster`)
  }

  async heal(name: string): Promise<void> {
    await this.#ip('bridge', `link set ${name} master br0`)
  }

  /** A process holds the namespace, so that it outlives a killed daemon. */
  async #addNamespace(name: string): Promise<void> {
    this.servers.start(`net-${name}`, ['unshare', '--net', 'sleep', 'infinity'])
    await until(
      `the network of ${name}`,
      PATIENCE_MS,
      () => readlinkSync(this.#namespaceOf(name)) !== readlinkSync('/proc/self/ns/net'),
    )
  }

  #namespaceOf(name: string): string {
    return `/proc/${this.servers.pidOf(`net-${name}`)}/ns/net`
  }

  #ip(name: string, words: string): Promise<string> {
    return this.servers.run(['nsenter', `--net=${this.#namespaceOf(name)}`, 'ip', ...words.split(' ')])
  }

  async #startDaemon(name: string): Promise<void> {
    await this.#addNamespace(name)
    const holder = this.servers.pidOf(`net-${name}`)
    await this.#ip('bridge', `link add name ${name} up master br0 type veth peer name eth0 netns ${holder}`)
    for (const words of [`address add ${addressOf(name)}/24 dev eth0`, 'link set eth0 up', 'link set lo up'])
      await this.#ip(name, words)
    const folder = this.servers.folder(name)
    const configuration = this.servers.file(
      `${name}.json`,
      JSON.stringify({
        'data-root': folder,
        'deprecated-key-path': path.join(folder, 'key.json'),
        'storage-driver': 'vfs',
        bridge: 'none',
        iptables: false,
        'ip-masq': false,
        'ip-forward': false,
        'userland-proxy': false,
        labels: [`zone=zone-${name}`],
      }),
    )
    const folders = PACKAGES.flatMap((each) =>
      ['usr/sbin', 'usr/bin'].map((bin) => path.join(unpackedRoot(each) ?? '', bin)),
    )
    this.servers.start(
      name,
      [
        'nsenter',
        `--net=${this.#namespaceOf(name)}`,
        ...'unshare --mount --uts --ipc --pid --kill-child --mount-proc sh -c'.split(' '),
        CONFINE,
        name,
        ...['dockerd', '--config-file', configuration, '-H', `unix://${this.socketOf(name)}`],
      ],
      { PATH: [...folders, '/usr/sbin', '/usr/bin', '/bin'].join(':') },
    )
  }
}
