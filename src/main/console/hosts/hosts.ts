/** Registry of the hosts that run clusters: the local machine and remote ones reached over SSH. */
import { fail, ok, t, textOf, type Result, type Text } from '#core/base'
import type { BootstrapErrorCode, SshErrorCode, SshConnectionStep } from '#contract/ssh-connection'
import { traceStep, type SshConnectionPool } from '#main/ssh'
import type { Host } from './host'
import { connectDaemon, readPrograms, type DaemonConnection, type Programs } from './remote/connect-daemon'
import { daemonChannel } from './remote/line-reader'
import { RemoteHost } from './remote/remote-host'

/** Stored description of a remote host, so that its members are known before it is connected. */
export interface HostSpec {
  /** Host alias in the SSH configuration. */
  readonly name: string
  /** Address that its members listen on, used for traffic between hosts. */
  readonly address: string
  /** Directory that holds the cluster folders. */
  readonly directory: string
  /** SSH configuration file that defines the alias. Defaults to the user's own. */
  readonly config?: string
}

export interface HostsOptions {
  readonly local: Host
  /** Creates the network described by an SSH configuration. */
  readonly network: (config: string | null, consent: SshConsent) => SshConnectionPool
  /** Folder with the built programs to install on remote hosts. */
  readonly programs: string
  /** Release version of this console. */
  readonly version: string
  /** Returns the user-supplied Node file for hosts without Node, or '' if there is none. */
  readonly nodeFile: () => string
  readonly log: { warn(text: string): void }
  /** Receives the result of the last step of a connection trace: whether Quorate itself runs on the host. */
  readonly onStep: (host: string, step: SshConnectionStep<HostConnectCode>) => void
}

/** SSH prompts that the user has approved in advance. */
export interface SshConsent {
  readonly acceptNew: boolean
  readonly allowCommands: boolean
}

export interface ResolveOptions extends SshConsent {
  /** Null to use the address that SSH connects to. */
  readonly address: string | null
  readonly config: string | null
}

export type HostConnectCode = SshErrorCode | BootstrapErrorCode

export class Hosts {
  private readonly options: HostsOptions
  private readonly remoteHosts = new Map<string, RemoteHost>()
  private readonly networks = new Map<string | null, SshConnectionPool>()
  private programs: Promise<Programs> | null = null

  constructor(options: HostsOptions) {
    this.options = options
  }

  /** Returns a member's host: the local one if `spec` is undefined. */
  of(spec: HostSpec | undefined): Host {
    return spec === undefined ? this.options.local : this.remote(spec)
  }

  remote(spec: HostSpec): RemoteHost {
    const key = JSON.stringify([spec.config, spec.name, spec.address, spec.directory])
    const known = this.remoteHosts.get(key)
    if (known !== undefined) return known
    const { name, address, directory, config = null } = spec
    const host = new RemoteHost({
      name,
      address,
      directory,
      log: this.options.log,
      program: async () => (await this.readPrograms()).wanted.version,
      build: async () => (await this.readPrograms()).build,
      findBreak: (ms) => this.network(config).findBreak(name, ms),
      connectDaemon: async () => {
        const connected = await this.connectDaemon(name, this.network(config))
        return connected.ok ? ok(daemonChannel(connected.value.stream)) : connected
      },
    })
    this.remoteHosts.set(key, host)
    return host
  }

  /** Connects to a host for the first time and returns the spec to store for it. */
  async resolve(
    name: string,
    { address, config, ...consent }: ResolveOptions,
  ): Promise<Result<HostSpec, HostConnectCode>> {
    const needsOwnNetwork = consent.acceptNew || consent.allowCommands
    const network = needsOwnNetwork ? this.options.network(config, consent) : this.network(config)
    const connected = await this.connectDaemon(name, network)
    if (needsOwnNetwork) network.close()
    if (!connected.ok) return connected
    const { stream, address: reachedAt, directory } = connected.value
    stream.destroy()
    return ok({ name, address: address ?? reachedAt, directory, ...(config !== null && { config }) })
  }

  /** Closes unresponsive connections and retries every host. */
  async check(): Promise<void> {
    const retry = (): void => {
      for (const each of this.remoteHosts.values()) each.retry()
    }
    retry()
    await Promise.all([...this.networks.values()].map((each) => each.check()))
    retry()
  }

  close(): void {
    for (const each of this.remoteHosts.values()) each.close()
    for (const each of this.networks.values()) each.close()
    this.options.local.close()
  }

  /** Returns the shared connections for all traffic to remote machines. */
  network(config: string | null): SshConnectionPool {
    const network =
      this.networks.get(config) ?? this.options.network(config, { acceptNew: false, allowCommands: false })
    this.networks.set(config, network)
    return network
  }

  private readPrograms(): Promise<Programs> {
    return (this.programs ??= readPrograms(this.options.programs, this.options.version))
  }

  private async connectDaemon(
    name: string,
    network: SshConnectionPool,
  ): Promise<Result<DaemonConnection, HostConnectCode>> {
    const connection = await network.connect(name)
    const reportProgress = (text: Text, share: number): void =>
      this.options.onStep(name, { ...traceStep('channel', ok(null), text), share })
    const found = connection.ok
      ? await connectDaemon(connection.value, await this.readPrograms(), reportProgress, this.options.nodeFile())
      : connection
    // Errors raised on the host do not include its name.
    const connected =
      found.ok || !connection.ok
        ? found
        : fail(found.error.code, t`${name}: ${textOf(found.error, 'message')}`, textOf(found.error, 'hint'))
    this.options.onStep(name, traceStep('channel', connected, t`Quorate can run on this host.`))
    return connected
  }
}
