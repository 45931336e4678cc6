/** etcd 3.3 reports neither its applied index nor its alarms in Status. */
import { expect, onTestFinished, test } from 'vitest'
import { unknown } from '#core/observation'
import { currentPrograms, ensureCurrentEngines, OLDEST_ETCD } from '#scripts/setup/engines.mjs'
import { etcdStore } from '#test/integration/engines/support/etcd-operated'
import { Writer } from '#test/integration/engines/support/operations-writer'
import { derivationOf, startConsole, value } from '#test/integration/support/console'
import { EtcdTestCluster, etcdInstalled } from '#test/integration/support/etcd-cluster'

const SOON = { timeout: 60_000, interval: 500 }

test.runIf(etcdInstalled())('what etcd 3.3 does not report is unknown', { timeout: 600_000 }, async ({ skip }) => {
  const missing = await ensureCurrentEngines(['etcd'], { etcd: OLDEST_ETCD })
  skip(missing.length > 0, `etcd ${OLDEST_ETCD} could not be installed`)
  const oldProgram = `${currentPrograms('etcd', OLDEST_ETCD)}/etcd`
  const etcd = await EtcdTestCluster.start({ oldProgram, isCalm: true, quotaBytes: 1_000_000 })
  onTestFinished(() => etcd.close())
  const { client } = await startConsole()
  const target = { endpoints: etcd.endpoints, tls: null, auth: null }
  const { id: clusterId } = value(await client.call('engines.attach', { name: 'Old', target }))
  const derived = () => derivationOf(client, clusterId)

  const writer = await Writer.start(etcdStore(etcd))
  await expect.poll(async () => (await derived()).evidence?.kind, SOON).toBe('commits')
  await writer.stop()
  expect(await derived()).toMatchObject({ state: 'quorate', writes: 'accepted', issues: [] })
  const { moment } = value(await client.call('clusters.view', { clusterId }))
  for (const { groups } of moment.observations) expect(groups[0]?.log.applied).toEqual(unknown('not-reported'))

  await expect.poll(() => etcd.ctl(['put', 'large', 'x'.repeat(100_000)]).status, { ...SOON, interval: 20 }).not.toBe(0)
  await expect.poll(async () => (await derived()).writes, SOON).not.toBe('accepted')
})
