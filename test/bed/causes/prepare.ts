/** A deployment whose console can read every member's log, and repair it. */
import { until } from '../../integration/support/until'
import { PATIENCE_MS } from '../database'
import { MEMBERS, type Engine } from '../engine'
import { etcd } from '../engines/etcd'
import { SENTINEL_PORT } from '../engines/sentinel'
import { DATA } from '../host'
import { deploy, Site, type Layout } from '../site'

export const SLOW_PACE = { clients: 1, writeMs: 200, retryMs: 500, reconnectMs: 5_000 }

export async function isHealthy({ quorate }: Pick<Site, 'quorate'>): Promise<boolean> {
  const { clusters } = await quorate.call('clusters.status', {})
  return clusters.length > 0 && clusters.every(({ summary }) => summary.state === 'quorate')
}

/** Starts no console. */
export async function deployForCauses(
  engine: Engine,
  shared: readonly string[] = [],
  sshUser: Layout['sshUser'] = 'sudoer',
): Promise<Site> {
  const settings = (member: string) => [...shared, ...(engine.port === 3306 && member === 'n1' ? ['read_only=0'] : [])]
  const site = await deploy(engine, { consoles: 0, sshUser, settings })
  const [{ db }, { monitor, operator }] = [site, engine.users]
  // The least that reading and ending sessions need.
  if (engine.port === 3306) await db.query('n1', `GRANT PROCESS ON *.* TO ${monitor}`)
  if (engine.port === 5432 && operator) await db.query('n1', `GRANT pg_signal_backend TO ${operator}`)
  return site
}

/** Returns the cluster and its store for a configuration file. */
export function declareWithLogs(site: Site): object[] {
  const { db } = site
  const { engine } = db
  const dataDir = engine.port === 5432 ? `${DATA}/pg` : DATA
  const on = (host: string, service: string, rest = {}) => ({
    service: { host, dataDir: DATA, logFiles: [`/run/services/${service}.log`], ...rest },
  })
  const members = MEMBERS.flatMap((host) => [
    ...db.namesOf(host).map((name) => [name, on(host, engine.service, { dataDir, ...site.serviceOf(host) })]),
    [db.endpoint(host, SENTINEL_PORT), on(host, 'redis-sentinel')],
  ])
  const apart = (engine.hosts ?? []).map((name) => ({
    name,
    address: `etcd://${db.endpoint(name, etcd.port)}`,
    members: { [name]: on(name, 'etcd') },
  }))
  const beside = engine.store ? declareWithLogs(new Site(site.bed, engine.store)) : []
  const stores = [...apart, ...beside.map((each) => ({ ...each, name: 'store' }))]
  const cluster = { ...site.declaration(), members: Object.fromEntries(members), dependsOn: stores[0]?.name }
  return [cluster, ...stores]
}

export async function prepare(engine: Engine, shared: readonly string[] = []): Promise<Site> {
  const site = await deployForCauses(engine, shared)
  // Every host of the bed reports the load of the whole machine.
  const config = { clusters: declareWithLogs(site), rules: { 'host-cpu': { enabled: false } } }
  await site.startConsoles(['console'], { hasRoute: false, config })
  await until('all clusters to be healthy', PATIENCE_MS, () => isHealthy(site))
  return site
}
