import { expect, it, onTestFinished } from 'vitest'
import { ok, present } from '#core/base'
import {
  polledManagedClusters,
  FakeAgent,
  type FakeConsole,
  fakeEnvironment,
  startCluster,
  stateIn,
  raftObservation,
} from './agents.fixture'

it('members that were given up never start again, though the console ends before the others go on: they could elect another leader', async () => {
  let members = ['n1', 'n2', 'n3']
  class Member extends FakeAgent {
    override post(message: Parameters<FakeAgent['post']>[0]): void {
      this.observation = raftObservation(
        this.name.split('/')[1] ?? '',
        members.length === 1 ? 'n3' : null,
        members.map((id) => [id, 'voter']),
      )
      super.post(message)
    }
  }
  const { directory, host, agents } = fakeEnvironment(onTestFinished, (pid, name) => new Member(pid, name))
  const started = (): readonly string[] => agents.map(({ name }) => name.split('/')[1] ?? '')
  const make = (): FakeConsole => polledManagedClusters(onTestFinished, directory, () => host)
  let sandbox = make()
  const clusterId = await startCluster(sandbox)
  for (const nodeId of ['n1', 'n2']) await sandbox.cluster(clusterId)?.act(nodeId, 'kill')
  void sandbox.recover(clusterId)
  await expect.poll(started).toEqual(['n1', 'n2', 'n3', 'n3'])
  await sandbox.close()

  sandbox = make()
  await sandbox.load()
  expect(await sandbox.start(clusterId)).toMatchObject({
    error: { message: expect.stringContaining('n1 was dropped in a forced recovery') as unknown },
  })
  expect(await sandbox.cluster(clusterId)?.act('n2', 'start')).toMatchObject({ ok: false })
  expect(started().slice(4)).toEqual(['n3'])
  expect(stateIn(sandbox, clusterId).operation).toMatchObject({ kind: 'recover', phase: 'failed' })
  members = ['n3']
  await expect.poll(() => sandbox.recover(clusterId)).toEqual(ok({ nodeId: 'n3', lost: ['n1', 'n2'] }))
  expect(stateIn(sandbox, clusterId).nodes).toMatchObject([{ nodeId: 'n3' }])
})

it('an election is waited for: it is no lost majority, and no reason to refuse a change', async () => {
  let leader: string | null = null
  class Member extends FakeAgent {
    override post(message: Parameters<FakeAgent['post']>[0]): void {
      this.observation = raftObservation(
        this.name.split('/')[1] ?? '',
        leader,
        ['n1', 'n2', 'n3'].map((id) => [id, 'voter']),
      )
      this.outcome = { kind: 'done' }
      super.post(message)
    }
  }
  const { directory, host } = fakeEnvironment(onTestFinished, (pid, name) => new Member(pid, name))
  const sandbox = polledManagedClusters(onTestFinished, directory, () => host)
  const clusterId = await startCluster(sandbox)
  const cluster = present(sandbox.cluster(clusterId), 'the cluster')
  const observeAnew = cluster.refresh.bind(cluster)
  // The election ends after the first look at it.
  cluster.refresh = () =>
    observeAnew().finally(() => {
      leader = 'n1'
    })
  expect(await sandbox.recover(clusterId)).toMatchObject({ error: { code: 'still-quorate' } })
  leader = null
  expect(await sandbox.planOptions(clusterId, { forwarding: true })).toMatchObject({ value: { refused: null } })
  leader = null
  expect(await sandbox.changeMembers(clusterId, { kind: 'remove', nodeId: 'n3' })).toEqual(ok({ nodeId: 'n3' }))
})
