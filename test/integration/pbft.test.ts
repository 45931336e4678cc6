/** PBFT by real processes, with real keys and a real liar among them. */
import { generateKeyPairSync } from 'node:crypto'
import { rmSync, statSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { Behaviour } from '#contract/agent'
import { utf8Encode } from '#core/base'
import { createClient, write } from '#managed/runtime/client'
import { commandSigner, unsignedCommand } from '#managed/runtime/signer'
import { ALL_VARIANTS, variants } from '../variants'
import { clientCredentials } from './support/agent-process'
import { reignOf, testCluster, waitForLeader } from './support/cluster'
import { clientOf, expectSound, progress, writersOn } from './support/soundness'
import { until } from './support/until'

test('tentative execution: the primary killed with -9 under load, again and again; every acknowledged write is there, none twice', async () => {
  const cluster = await testCluster(4, { protocol: 'pbft', options: { tentative: true } })
  const { writers } = await writersOn(cluster)
  for (let cycle = 0; cycle < 6; cycle += 1) {
    await progress(writers, 20)
    const { leaderId } = reignOf(await cluster.agent('n1').observe())
    const primary = leaderId ?? 'n1'
    await cluster.agent(primary).kill()
    const back = cluster.start(primary)
    await Promise.all([back, progress(writers, 5)])
  }
  await progress(writers, 20)
  const confirmed = async () =>
    (await cluster.observeAll()).map(({ extras }) => Number(extras['tentativeConfirmed'] ?? 0))
  await expect.poll(async () => (await confirmed()).filter((count) => count > 0).length).toBeGreaterThanOrEqual(3)
  await expectSound(cluster, writers)
})

describe('a liar among four', () => {
  const lies: readonly (readonly [Behaviour, string])[] = [
    ...variants(['equivocate', 'primary'], ['equivocate', 'backup']),
    ...variants(['forge', 'backup'], ['forge', 'primary']),
    ['silent', 'primary'],
  ]
  test.each(lies)(
    'that does %s as %s: everything is acknowledged and agreed on, and its answers are outvoted',
    async (behaviour, role) => {
      const cluster = await testCluster(4, { protocol: 'pbft' })
      const { client, writers } = await writersOn(cluster)
      await progress(writers, 20)
      // A busy machine may have changed the view by now.
      const { nodeId: primary } = await waitForLeader(cluster)
      const liar = role === 'primary' ? primary : primary === 'n3' ? 'n1' : 'n3'
      cluster.agent(liar).send({ kind: 'behave', behaviour })
      await progress(writers, 60, 60_000)
      if (behaviour !== 'silent') {
        await until('a wrong answer that did not count', 30_000, () => (client.cluster.outvoted().get(liar) ?? 0) > 0)
        expect([...client.cluster.outvoted().keys()]).toEqual([liar])
      }
      if (behaviour === 'equivocate' && role === 'primary') {
        // The honest ones compare what they were told, and say so; nobody else is accused by an honest one.
        const accusing = await until('an alarm of an honest replica', 30_000, async () => {
          const alarms = (await cluster.observeAll([liar])).flatMap((each) => each.alarms)
          return alarms.length > 0 ? alarms : undefined
        })
        expect(new Set(accusing.map(({ code, about }) => `${code} ${about ?? ''}`))).toEqual(
          new Set([`misbehaviour ${liar}`]),
        )
      }
      const honest = (await cluster.observeAll([liar])).map((each) => Number(each.extras['entriesApplied']))
      expect(Math.min(...honest)).toBeGreaterThan(0)
      cluster.agent(liar).send({ kind: 'behave', behaviour: 'honest' })
      await progress(writers, 20)
      await expectSound(cluster, writers)
    },
  )
})

test.runIf(ALL_VARIANTS)(
  'two liars among seven, one of them the primary: everything is acknowledged and agreed on',
  async () => {
    const cluster = await testCluster(7, { protocol: 'pbft' })
    const { client, writers } = await writersOn(cluster, 4)
    await progress(writers, 10, 60_000)
    cluster.agent('n1').send({ kind: 'behave', behaviour: 'equivocate' })
    cluster.agent('n4').send({ kind: 'behave', behaviour: 'forge' })
    await progress(writers, 30, 60_000)
    await until('wrong answers that did not count', 30_000, () =>
      ['n1', 'n4'].every((liar) => (client.cluster.outvoted().get(liar) ?? 0) > 0),
    )
    expect([...client.cluster.outvoted().keys()].sort()).toEqual(['n1', 'n4'])
    for (const liar of ['n1', 'n4']) cluster.agent(liar).send({ kind: 'behave', behaviour: 'honest' })
    await progress(writers, 10, 60_000)
    await expectSound(cluster, writers)
  },
)

test('a client that believes one member is refused, in words', async () => {
  const cluster = await testCluster(4, { protocol: 'pbft' })
  const client = createClient({ credentials: clientCredentials(cluster.plan), members: cluster.plan.members })
  onTestFinished(() => {
    client.close()
  })
  const opened = await client.openSession(4_000)
  expect(opened).toMatchObject({
    ok: false,
    error: { message: expect.stringContaining('its group runs pbft') as string },
  })
})

test('a client that does not sign, or signs with another key, is refused at once', async () => {
  const cluster = await testCluster(4, { protocol: 'pbft' })
  const strange = commandSigner(generateKeyPairSync('ed25519').privateKey)
  for (const signCommand of [(command: Uint8Array) => command, unsignedCommand, strange]) {
    const client = createClient({
      credentials: clientCredentials(cluster.plan),
      members: cluster.plan.members,
      protocol: 'pbft',
      signCommand,
    })
    onTestFinished(() => {
      client.close()
    })
    expect(await client.openSession(30_000)).toMatchObject({ ok: false, error: { code: 'refused' } })
  }
  const known = clientOf(cluster)
  onTestFinished(() => {
    known.close()
  })
  expect(await known.openSession(30_000)).toMatchObject({ ok: true })
})

test('a group from before clients signed goes on without', async () => {
  const cluster = await testCluster(4, { protocol: 'pbft', areCommandsSigned: false })
  const { writers } = await writersOn(cluster)
  await progress(writers, 20)
  await expectSound(cluster, writers)
})

test('a single replica serves, and a node without its key does not start and says why', async () => {
  const cluster = await testCluster(1, { protocol: 'pbft' })
  const client = clientOf(cluster)
  onTestFinished(() => {
    client.close()
  })
  const session = await client.openSession(30_000)
  if (!session.ok) throw new Error(session.error.message)
  expect(
    await write(session.value, { kind: 'put', key: 'a', value: utf8Encode('1') }, performance.now() + 30_000),
  ).toEqual({ kind: 'done' })
  const key = path.join(cluster.plan.directoryOf('n1'), 'signing-key.pem')
  expect(statSync(key).mode & 0o777).toBe(0o600)
  await cluster.agent('n1').kill()
  rmSync(key)
  const again = cluster.launch('n1')
  expect((await again.exited).code).toBe(1)
  expect(again.failure()).toMatchObject({
    code: 'bad-start',
    message: expect.stringContaining('its key file is missing') as string,
  })
})
