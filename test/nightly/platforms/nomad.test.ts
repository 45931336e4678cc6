import { describe, expect, test } from 'vitest'
import { testWithFirewall } from '../../integration/engines/support/firewall'
import { isInstalled, NAMES } from '../../integration/engines/support/hashicorp'
import {
  cutOffLeader,
  expectFound,
  expectValuesOfApi,
  failLeader,
  operated,
  setOperator,
  watched,
} from '../../integration/engines/support/hashicorp-stories'
import { blockersOf } from '../../integration/engines/support/operations'
import { restartAll, sameNames, setHostCommands } from '../../integration/engines/support/operations-restart'
import { underWriter } from '../../integration/engines/support/operations-writer'
import { expectPlansChangeNothing } from '../../integration/engines/support/planning'

describe.skipIf(!isInstalled('nomad'))('Nomad', () => {
  testWithFirewall(
    'shows the values of the API; the leader is cut off, the next hangs, the next is killed',
    async (firewall) => {
      const { cluster, console } = await watched('nomad', firewall)
      await expectFound(cluster)
      await expectValuesOfApi(cluster, console)
      if (firewall) await cutOffLeader(cluster, console, firewall)
      cluster.servers.resume(await failLeader(cluster, console, 'pause'))
      await console.untilRecovered()
      await failLeader(cluster, console, 'kill')
    },
  )

  test('a switchover needs a management token; it and a rolling restart lose no write', async () => {
    const { cluster, quorate } = await operated('nomad')
    await expect.poll(async () => blockersOf((await quorate.plan('switchover')).plan)).toEqual(['privileges: not-met'])
    await setOperator(quorate, cluster.tokens.operator)
    await setHostCommands(quorate, cluster.servers, sameNames(NAMES))
    await expectPlansChangeNothing(quorate, () => cluster.leader())
    const report = await underWriter(cluster.store(), async () => {
      const before = await cluster.leader()
      const successor = NAMES.findLast((name) => name !== before) ?? ''
      await quorate.perform('switchover', '--to', successor)
      expect(await cluster.leader()).toBe(successor)
      await restartAll(quorate, cluster.servers, NAMES)
    })
    expect(report).toMatchObject({ lost: 0 })
  })
})
