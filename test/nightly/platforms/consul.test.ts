import { describe, expect, test } from 'vitest'
import { isInstalled, NAMES } from '../../integration/engines/support/hashicorp'
import {
  expectFound,
  expectValuesOfApi,
  failLeader,
  operated,
  watched,
} from '../../integration/engines/support/hashicorp-stories'
import { restartAll, sameNames, setHostCommands } from '../../integration/engines/support/operations-restart'
import { underWriter } from '../../integration/engines/support/operations-writer'

describe.skipIf(!isInstalled('consul'))('Consul', () => {
  test('shows the values of the API; the leader hangs, and the next one is killed and dropped', async () => {
    const { cluster, console } = await watched('consul')
    await expectFound(cluster)
    await expectValuesOfApi(cluster, console)
    expect((await console.see()).moment.observations.map(({ location }) => location?.zone).sort()).toEqual(
      NAMES.map((name) => `zone-${name}`),
    )
    cluster.servers.resume(await failLeader(cluster, console, 'pause'))
    await console.untilSaid(/3 of 3 voters agree/)
    await console.untilWell()

    await failLeader(cluster, console, 'kill')
    const { derivation, moment } = await console.untilSeen('two voters', (seen) => seen.derivation.margin.voters === 2)
    expect([derivation.margin.canLose, moment.expected.length]).toEqual([0, 3])
  })

  test('a rolling restart loses no write', async () => {
    const { cluster, quorate } = await operated('consul')
    await setHostCommands(quorate, cluster.servers, sameNames(NAMES))
    expect(await underWriter(cluster.store(), () => restartAll(quorate, cluster.servers, NAMES))).toMatchObject({
      lost: 0,
    })
  })
})
