/**
 * What clients of real processes were told, while members are killed, paused, cut off and slowed down, judged as the
 * simulator's histories are: one order of all operations explains every answer.
 */
import { randomInt } from 'node:crypto'
import { expect, test } from 'vitest'
import type { LinkRule } from '#contract/agent'
import type { ProtocolOptions } from '#managed/core/protocols'
import { present, seededRandom, type Random } from '#core/base'
import type { ProtocolName } from '#managed/core/machine'
import { isUnknown } from '#core/observation'
import { checkHistory } from '#managed/sim/check-history'
import { ALL_VARIANTS } from '../variants'
import { buildPlantedAgent } from './support/agent-bundle'
import { built } from './support/built'
import { clientCredentials, type ProcessCluster } from './support/agent-process'
import { AskingClients, expectLinearizable, type Asked } from './support/asking-clients'
import { leaderAmong, testCluster } from './support/cluster'
import { PinnedClient } from './support/pinned-client'
import { clientOf } from './support/soundness'
import { until } from './support/until'

const STEP_TIMEOUT_MS = 30_000
const TIMEOUT_MS = 400_000
/** How often each kind of fault comes. `npm run nightly -- histories` asks for more. */
const ROUNDS = Number(process.env['HISTORY_ROUNDS'] ?? 1)

interface Fault {
  readonly name: string
  begin(cluster: ProcessCluster, victim: string): unknown
  end(cluster: ProcessCluster, victim: string): unknown
}

const WELL: Omit<LinkRule, 'to'> = { cut: false, latencyMs: 0, jitterMs: 0, loss: 0, bytesPerSecondMax: null }
const othersOf = (cluster: ProcessCluster, nodeId: string): string[] =>
  cluster.plan.members.map((each) => each.nodeId).filter((each) => each !== nodeId)
const rule = (cluster: ProcessCluster, nodeId: string, to: readonly string[], broken: Partial<LinkRule>): void => {
  cluster.agent(nodeId).send({ kind: 'link-rules', rules: to.map((each) => ({ ...WELL, ...broken, to: each })) })
}
const heal = (cluster: ProcessCluster): void => {
  cluster.partition([cluster.plan.members.map(({ nodeId }) => nodeId)])
}

const KINDS: readonly Fault[] = [
  {
    name: 'killed',
    begin: (cluster, victim) => cluster.agent(victim).kill(),
    end: (cluster, victim) => cluster.start(victim),
  },
  {
    name: 'paused',
    begin: (cluster, victim) => cluster.agent(victim).child.kill(process.platform === 'win32' ? 0 : 'SIGSTOP'),
    end: (cluster, victim) => cluster.agent(victim).child.kill(process.platform === 'win32' ? 0 : 'SIGCONT'),
  },
  {
    name: 'cut off',
    begin: (cluster, victim) => {
      cluster.partition([[victim], othersOf(cluster, victim)])
    },
    end: heal,
  },
  {
    name: 'mute',
    begin: (cluster, victim) => {
      rule(cluster, victim, othersOf(cluster, victim), { cut: true })
    },
    end: heal,
  },
  {
    name: 'deaf',
    begin: (cluster, victim) => {
      for (const other of othersOf(cluster, victim)) rule(cluster, other, [victim], { cut: true })
    },
    end: heal,
  },
  {
    name: 'on a poor line',
    begin: (cluster, victim) => {
      rule(cluster, victim, othersOf(cluster, victim), { latencyMs: 20, jitterMs: 40, loss: 0.2 })
    },
    end: heal,
  },
]

interface Case {
  readonly name: string
  readonly protocol: ProtocolName
  readonly members: number
  /** Between one fault and the next step. */
  readonly answers: number
  /** Each client knows one member only. */
  readonly isPinned?: boolean
  readonly options?: ProtocolOptions
}

const pick = <Item>(random: Random, items: readonly Item[]): Item =>
  present(items[random.integer(0, items.length)], 'within the list')

/** Most often whoever leads: that is where a fault shows what a leader still believes and whom it still answers. */
async function chosen(cluster: ProcessCluster, random: Random): Promise<string> {
  const other = pick(random, cluster.plan.members).nodeId
  if (random.next() >= 0.4) {
    // Who has just begun does not know yet who it is.
    const knowing = (await cluster.observeAll()).filter(
      ({ groups: [group] }) => group !== undefined && ![group.role, group.fence, group.leaderId].some(isUnknown),
    )
    return leaderAmong(knowing)?.nodeId ?? other
  }
  return other
}

async function underFaults(
  cluster: ProcessCluster,
  clients: AskingClients,
  { answers }: Case,
  random: Random,
): Promise<string[]> {
  const told: string[] = []
  const left = Array.from({ length: ROUNDS }, () => KINDS).flat()
  while (left.length > 0) {
    const fault = present(left.splice(random.integer(0, left.length), 1)[0], 'within the list')
    const victim = await chosen(cluster, random)
    told.push(`${victim} is ${fault.name}`)
    await fault.begin(cluster, victim)
    await clients.progress(told.at(-1) ?? '', answers)
    await fault.end(cluster, victim)
    // Sometimes the next fault comes before anything has settled.
    if (random.next() < 0.6) await clients.progress('nothing is wrong', answers)
  }
  return told
}

const OFTEN = { snapshotAfterEntries: 400 }
const CASES: readonly Case[] = [
  { name: 'raft', protocol: 'raft', members: 3, answers: 150, options: OFTEN },
  {
    name: 'raft-pinned',
    protocol: 'raft',
    members: 3,
    answers: 150,
    isPinned: true,
    options: { forwarding: true, ...OFTEN },
  },
  {
    name: 'raft-pinned-lease',
    protocol: 'raft',
    members: 5,
    answers: 150,
    isPinned: true,
    options: { reads: 'lease', forwarding: true, ...OFTEN },
  },
  { name: 'paxos', protocol: 'paxos', members: 3, answers: 150, options: OFTEN },
  {
    name: 'paxos-pinned-lease',
    protocol: 'paxos',
    members: 3,
    answers: 150,
    isPinned: true,
    options: { reads: 'lease', forwarding: true, ...OFTEN },
  },
  { name: 'pbft', protocol: 'pbft', members: 4, answers: 60 },
  { name: 'pbft-tentative', protocol: 'pbft', members: 4, answers: 60, options: { tentative: true } },
]

type Drama = (cluster: ProcessCluster, clients: AskingClients, each: Case, random: Random) => Promise<string[]>

async function run(
  agent: string,
  each: Case,
  seed: number,
  drama: Drama = underFaults,
): Promise<Asked & { readonly told: readonly string[] }> {
  const { protocol, members, isPinned = false, options = {} } = each
  const cluster = await testCluster(members, { agentEntry: agent, protocol, options })
  const clients = new AskingClients(seed, (i) =>
    isPinned
      ? new PinnedClient(present(cluster.plan.members[i % members], 'a member'), clientCredentials(cluster.plan))
      : clientOf(cluster).cluster,
  )
  const told = await drama(cluster, clients, each, seededRandom(seed))
  return { ...(await clients.end()), told }
}

/** Between them, these have both kinds of fault model, pinned clients and leases. */
const IN_CI = ['paxos-pinned-lease', 'pbft']

test.each(CASES.filter(({ name }) => ALL_VARIANTS || IN_CI.includes(name)))(
  '$name: under faults of every kind, what clients were told is linearizable',
  async (each) => {
    const seed = Number(process.env['HISTORY_SEED'] ?? randomInt(2 ** 31))
    const { told, ...asked } = await run(built.agentEntry, each, seed)
    expectLinearizable(each.name, asked, `seed ${seed}: ${told.join('; ')}`)
  },
  TIMEOUT_MS,
)

/**
 * One after another hears everything late, so that what it has itself is old, and its clients ask it all the same: each
 * of them often.
 */
async function hearingLate(cluster: ProcessCluster, { all: clients }: AskingClients): Promise<string[]> {
  for (const { nodeId } of cluster.plan.members) {
    for (const other of othersOf(cluster, nodeId)) rule(cluster, other, [nodeId], { latencyMs: 50 })
    const before = clients.map(({ answered }) => answered)
    await until(`answers while ${nodeId} hears late`, STEP_TIMEOUT_MS, () =>
      clients.every(({ answered }, i) => answered >= present(before[i], 'a client') + 20),
    )
    heal(cluster)
  }
  return ['one after another hears late']
}

// A judge that finds nothing is worth what it would have found.
test(
  'followers that answer reads from what they have themselves: what clients were told is not linearizable',
  async () => {
    const agent = await buildPlantedAgent('raft/follower-read-from-own-commit')
    // Whether a client meets an old value depends on timing, which no seed fixes.
    const verdict = async (): Promise<string> =>
      checkHistory(
        (
          await run(
            agent,
            present(
              CASES.find(({ name }) => name === 'raft-pinned'),
              'a case',
            ),
            1,
            hearingLate,
          )
        ).history,
      ).verdict
    await expect.poll(verdict, { timeout: TIMEOUT_MS / 2 }).toBe('violated')
  },
  TIMEOUT_MS,
)
