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
  watched,
} from '../../integration/engines/support/hashicorp-stories'
import { restartAll, sameNames, setHostCommands } from '../../integration/engines/support/operations-restart'
import { underWriter } from '../../integration/engines/support/operations-writer'
import { PATIENCE_MS } from '../../integration/engines/support/servers'
import { mayHaveHosts, startHosts } from '../../integration/support/ssh-hosts'

describe.skipIf(!isInstalled('consul'))('Consul', () => {
  testWithFirewall(
    'shows the values of the API; the leader is cut off, the next hangs, the next is killed and dropped',
    async (firewall) => {
      const { cluster, console } = await watched('consul', firewall)
      await expectFound(cluster)
      await expectValuesOfApi(cluster, console)
      expect((await console.see()).moment.observations.map(({ location }) => location?.zone).sort()).toEqual(
        NAMES.map((name) => `zone-${name}`),
      )
      if (firewall) await cutOffLeader(cluster, console, firewall)
      cluster.servers.resume(await failLeader(cluster, console, 'pause'))
      await console.untilRecovered()

      await failLeader(cluster, console, 'kill')
      const { derivation, moment } = await console.untilSeen(
        'two voters',
        (seen) => seen.derivation.margin.voters === 2,
      )
      expect([derivation.margin.canLose, moment.expected.length]).toEqual([0, 3])
    },
  )

  test.skipIf(!mayHaveHosts())('one address that only the SSH host resolves leads to all servers', async () => {
    const { cluster, quorate } = await operated('consul')
    const hosts = startHosts(1, 0)
    hosts.inside('host1', `echo '127.0.0.11 consul.test' > /tmp/hosts; mount --bind /tmp/hosts /etc/hosts`)
    const address = `consul://${cluster.endpointOf('n1').replace(/.*:/, 'consul.test:')}`
    const flags = ['--via', 'host1', '--ssh-config', hosts.config, '--token-file', quorate.file(cluster.tokens.monitor)]
    await quorate.succeed('cluster', 'attach', address, 'remote', ...flags)
    await expect
      .poll(async () => (await quorate.cli('observe', 'remote')).stdout, { timeout: PATIENCE_MS })
      .toMatch(/3 of 3 voters agree/)
  })

  test('the canary commits with a token for its key', async () => {
    const { cluster, quorate } = await operated('consul')
    await cluster.api('n1', 'acl/policy', { Name: 'canary', Rules: 'key "quorate/canary" { policy = "write" }' })
    const { SecretID } = await cluster.api<{ SecretID: string }>('n1', 'acl/token', { Policies: [{ Name: 'canary' }] })
    await expectCanary(quorate, SecretID)
    expect(await cluster.api('n1', 'kv/quorate/canary?raw')).toHaveProperty('written_at')
  })

  test('a rolling restart loses no write', async () => {
    const { cluster, quorate } = await operated('consul')
    await setHostCommands(quorate, cluster.servers, sameNames(NAMES))
    expect(await underWriter(cluster.store(), () => restartAll(quorate, cluster.servers, NAMES))).toMatchObject({
      lost: 0,
    })
  })
})
