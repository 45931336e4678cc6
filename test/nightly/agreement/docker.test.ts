import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { MANAGERS, mayRunSwarm, Swarm } from '../../integration/engines/support/swarm'
import { agreement } from './table'

const ELECTION = ['no-leader', 'members-disagree', 'docker.cut-off', 'docker.leaderless', 'not-observed']

/** The leader comes first. */
async function managersOf(swarm: Swarm): Promise<[string, string, string]> {
  const leader = (await swarm.leaderAt('m1')) ?? ''
  const [second = '', third = ''] = MANAGERS.filter((name) => name !== leader)
  return [leader, second, third]
}

agreement<Swarm>('Docker Swarm', {
  isInstalled: mayRunSwarm(),
  async start() {
    const swarm = new Swarm()
    await swarm.start()
    return swarm
  },
  /** As an administrator who tries every manager. */
  tryWrite: (swarm) =>
    Promise.any(MANAGERS.map((name) => swarm.createConfig(name))).then(
      () => 'accepted',
      () => 'refused',
    ),
  situations: [
    {
      name: 'a manager is drained',
      writes: 'accepted',
      canLose: 1,
      alerts: [],
      async arrange(swarm) {
        const [node] = await swarm.nodes('m1')
        const route = `/nodes/${node?.ID}/update?version=${node?.Version.Index}`
        await swarm.api('m1', route, { ...node?.Spec, Availability: 'drain' })
      },
      restore: () => Promise.resolve(),
    },
    {
      name: 'a follower hangs',
      writes: 'accepted',
      canLose: 0,
      alerts: ['node-failed'],
      step: 'reach-member',
      arrange: async (swarm) => swarm.servers.pause((await managersOf(swarm))[2]),
      restore: async (swarm) => MANAGERS.map((name) => swarm.servers.resume(name)),
    },
    {
      name: 'healthy, then the leader is killed',
      writes: 'accepted',
      canLose: 1,
      alerts: [],
      arrange: () => Promise.resolve(),
      fail: async (swarm) => swarm.servers.kill((await managersOf(swarm))[0]),
    },
    {
      name: 'a manager restarts with autolock',
      writes: 'accepted',
      canLose: 0,
      says: /locked/,
      alerts: ['docker.locked', 'quorum-at-risk'],
      passing: ['node-failed'],
      severity: 'warning',
      async arrange(swarm) {
        const [leader, , follower] = await managersOf(swarm)
        await swarm.enableAutolock(leader, follower)
        await swarm.servers.kill(follower)
        swarm.servers.restart(follower)
      },
    },
    {
      name: 'a manager restarts with a damaged certificate',
      writes: 'accepted',
      canLose: 0,
      says: /Swarm component/,
      alerts: ['docker.swarm-failed', 'members-disagree'],
      passing: ['node-failed'],
      severity: 'critical',
      step: 'read-log',
      async arrange(swarm) {
        const [, , follower] = await managersOf(swarm)
        await swarm.servers.kill(follower)
        writeFileSync(path.join(swarm.servers.folder(follower), 'swarm/certificates/swarm-node.crt'), 'damaged')
        swarm.servers.restart(follower)
      },
    },
    {
      name: 'the leader is cut off',
      writes: 'accepted',
      canLose: 0,
      late: { because: 'writes have resumed by then', severities: ['warning'] },
      alerts: ['docker.leaderless', 'members-disagree'],
      passing: ELECTION,
      severity: 'critical',
      step: 'members-disagree',
      arrange: async (swarm) => swarm.cut((await managersOf(swarm))[0]),
    },
    {
      name: 'both followers are killed',
      writes: 'refused',
      alerts: ['docker.leaderless', 'node-failed', 'quorum-lost'],
      passing: ELECTION,
      needsHistoryBecause: 'only a leader lists the managers',
      arrange: async (swarm) => Promise.all((await managersOf(swarm)).slice(1).map((name) => swarm.servers.kill(name))),
    },
  ],
})
