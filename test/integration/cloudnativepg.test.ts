/** CloudNativePG from the command line, on a mock API server. The nightly part has the real operator. */
import { expect, onTestFinished, test } from 'vitest'
import { MockOperator, NAMES, SHUTTING_DOWN } from '#console/engines/drivers/postgres/cloudnativepg/mock.fixture'
import { podOf } from '#main/kubernetes/mock.fixture'
import { MONITOR, PostgresCluster } from './engines/support/postgres'
import { postgresInstalled } from './engines/support/postgres-operated'
import { runHere } from './support/command-here'
import { momentOf, startConsole, value } from './support/console'
import { temporaryFolder } from './support/folders'

const PATIENT = { timeout: 20_000, interval: 200 }
const WRITABLE = /(Writes go on|Idle)\./

async function start() {
  const [operator, data] = [await MockOperator.start(), temporaryFolder()]
  onTestFinished(() => operator.api.close())
  const { client } = await startConsole(data)
  async function said(...argv: string[]): Promise<string> {
    const { stdout, stderr } = await runHere(...argv, '--data', data)
    return (stdout + stderr).replace(/\s+/g, ' ')
  }
  const kubeconfig = operator.api.kubeconfig()
  const attach = (address = 'cnpg://test/db/pg') => said('cluster', 'attach', address, '--kubeconfig', kubeconfig)
  const until = (text: string | RegExp, ...argv: string[]) => expect.poll(() => said(...argv), PATIENT).toMatch(text)
  return { operator, client, kubeconfig, said, attach, until }
}

test('a kubeconfig is enough to find, attach, export and check a cluster', async () => {
  const { operator, client, kubeconfig, said, attach, until } = await start()
  const found = await runHere('hosts', 'k8s://test', '--what-runs', '--kubeconfig', kubeconfig)
  expect(found.stdout).toContain('quorate cluster attach cnpg://test/db/pg db/pg --kubeconfig')
  const pasted = value(await client.call('engines.understand', { text: 'cnpg://arn:aws:eks/me@prod/db/pg' }))
  expect(pasted.draft).toMatchObject({
    engine: 'postgres',
    via: 'k8s://arn:aws:eks/me@prod/db',
    options: { cnpg: 'pg' },
  })
  expect(await attach('cnpg://test')).toContain('Use the form cnpg://CONTEXT/NAMESPACE/NAME.')
  expect(await attach('cnpg://test/db/other')).toContain('has no CloudNativePG cluster other')
  operator.api.forbidden = /proxy/
  expect(await attach()).toContain('is not allowed to get pods/proxy')
  operator.api.forbidden = /portforward|secrets|services|nodes/
  const status = { phase: 'completed', stoppedAt: new Date().toISOString() }
  operator.api.put('backups', {
    metadata: { name: 'nightly', namespace: 'db' },
    spec: { cluster: { name: 'pg' } },
    status,
  })

  expect(await attach('cnpg:///db/pg')).toContain('db/pg')
  await until(WRITABLE, 'observe', 'db/pg')
  expect(await said('config', 'export')).toMatch(/address: "?cnpg:\/\/test\/db\/pg"? kubeconfig/)
  expect(await said('cluster', 'backups', 'db/pg')).toContain('nightly')
  expect(await said('readiness', 'db/pg')).toMatch(/kubectl patch .*pg_monitor/)
  expect(await said('plan', 'db/pg', 'rejoin', 'pg-2')).toContain('kubectl cnpg destroy pg')
  operator.spec = { instances: 3, managed: { roles: [{ name: 'quorate', passwordSecret: { name: 'watcher' } }] } }
  operator.update()
  await until('kubectl get secret/watcher', 'readiness', 'db/pg')
  operator.putLease({ holderIdentity: '' })
  await until('No failover would happen', 'readiness', 'db/pg')
  expect(operator.api.requests.filter((url) => /portforward|secrets/.test(url))).toEqual([])
})

test('attach names a closed status port, unless an instance responds', async () => {
  const { operator, attach, until } = await start()
  for (const name of NAMES) operator.closedPaths.set(name, 'reject')
  expect(await attach()).toMatch(/API server cannot reach port 8000 of pg-1.*login.*port-forward/)
  operator.closedPaths.delete('pg-3')
  await attach()
  await until('port 8000', 'observe', 'db/pg')
})

test('stuck and invalid Backups are named, and the schedule sets the expected age', async () => {
  const { operator, said, attach, until } = await start()
  const put = (plural: string, name: string, ageDays: number, phase = '') => {
    const creationTimestamp = new Date(Date.now() - ageDays * 86_400_000).toISOString()
    const spec = { cluster: { name: 'pg' }, schedule: '0 0 0 * * *' }
    operator.api.put(plural, { metadata: { name, namespace: 'db', creationTimestamp }, spec, status: { phase } })
  }
  put('scheduledbackups', 'nightly', 50)
  put('backups', 'good', 40, 'completed')
  put('backups', 'hung', 39, 'started')
  put('backups', 'queued', 38, 'pending')
  put('backups', 'typo', 1, 'invalid backup definition')
  operator.api.forbidden = /scheduledbackups/
  await attach()
  await until(WRITABLE, 'observe', 'db/pg')
  const withoutGrant = await said('cluster', 'backups', 'db/pg')
  expect(withoutGrant).toContain('The Backup hung has not finished')
  expect(withoutGrant).toContain('The Backup typo is invalid')
  expect(withoutGrant).toMatch(/is not allowed to list.* scheduledbackups/)

  operator.api.forbidden = null
  await until('No known backup from the last', 'cluster', 'backups', 'db/pg')
  expect(await said('cluster', 'backups', 'db/pg', '--json')).not.toContain('--report ok')
  await until('backup-overdue', 'alerts', 'db/pg', '--json')
})

test('a switchover survives a refreshed status, but no changed spec and no paused candidate', async () => {
  const { operator, said, attach, until } = await start()
  await attach()
  await said('cluster', 'mode', 'db/pg', 'operate')
  await until(WRITABLE, 'observe', 'db/pg')
  const plan = () => said('plan', 'db/pg', 'switchover', '--to', 'pg-2', '--json')
  const apply = async () => said('apply', (JSON.parse(await plan()) as { plan: { id: string } }).plan.id, '--yes')
  const beforePatch = (metadata: object) => () => {
    Object.assign(operator, { metadata, onPatch: () => undefined }).update()
  }

  operator.faults.set('pg-2', { replayPaused: true })
  expect(await plan()).toContain('pg-2 cannot take over safely')
  operator.recover()
  operator.onPatch = beforePatch({ generation: 2 })
  expect(await apply()).toContain('has changed since the plan')
  expect(operator.patches).toEqual([])

  operator.onPatch = beforePatch({ generation: 2 })
  const applied = apply()
  await expect.poll(() => operator.patches, PATIENT).toMatchObject([{ targetPrimary: 'pg-2' }])
  operator.promote('pg-2')
  operator.recover()
  expect(await applied).toMatch(/done/i)
  expect(operator.patches).toHaveLength(1)
})

test('the operator’s switchover is no incident, and a deleted primary is one, with its cause', async () => {
  const { operator, said, attach, until } = await start()
  await attach()
  await until(WRITABLE, 'observe', 'db/pg')
  operator.update({ phase: 'Switchover in progress', targetPrimary: 'pg-2' })
  operator.faults.set('pg-1', SHUTTING_DOWN)
  await until('stopped by CloudNativePG', 'observe', 'db/pg')
  operator.promote('pg-2')
  await until(WRITABLE, 'observe', 'db/pg')
  operator.recover()
  await until('Healthy', 'observe', 'db/pg')
  expect(JSON.parse(await said('incidents', '--json'))).toMatchObject({ incidents: [] })

  operator.putPod('pg-2', { deletionTimestamp: new Date().toISOString() }, 'DELETED')
  operator.faults.set('pg-2', SHUTTING_DOWN)
  operator.update({ phase: 'Failing over', targetPrimary: 'pending' })
  await until('The pod running pg-2 was deleted', 'incidents', '--json')
  operator.promote('pg-3')
  await until('none-known', 'incidents', '--json')
  expect(JSON.parse(await said('incidents', '--json'))).toMatchObject({ incidents: [{}] })
  expect(await said('alerts', 'db/pg', '--json')).not.toContain('primary-unconfirmed')
})

test.skipIf(!postgresInstalled())('members that were attached by address keep their ids, and get patches', async () => {
  const [{ operator, client, kubeconfig, until }, db] = await Promise.all([
    start(),
    PostgresCluster.start({ standbys: 0 }),
  ])
  onTestFinished(() => db.close())
  // Without its labels, the pod is polled as by an earlier release.
  operator.api.put('pods', podOf('pg-1', { ip: '127.0.0.1' }))
  for (const name of NAMES.slice(1)) operator.putPod(name, {}, 'DELETED')
  const route = { via: 'k8s://test/db', kubeconfig }
  const target = { engine: 'postgres', endpoints: [`pg-1:${db.port('p1')}`], tls: null, auth: MONITOR, ...route }
  const { id: clusterId } = value(await client.call('engines.attach', { name: 'pg', target }))
  const members = async () => (await momentOf(client, clusterId)).expected.map(({ id, name }) => ({ id, name }))
  await expect.poll(members, PATIENT).toMatchObject([{ name: 'p1' }])
  const [before] = await members()

  operator.putPod('pg-1')
  await expect.poll(members, PATIENT).toEqual([{ ...before, name: 'pg-1' }])
  await until('kubectl patch clusters.postgresql.cnpg.io pg', 'readiness', 'pg', '--json')
})
