import { linkSync } from 'node:fs'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { toJson } from '#core/base'
import { MANAGERS, mayRunSwarm, Swarm } from '../../integration/engines/support/swarm'
import { expectOneIncident, watch, type Watched } from '../../integration/engines/support/watched'
import { value } from '../../integration/support/console'
import { kernelSettings } from '../../integration/support/kernel-settings'
import { mayHaveHosts, startHosts } from '../../integration/support/ssh-hosts'

const WELL = /^Writes go on\. m\d is the leader\. 3 of 3 voters agree; can lose 1\.$/

async function expectValuesOfApi(swarm: Swarm, watched: Watched): Promise<void> {
  const [{ moment }, nodes] = [await watched.untilSaid(WELL), await swarm.nodes('m1')]
  const leaderId = nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader)?.ID
  for (const { ID, Description, ManagerStatus } of nodes)
    expect(moment.observations.find(({ nodeId }) => nodeId === ID)).toMatchObject({
      name: Description.Hostname,
      version: Description.Engine.EngineVersion,
      location: { host: Description.Hostname, zone: `zone-${Description.Hostname}` },
      groups: [
        {
          role: ID === leaderId ? 'leader' : 'follower',
          leaderId,
          fence: { unknown: 'not-supported' },
          members: expect.arrayContaining([expect.objectContaining({ id: ID, address: ManagerStatus?.Addr })]),
        },
      ],
    })
  expect(toJson(moment)).not.toContain(swarm.joinToken)
}

test.skipIf(!mayRunSwarm() || !mayHaveHosts())(
  'Docker Swarm: the values of the API, also through SSH; a paused, a cut-off and a killed leader',
  { timeout: 600_000 },
  async () => {
    const before = kernelSettings()
    const swarm = new Swarm()
    onTestFinished(() => swarm.servers.close())
    await swarm.start()
    const watched = await watch(swarm.target())
    await expectValuesOfApi(swarm, watched)

    // The SSH host has a /tmp of its own.
    const hosts = startHosts(1, 0)
    const remoteSocket = path.join(hosts.home('host1'), 'm2.sock')
    linkSync(swarm.socketOf('m2'), remoteSocket)
    const route = { via: 'host1', sshConfig: hosts.config }
    const remote = await watch({ ...swarm.target(), endpoints: [remoteSocket], ...route })
    await expectValuesOfApi(swarm, remote)
    const missing = { ...swarm.target(), endpoints: [`${remoteSocket}x`], ...route }
    expect(value(await remote.client.call('engines.probe', { target: missing })).steps.at(-1)).toMatchObject({
      hint: expect.stringMatching(/^Check that the path/),
    })

    for (const fault of ['pause', 'cut', 'kill'] as const) {
      const [leader = '', sinceMs] = [await swarm.leaderAt('m1'), Date.now()]
      await (fault === 'cut' ? swarm.cut(leader) : swarm.servers[fault](leader))
      if (fault === 'cut') await watched.untilFiring('docker.cut-off')
      const goesOn = new RegExp(
        `^Writes go on\\. (?!${leader})m\\d is the leader\\..* ${leader} .*losing one more stops writes\\.$`,
      )
      const { sentence } = await watched.untilSaid(goesOn)
      expect(sentence).toContain(
        `${await swarm.leaderAt(MANAGERS.find((name) => name !== leader) ?? '')} is the leader`,
      )
      if (leader !== 'm2') await remote.untilSaid(goesOn)
      if (fault !== 'cut') await watched.untilFiring('node-failed')
      await expectOneIncident(watched, sinceMs)
      if (fault === 'kill') break
      if (fault === 'cut') await swarm.heal(leader)
      else swarm.servers.resume(leader)
      await watched.untilRecovered()
    }

    await swarm.servers.close()
    expect(kernelSettings()).toEqual(before)
  },
)
