import { expect, onTestFinished, test } from 'vitest'
import { isInstalled } from '../../integration/engines/support/kubernetes'
import { expectOneIncident, expectValuesOfApi, watched } from '../../integration/engines/support/kubernetes-stories'
import { Relays } from '../../integration/engines/support/relays'

test.skipIf(!isInstalled())(
  'Kubernetes: a scheduler hangs; an API server is cut off, hangs and is killed',
  async () => {
    const relays = new Relays()
    onTestFinished(() => relays.close())
    const { plane, console } = await watched({
      apiServers: 2,
      schedulers: 1,
      etcdPortOf: (name, port) => relays.through(name, port),
    })
    await expectValuesOfApi(plane, await console.untilWell())
    const second = plane.endpointOf('api2').replaceAll('.', String.raw`\.`)
    async function expectFault(
      begin: () => unknown,
      rule: string,
      sentence: string,
      end?: () => unknown,
    ): Promise<void> {
      const sinceMs = Date.now()
      await begin()
      await console.untilFiring(rule)
      await console.untilSaid(new RegExp(`^Writes go on\\..*${sentence}`))
      await expectOneIncident(console, sinceMs)
      await end?.()
      if (end) await console.untilWell()
    }

    const { servers } = plane
    // Its lease still names it.
    await expectFault(
      () => servers.pause('scheduler1'),
      'k8s.no-leader',
      'kube-scheduler has no leader',
      async () => {
        await servers.kill('scheduler1')
        servers.restart('scheduler1')
        await console.untilSaid(/Leases: kube-scheduler/)
        await console.client.call('health.setRule', {
          clusterId: console.clusterId,
          code: 'k8s.lease-moved',
          enabled: false,
        })
      },
    )
    await expectFault(
      () => relays.cut('api2'),
      'k8s.not-ready',
      `${second} is not ready; losing one more stops writes`,
      async () => {
        const { moment } = await console.untilFiring('k8s.stale-cache')
        expect(moment.observations.find(({ source }) => source.endpoint === plane.endpointOf('api2'))?.extras).toEqual(
          {},
        )
        relays.heal()
      },
    )
    await expectFault(
      () => servers.pause('api2'),
      'node-failed',
      `${second} .*losing one more stops writes`,
      () => servers.resume('api2'),
    )
    await expectFault(() => servers.kill('api2'), 'node-failed', `${second} is refusing connections`)
  },
)
