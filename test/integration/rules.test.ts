/** Rules and silences from the command line, against a real server. */
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import type { ResourceItem } from '#contract/resources'
import { runHere } from './support/command-here'
import { etcdInstalled } from './support/etcd-cluster'
import { HaServer, startEtcd } from './support/ha-servers'

test.skipIf(!etcdInstalled())('rules inherit until they are changed, and silences keep their id', async () => {
  const { endpoints } = await startEtcd()
  const [server] = (await HaServer.startAll(1, { rules: { quota: { limit: 0.5 } } })) as [HaServer]
  const target = { engine: 'etcd', endpoints: [...endpoints], tls: null, auth: null }
  const { id: clusterId } = await server.call('engines.attach', { name: 'orders', target })
  const run = (line: string) => runHere(...line.split(' '), '--data', server.dataDirectory)
  async function item(line: string): Promise<ResourceItem> {
    const { stdout, code } = await run(`${line} --json`)
    expect(code, stdout).toBe(0)
    return (JSON.parse(stdout) as { resource: ResourceItem }).resource
  }

  await item('rule set slow-disk limit=200')
  await item('rule set orders/slow-disk pendingFor=1m')
  await item('rule set slow-disk limit=300')
  await item('rule disable orders/slow-disk')
  expect((await run('rule list')).stdout).toMatch(/^orders\/slow-disk +300 +ms +1m .* disabled/m)
  expect(await server.call('health.rules', { clusterId })).toContainEqual(
    expect.objectContaining({ code: 'slow-disk', enabled: false, pendingForMs: 60_000 }),
  )
  const exported = parse((await server.call('config.export', {})).text)
  expect([exported.rules, exported.clusters[0].rules]).toEqual([
    { 'slow-disk': { limit: 300 }, quota: { limit: 0.5 } },
    { 'slow-disk': { enabled: false, pendingFor: '1m' } },
  ])
  expect((await item('rule set orders/slow-disk pendingFor=')).spec).toMatchObject({ pendingFor: '1s', enabled: false })
  expect((await run('rule remove orders/slow-disk')).stdout).toBe('Reset the rule orders/slow-disk.\n')
  expect((await run('rule list')).stdout).not.toContain('orders/')

  const { id, spec } = await item('silence add reason=disk cluster=orders until=2h')
  expect(await item(`silence set ${id} rule=quota`)).toMatchObject({ id, spec: { ...spec, rule: 'quota' } })
  await item(`silence disable ${id}`)
  expect((await run('alerts silences')).stdout).toMatch(new RegExp(`^${id} +disabled`, 'm'))

  for (const [line, message] of Object.entries({
    'rule set quota limit=0.9': 'is declared in',
    'rule set orders/quota limit=90': 'Specify a fraction from 0 to 1',
    'rule set no-leader limit=1': 'has no configurable limit',
    'rule set slow-disk unit=days': 'cannot be changed',
    'rule set slow-disk cluster=orders': 'Change the rule orders/slow-disk',
    'rule add slow-disk limit=1': 'already been modified',
    'rule disable slow-dsk': 'Did you mean slow-disk',
    'rule disable other/slow-disk': 'There is no rule',
    [`silence set ${id} until=2001-01-01`]: 'past',
    [`silence set ${id} rule=nothing`]: 'There is no rule',
    [`silence set ${id} members=nobody`]: 'has no member nobody',
  }))
    expect((await run(line)).stderr, line).toContain(message)
  await item(`silence remove ${id}`)
  expect((await run('silence list')).stdout).toContain('There are no silences')
})
