/** Writers on a cluster, and what has to hold of it whatever was done to it meanwhile. */
import { expect, onTestFinished } from 'vitest'
import { createClient, type Client } from '#managed/runtime/client'
import { clientCredentials, type ProcessCluster } from './agent-process'
import { until } from './until'
import { CountingWriter } from './writers'

const WRITERS = 8

export interface Load {
  readonly client: Client
  readonly writers: readonly CountingWriter[]
}

/** It decides, and signs, as the cluster asks. */
export function clientOf({ plan }: ProcessCluster): Client {
  const { members, protocol = 'raft', signCommand } = plan
  return createClient({
    credentials: clientCredentials(plan),
    members,
    protocol,
    ...(signCommand === undefined ? {} : { signCommand }),
  })
}

export async function writersOn(cluster: ProcessCluster, count = WRITERS): Promise<Load> {
  const client = clientOf(cluster)
  onTestFinished(() => {
    client.close()
  })
  return { client, writers: await startWriters(client, count) }
}

export async function startWriters(client: Client, count = 4): Promise<readonly CountingWriter[]> {
  const writers = Array.from({ length: count }, (_, i) => new CountingWriter(client, `w${i}`))
  await Promise.all(writers.map((writer) => writer.start()))
  return writers
}

/** A writer that has stopped after at least `count` acknowledged writes. */
export async function written(client: Client, count: number, name = 'w0'): Promise<CountingWriter> {
  const writer = new CountingWriter(client, name)
  await writer.start()
  await progress([writer], count)
  await writer.stop()
  return writer
}

export const total = (writers: readonly CountingWriter[]): number =>
  writers.reduce((sum, { acknowledged }) => sum + acknowledged, 0)

export async function progress(writers: readonly CountingWriter[], by: number, withinMs = 60_000): Promise<void> {
  const before = total(writers)
  await until(`${by} more acknowledged writes`, withinMs, () => {
    const problem = writers.find(({ problems }) => problems.length > 0)
    if (problem) throw new Error(problem.problems.join('; '))
    return total(writers) >= before + by
  })
}

/** Ends the writers. Nothing acknowledged is missing, and nothing was applied twice. */
export async function expectKept(writers: readonly CountingWriter[]): Promise<void> {
  await Promise.all(writers.map((writer) => writer.stop()))
  expect((await Promise.all(writers.map((writer) => writer.check()))).flat()).toEqual([])
}

/** The same, and all members agree. */
export async function expectSound(
  cluster: ProcessCluster,
  writers: readonly CountingWriter[],
  members = cluster.plan.members.length,
): Promise<void> {
  await expectKept(writers)
  await until('equal states on all members', 30_000, async () => {
    const hashes = (await cluster.observeAll()).map(({ extras }) => extras['appliedHash'])
    return hashes.length === members && new Set(hashes).size === 1
  })
}
