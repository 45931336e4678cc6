import { expect, test } from 'vitest'
import { isInstalled } from './support/kubernetes'
import { expectOneIncident, expectValuesOfApi, watched } from './support/kubernetes-stories'

test.skipIf(!isInstalled())(
  'Kubernetes: a context shows its API server and leases; the scheduler is killed',
  async () => {
    const { plane, console } = await watched({ schedulers: 1 })
    await expectValuesOfApi(plane, await console.see())

    const sinceMs = Date.now()
    await plane.servers.kill('scheduler1')
    const { sentence } = await console.untilFiring('k8s.no-leader')
    expect(sentence).toMatch(/^Writes go on\..*kube-scheduler has no leader: its lease has expired/)
    await expectOneIncident(console, sinceMs)

    await plane.servers.kill('api1')
    await console.untilSaid(/^Writes have stopped.*is refusing connections/)
  },
)
