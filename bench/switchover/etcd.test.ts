import { expect, test } from 'vitest'
import { operatedEtcd } from '#test/integration/engines/support/etcd-operated'
import { underWriter } from '#test/integration/engines/support/operations-writer'
import { etcdInstalled } from '#test/integration/support/etcd-cluster'
import { record } from './record'

test.skipIf(!etcdInstalled())('etcd', async () => {
  const { etcd, quorate, store, byRank, idOf } = await operatedEtcd()
  const [first = '', second = ''] = await byRank()
  // Before any writer runs: the lookup blocks this process.
  const firstId = idOf(first)
  const own = await underWriter(store, () => quorate.perform('switchover', '--to', second))
  const tool = await underWriter(store, async () => {
    expect(await etcd.ctlAt(etcd.member(second), 'move-leader', firstId)).toContain('transferred')
  })
  record({ setup: 'etcd', quorate: own, tool: { name: 'etcdctl move-leader', ...tool } })
})
