/** `quorate cluster` on clusters of all protocols: made, lied to, changed and looked at from a terminal. */
import { expect, test } from 'vitest'
import { present } from '#core/base'
import { readPrivateKey } from '#managed/runtime/signer'
import { runHere } from './support/command-here'
import { startCalmConsole } from './support/console'
import { temporaryFolder } from './support/folders'
import { quorate, type Ended } from './support/quorate'
import { until } from './support/until'

test('a PBFT cluster with a liar, and a Raft cluster whose members change', async () => {
  const data = temporaryFolder()
  await startCalmConsole(data)
  const create = (...argv: readonly string[]): Promise<Ended> =>
    quorate(['cluster', 'up', ...argv, '--data', data]).ended
  expect((await create('generals', '--protocol', 'pbft')).stdout).toMatch(/generals \(sandbox-\w+, PBFT\): running/)
  const run = (...argv: readonly string[]): Promise<Ended> => runHere(...argv, '--data', data)
  const observed = async (name: string) =>
    JSON.parse((await run('observe', name, '--json')).stdout) as {
      readonly nodes: readonly {
        readonly alarms: readonly { readonly code: string; readonly about?: string }[]
        readonly groups: readonly { readonly role: string; readonly fence: { readonly kind: string } }[]
      }[]
      readonly summary: {
        readonly state: string
        readonly sentence: string
        readonly quorumMargin: { readonly voters: number; readonly needed: number }
      }
    }

  const told = await until('it is quorate', 30_000, () =>
    observed('generals').then((each) => each.summary.state === 'quorate' && each),
  )
  expect(told.summary).toMatchObject({
    sentence: expect.stringMatching(
      /^(Writes go on|Idle)\. n1 (is the|has been) leader .*\(view 0\)\. .*4 of 4 voters agree; can lose 1\./,
    ) as string,
    quorumMargin: { voters: 4, needed: 3 },
  })
  expect(told.nodes.map(({ groups }) => `${groups[0]?.fence.kind ?? ''} ${groups[0]?.role ?? ''}`).sort()).toEqual([
    'view primary',
    'view replica',
    'view replica',
    'view replica',
  ])
  expect((await run('observe', 'generals')).stdout).toContain('view 0')
  expect((await run('observe', 'redis-cli -a hunter2')).stderr).toMatch(/^(?!.*hunter2).*is no cluster of that name/s)
  const keyFileOf = async (name: string): Promise<string | null> => {
    const { clusters } = JSON.parse((await run('cluster', 'status', name, '--json')).stdout) as {
      clusters: readonly { readonly clientKeyFile: string | null }[]
    }
    return present(clusters[0], 'the cluster').clientKeyFile
  }
  expect(readPrivateKey((await keyFileOf('generals')) ?? '')).toMatchObject({ ok: true })

  const lied = await run('cluster', 'lie', 'generals', 'n1', 'silent')
  expect(lied).toMatchObject({ code: 0, stdout: expect.stringContaining('lie:n1: n1 lies: silent') as string })
  await until('the others miss it', 30_000, async () =>
    (await observed('generals')).summary.sentence.endsWith(
      'n1 is sending nothing to the others; losing one more stops writes.',
    ),
  )
  expect(await run('cluster', 'lie', 'generals', 'n9', 'forge')).toMatchObject({ code: 2 })
  expect(await run('cluster', 'fault', 'heal', 'lie:n1', '--cluster', 'generals')).toMatchObject({ code: 0 })
  await until('it is whole again', 30_000, async () => (await observed('generals')).summary.state === 'quorate')
  expect(await run('cluster', 'trust', 'generals', 'n1')).toMatchObject({
    code: 6,
    stderr: expect.stringContaining('There is no evidence against n1') as string,
  })
  expect(await run('cluster', 'member', 'add', '--cluster', 'generals')).toMatchObject({
    code: 6,
    stderr: expect.stringContaining('fixed when it is created') as string,
  })

  expect(
    await create('demo', '--reads', 'lease', '--forwarding', '--snapshot-after', '5000', '--prefer', 'n1'),
  ).toMatchObject({ code: 0, stdout: expect.stringContaining('Raft') as string })
  await until('it is quorate', 30_000, async () => (await observed('demo')).summary.state === 'quorate')
  expect((await run('cluster', 'options', 'demo')).stdout).toMatch(
    /snapshot-after +5000 entries +5000 entries +100000 entries +members are restarted one at a time/,
  )
  expect(
    await run('cluster', 'options', 'demo', '--set', 'snapshot-after=2000', 'forwarding=off', '--dry-run'),
  ).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(
      /forwarding: on → off\nsnapshot-after: 5000 → 2000\nMembers will be restarted one at a time: n\d, n\d, n\d \(transfers leadership first\)/,
    ) as string,
  })
  expect(await run('cluster', 'options', 'demo', '--set', 'reads=index')).toMatchObject({
    code: 6,
    stderr: expect.stringContaining('Stop the cluster') as string,
  })
  expect(await run('cluster', 'options', 'demo', '--set', 'snapshot-after=2000', 'forwarding=off')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(
      /snapshot-after +2000 entries +2000 entries[^]*The last change is done: n\d done, n\d done, n\d done/,
    ) as string,
  })
  expect(await run('cluster', 'options', 'demo', '--cancel')).toMatchObject({ code: 6 })
  expect((await run('cluster', 'options', 'generals')).stdout).toMatch(/tentative +off +off +off/)
  await until('n1, which is preferred, leads', 30_000, async () =>
    /n1 (is the|has been) leader .*3 of 3 voters agree/.test((await observed('demo')).summary.sentence),
  )
  expect(await keyFileOf('demo')).toBeNull()
  expect((await run('cluster', 'options', 'demo')).stdout).toMatch(/prefer +n1 +n1 +nobody/)
  expect(await run('cluster', 'member', 'add', '--cluster', 'demo')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('n4') as string,
  })
  await until('n4 votes', 30_000, async () => (await observed('demo')).summary.quorumMargin.voters === 4)
  // A member votes before the change that lets it is committed; a later write is committed after it.
  expect(await run('data', 'put', 'k', 'v', '--cluster', 'demo', '--timeout', '60')).toMatchObject({ code: 0 })
  expect(await run('cluster', 'member', 'remove', 'n4', '--cluster', 'demo')).toMatchObject({ code: 0 })
  expect(await run('cluster', 'transfer', 'n2', '--cluster', 'demo')).toMatchObject({ code: 0 })
  await until('n2 leads', 30_000, async () =>
    /n2 (is the|has been) leader .*3 of 3 voters agree/.test((await observed('demo')).summary.sentence),
  )
  expect(await run('cluster', 'member', 'add', '--witness', '--cluster', 'demo')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/n5\s+witness/) as string,
  })
  await until('n5 says that it is a witness', 30_000, async () =>
    (await observed('demo')).nodes.some(({ groups }) => groups[0]?.role === 'witness'),
  )
  expect((await run('cluster', 'status', 'demo')).stdout).toMatch(/n5\s+witness/)
  expect(await run('cluster', 'member', 'replace', 'n3', '--cluster', 'demo')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^n6 replaced n3\.\n[^]*n6 +running/) as string,
  })
  await until('it is quorate', 30_000, async () => (await observed('demo')).summary.state === 'quorate')
  expect(await run('cluster', 'recover', 'demo')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('needs no recovery') as string,
  })
  expect(await run('cluster', 'recover', 'demo', '--accept-loss')).toMatchObject({ code: 6 })
  expect(await run('cluster', 'lie', 'demo', 'n1', 'forge')).toMatchObject({
    code: 6,
    stderr: expect.stringContaining('PBFT') as string,
  })
  for (const nodeId of ['n1', 'n2', 'n6'])
    expect(await run('cluster', 'fault', 'kill', nodeId, '--cluster', 'demo')).toMatchObject({ code: 0 })
  await until('the quorum is lost', 30_000, async () => (await observed('demo')).summary.state === 'no-quorum')
  expect(await run('cluster', 'recover', 'demo')).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/copy their directories.*--accept-loss/) as string,
  })
})
