/**
 * `quorate data` on real clusters: what scripts do with keys, queues and counters, and what becomes of a lock whose
 * holder dies.
 */
import { once } from 'node:events'
import path from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { encodeCommand } from '#managed/core/statemachine'
import { createClient } from '#managed/runtime/client'
import { credentialsIn } from './support/agent-process'
import { runHere } from './support/command-here'
import { CALM, createCluster, startConsole } from './support/console'
import { temporaryFolder } from './support/folders'
import { quorate, type Ended, type Running } from './support/quorate'
import { until } from './support/until'

let data: string
/** They wait for the lock of a killed holder. Its session runs out while the other stories are told. */
let heirs: readonly { readonly next: Running; readonly token: number }[]
const ends: (() => unknown)[] = []
const whenOver = (end: () => unknown): void => void ends.unshift(end)

const on =
  (cluster: string) =>
  (...argv: readonly string[]) =>
    quorate(['data', ...argv.slice(0, 1), '--cluster', cluster, '--data', data, '--timeout', '30', ...argv.slice(1)])
const raft = on('demo')
const pbft = on('generals')
const raftSays = (...argv: readonly string[]): Promise<Ended> =>
  runHere('data', ...argv.slice(0, 1), '--cluster', 'demo', '--data', data, '--timeout', '30', ...argv.slice(1))

beforeAll(async () => {
  data = temporaryFolder(whenOver)
  // Each new leader would count the life of a session anew.
  const { client } = await startConsole(data, CALM, whenOver)
  // All locks of a cluster share one count of tokens, so the story that runs beside the others has its own.
  await Promise.all([
    createCluster(client, 3, 'demo'),
    createCluster(client, 3, 'aside'),
    createCluster(client, 4, 'generals', 'pbft'),
  ])
  heirs = await Promise.all([on('aside'), pbft].map(killHolder))
})

afterAll(async () => {
  for (const end of ends) await end()
})

/** Tells its process and its token, and runs until it is ended. */
const FOREVER = [
  process.execPath,
  '-e',
  'console.log(process.pid, process.env.QUORATE_FENCING_TOKEN); setInterval(() => {}, 1000)',
]
const TELL_TOKEN = [process.execPath, '-e', 'console.log(process.env.QUORATE_FENCING_TOKEN)']

async function held(
  by: Running,
  atEnd: (end: () => void) => void = onTestFinished,
): Promise<{ readonly pid: number; readonly token: number }> {
  const [, pid, token] = await until(
    'the command runs',
    30_000,
    () => /^(\d+) (\d+)\n/.exec(by.told.stdout) ?? undefined,
  )
  atEnd(() => {
    try {
      process.kill(Number(pid), 'SIGKILL')
    } catch {
      /* it has ended */
    }
  })
  return { pid: Number(pid), token: Number(token) }
}

interface Holder {
  readonly outcome: string
  readonly holder: string | null
  readonly waiting: number
}
const holderOf = async (cluster: typeof raft, lock: string): Promise<Holder> =>
  JSON.parse((await cluster('holder', lock, '--json').ended).stdout) as Holder

async function killHolder(cluster: typeof raft): Promise<(typeof heirs)[number]> {
  const first = cluster('lock', 'orphaned', '--', ...FOREVER)
  const { token } = await held(first, whenOver)
  const next = cluster('lock', 'orphaned', '--wait', '200', '--', ...TELL_TOKEN)
  whenOver(() => next.child.kill('SIGKILL'))
  await until('it waits', 30_000, () => next.told.stderr.includes('waiting at queue position 1'))
  first.child.kill('SIGKILL')
  await once(first.child, 'exit')
  expect((await holderOf(cluster, 'orphaned')).waiting).toBe(1)
  return { next, token }
}

test('a script keeps its state in a Raft cluster', async () => {
  expect(await raftSays('put', 'greeting', 'hello')).toEqual({ code: 0, stdout: 'greeting was written.\n', stderr: '' })
  expect(await raftSays('get', 'greeting')).toEqual({ code: 0, stdout: 'hello\n', stderr: '' })
  expect(await raftSays('cas', 'greeting', 'hello', 'good morning')).toMatchObject({ code: 0 })
  expect(await raftSays('cas', 'greeting', 'hello', 'good evening')).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining('holds something else') as string,
  })
  expect(await raftSays('cas', '--absent', 'greeting', 'hi')).toMatchObject({ code: 1 })
  expect(
    await quorate(
      ['data', 'put', 'config', '-', '--cluster', 'demo', '--data', data, '--timeout', '30'],
      '{"größe": 1}\n',
    ).ended,
  ).toMatchObject({ code: 0 })
  expect(await raftSays('append', 'config', '\n')).toMatchObject({ code: 0 })
  const scanned = await raftSays('scan', '--json')
  expect(JSON.parse(scanned.stdout)).toMatchObject({
    version: 1,
    cluster: { name: 'demo' },
    command: 'scan',
    outcome: 'done',
    more: false,
    pairs: [
      { key: 'config', value: '{"größe": 1}\n\n' },
      { key: 'greeting', value: 'good morning' },
    ],
  })
  expect(await raftSays('scan', '--prefix', 'g')).toMatchObject({ code: 0, stdout: 'greeting  good morning\n' })
  expect(await raftSays('delete', 'greeting')).toMatchObject({ code: 0 })
  expect(await raftSays('get', 'greeting')).toMatchObject({ code: 1, stderr: '✗ greeting holds nothing.\n' })

  await raftSays('enqueue', 'jobs', 'first')
  await raftSays('enqueue', 'jobs', 'second')
  expect([
    (await raftSays('dequeue', 'jobs')).stdout,
    (await raftSays('dequeue', 'jobs')).stdout,
    (await raftSays('dequeue', 'jobs')).code,
  ]).toEqual(['first\n', 'second\n', 1])
  // Each of them counts, though all add at the same time.
  expect(
    (await Promise.all([1, 2, 3].map((number) => raftSays('add', 'visits', String(number))))).map(({ code }) => code),
  ).toEqual([0, 0, 0])
  expect(await raftSays('add', 'visits', '-2')).toMatchObject({ code: 0, stdout: '4\n' })
  expect(await raftSays('count', 'visits')).toMatchObject({ code: 0, stdout: '4\n' })
})

test('of a PBFT cluster no single member is believed, and it does the same', async () => {
  expect(await pbft('put', 'greeting', 'hello').ended).toMatchObject({ code: 0 })
  expect(await runHere('cluster', 'lie', 'generals', 'n2', 'forge', '--data', data)).toMatchObject({ code: 0 })
  expect(await pbft('get', 'greeting').ended).toMatchObject({ code: 0, stdout: 'hello\n' })
  expect(await runHere('cluster', 'lie', 'generals', 'n2', 'honest', '--data', data)).toMatchObject({ code: 0 })
})

test('a lock is passed on at the end of the command, and every signal reaches the command first', async () => {
  const first = raft('lock', 'nightly', '--', ...FOREVER)
  const { token } = await held(first)
  expect(await raft('lock', 'nightly', '--', ...TELL_TOKEN).ended).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining('held by another client') as string,
  })
  const next = raft('lock', 'nightly', '--wait', '60', '--', ...TELL_TOKEN)
  await until('it waits', 30_000, async () => (await holderOf(raft, 'nightly')).waiting === 1)
  first.child.kill('SIGTERM')
  expect(await first.ended).toMatchObject({ code: 143 })
  expect(await next.ended).toMatchObject({ code: 0, stdout: `${String(token + 1)}\n` })
  expect(await holderOf(raft, 'nightly')).toMatchObject({ outcome: 'not-found', holder: null })
})

test('a holder whose session the cluster has ended is told, and its command is ended', async () => {
  const holder = raft('lock', 'leased', '--', ...FOREVER)
  await held(holder)
  const { holder: clientId } = await holderOf(raft, 'leased')
  const { clusters } = JSON.parse((await runHere('cluster', 'status', 'demo', '--json', '--data', data)).stdout) as {
    clusters: readonly { credentialsFile: string; nodes: readonly { id: string; port: number }[] }[]
  }
  const client = createClient({
    credentials: credentialsIn(clusters[0]?.credentialsFile ?? ''),
    members: (clusters[0]?.nodes ?? []).map(({ id, port }) => ({ nodeId: id, host: '127.0.0.1', port })),
  })
  onTestFinished(() => {
    client.close()
  })
  const closed = await new Promise<string>((resolve) => {
    client.cluster.run({
      kind: 'propose',
      payload: encodeCommand({ kind: 'close-session', clientId: clientId ?? '' }),
      repeatable: true,
      deadlineMs: performance.now() + 10_000,
      done: ({ kind }) => {
        resolve(kind)
      },
    })
  })
  expect(closed).toBe('ok')
  expect(await raft('lock', 'leased', '--', ...TELL_TOKEN).ended).toMatchObject({ code: 0 })
  expect(await holder.ended).toMatchObject({
    code: 9,
    stderr: expect.stringContaining('leased was lost: the cluster ended its session') as string,
  })
})

test('the lock of a holder that was killed goes to the one that waits, whose own session outlives it: by the leader, and by the primary of a PBFT cluster', async () => {
  for (const { next, token } of heirs)
    expect(await next.ended).toMatchObject({ code: 0, stdout: `${String(token + 1)}\n` })
})

test('what cannot be reached is neither refused nor unknown', async () => {
  expect(await runHere('data', 'get', 'k', '--data', path.join(data, 'nowhere'))).toMatchObject({ code: 3 })
  expect(await runHere('data', 'get', 'k', '--cluster', 'nobody', '--data', data)).toMatchObject({ code: 6 })
  expect(await runHere('data', 'get', 'k', '--data', data)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('--cluster NAME') as string,
  })
  expect(await runHere('cluster', 'stop', 'demo', '--data', data)).toMatchObject({ code: 0 })
  expect(await raftSays('put', 'k', 'v')).toMatchObject({
    code: 6,
    stderr: expect.stringContaining('quorate cluster up "demo"') as string,
  })
})
