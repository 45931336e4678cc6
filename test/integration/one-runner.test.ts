/** The commands under `quorate cluster` are operations: functions veto them, and `operations` lists them. */
import { renameSync } from 'node:fs'
import { expect, test } from 'vitest'
import { CLUSTER } from './engines/support/operations'
import { stateOf, value } from './support/console'
import { operatedManagedCluster } from './support/operated-cluster'

test('a veto stops every change of a critical cluster, and without it the commands ask nothing', async () => {
  const { quorate, withConsole, act } = await operatedManagedCluster('--shards', '1', '--nodes', '4')
  const frozen = quorate.file('')
  const script = quorate.file(`test ! -e ${frozen}`)
  await quorate.succeed('function', 'add', 'freeze', '--on', 'operation.before', '/bin/sh', script)
  await withConsole(async (client, clusterId) => {
    const runs = async () =>
      value(await client.call('operations.list', { clusterId })).map(({ plan, state }) => `${plan.verb} ${state}`)
    const layout = async () => {
      const { nodes, options, operation } = await stateOf(client, clusterId)
      return [
        nodes.map(({ pid }) => pid),
        options,
        operation,
        value(await client.call('shards.state', { clusterId })).groups.length,
      ]
    }
    value(await client.call('clusters.mark', { clusterId, critical: true }))
    const before = await layout()
    expect(await quorate.cli('cluster', 'member', 'remove', CLUSTER, 'n4')).toMatchObject({
      code: 6,
      stdout: expect.stringContaining('freeze vetoed') as unknown,
    })
    for (const result of [
      await client.call('sandbox.member', { clusterId, change: { kind: 'add' } }),
      await client.call('sandbox.member', { clusterId, change: { kind: 'replace', nodeId: 'n1' } }),
      await client.call('sandbox.transfer', { clusterId, to: null }),
      await client.call('sandbox.setOptions', { clusterId, options: { forwarding: true } }),
      await client.call('shards.change', { clusterId, change: { kind: 'add' } }),
    ])
      expect(result).toMatchObject({ error: { code: 'vetoed' } })
    expect(await layout()).toEqual(before)
    expect(await runs()).toEqual(
      ['reshard', 'options', 'switchover', 'replace', 'add', 'remove'].map((verb) => `${verb} rolled-back`),
    )

    renameSync(frozen, `${frozen}.off`)
    await quorate.succeed('cluster', 'member', 'remove', CLUSTER, 'n4')
    expect((await runs())[0]).toBe('remove done')

    renameSync(`${frozen}.off`, frozen)
    for (const nodeId of ['n1', 'n2']) await act(nodeId, 'kill')
    expect(await client.call('sandbox.recover', { clusterId, name: CLUSTER })).toMatchObject({
      error: { code: 'vetoed' },
    })
  })
})
