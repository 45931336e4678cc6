import { expect, test } from 'vitest'
import { derive } from '#core/observe'
import { expectedMembers, momentOf, NOW, responding, unreachable } from '#core/observe/cluster.fixture'

import { readContainerLaunch } from './start-options'
import { startReaderOf } from './start-reading'

const DIALECT = { optionGroups: () => ['mysqld'], proof: () => '' }

/** Reads the start of n1, which is down. `options` are the lines of its option file; without them, that is unreadable. */
function readStart(service: object, options?: string[], rule = 'last-view') {
  const observations = [unreachable('n1', 'refused'), responding('n2', { rule, role: 'primary', leader: 'n2' })]
  const moment = momentOf(observations, expectedMembers(['n1', 'n2']))
  const services = { n1: { host: 'h', stop: 'down', start: 'up', ...service } }
  const output = ['[mysqld]', ...(options ?? [])].map((line) => `/etc/my.cnf\t${line}`).join('\n')
  const context = { shell: async () => ({ exitCode: options ? 0 : 1, output }) }
  const cluster = { info: { id: 'c', name: 'db' }, moment, derivation: derive(moment, NOW), services }
  return startReaderOf(DIALECT)(context, cluster, { kind: 'starts', memberId: 'n1' })
}

const ON_HOST = { configFile: '/etc/my.cnf' }
const PEERS = { MARIADB_GALERA_CLUSTER_ADDRESS: 'gcomm://n1,n2' }

function inContainer(variables: Record<string, string>) {
  const startup = { script: '/opt/bitnami/run.sh', environment: new Map(Object.entries(variables)) }
  return { deployment: { name: 'n1', mounts: [], launch: readContainerLaunch(startup, []) } }
}

test.each([
  [ON_HOST, ['wsrep_cluster_address=gcomm://'], /gcomm/],
  [ON_HOST, ['wsrep-new-cluster'], /wsrep_new_cluster/],
  [ON_HOST, ['loose-group-replication-bootstrap-group=on'], /bootstrap_group/],
  [{ start: 'sudo galera_new_cluster' }, undefined, /galera_new_cluster/],
  [{ start: 'MARIADB_GALERA_CLUSTER_BOOTSTRAP=yes run.sh' }, undefined, /BOOTSTRAP=yes/],
  [inContainer({ ...PEERS, MARIADB_GALERA_CLUSTER_BOOTSTRAP: 'yes' }), undefined, /CLUSTER_BOOTSTRAP=yes/],
  [inContainer({ ...PEERS, MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP: 'True' }), undefined, /SAFETOBOOTSTRAP=True/],
  [inContainer({ ...PEERS, MARIADB_EXTRA_FLAGS: '--wsrep-new-cluster' }), undefined, /wsrep-new-cluster/],
  [inContainer({ MARIADB_GALERA_CLUSTER_ADDRESS: 'gcomm://' }), undefined, /ADDRESS=gcomm/],
])('a stopped member would bootstrap: %#', async (service, options, setting) => {
  expect((await readStart(service, options)).bootstrapsBy).toMatch(setting)
})

test.each([
  [ON_HOST, ['wsrep_cluster_address=gcomm://n2']],
  [inContainer({ ...PEERS, MARIADB_GALERA_CLUSTER_BOOTSTRAP: 'no' }), undefined],
])('a stopped member would join: %#', async (service, options) => {
  expect(await readStart(service, options)).toEqual({})
})

test.each([ON_HOST, {}, inContainer({})])('options that cannot be read fail the reading: %#', async (service) => {
  await expect(readStart(service)).rejects.toThrow()
})

test('a replica outside any group needs no options', async () => {
  expect(await readStart({}, undefined, 'primary')).toEqual({})
})
