/** Faults after which the order of the primaries decides who holds which writes. None is repaired. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Database } from '../../bed/database'
import type { Host } from '../../bed/host'
import { until } from '../../integration/support/until'
import { runOn, type Situation, type Situations } from './situation'

/** Long enough for a console to poll the cluster, and for the writer to reconnect. */
const PHASE_MS = 8_000
const REPLICATION_TIMEOUT_MS = 60_000

/** The statements of a failover, for the engines that have no manager. */
const BY_HAND: Readonly<Record<string, { promote: string[]; follow(address: string): string[] }>> = {
  postgres: {
    promote: ['select pg_promote()'],
    follow: (address) => [
      `alter system set primary_conninfo = 'host=${address} user=postgres'`,
      'alter system reset primary_slot_name',
      'select pg_reload_conf()',
    ],
  },
  mariadb: {
    promote: ['STOP SLAVE', 'RESET SLAVE ALL', 'SET GLOBAL read_only = 0'],
    follow: (address) => ['STOP SLAVE', `CHANGE MASTER TO MASTER_HOST = '${address}'`, 'START SLAVE'],
  },
}

/** Patroni's PostgreSQL is no descendant of its service. */
async function strike({ engine }: Database, host: Host, fault: 'kill' | 'freeze'): Promise<void> {
  await host[fault](engine.service)
  await host[fault]('postgres')
}

/** Returns the new primary, once the other survivors replicate from it and the writer has had time to use it. */
async function failOver(db: Database, failed: readonly Host[]): Promise<Host> {
  const survivors = db.hosts.filter((host) => !failed.includes(host))
  const statements = BY_HAND[db.engine.name]
  if (statements) {
    await delay(PHASE_MS)
    const [chosen, ...others] = survivors
    await runOn(db, chosen.name, statements.promote)
    for (const { name } of others) await runOn(db, name, statements.follow(chosen.address))
  }
  const successor = await db.primary()
  const key = `led-by-${successor}`
  await db.inSession(successor, {}, (query) => db.engine.write(query, key))
  for (const { name } of survivors) {
    const hasKey = async (): Promise<boolean> => (await db.keysOn(name).catch((): string[] => [])).includes(key)
    await until(`${name} to follow ${successor}`, REPLICATION_TIMEOUT_MS, hasKey)
  }
  await delay(PHASE_MS)
  return db.bed.host(successor)
}

const TWO_FAILOVERS: Situation = {
  faultCount: 2,
  causes: ['killed'],
  isCrash: true,
  async begin({ db }, leader) {
    await strike(db, leader, 'kill')
    const successor = await failOver(db, [leader])
    await strike(db, successor, 'kill')
    await failOver(db, [leader, successor])
    return undefined
  },
}

/** The replicas die first, so the primary alone holds the last writes. */
const ALL_DOWN: Situation = {
  causes: ['killed'],
  isCrash: true,
  async begin({ db }, leader) {
    await Promise.all(db.hosts.filter((host) => host !== leader).map((host) => strike(db, host, 'kill')))
    await delay(PHASE_MS)
    await strike(db, leader, 'kill')
    return undefined
  },
}

/** Resuming the frozen member would bring back a primary that lacks its successor's writes. */
const FROZEN_FORMER_PRIMARY: Situation = {
  faultCount: 2,
  causes: ['frozen', 'killed'],
  isCrash: true,
  async begin({ db }, leader) {
    await strike(db, leader, 'freeze')
    await strike(db, await failOver(db, [leader]), 'kill')
    return undefined
  },
}

/** The primary returns empty before the sentinels miss it, and its replicas copy that. */
const WIPE: Situation = {
  losesData: true,
  causes: ['killed'],
  isCrash: true,
  async begin({ db }, leader) {
    const restart = await leader.kill(db.engine.service)
    await leader.run('rm -rf appendonlydir dump.rdb')
    await restart()
    return undefined
  },
}

export const SUCCESSION_SITUATIONS: Situations = {
  'postgres.two-failovers': TWO_FAILOVERS,
  'postgres.all-down': ALL_DOWN,
  'postgres.frozen-former-primary': FROZEN_FORMER_PRIMARY,

  'patroni.two-failovers': TWO_FAILOVERS,
  'patroni.all-down': ALL_DOWN,

  'sentinel.two-failovers': TWO_FAILOVERS,
  'sentinel.all-down': ALL_DOWN,
  'sentinel.wipe': WIPE,

  'mariadb.two-failovers': TWO_FAILOVERS,
  'mariadb.frozen-former-primary': FROZEN_FORMER_PRIMARY,
}
