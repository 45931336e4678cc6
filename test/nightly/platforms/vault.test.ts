import { describe, expect, test } from 'vitest'
import { testWithFirewall } from '../../integration/engines/support/firewall'
import { isInstalled, NAMES } from '../../integration/engines/support/hashicorp'
import {
  cutOffLeader,
  expectCanary,
  expectFound,
  expectValuesOfApi,
  failLeader,
  operated,
  setOperator,
  watched,
} from '../../integration/engines/support/hashicorp-stories'
import { blockersOf } from '../../integration/engines/support/operations'
import { underWriter } from '../../integration/engines/support/operations-writer'

describe.skipIf(!isInstalled('vault'))('Vault', () => {
  testWithFirewall(
    'the leader is cut off, the next hangs; then one member is sealed and one killed, which stops writes',
    async (firewall) => {
      const { cluster, console } = await watched('vault', firewall)
      await expectFound(cluster)
      await expectValuesOfApi(cluster, console)
      if (firewall) await cutOffLeader(cluster, console, firewall)
      const hung = await failLeader(cluster, console, 'pause')
      await cluster.servers.kill(hung)
      cluster.servers.restart(hung)
      await console.untilFiring('vault.sealed')

      const leader = await cluster.leader()
      await cluster.servers.kill(NAMES.find((name) => name !== hung && name !== leader) ?? '')
      await console.untilSeen('no quorum', ({ derivation }) => derivation.state === 'no-quorum')
      await cluster.unseal(hung)
      await console.untilSaid(/^Writes go on\./)
    },
  )

  test('the canary commits with the default policy alone', async () => {
    const { cluster, quorate } = await operated('vault')
    await expectCanary(quorate, cluster.tokens.powerless)
    const written = await cluster.request('n1', 'cubbyhole/quorate-canary', undefined, cluster.tokens.powerless)
    expect(await written.text()).toContain('written_at')
  })

  test('a switchover needs the privilege to step down, and loses no write', async () => {
    const { cluster, quorate } = await operated('vault')
    await expect.poll(async () => blockersOf((await quorate.plan('switchover')).plan)).toEqual(['privileges: not-met'])
    await setOperator(quorate, cluster.tokens.operator)
    const before = await cluster.leader()
    expect(await underWriter(cluster.store(), () => quorate.perform('switchover'))).toMatchObject({ lost: 0 })
    expect(await cluster.leader()).not.toBe(before)
  })
})
