/** Neither planned work nor a starved console hides a fault, and planned work on a sound cluster pages nobody. */
import { describe, expect, it } from 'vitest'
import { CONSOLE_ALERTS_ID } from '#contract/health'
import { canRun, deploy, mongodb, patroni, PATIENCE_MS, postgres, type Site } from '../../bed'
import { consul } from '../../bed/engines/hashicorp'
import { kafka } from '../../bed/engines/kafka'
import { nats } from '../../bed/engines/nats'
import { FOLDERS } from '../../bed/engines/postgres'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { zookeeper } from '../../bed/engines/zookeeper'
import { REPAIR_LAYOUT } from '../../bed/rejoin'
import { until } from '../../integration/support/until'

const PROMPTLY = { timeout: 20_000, interval: 500 }
/** Longer than the pending time of the rules about an absent member. */
const PENDING_MS = 35_000
/** A busy test machine raises these by itself. */
const OF_LOAD = /^(host-|high-latency|slow-disk)/

/** The cluster's alerts that have fired unsilenced, also those that have resolved. */
async function fired({ quorate }: Site, sinceMs = 0) {
  const alerts = await quorate.call('health.list', { clusterId: null, resolvedSinceMs: sinceMs, limit: 100 })
  return alerts
    .filter(({ clusterId, code }) => clusterId !== CONSOLE_ALERTS_ID && !OF_LOAD.test(code))
    .filter(({ firedAtMs, silencedUntilMs }) => (firedAtMs ?? -1) >= sinceMs && silencedUntilMs === null)
    .flatMap(({ code, severity }) => (severity === 'info' ? [] : `${severity} ${code}`))
}

describe.runIf(canRun(postgres)).concurrent('PostgreSQL', () => {
  it('pages for a read-only primary and for a second primary during a rebuild', async () => {
    await using site = await deploy(postgres, REPAIR_LAYOUT)
    const { db, quorate } = site
    const { id } = await quorate.readyPlan('rejoin', 'n3', '--rebuild', '--max-rate', '100K')
    const run = async () => (await quorate.call('operations.get', { id })).run
    await quorate.call('operations.apply', { id })
    await until('the copy', PATIENCE_MS, async () => ((await run())?.copied?.bytes ?? 0) > 0)
    expect(await fired(site)).toEqual([])

    await db.query('n1', 'alter system set default_transaction_read_only = on')
    await db.query('n1', 'select pg_reload_conf()')
    await expect.poll(() => fired(site), PROMPTLY).toEqual(['critical postgres.read-only'])
    await db.query('n1', 'alter system reset default_transaction_read_only')
    await db.query('n1', 'select pg_reload_conf()')
    await db.query('n2', 'select pg_promote()')
    await expect.poll(() => fired(site), PROMPTLY).toContain('critical two-primaries')
  })

  it('pages for its only cluster while the console is starved', async () => {
    await using site = await deploy(postgres, { hasRoute: false })
    const { bed, quorate } = site
    const heal = quorate.host.starve(0.1, [1_000])
    await until('starvation', PATIENCE_MS, async () =>
      (await quorate.alerts()).some(({ code }) => code === 'console-starved'),
    )
    await bed.drop('console', ['n1', 'n2', 'n3'])
    await expect.poll(() => fired(site), { timeout: 75_000, interval: 1_000 }).toContain('critical not-observed')
    await heal()
  })

  it('warns once when a stop outlasts its term', async () => {
    await using site = await deploy(postgres, { hasRoute: false })
    const { quorate } = site
    await quorate.perform('stop', 'n3', '--for', '10s')
    await expect.poll(() => fired(site), PROMPTLY).toEqual(['warning stop-overdue'])
    await quorate.perform('stop', 'n3', '--for', '1h')
    const isOverdue = ({ code, phase }) => code === 'stop-overdue' && phase === 'firing'
    await expect.poll(async () => (await quorate.alerts()).some(isOverdue), PROMPTLY).toBe(false)
    await quorate.perform('start', 'n3')
    expect(await fired(site)).toEqual(['warning stop-overdue'])
  })
})

describe.concurrent('on a sound cluster', () => {
  for (const engine of [
    postgres,
    { ...patroni, serviceOptions: FOLDERS },
    REPAIRABLE.mariadb,
    REPAIRABLE.sentinel,
    REPAIRABLE.etcd,
  ])
    it.runIf(canRun(engine))(
      `no operation on ${engine.name} needs a waiver, or pages`,
      { timeout: 480_000 },
      async () => {
        await using site = await deploy(engine, { ...REPAIR_LAYOUT, hasRoute: true })
        const { db, quorate } = site
        const writer = await site.startWriter()
        const fromMs = Date.now()
        const replica = db.endpoint('n3')
        await quorate.perform('stop', replica)
        await quorate.perform('start', replica)
        await quorate.perform('rejoin', replica, '--rebuild')
        await quorate.perform('switchover')
        // The bed gives sentinels no host commands.
        await quorate.perform('restart', engine === REPAIRABLE.sentinel ? db.endpoint(await db.primary()) : '--all')
        const stops = engine === REPAIRABLE.sentinel ? [] : ['--stop']
        await quorate.succeed('maintenance', 'start', 'n2', ...stops, '--wait', '--yes')
        await quorate.succeed('maintenance', 'end', 'n2')
        expect(await writer.finish()).toMatchObject({ lost: 0 })
        expect(await fired(site, fromMs)).toEqual([])
        const incidents = await quorate.call('incidents.list', { clusterId: null, fromMs, toMs: null, limit: 20 })
        expect(incidents.map(({ cause }) => cause).filter((cause) => !OF_LOAD.test(cause))).toEqual([])
      },
    )
})

/** As Galera is usually deployed: each node is writable, and lists its peers. The application writes to n1. */
const GALERA = {
  ...REPAIRABLE.galera,
  async start(db, settings) {
    await REPAIRABLE.galera.start(db, (member) => ['read_only=0', ...settings(member)])
    for (const host of db.hosts) await host.run(`echo wsrep-cluster-address=gcomm://${db.endpoints(4567)} >>my.cnf`)
  },
  async identify(query, db) {
    const { member } = await REPAIRABLE.galera.identify(query, db)
    return { member, isPrimary: member === 'n1' }
  },
}

describe.concurrent('a stop and a rolling restart page nobody', () => {
  for (const engine of [mongodb, GALERA, REPAIRABLE.mysqlGroup, nats, consul, zookeeper, kafka])
    it.runIf(canRun(engine))(`on ${engine.name}`, { timeout: 480_000 }, async () => {
      await using site = await deploy(engine, { hasRoute: false })
      const { db, quorate } = site
      const writer = await site.startWriter()
      const fromMs = Date.now()
      // Consul before 1.15 cannot hand over leadership, so its leader cannot be stopped.
      const member = engine === consul && (await db.primary()) === 'n3' ? 'n2' : 'n3'
      await quorate.perform('stop', db.endpoint(member))
      const stoppedAtMs = performance.now()
      await until(`writes without ${member}`, PATIENCE_MS, () =>
        writer.writes.some(({ atMs }) => atMs > stoppedAtMs + PENDING_MS),
      )
      await quorate.perform('start', db.endpoint(member))
      await quorate.perform('restart', '--all')
      expect(await writer.finish()).toMatchObject({ lost: 0 })
      expect(await fired(site, fromMs)).toEqual([])
    })
})
