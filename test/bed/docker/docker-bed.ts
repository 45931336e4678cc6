/** A bed with a Docker daemon on the host `docker`, and Quorate on the host `console`. */
import path from 'node:path'
import { currentPrograms } from '#scripts/setup/engines.mjs'
import { DOCKER_PACKAGES, unpackedRoot } from '#scripts/setup/unpacked.mjs'
import { Bed, canMakeBed } from '../bed'
import { BedConsole } from '../console'
import { HOME, type Host } from '../host'
import { CONTAINER_SUBNET, startDaemon } from './daemon'
import { IMAGE_ENGINES } from './images'
import { Project, type Stack } from './project'

/** On both, published ports are on the console's loopback. On `desktop`, packets to containers' addresses get lost. */
export type Platform = 'linux' | 'desktop'

/** Returns whether this process can start the daemon, and says why not. */
export function canRunDocker(): boolean {
  const isInstalled =
    DOCKER_PACKAGES.every((name) => unpackedRoot(name) !== null) &&
    [...IMAGE_ENGINES, 'docker-compose'].every((name) => currentPrograms(name) !== null)
  if (!isInstalled) console.warn('SKIPPED: Docker is not unpacked. Run as root: npm run nightly -- compose')
  return isInstalled && canMakeBed()
}

export class DockerBed {
  readonly bed: Bed
  readonly host: Host
  /** `DOCKER_HOST` names it on every host. */
  readonly socket: string
  readonly #closers: (() => unknown)[] = []

  /** For `await using`. */
  static async start(platform: Platform = 'desktop'): Promise<DockerBed> {
    const docker = new DockerBed(await Bed.start(['docker', 'console']))
    try {
      await startDaemon(docker.host, docker.socket)
      await docker.#connectConsole(platform)
      return docker
    } catch (error) {
      await docker.close()
      throw error
    }
  }

  private constructor(bed: Bed) {
    this.bed = bed
    this.host = bed.host('docker')
    this.socket = path.join(bed.directory, 'daemon.sock')
    for (const { environment } of bed.hosts)
      Object.assign(environment, { DOCKER_HOST: `unix://${this.socket}`, DOCKER_CONFIG: `${HOME}/.docker` })
  }

  /** Resolves once the stack replicates. */
  async up(name: string, stack: Stack): Promise<Project> {
    const project = new Project(this.bed, this.socket, name, stack)
    this.#closers.push(() => project.stopWriters())
    try {
      await project.up()
      await stack.untilReady(project)
      return project
    } catch (cause) {
      throw new Error(`${name} did not start.\n${await project.compose('logs --tail 15')}`, { cause })
    }
  }

  /** Starts `quorate serve` with this configuration file. */
  async startConsole(config: object = {}): Promise<BedConsole> {
    const quorate = new BedConsole(this.bed, 'console', config)
    this.#closers.push(() => quorate.close())
    await quorate.start()
    return quorate
  }

  async close(): Promise<void> {
    await Promise.all([...this.#closers.map((close) => close()), this.bed.close()])
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #connectConsole(platform: Platform): Promise<void> {
    const { address } = this.host
    await this.bed.host('console').run(
      `ip route add ${CONTAINER_SUBNET} via ${address}; echo 1 >/proc/sys/net/ipv4/conf/eth0/route_localnet; cat | nft -f -`,
      `table ip docker {
        set published { type inet_service; }
        chain output { type nat hook output priority -100; ip daddr 127.0.0.1 tcp dport @published dnat to ${address}; }
        chain postrouting { type nat hook postrouting priority 100; oif eth0 ip saddr 127.0.0.1 masquerade; }
      }\n`,
    )
    if (platform === 'desktop')
      await this.host.run(
        'cat | nft -f -',
        `table ip desktop {
        chain prerouting { type filter hook prerouting priority 0; iif eth0 ip daddr ${CONTAINER_SUBNET} drop; }
      }\n`,
      )
  }
}
