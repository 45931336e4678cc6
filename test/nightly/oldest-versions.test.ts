/** The same story on the oldest version of every engine. It needs `ENGINE_VERSIONS=oldest`. */
import { test, type TestContext } from 'vitest'
import { knownOr } from '#core/observation'
import { currentPrograms, LINGERING_VERSIONS, OLDEST_VERSIONS } from '#scripts/setup/engines.mjs'
import { canMakeBed, deploy, MEMBERS, type Engine } from '#test/bed'
import { consul, vault } from '#test/bed/engines/hashicorp'
import { mongodb } from '#test/bed/engines/mongodb'
import { mysql, mysqlGroup } from '#test/bed/engines/mysql'
import { nats } from '#test/bed/engines/nats'
import { opensearch } from '#test/bed/engines/opensearch'
import {
  oldElasticsearch,
  oldEtcd,
  oldKafka,
  oldNomad,
  oldPatroni,
  oldPostgres,
  oldRabbitMq,
} from '#test/bed/engines/oldest'
import { sentinel } from '#test/bed/engines/sentinel'
import { zookeeper } from '#test/bed/engines/zookeeper'
import { ControlPlane, isInstalled as hasKubernetes } from '#test/integration/engines/support/kubernetes'
import { monitoredTarget } from '#test/integration/engines/support/kubernetes-stories'
import { IS_OLDEST } from '#test/integration/engines/support/versions'
import { OF_THE_MACHINE, watch } from '#test/integration/engines/support/watched'

interface Row {
  readonly engine: Engine
  /** The folder of its programs; null if they are not installed. */
  readonly programs: string | null
  readonly version: string
  /** Of the incident, if the member does not simply refuse connections. Patroni's PostgreSQL outlives it. */
  readonly cause?: string
  /** The codes of the readiness checks that need an optional grant. */
  readonly unchecked?: readonly string[]
}

function pinned(
  engine: Engine | ((programs: string) => Engine),
  name: keyof typeof OLDEST_VERSIONS,
  version = OLDEST_VERSIONS[name],
): Row {
  const programs = currentPrograms(name, version)
  return { engine: typeof engine === 'function' ? engine(programs ?? '') : engine, programs, version }
}

const ROWS: readonly Row[] = [
  pinned(oldEtcd, 'etcd'),
  pinned(oldEtcd, 'etcd', LINGERING_VERSIONS.etcd),
  pinned(oldPostgres, 'postgresql'),
  pinned(oldPostgres, 'postgresql', LINGERING_VERSIONS.postgresql),
  { ...pinned(oldPatroni, 'patroni'), unchecked: ['saved-settings', 'hba'], cause: 'patroni.api-silent' },
  { ...pinned(sentinel, 'redis-server'), unchecked: ['settings', 'users'] },
  pinned(mongodb, 'mongodb'),
  { ...pinned(mysql, 'mysql-server'), unchecked: ['users', 'tables'] },
  { ...pinned(mysqlGroup, 'mysql-server'), unchecked: ['users', 'tables'] },
  pinned(oldRabbitMq, 'rabbitmq-server'),
  pinned(zookeeper, 'zookeeper'),
  pinned(oldKafka, 'kafka'),
  pinned(nats, 'nats-server'),
  pinned(opensearch, 'opensearch'),
  pinned(oldElasticsearch, 'elasticsearch'),
  pinned(consul, 'consul'),
  pinned(oldNomad, 'nomad'),
  pinned(vault, 'vault'),
]

const SOON = { timeout: 45_000, interval: 500 }
/** Longer than the delay of the rules that take an absent position or counter for a stall. */
const HEALTHY_MS = 20_000

function isInstalled({ engine, programs }: Row): boolean {
  if (IS_OLDEST && programs !== null) return canMakeBed() && engine.isInstalled()
  console.warn(`SKIPPED: the oldest version of ${engine.name} needs npm run nightly -- oldest-engines.`)
  return false
}

async function attachAndKill(row: Row, { expect }: TestContext): Promise<void> {
  const { engine, version, unchecked = [], cause = 'refused' } = row
  await using site = await deploy(engine, { hasRoute: false, isDeclared: false })
  const { quorate, db, bed } = site
  const clusterId = await quorate.clusterId()
  const view = () => quorate.call('clusters.view', { clusterId })
  const incidents = async () =>
    (await quorate.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 100 })).filter(
      (each) => !OF_THE_MACHINE.includes(each.cause),
    )

  await site.startWriter()
  const sinceMs = Date.now()
  const readiness = await quorate.call('readiness.get', { clusterId, isFresh: true })
  await expect.poll(async () => (await view()).moment.atMs, SOON).toBeGreaterThan(sinceMs + HEALTHY_MS)
  const { derivation, moment } = await view()
  expect.soft(derivation).toMatchObject({ state: 'quorate', writes: 'accepted' })
  expect.soft(derivation.issues.filter(({ code }) => !OF_THE_MACHINE.includes(code))).toEqual([])
  expect.soft(await incidents()).toEqual([])
  expect
    .soft(readiness.unchecked.filter(({ code, members }) => members.length > 0 && !unchecked.includes(code)))
    .toEqual([])
  const series = version.replace(/\.\d+$/, '')
  for (const each of moment.observations) expect.soft(knownOr(each.version, series)).toContain(series)

  const primary = await db.primary()
  const victim = MEMBERS.findLast((member) => member !== primary) ?? ''
  const ids = moment.expected.filter(({ endpoint }) => endpoint.startsWith(`${bed.host(victim).address}:`))
  await bed.host(victim).kill(engine.service)
  await expect.poll(incidents, SOON).toMatchObject([{ cause, nodeIds: [expect.toBeOneOf(ids.map(({ id }) => id))] }])
  await expect.poll(async () => (await view()).derivation.writes, SOON).toBe('accepted')
}

for (const row of ROWS) {
  const name = `${row.engine.name} ${row.version}: healthy, then a kill`
  test.runIf(isInstalled(row)).concurrent(name, { timeout: 300_000 }, (context) => attachAndKill(row, context))
}

/** The test renews the scheduler's lease, since that version's scheduler would listen on all addresses. */
test.runIf(IS_OLDEST && hasKubernetes())(
  `kubernetes ${OLDEST_VERSIONS['kubernetes-server']}: healthy, then a kill`,
  { timeout: 300_000 },
  async ({ expect, onTestFinished }) => {
    const plane = await ControlPlane.start({ apiServers: 2, apiServerFlags: () => ['--insecure-port=0'] })
    onTestFinished(() => plane.close())
    const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases'
    await plane.request(leases, { metadata: { name: 'kube-scheduler' } })
    const { see, incidentsSince } = await watch(await monitoredTarget(plane))
    async function afterRenewal<Value>(read: () => Promise<Value>): Promise<Value> {
      const renewTime = new Date().toISOString().replace('Z', '000Z')
      const spec = { holderIdentity: 'test', leaseDurationSeconds: 15, renewTime }
      await plane.request(`${leases}/kube-scheduler`, { spec }, { method: 'PATCH' })
      return read()
    }

    const sinceMs = Date.now()
    await expect.poll(async () => (await afterRenewal(see)).moment.atMs, SOON).toBeGreaterThan(sinceMs + HEALTHY_MS)
    expect((await see()).derivation).toMatchObject({ state: 'quorate', writes: 'accepted', issues: [] })
    expect(await incidentsSince(0)).toEqual([])
    await plane.servers.kill('api2')
    await expect.poll(() => afterRenewal(() => incidentsSince(0)), SOON).toMatchObject([{ cause: 'refused' }])
  },
)
