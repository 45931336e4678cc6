/** The switchover of etcd under a writer. The nightly part `verbs` has the rest. */
import { expect, test } from 'vitest'
import { etcdInstalled } from '../support/etcd-cluster'
import { operatedEtcd } from './support/etcd-operated'
import { blockersOf } from './support/operations'
import { Writer } from './support/operations-writer'
import { expectPlansChangeNothing } from './support/planning'

test.skipIf(!etcdInstalled())(
  'a switchover of etcd loses nothing, and a candidate that is down is refused',
  async () => {
    const { etcd, quorate, store, byRank } = await operatedEtcd()
    const [first = '', second = '', third = ''] = await byRank()
    const state = () => [
      etcd.must('endpoint status -w fields').match(/"(Leader|RaftTerm|Revision)".*/g),
      etcd.must('member list'),
    ]
    await expectPlansChangeNothing(quorate, state, { peerUrl: 'http://127.0.0.1:1', file: `${quorate.file('')}.db` })
    const writer = await Writer.start(store)

    await quorate.perform('switchover', '--to', second)
    expect((await byRank())[0]).toBe(second)

    await etcd.kill(third)
    const refused = await quorate.plan('switchover', '--to', third, '--waive', 'candidate-ready')
    expect(refused.code).toBe(1)
    expect(blockersOf(refused.plan)).toEqual(['candidate-ready: unknown'])

    await quorate.perform('switchover', '--waive', 'bystanders-respond')
    expect((await byRank())[0]).toBe(first)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  },
)
