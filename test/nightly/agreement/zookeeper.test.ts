import { connect, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'
import type { Target } from '#contract/engines'
import { present } from '#core/base'
import { canStallDisks, firewallBefore, stallDisk, type Firewall } from '../../integration/engines/support/hanging'
import {
  ZooKeeperCluster,
  zooKeeperInstalled,
  type ZooKeeperOptions,
} from '../../integration/engines/support/zookeeper'
import { openSession, SESSION_TIMEOUT_MS } from '../../integration/engines/support/zookeeper-session'
import { AFTER_A_FAILOVER } from './incident'
import { agreement, type Situation } from './table'

/** A server is given up after 4 s of silence. */
const SYNC_LIMIT = 'syncLimit=8'
const APPLICATION = '127.0.0.5'

/** The console reaches each server through a firewall of its own. */
class Ensemble {
  readonly zookeeper: ZooKeeperCluster
  readonly firewalls = new Map<string, Firewall>()
  /** A test write goes under each. */
  parents = ['']
  release = (): Promise<void> => Promise.resolve()
  /** An address from which a test write connects too. */
  application: string | null = null
  readonly #sockets: Socket[] = []
  readonly #killed = new Set<string>()

  constructor(zookeeper: ZooKeeperCluster) {
    this.zookeeper = zookeeper
  }

  target(): Target {
    return { ...this.zookeeper.target(), endpoints: [...this.firewalls.values()].map(({ endpoint }) => endpoint) }
  }

  async follower(): Promise<string> {
    return present((await this.zookeeper.followers())[0], 'there is a follower')
  }

  async kill(...names: readonly string[]): Promise<void> {
    for (const name of names) {
      this.#killed.add(name)
      await Promise.all([this.zookeeper.servers.kill(name), this.firewalls.get(name)?.shut()])
    }
  }

  /** Resolves to whether any server grants a session to this address. The sessions stay open. */
  async connectFrom(localAddress: string): Promise<boolean> {
    const sockets = this.zookeeper.members.map(({ host, ports }) =>
      connect({ host, port: ports.client, localAddress }).on('error', () => undefined),
    )
    this.#sockets.push(...sockets)
    return (await Promise.allSettled(sockets.map(openSession))).some(({ status }) => status === 'fulfilled')
  }

  /** Holds up the flushes of these servers, while an application keeps opening sessions, which are transactions. */
  async disturb(names: readonly string[]): Promise<void> {
    const { servers } = this.zookeeper
    const releases = await Promise.all(
      names.map((name) => {
        const [pid = 0] = servers.pause(name)
        servers.resume(name)
        return stallDisk(pid)
      }),
    )
    const timer = setInterval(() => void this.connectFrom(APPLICATION), 1_000)
    this.release = async () => {
      clearInterval(timer)
      for (const socket of this.#sockets.splice(0)) socket.destroy()
      await Promise.all(releases.map((release) => release()))
    }
  }

  hide(name: string): void {
    present(this.firewalls.get(name), 'it has a firewall').isDropping = true
  }

  async restore(): Promise<void> {
    await this.release()
    for (const { name } of this.zookeeper.members) {
      if (this.#killed.delete(name)) this.zookeeper.servers.restart(name)
      else this.zookeeper.servers.resume(name)
    }
    await Promise.all([...this.firewalls.values()].map((firewall) => firewall.open()))
    await this.zookeeper.ready()
  }

  async close(): Promise<void> {
    await this.release()
    await Promise.all([...[...this.firewalls.values()].map((firewall) => firewall.shut()), this.zookeeper.close()])
  }
}

const isInstalled = zooKeeperInstalled()

function table(options: ZooKeeperOptions, situations: readonly Situation<Ensemble>[]): void {
  agreement('zookeeper', {
    isInstalled,
    situations,
    async start() {
      const settings = [SYNC_LIMIT, ...(options.settings ?? [])]
      const ensemble = new Ensemble(await ZooKeeperCluster.start({ words: 'srvr,mntr,conf', ...options, settings }))
      for (const { name, host, ports } of ensemble.zookeeper.members)
        ensemble.firewalls.set(name, await firewallBefore(host, ports.client))
      return ensemble
    },
    async tryWrite(ensemble) {
      const { zookeeper, parents, application } = ensemble
      const created = await Promise.all(parents.map((parent) => zookeeper.canCreateUnder(parent)))
      if (application !== null) created.push(await ensemble.connectFrom(application))
      return created.every(Boolean) ? 'accepted' : created.some(Boolean) ? 'partial' : 'refused'
    },
  })
}

const nothing = () => Promise.resolve()
const restore = (ensemble: Ensemble) => ensemble.restore()
const fail = async (ensemble: Ensemble) => ensemble.kill(await ensemble.zookeeper.leader())

table({ hasObserver: true, properties: ['zookeeper.enforceQuota=true'] }, [
  {
    name: 'three voters and an observer are healthy',
    arrange: nothing,
    fail,
    restore,
    writes: 'accepted',
    canLose: 1,
    says: /server\.4 is an observer/,
    alerts: [],
  },
  {
    name: 'a follower is frozen',
    arrange: async (ensemble) => ensemble.zookeeper.servers.pause(await ensemble.follower()),
    restore,
    writes: 'accepted',
    canLose: 0,
    says: /is unreachable/,
    alerts: ['node-failed'],
    step: 'reach-member',
  },
  {
    name: 'only the console cannot reach a follower',
    arrange: async (ensemble) => {
      ensemble.hide(await ensemble.follower())
    },
    restore,
    writes: 'accepted',
    late: { because: 'the member responds at the address that it advertises', alerts: [] },
    alerts: ['not-observed'],
    step: 'check-route',
  },
  {
    name: 'two voters are killed, and the observer does not make up for them',
    restore,
    arrange: async (ensemble) => ensemble.kill(...(await ensemble.zookeeper.followers())),
    writes: 'refused',
    says: /1 of 3 voters/,
    alerts: ['node-failed', 'quorum-lost'],
  },
  {
    name: 'a hard quota is used up',
    async arrange(ensemble) {
      await ensemble.zookeeper.cli('server.1', 'create', '/shop')
      await ensemble.zookeeper.cli('server.1', 'setquota', '-N', '1', '/shop')
      ensemble.parents = ['', '/shop']
    },
    writes: 'partial',
    says: /hard quota is rejecting writes under \/shop/,
    alerts: ['zookeeper.quota-exceeded'],
    passing: ['zookeeper.quota-reached'],
  },
])

table({ isStatic: true, properties: ['readonlymode.enabled=true'] }, [
  {
    name: 'only the console cannot reach the leader',
    arrange: async (ensemble) => {
      ensemble.hide(await ensemble.zookeeper.leader())
    },
    restore,
    writes: 'accepted',
    unknownBecause: 'followers do not name their leader, and go on for syncLimit without one',
    alerts: ['not-observed'],
    step: 'check-route',
  },
  {
    name: 'the leader is frozen',
    restore,
    arrange: async ({ zookeeper }) => zookeeper.servers.pause(await zookeeper.leader()),
    writes: 'accepted',
    canLose: 0,
    alerts: ['node-failed'],
    passing: ['no-leader'],
    severity: AFTER_A_FAILOVER,
    step: 'reach-member',
  },
  {
    name: 'the last server is in read-only mode',
    arrange: async (ensemble) => ensemble.kill(...(await ensemble.zookeeper.followers())),
    writes: 'refused',
    says: /1 of 3 voters/,
    alerts: ['node-failed', 'quorum-lost', 'zookeeper.read-only'],
  },
])

table({ settings: ['group.1=1:2:3', 'weight.1=2', 'weight.2=1', 'weight.3=0'] }, [
  {
    name: 'one server has most of the weight, and another has none',
    arrange: nothing,
    restore,
    writes: 'accepted',
    canLose: 0,
    says: /server\.3 has weight 0/,
    alerts: [],
  },
  {
    name: 'the heavy server goes on alone',
    arrange: (ensemble) => ensemble.kill('server.2', 'server.3'),
    restore,
    writes: 'accepted',
    canLose: 0,
    alerts: ['node-failed'],
    passing: ['no-leader'],
    severity: AFTER_A_FAILOVER,
  },
  {
    name: 'the heavy server is killed, and two of three are left',
    arrange: (ensemble) => ensemble.kill('server.1'),
    writes: 'refused',
    alerts: ['node-failed', 'quorum-lost'],
  },
])

table({ words: 'srvr,mntr,conf,cons', settings: ['maxClientCnxns=20', `maxSessionTimeout=${SESSION_TIMEOUT_MS}`] }, [
  {
    name: 'the host of an application has reached maxClientCnxns',
    async arrange(ensemble) {
      for (let count = 0; count < 20; count += 1) await ensemble.connectFrom(APPLICATION)
      ensemble.application = APPLICATION
      await ensemble.disturb([])
      // Other hosts keep writing. Commits that ended with the first rejection would show that a writer is locked out.
      let host = 0
      const others = setInterval(() => void ensemble.connectFrom(`127.0.1.${(host++ % 250) + 1}`), 1_000)
      onTestFinished(() => clearInterval(others))
    },
    writes: 'partial',
    mayBeReader: true,
    says: /maxClientCnxns=20, 127\.0\.0\.5 × 20/,
    alerts: ['connections-rejected'],
    step: 'free-connections',
  },
])

if (canStallDisks())
  table({ settings: ['syncLimit=600', 'maxClientCnxns=0'] }, [
    {
      name: 'the log of the leader hangs, and the followers store for it',
      arrange: async (ensemble) => ensemble.disturb([await ensemble.zookeeper.leader()]),
      restore,
      writes: 'accepted',
      canLose: 0,
      alerts: ['zookeeper.log-stalled'],
      step: 'relieve-disk',
    },
    {
      name: 'the logs of both followers hang, within syncLimit',
      arrange: async (ensemble) => ensemble.disturb(await ensemble.zookeeper.followers()),
      writes: 'refused',
      says: /Requests are waiting on/,
      alerts: ['zookeeper.stalled'],
      step: 'relieve-disk',
    },
  ])

table({ isStandalone: true }, [
  {
    name: 'a standalone server is healthy',
    arrange: nothing,
    restore,
    writes: 'accepted',
    canLose: 0,
    says: /standalone mode/,
    alerts: [],
  },
  ...(canStallDisks()
    ? [
        {
          name: 'the disk of a standalone server hangs',
          async arrange(ensemble: Ensemble) {
            const [pid = 0] = ensemble.zookeeper.servers.pause('server.1')
            ensemble.zookeeper.servers.resume('server.1')
            ensemble.release = await stallDisk(pid)
          },
          writes: 'refused',
          says: /Requests are waiting on/,
          alerts: ['zookeeper.stalled'],
          step: 'relieve-disk',
        } as const,
      ]
    : []),
])
