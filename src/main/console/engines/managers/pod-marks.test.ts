import { expect, test } from 'vitest'
import { responding } from '#core/observe/cluster.fixture'
import { declaredManager, detectedManager } from './known'
import { withPodManager } from './pod-marks'

const podWith = (labels: string, kind = 'StatefulSet') => ({
  labels: Object.fromEntries(
    labels
      .replaceAll('~', 'app.kubernetes.io/')
      .split(' ')
      .map((each) => each.split('=')),
  ),
  owner: { kind, name: 'db' },
})
const managerOf = (labels: string, kind?: string) => withPodManager(responding('n1'), podWith(labels, kind)).manager

test.each([
  ['cnpg.io/cluster=db', 'CloudNativePG', true],
  ['application=spilo', 'Zalando Postgres Operator', true],
  ['postgres-operator.crunchydata.com/cluster=db', 'Crunchy PGO', true],
  [
    'postgres-operator.crunchydata.com/cluster=db pgv2.percona.com/version=2.5.0',
    'Percona Operator for PostgreSQL',
    true,
  ],
  ['~managed-by=percona-postgresql-operator', 'Percona Operator for PostgreSQL', true],
  ['app=StackGresCluster', 'StackGres', true],
  ['~managed-by=percona-server-mysql-operator', 'Percona Operator for MySQL', true],
  ['~managed-by=percona-server-operator', 'Percona Operator for MySQL', true],
  ['~managed-by=percona-xtradb-cluster-operator', 'Percona Operator for MySQL', true],
  ['k8s.mariadb.com/role=replica', 'mariadb-operator', true],
  ['~created-by=moco', 'MOCO', true],
  ['planetscale.com/component=vttablet', 'Vitess', true],
  ['redisfailovers.databases.spotahome.com/name=db', 'Spotahome Redis Operator', true],
  ['redis_setup_type=replication', 'OpsTree Redis Operator', true],
  ['helm.sh/chart=redis-20.1.0 ~component=master', 'Bitnami’s Helm chart', false],
  ['helm.sh/chart=postgresql-16.0.0 ~component=read', 'Bitnami’s Helm chart', false],
  ['helm.sh/chart=mysql-11.1.0 ~component=secondary', 'Bitnami’s Helm chart', false],
  ['~managed-by=Helm ~component=primary', 'Helm', false],
  ['~managed-by=acme-operator', 'acme-operator', false],
])('%s marks %s', (labels, name, failsOver) => {
  expect(managerOf(labels)).toMatchObject({ name, failsOver, source: 'detected' })
})

test.each([
  'app=redis',
  'helm.sh/chart=redis-20.1.0 ~managed-by=Helm ~component=node',
  '~managed-by=operator\u001b[2J',
])('%j marks nothing', (labels) => {
  expect(managerOf(labels)).toBeUndefined()
})

test('a custom resource that owns the pod has a controller', () => {
  expect(managerOf('app=db', 'InstanceSet')).toMatchObject({ name: 'InstanceSet controller', failsOver: false })
})

test('an operator comes before its agent, and an agent before a chart', () => {
  const observation = { ...responding('n1'), manager: detectedManager('Patroni') }
  const names = ['app=StackGresCluster', '~managed-by=Helm ~component=primary'].map(
    (labels) => withPodManager(observation, podWith(labels)).manager?.name,
  )
  expect(names).toEqual(['StackGres', 'Patroni'])
})

test.each([
  ['repmgrd', 'repoints the other standbys', '--siblings-follow'],
  ['Orchestrator', 'starts replication on the old primary', 'graceful-master-takeover-auto'],
  ['Azure Database for PostgreSQL', 'names the server', '--resource-group GROUP --name SERVER'],
  ['Azure Database for MySQL', 'names the server', '--resource-group GROUP --name SERVER'],
  ['Spotahome Redis Operator', 'goes to the Service of the sentinels', '-h rfs-NAME'],
] as const)('the command of %s %s', (name, _purpose, part) => {
  expect(detectedManager(name).command).toContain(part)
})

test('the failover test of ElastiCache is not advised', () => {
  expect(detectedManager('Amazon ElastiCache').command).toBeUndefined()
})

test('a declared name gets the command of the one manager that it can mean', () => {
  expect(declaredManager('maxscale')).toEqual({
    name: 'maxscale',
    failsOver: true,
    source: 'declared',
    command: expect.stringContaining('maxctrl'),
  })
  expect(declaredManager('bitnami').failsOver).toBe(false)
  for (const name of ['Amazon', 'cloud', 'our script']) expect(declaredManager(name).command).toBeUndefined()
})
