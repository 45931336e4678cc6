/**
 * Clients of a cluster on real SSH hosts ask all the time, while links, hosts, agents and the console itself are lost.
 * What they were told is judged: nothing acknowledged is lost, and nothing is done twice.
 */
import { randomInt } from 'node:crypto'
import { it } from 'vitest'
import { present, seededRandom } from '#core/base'
import type { ProtocolName } from '#managed/core/machine'
import type { ConsoleClient } from '#wire/client'
import { AskingClients, expectLinearizable } from '../support/asking-clients'
import { clientOf, clientOn, untilState, value } from '../support/console'
import { temporaryFolder } from '../support/folders'
import { startServe } from '../support/serve-process'
import { mayHaveHosts, startHosts, type SshHosts } from '../support/ssh-hosts'
import { until } from '../support/until'

/** Left out: each fault comes once, to a Raft cluster. */
const ROUNDS = process.env['HOSTS_ROUNDS']
const PROTOCOLS: readonly ProtocolName[] = ROUNDS === undefined ? ['raft'] : ['raft', 'paxos', 'pbft']
const ANSWERS = 200
const BACK_TIMEOUT_MS = 60_000
const TIMEOUT_MS = 240_000 + 60_000 * Number(ROUNDS ?? 1)

interface Stage {
  readonly hosts: SshHosts
  readonly names: readonly { readonly name: string }[]
  readonly clusterId: string
  /** Of the console that runs. */
  client: ConsoleClient
  readonly restartConsole: () => Promise<void>
}

interface Fault {
  readonly name: (member: number) => string
  readonly begin: (stage: Stage, member: number) => unknown
  readonly end: (stage: Stage, member: number) => unknown
}

const FAULTS: readonly Fault[] = [
  {
    name: (member) => `n${member} is isolated from the others`,
    begin: async ({ client, clusterId, names }, member) => {
      const others = names.map((_, i) => `n${i + 1}`).filter((each) => each !== `n${member}`)
      value(await client.call('sandbox.addFault', { clusterId, fault: { kind: 'partition', groups: [others] } }))
    },
    end: async ({ client, clusterId }) => value(await client.call('sandbox.healAll', { clusterId })),
  },
  {
    name: () => 'the console has no way to the hosts',
    begin: ({ hosts }) => hosts.act('stop', 'jump1'),
    end: ({ hosts }) => hosts.act('start', 'jump1'),
  },
  {
    name: (member) => `host${member} is off`,
    begin: ({ hosts }, member) => hosts.act('stop', `host${member}`),
    end: ({ hosts }, member) => hosts.act('start', `host${member}`),
  },
  {
    name: (member) => `the programs on host${member} are killed`,
    begin: ({ hosts }, member) => hosts.inside(`host${member}`, 'pkill -KILL -f "[k]eeper.js|[a]gent.js"'),
    end: () => undefined,
  },
  { name: () => 'the console is killed', begin: ({ restartConsole }) => restartConsole(), end: () => undefined },
]

it.skipIf(!mayHaveHosts()).each(PROTOCOLS)(
  '%s on hosts: links, hosts, agents and the console are lost under load, and what clients were told is linearizable',
  async (protocol) => {
    const seed = Number(process.env['HISTORY_SEED'] ?? randomInt(2 ** 31))
    const random = seededRandom(seed)
    const size = protocol === 'pbft' ? 4 : 3
    const hosts = startHosts(size, 1)
    const data = temporaryFolder()
    let serve = await startServe(['--data', data, '--no-sandbox-cluster'])
    const client = clientOf(serve.url)
    const names = Array.from({ length: size }, (_, i) => ({ name: `host${i + 1}` }))
    const { id: clusterId } = value(
      await client.call('sandbox.create', {
        name: 'west',
        protocol,
        nodes: size,
        hosts: names,
        sshConfig: hosts.config,
      }),
    )
    const stage: Stage = {
      hosts,
      names,
      clusterId,
      client,
      restartConsole: async () => {
        serve.process.kill('SIGKILL')
        await serve.exit
        serve = await startServe(['--data', data])
        stage.client = clientOf(serve.url)
      },
    }
    await untilState(client, clusterId, 'quorate')
    const connections = await Promise.all(names.map(() => clientOn(client, clusterId)))
    const clients = new AskingClients(seed, (i) => present(connections[i % size], 'a connection').cluster)
    const told: string[] = []
    for (let round = 0; round < Number(ROUNDS ?? 1); round++) {
      const left = [...FAULTS]
      while (left.length > 0) {
        const [fault] = left.splice(random.integer(0, left.length), 1)
        const member = random.integer(1, size + 1)
        if (fault === undefined) break
        told.push(fault.name(member))
        await fault.begin(stage, member)
        await clients.progress(fault.name(member), ANSWERS)
        await fault.end(stage, member)
        // The console may not have noticed yet that a member was lost.
        await until(`all members to run after ${fault.name(member)}`, BACK_TIMEOUT_MS, () =>
          names.every(({ name }) => hosts.processes(name).some((each) => each.endsWith('agent.js'))),
        )
        await untilState(stage.client, clusterId, 'quorate', BACK_TIMEOUT_MS)
      }
    }
    expectLinearizable(`${protocol}-on-hosts`, await clients.end(), `seed ${seed}: ${told.join('; ')}`)
  },
  TIMEOUT_MS,
)
