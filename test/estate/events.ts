/** What can happen to an estate. Each event includes the end of its fault, but no repair. */
import { setTimeout as delay } from 'node:timers/promises'
import { present } from '#core/base'
import { DATA, MEMBERS, type Heal, type Host } from '../bed'
import { allow } from '../bed/nemesis/pace'
import { cutOff, killOn, powerOff } from '../bed/outages'
import { PROXY } from './entry-point'
import { STORE, type Cluster, type Estate } from './estate'

/** Longer than Patroni's lease and Sentinel's `down-after`, which are 30 s each. */
const PAST_TIMERS_MS = 40_000
/** Longer than the delays of the alerts on a member that is down. */
const NOTICEABLE_MS = 20_000
const FAILOVER_MS_MAX = 60_000
const AFTER_FAILOVER_MS = 8_000

export interface Scene {
  readonly estate: Estate
  /** The host of all leaders, when the event begins. */
  readonly leader: Host
  readonly victim: Host
  /** The two hosts besides the victim, of which the first has no leader. */
  readonly others: readonly [Host, Host]
  /** Whose process fails, in an event of one process. */
  readonly cluster: Cluster
}

/** What failed. */
export type Culprit =
  | { readonly kind: 'host' | 'disk'; readonly hosts: readonly string[] }
  | { readonly kind: 'process'; readonly hosts: readonly string[]; readonly cluster: Cluster }
  | { readonly kind: 'store' }
  | { readonly kind: 'entry-point' }

export interface EstateEvent {
  /** Omitted if the event is harmless. */
  culprit?(scene: Scene): Culprit
  /** It makes sense only while the console runs. */
  readonly needsConsole?: true
  happen(scene: Scene): Promise<unknown>
}

const theHost = ({ victim }: Scene): Culprit => ({ kind: 'host', hosts: [victim.name] })
const theProcess = ({ victim, cluster }: Scene): Culprit => ({ kind: 'process', hosts: [victim.name], cluster })
const serviceOf = ({ estate, cluster }: Scene): string => estate.databases[cluster].engine.service

async function lasting(durationMs: number, fault: Promise<Heal>): Promise<void> {
  const heal = await fault
  await delay(durationMs)
  await heal()
}

/** The fault lasts until the applications have written again for a while, if it has stopped them. */
async function pastFailover(estate: Estate, fault: Promise<Heal>): Promise<void> {
  const heal = await fault
  await delay(NOTICEABLE_MS - AFTER_FAILOVER_MS)
  await allow(() => estate.isWriting, FAILOVER_MS_MAX)
  await delay(AFTER_FAILOVER_MS)
  await heal()
}

/** The host loses its peers a second before its clients, so a primary acknowledges writes that will be lost. */
async function cutOffUnevenly({ estate: { bed }, victim, others: [one, other] }: Scene): Promise<Heal> {
  await bed.drop(victim.name, [one.name, other.name])
  await delay(1_000)
  await cutOff(bed, victim)
  return () => bed.heal()
}

/** A frozen machine's kernel is silent too. */
async function freeze({ estate, victim }: Scene): Promise<Heal> {
  const thaw = await victim.freeze()
  const reconnect = await cutOff(estate.bed, victim)
  return () => reconnect().then(thaw)
}

/** Healing frees the space, and starts what has crashed, as its unit would. */
async function fillDisk({ victim }: Scene): Promise<Heal> {
  const sizeKb = await victim.run('df -k --output=size . | tail -1')
  await victim.fillDisk()
  return async () => {
    await victim.stop('filler')
    victim.services.delete('filler')
    await victim.run(`rm filler; mount -o remount,size=${sizeKb}k ${DATA}`)
    await victim.boot()
  }
}

async function switchOverWithQuorate({ quorate }: Estate): Promise<void> {
  const { plan } = await quorate.succeed('plan', 'orders', 'switchover')
  await quorate.succeed('apply', present(plan, 'it has succeeded').id, '--yes')
}

async function leaveProxyBehind({ estate, leader }: Scene): Promise<Heal> {
  await estate.entryPoint.reloadProxy(leader)
  await switchOverWithQuorate(estate)
  return () => estate.entryPoint.reloadProxy()
}

/** The switchover is Patroni's own, so the console does not expect it. */
async function leavePoolersBehind({ estate: { entryPoint }, leader, others: [follower] }: Scene): Promise<Heal> {
  await entryPoint.reloadPoolers(leader)
  await leader.run(`patronictl -c patroni.yml switchover --candidate ${follower.name} --force`)
  return () => entryPoint.reloadPoolers()
}

/** Such a fault leaves no trace in the members' logs, so only a watching console can find it. */
const ofEntryPoint = (fault: (scene: Scene) => Promise<Heal>): EstateEvent => ({
  culprit: () => ({ kind: 'entry-point' }),
  needsConsole: true,
  happen: (scene) => lasting(PAST_TIMERS_MS, fault(scene)),
})

/** Harmless and harmful kinds alternate, so that a short run has both. */
export const EVENTS = {
  'power-loss': {
    culprit: theHost,
    happen: ({ estate, victim }) => pastFailover(estate, powerOff(estate.bed, victim)),
  },
  'two-hosts': {
    culprit: ({ victim, others: [second] }) => ({ kind: 'host', hosts: [victim.name, second.name] }),
    async happen({ estate: { bed }, victim, others: [second] }) {
      const boot = await powerOff(bed, victim)
      await delay(60_000)
      await lasting(NOTICEABLE_MS, powerOff(bed, second))
      await boot()
    },
  },
  'console-offline': {
    needsConsole: true,
    happen: ({ estate: { bed } }) => lasting(PAST_TIMERS_MS, bed.drop('console', [...MEMBERS, PROXY.host, 'switch'])),
  },
  'cut-off': { culprit: theHost, happen: (scene) => pastFailover(scene.estate, cutOffUnevenly(scene)) },
  killed: {
    culprit: theProcess,
    async happen(scene) {
      const start = await scene.victim.kill(serviceOf(scene))
      // The server of Patroni is not among its descendants, but it is in its unit.
      if (scene.cluster === 'orders') await scene.victim.kill('postgres')
      await start()
    },
  },
  deployment: {
    async happen({ estate }) {
      const { orders } = estate.databases
      const migration = 'alter table written add column note text; select pg_sleep(1); alter table written drop note'
      await orders.query(await orders.primary(), migration)
      await estate.stopApplications()
      await delay(10_000)
      await estate.startApplications()
    },
  },
  'store-majority': {
    culprit: () => ({ kind: 'store' }),
    happen: ({ estate, victim, others: [second] }) =>
      lasting(PAST_TIMERS_MS, killOn([victim, second], estate.databases[STORE].engine.service)),
  },
  reboot: { culprit: theHost, happen: ({ estate, victim }) => lasting(NOTICEABLE_MS, powerOff(estate.bed, victim)) },
  maintenance: {
    needsConsole: true,
    async happen({ estate: { bed, quorate }, victim }) {
      await quorate.succeed('maintenance', 'start', victim.name, '--stop', '--wait', '--yes')
      await lasting(NOTICEABLE_MS, powerOff(bed, victim))
      await quorate.succeed('maintenance', 'end', victim.name, '--timeout', '90s')
    },
  },
  'stays-down': {
    culprit: theHost,
    async happen(scene) {
      const { estate, victim } = scene
      const reconnect = await cutOff(estate.bed, victim)
      await victim.kill()
      await pastFailover(estate, Promise.resolve(reconnect))
      for (const service of victim.services) if (service !== serviceOf(scene)) await victim.start(service)
      await delay(NOTICEABLE_MS)
    },
  },
  'all-power': {
    culprit: () => ({ kind: 'host', hosts: MEMBERS }),
    happen: ({ estate, victim, others }) => lasting(NOTICEABLE_MS, powerOff(estate.bed, victim, ...others)),
  },
  backup: {
    happen: ({ estate }) => Promise.all(Object.values(estate.databases).map(async (db) => db.engine.backUp?.(db))),
  },
  freeze: { culprit: theHost, happen: (scene) => pastFailover(scene.estate, freeze(scene)) },
  upgrade: {
    culprit: theProcess,
    async happen(scene) {
      await scene.victim.stop(serviceOf(scene))
      await delay(5_000)
      await scene.victim.start(serviceOf(scene))
    },
  },
  'disk-full': {
    culprit: ({ victim }) => ({ kind: 'disk', hosts: [victim.name] }),
    happen: (scene) => lasting(PAST_TIMERS_MS, fillDisk(scene)),
  },
  quiet: {
    async happen({ estate }) {
      await estate.stopApplications()
      await delay(60_000)
      await estate.startApplications()
    },
  },
  'proxy-dies': ofEntryPoint(({ estate }) => estate.entryPoint.killProxy()),
  'no-backend': ofEntryPoint(({ estate }) => estate.entryPoint.blockChecks()),
  'proxy-reload': {
    needsConsole: true,
    happen: ({ estate }) => estate.entryPoint.reloadProxy().then(() => delay(NOTICEABLE_MS)),
  },
  'proxy-stale': ofEntryPoint(leaveProxyBehind),
  'pooler-stale': ofEntryPoint(leavePoolersBehind),
  switchover: {
    needsConsole: true,
    happen: ({ estate }) => switchOverWithQuorate(estate).then(() => delay(NOTICEABLE_MS)),
  },
  'pool-full': ofEntryPoint(({ estate }) => estate.entryPoint.fillPool()),
  'pooler-paused': ofEntryPoint(({ estate }) => estate.entryPoint.pausePoolers()),
} satisfies Record<string, EstateEvent>

export type Kind = keyof typeof EVENTS
export const KINDS = Object.keys(EVENTS) as Kind[]
export const isHarmful = (kind: Kind): boolean => 'culprit' in EVENTS[kind]
