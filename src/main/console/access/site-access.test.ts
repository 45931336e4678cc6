import { expect, test } from 'vitest'
import { consoleContract } from '#contract/console'
import { siteOf } from '#contract/sites'
import { fail, ok } from '#core/base'
import { createGuard } from './guard'

const LIMITED = { clusters: ['eu/orders', 'vault'] }
const AT_SITE = ['orders', 'vault'].map((name) => ({ id: `eu~${name}`, name }))

const request = (name, input, run, caller = {}, site = {}) =>
  createGuard({
    membersOf: () => [],
    siteOfInput: ({ clusterId, incidentId }) => ok(siteOf(clusterId ?? incidentId ?? '')),
    site: () => ({ url: 'https://eu.example/', ...site }),
    cluster: () => null,
    inUse: () => [],
    clusters: () => [],
    clustersAt: () => AT_SITE,
    nameOf: (id) => id.replace('~', '/'),
  })(
    {
      name,
      definition: consoleContract[name],
      input,
      caller: { name: 'kim', access: 'read', channel: 'api', sites: ['EU'], ...caller },
    },
    async (narrowing) => run(narrowing),
  )

test('masks the hidden clusters of a site, also in failures, but not their namesakes here', async () => {
  const rows = ['eu~orders', 'eu~vault', 'vault'].map((id) => ({ cluster: { id }, text: 'vault is down' }))
  const status = await request('clusters.status', {}, () => ok({ clusters: rows }), LIMITED)
  expect(status.value.clusters.map(({ text }) => text)).toEqual(['••• is down', 'vault is down'])
  const view = await request('clusters.view', { clusterId: 'eu~orders' }, () => fail('internal', 'No vault.'), LIMITED)
  expect(view.error.message).toBe('No •••.')
})

test('notifies a browser only of its own sites', async () => {
  const ids = ['orders', 'eu~orders', 'us~orders']
  const sent = await request('incidents.notifications', {}, ({ item }) =>
    ok(ids.filter((clusterId) => item({ clusterId }))),
  )
  expect(sent.value).toEqual(['orders', 'eu~orders'])
})

test.each([
  [{}, {}, true],
  [LIMITED, {}, false],
  [{}, { isPrivileged: true }, false],
  [{ access: 'operate' }, { isPrivileged: true }, true],
  [{ access: 'operate', ...LIMITED }, { isPrivileged: true }, false],
])('relays a file only if it holds nothing to hide: %j, %j', async (caller, site, isRelayed) => {
  expect((await request('incidents.report', { incidentId: 'eu~i' }, () => ok({}), caller, site)).ok).toBe(isRelayed)
})

test.each([
  [{ access: 'operate' }, { isPrivileged: true }, true],
  [{ access: 'read' }, { isPrivileged: true }, false],
  [{ access: 'admin' }, { isPrivileged: false }, false],
  [{ access: 'operate', sitesInRole: ['us'] }, { isPrivileged: true }, false],
])('relays logs within the roles of both user and token: %j, %j', async (caller, site, isRelayed) => {
  const input = { clusterId: 'eu~orders', sinceMs: 0 }
  expect((await request('logs.read', input, () => ok({}), caller, site)).ok).toBe(isRelayed)
})
