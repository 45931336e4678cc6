/** A real ZooKeeper ensemble on loopback. Its servers are called as Quorate calls them: server.1 and so on. */
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import type { Target } from '#contract/engines'
import { present } from '#core/base'
import { java, serveZooKeeper } from '#test/recipes/zookeeper'
import type { EtcdFiles } from '../../support/etcd-cluster'
import { freePorts } from '../../support/ports'
import { until } from '../../support/until'
import { installed, PATIENCE_MS, Servers } from './servers'

export const zooKeeperInstalled = (): boolean => installed('zookeeper', 'java', '/usr/share/java/zookeeper.jar')

export interface ZooKeeperOptions {
  /** Left out: the default whitelist. */
  readonly words?: string
  /**
   * The configuration tells no client ports. Each server then has an address of its own, and all have the same port.
   */
  readonly isStatic?: boolean
  /** A fourth server only observes. */
  readonly hasObserver?: boolean
  /** One server without an ensemble. */
  readonly isStandalone?: boolean
  /** Further lines of zoo.cfg. They come last, and so replace earlier ones. */
  readonly settings?: readonly string[]
  /** System properties, as `name=value`. */
  readonly properties?: readonly string[]
  /** Each server also takes TLS, at a port that the configuration does not tell. */
  readonly tls?: EtcdFiles
  /** Where a server reaches the quorum port of another one. Left out: directly. */
  readonly through?: (name: string, port: number, host: string) => Promise<number>
}

interface Server {
  readonly name: string
  readonly host: string
  readonly type: string
  readonly ports: Readonly<Record<'client' | 'secure' | 'quorum' | 'election', number>>
}

export class ZooKeeperCluster {
  readonly servers = new Servers('zookeeper')
  readonly members: Server[] = []

  static async start(options: ZooKeeperOptions = { words: 'srvr,mntr,conf' }): Promise<ZooKeeperCluster> {
    const cluster = new ZooKeeperCluster()
    try {
      for (const id of options.isStandalone === true ? [1] : options.hasObserver === true ? [1, 2, 3, 4] : [1, 2, 3]) {
        const [client = 0, secure = 0, quorum = 0, election = 0] = await freePorts(4)
        const shared = options.isStatic === true ? cluster.members[0]?.ports : undefined
        cluster.members.push({
          name: `server.${id}`,
          host: `127.0.0.${options.isStatic === true ? id : 1}`,
          type: id === 4 ? 'observer' : 'participant',
          ports: { client: shared?.client ?? client, secure: shared?.secure ?? secure, quorum, election },
        })
      }
      for (const member of cluster.members) await cluster.#start(member, options)
      await cluster.ready()
    } catch (error) {
      await cluster.close()
      throw error
    }
    return cluster
  }

  async ready(): Promise<void> {
    await until('all servers to serve', PATIENCE_MS, async () =>
      (await this.#modes()).every((mode) => mode !== undefined && mode !== 'read-only'),
    )
  }

  endpointOf(name: string, port: 'client' | 'secure' = 'client'): string {
    const { host, ports } = this.#member(name)
    return `${host}:${ports[port]}`
  }

  target(): Target {
    return { engine: 'zookeeper', endpoints: [this.endpointOf('server.1')], tls: null, auth: null }
  }

  /** Empty if the server does not answer. */
  say(name: string, word: string): Promise<string> {
    const { host, ports } = this.#member(name)
    const socket = connect({ host, port: ports.client, signal: AbortSignal.timeout(5_000) })
    socket.write(word)
    return text(socket).catch(() => '')
  }

  /** Runs one command of zkCli. */
  cli(name: string, ...command: readonly string[]): Promise<string> {
    return this.servers.run([
      ...java(),
      'org.apache.zookeeper.ZooKeeperMain',
      '-server',
      this.endpointOf(name),
      ...command,
    ])
  }

  /**
   * Creates a znode under `parent` with zkCli, at a server that serves if there is one. Gives up after some seconds.
   */
  async canCreateUnder(parent: string): Promise<boolean> {
    const serving = await Promise.any(
      this.members.map(async ({ name }) => {
        if (!(await this.say(name, 'srvr')).includes('Mode: ')) throw new Error(`${name} does not serve`)
        return name
      }),
    ).catch(() => 'server.1')
    const cli = [...java(), 'org.apache.zookeeper.ZooKeeperMain', '-server', this.endpointOf(serving)]
    return this.servers.run(['timeout', '8', ...cli, 'create', '-s', `${parent}/written-`]).then(
      () => true,
      () => false,
    )
  }

  leader(): Promise<string> {
    return until('a leader', PATIENCE_MS, async () => this.members[(await this.#modes()).indexOf('leader')]?.name)
  }

  async followers(): Promise<string[]> {
    const leader = await this.leader()
    return this.members.flatMap(({ name, type }) => (name !== leader && type === 'participant' ? [name] : []))
  }

  async breakOne(): Promise<void> {
    await this.servers.kill(present((await this.followers()).at(-1), 'there is a follower'))
  }

  close(): Promise<void> {
    return this.servers.close()
  }

  #member(name: string): Server {
    return present(
      this.members.find((each) => each.name === name),
      `there is a ${name}`,
    )
  }

  #modes(): Promise<(string | undefined)[]> {
    return Promise.all(this.members.map(async ({ name }) => /^Mode: (\S+)/m.exec(await this.say(name, 'srvr'))?.[1]))
  }

  async #start(
    own: Server,
    { words, isStatic = false, isStandalone = false, settings = [], properties = [], tls, through }: ZooKeeperOptions,
  ): Promise<void> {
    const lineOf = async ({ name, host, type, ports }: Server): Promise<string> => {
      const quorum =
        name === own.name || through === undefined ? ports.quorum : await through(own.name, ports.quorum, host)
      return `${name}=${host}:${quorum}:${ports.election}:${type}${isStatic ? '' : `;${host}:${ports.client}`}`
    }
    const keys =
      tls &&
      this.servers.file(
        'keys.pem',
        `${await this.servers.run(['openssl', 'pkey', '-in', tls.serverKey])}\n${readFileSync(tls.serverCertificate, 'utf8')}`,
      )
    serveZooKeeper(this.servers.place(own.name), {
      id: Number(own.name.replace('server.', '')),
      dataDir: this.servers.folder(own.name),
      jvm: [...java(), ...properties.map((each) => `-D${each}`)],
      settings: [
        // A server is given up after 10 s of silence.
        'tickTime=500',
        'initLimit=60',
        'syncLimit=20',
        'preAllocSize=1024',
        'skipACL=yes',
        `reconfigEnabled=${String(!isStatic)}`,
        ...(words === undefined ? [] : [`4lw.commands.whitelist=${words}`]),
        ...(isStatic || isStandalone ? [`clientPortAddress=${own.host}`, `clientPort=${own.ports.client}`] : []),
        ...(tls === undefined
          ? []
          : [
              `secureClientPortAddress=${own.host}`,
              `secureClientPort=${own.ports.secure}`,
              'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
              `ssl.keyStore.location=${keys ?? ''}`,
              `ssl.trustStore.location=${tls.ca}`,
              'ssl.hostnameVerification=false',
            ]),
        ...(await Promise.all(isStandalone ? [] : this.members.map(lineOf))),
        ...settings,
      ],
    })
  }
}
