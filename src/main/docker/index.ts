/** The Docker daemons that a process uses. Every request passes the check for consent here. */
import type { Route } from '#contract/engines'
import { fail, ok, t } from '#core/base'
import type { Tunnels } from '../ssh'
import { DockerClient } from './client'
import { Dialer } from './dialer'
import { endpointOn, parseEndpoint } from './endpoint'
import { directMachine, sshMachine } from './machine'
import { Project } from './project'
import { ContainerTunnels } from './tunnels'

export { filtersOf, NO_TIMEOUT, type DockerClient } from './client'
export { isRunning, type Container } from './container'
export { defaultEndpoint } from './endpoint'
export { collect, exec, runContainer } from './process'
export type { ContainerTunnels, Project }

export interface DaemonName {
  /** As in DOCKER_HOST. */
  readonly daemon: string
  readonly sshConfig?: string | undefined
}

export interface DaemonsPorts {
  readonly isAllowed: (name: DaemonName) => boolean
  readonly tunnels: (host: string, sshConfig: string | null) => Pick<Tunnels, 'connectHost'>
}

/** With `via`, a socket is on that host. */
export const daemonOf = ({ via, sshConfig }: Route, daemon: string | undefined): DaemonName => ({
  daemon: via === undefined ? (daemon ?? '') : endpointOn(via, daemon),
  ...(sshConfig !== undefined && { sshConfig }),
})

function cached<Value>(cache: Map<string, Value>, parts: readonly unknown[], create: () => Value): Value {
  const key = JSON.stringify(parts)
  const value = cache.get(key) ?? create()
  cache.set(key, value)
  return value
}

export class Daemons {
  readonly #ports: DaemonsPorts
  readonly #clients = new Map<string, DockerClient>()
  readonly #projects = new Map<string, Project>()
  readonly #dialers = new Map<string, Dialer>()

  constructor(ports: DaemonsPorts) {
    this.#ports = ports
  }

  client({ daemon, sshConfig }: DaemonName): DockerClient {
    return cached(this.#clients, [daemon, sshConfig], () => {
      const endpoint = parseEndpoint(daemon)
      if (!endpoint.ok) return new DockerClient(daemon, () => endpoint)
      const { value } = endpoint
      const machine =
        value.kind === 'ssh'
          ? sshMachine(this.#ports.tunnels(value.host, sshConfig ?? null), value.path)
          : directMachine(value)
      const refusal = fail(
        'no-rights',
        t`Quorate has not been allowed to use Docker at ${daemon}.`,
        t`Attach the project again on the console’s machine, or declare the cluster in the configuration file.`,
      )
      return new DockerClient(daemon, () => (this.#ports.isAllowed({ daemon, sshConfig }) ? ok(machine) : refusal))
    })
  }

  project(at: DaemonName, name: string): Project {
    return cached(this.#projects, [at.daemon, at.sshConfig, name], () => new Project(this.client(at), name))
  }

  tunnels(route: Route, { project: name, daemon, relay }: NonNullable<Route['compose']>): ContainerTunnels {
    const at = daemonOf(route, daemon)
    const project = this.project(at, name)
    const dialer = cached(this.#dialers, [at, name, relay], () => new Dialer(project, relay))
    return new ContainerTunnels(project, dialer)
  }

  close(): void {
    for (const each of [...this.#dialers.values(), ...this.#projects.values()]) each.close()
  }
}
