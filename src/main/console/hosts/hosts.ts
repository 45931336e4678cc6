/** The machines that clusters run on: the console's own, and others that are reached over SSH. */
import { ok, type Result } from '../../../core/base'
import type { EnterCode, ReachCode, ReachStep } from '../../../contract/reach'
import { stepOf, type Network } from '../../ssh'
import type { Host } from './host'
import { enterHost, readPrograms, type Entered, type Programs } from './remote/enter'
import { keeperChannel } from './remote/lines'
import { RemoteHost } from './remote/remote-host'

/** What is remembered of another host, so that its members are known before it is reached. */
export interface Place {
  /** Its name in the SSH configuration. */
  readonly name: string
  /** Where its members listen: the address that hosts use among themselves. */
  readonly address: string
  /** Where it keeps the folders of clusters. */
  readonly directory: string
  /** The SSH configuration that knows the name; left out: the user's own. */
  readonly config?: string
}

export interface HostsOptions {
  readonly local: Host
  /** The network as an SSH configuration describes it. */
  readonly network: (config: string | null, agreed: Agreed) => Network
  /** The folder with the built programs that other hosts need. */
  readonly programs: string
  /** The release of this console. */
  readonly version: string
  /** Returns the Node that the user has named for hosts without one, or nothing. */
  readonly nodeFile: () => string
  readonly log: { warn(text: string): void }
  /** Hears how the last step to a host ended: Quorate itself works there, or not. */
  readonly tell: (host: string, step: ReachStep<FindCode>) => void
}

/** What somebody has said yes to before it is asked. */
export interface Agreed {
  readonly acceptNew: boolean
  readonly allowCommands: boolean
}

export interface FindOptions extends Agreed {
  /** Null: the one that SSH connects to. */
  readonly address: string | null
  readonly config: string | null
}

export type FindCode = ReachCode | EnterCode

export class Hosts {
  private readonly options: HostsOptions
  private readonly others = new Map<string, RemoteHost>()
  private readonly networks = new Map<string | null, Network>()
  private programs: Promise<Programs> | null = null

  constructor(options: HostsOptions) {
    this.options = options
  }

  /** Returns the host of a member. Without a place it runs here. */
  of(place: Place | undefined): Host {
    return place === undefined ? this.options.local : this.remote(place)
  }

  remote(place: Place): RemoteHost {
    const key = JSON.stringify([place.config, place.name, place.address, place.directory])
    const known = this.others.get(key)
    if (known !== undefined) return known
    const { name, address, directory, config = null } = place
    const host = new RemoteHost({
      name,
      address,
      directory,
      log: this.options.log,
      program: async () => (await this.readPrograms()).wanted.version,
      build: async () => (await this.readPrograms()).build,
      findBreak: (ms) => this.network(config).findBreak(name, ms),
      enter: async () => {
        const entered = await this.enter(name, this.network(config))
        return entered.ok ? ok(keeperChannel(entered.value.stream)) : entered
      },
    })
    this.others.set(key, host)
    return host
  }

  /** Goes to a host for the first time, and learns what has to be remembered of it. */
  async find(name: string, { address, config, ...agreed }: FindOptions): Promise<Result<Place, FindCode>> {
    const isAlone = agreed.acceptNew || agreed.allowCommands
    const network = isAlone ? this.options.network(config, agreed) : this.network(config)
    const entered = await this.enter(name, network)
    if (isAlone) network.close()
    if (!entered.ok) return entered
    const { stream, address: reachedAt, directory } = entered.value
    stream.destroy()
    return ok({ name, address: address ?? reachedAt, directory, ...(config !== null && { config }) })
  }

  /** Ends connections that no longer answer, and tries every host again. */
  async check(): Promise<void> {
    const retry = (): void => {
      for (const each of this.others.values()) each.retry()
    }
    retry()
    await Promise.all([...this.networks.values()].map((each) => each.check()))
    retry()
  }

  close(): void {
    for (const each of this.others.values()) each.close()
    for (const each of this.networks.values()) each.close()
    this.options.local.close()
  }

  /** The connections that everything shares which goes to other machines. */
  network(config: string | null): Network {
    const network =
      this.networks.get(config) ?? this.options.network(config, { acceptNew: false, allowCommands: false })
    this.networks.set(config, network)
    return network
  }

  private readPrograms(): Promise<Programs> {
    return (this.programs ??= readPrograms(this.options.programs, this.options.version))
  }

  private async enter(name: string, network: Network): Promise<Result<Entered, FindCode>> {
    const connection = await network.connect(name)
    const tell = (text: string, share: number): void =>
      this.options.tell(name, { ...stepOf('channel', ok(null), text), share })
    const found = connection.ok
      ? await enterHost(connection.value, await this.readPrograms(), tell, this.options.nodeFile())
      : connection
    // What goes wrong on a host does not name it.
    const entered =
      found.ok || !connection.ok
        ? found
        : { ...found, error: { ...found.error, message: `${name}: ${found.error.message}` } }
    this.options.tell(name, stepOf('channel', entered, 'Quorate works there.'))
    return entered
  }
}
