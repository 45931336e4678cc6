/**
 * Data folders that older versions wrote open as they are: clusters, their data, settings, rules and history. Each lies
 * in `data/` as a packed folder, named after the commit that wrote it: an attached etcd, and a cluster of each protocol
 * with thirty counted writes. Log files are cut after their last record.
 */
import { existsSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { UNIT_MS, utf8Decode } from '#core/base'
import { formatInEnglish } from '#console/engines/messages'
import { setInterceptor } from '#console/platform/seam'
import { findKeyFiles } from '#console/platform/stored-secret/key-file'
import type { ConsoleOptions } from '#console/service'
import type { ConsoleClient } from '#wire/client'
import { connectDeck } from '../tapes/adapters'
import { runHere } from './support/command-here'
import { clientOn, startConsole, untilState, value } from './support/console'
import { EB12DA35F, restoreLogSizes, unpackDataDirectory } from './support/data-directories'
import { temporaryFolder } from './support/folders'
import { conclusionOf, STORED_FAILOVERS } from './support/stored-failovers'

const WRITES = 30

/** The fate of a run that a release before 0.7 left unfinished. */
async function expectOnlyCancellable(client: ConsoleClient, id: string): Promise<void> {
  const { run } = value(await client.call('operations.get', { id }))
  expect(run).toMatchObject({ state: 'interrupted', canContinue: false, canUndo: false })
  expect(value(await client.call('operations.continue', { id }))).toHaveProperty('refusal')
  expect(value(await client.call('operations.cancel', { id }))).toMatchObject({ run: { state: 'abandoned' } })
}

test.each(['88e4d79', '80772ae', 'df58afe2'])('a data folder of %s', async (commit) => {
  const beforeMs = Date.now()
  const folder = unpackDataDirectory(commit)
  restoreLogSizes(folder)
  const { client } = await startConsole(folder)
  const clusters = value(await client.call('clusters.list', {}))
  expect(clusters.map(({ name }) => name).sort()).toEqual(['Orders of the shop', 'PBFT', 'Paxos', 'Raft'])
  const orders = clusters.find(({ isManaged }) => !isManaged)
  expect(orders).toMatchObject({ name: 'Orders of the shop', critical: true, engine: 'etcd 3.4.23' })
  expect(value(await client.call('engines.target', { clusterId: orders?.id ?? '' }))).toMatchObject({
    secretsHeld: 'none',
    target: { endpoints: [expect.stringContaining('127.0.0.1:')] },
  })
  expect(value(await client.call('system.settings', {})).retentionDays).toBe(77)
  expect(
    value(await client.call('health.rules', {})).find(({ code }) => code === 'replication-lag')?.limit?.value,
  ).toBe(4321)
  expect(value(await client.call('system.status', {})).notices).toEqual([])

  if (commit === 'df58afe2')
    expect(
      value(await client.call('incidents.list', { clusterId: orders?.id ?? '', fromMs: 0, toMs: beforeMs, limit: 10 })),
    ).toMatchObject([{ cause: 'refused' }])

  // Clusters that ran when the folder was written are started with the console.
  for (const { id } of clusters.filter(({ isManaged }) => isManaged)) {
    await untilState(client, id, 'quorate', 40_000)
    const operations = await clientOn(client, id)
    const count = value(await operations.get('count/w0', 20_000))
    expect(count === null ? null : utf8Decode(count)).toBe(String(WRITES))
    expect(
      value(await operations.list('key/w0/', 1_000, 20_000)).pairs.filter(({ key }) => key.startsWith('key/w0/')),
    ).toHaveLength(WRITES)
    expect(value(await client.call('history.extent', { clusterId: id })).fromMs).toBeLessThan(beforeMs)
  }
  // What belongs to attached clusters is on the one list now.
  expect(existsSync(path.join(folder, 'engines.json'))).toBe(false)
})

/**
 * It has two attached clusters, one with silenced alerts, a receiver, a session, and a cluster of three further kinds.
 */
test('a data folder of df58afe2 with alerts and further kinds of cluster', async () => {
  const folder = unpackDataDirectory('df58afe2-kinds')
  // The console's clock starts just after the folder was written, so that the silence and the history never expire.
  const behindMs = Date.now() - Date.parse('2026-12-27T05:25Z')
  const { client } = await startConsole(folder, { nowMs: () => Date.now() - behindMs })
  const clusters = value(await client.call('clusters.list', {}))
  expect(clusters.map(({ name }) => name).sort()).toEqual(['Chain', 'Quorum', 'Shards', 'shop', 'store'])
  expect(value(await client.call('system.status', {})).notices).toEqual([])
  expect(value(await client.call('silences.list', {}))).toMatchObject([{ reason: 'New disks' }])
  expect(value(await client.call('receivers.list', {}))).toHaveLength(1)
  const clusterId = clusters.find(({ name }) => name === 'shop')?.id ?? ''
  const alerts = value(await client.call('health.list', { clusterId, resolvedSinceMs: 0, limit: 10 }))
  expect(alerts.map(({ sentence }) => formatInEnglish(sentence))).toContainEqual(expect.stringMatching(/^e1 .*refused/))

  const get = async (...argv: string[]): Promise<string> =>
    (await runHere('data', 'get', ...argv, '--timeout', '30', '--data', folder)).stdout
  for (const { id, name } of clusters.filter(({ isManaged }) => isManaged)) {
    await untilState(client, id, 'quorate', 40_000)
    expect(await get('greeting', '--cluster', name), name).toBe('hello\n')
  }
  expect(await get('note', '--cluster', 'Chain', '--consistency', 'causal', '--session', 'reader')).toBe('kept\n')
})

/** Its console was killed during a second switchover of `cache`, a Redis that no longer runs. */
test('a data folder of 3dedc59e with routes, functions, tokens and an interrupted operation', async () => {
  const folder = unpackDataDirectory('3dedc59e')
  restoreLogSizes(folder)
  const behindMs = Date.now() - Date.parse('2026-12-28T09:28Z')
  const { client } = await startConsole(folder, { nowMs: () => Date.now() - behindMs })
  const print = async (command: string) => (await runHere(...command.split(' '), '--data', folder)).stdout
  onTestFinished(async () => void (await print('route remove db')))
  for (const [command, expected] of Object.entries({
    'cluster mode cache': /operate/,
    'cluster place cache': /6391 +db1 +- +a/,
    'route list': /db .*6393/,
    'route mesh': /deny/,
    'service list': /web .*6394/,
    'function list': /note .*leader\.changed/,
    'token list': /kim +operator/,
    'alerts receivers': /6395/,
    audit: /Kernel update/,
    'operations cache': /299ab667 .*interrupted[^]*9e85cef3 .*done/,
    'operations show 299ab667': /done +3\. Pause writes/,
    'data get greeting --cluster demo --timeout 40': /^hello$/m,
  }))
    expect.soft(await print(command), command).toMatch(expected)
  expect((await runHere('audit', 'verify', '--data', folder)).code).toBe(0)
  expect(value(await client.call('silences.list', {}))).toMatchObject([{ reason: 'New disks' }])
  const { notices } = value(await client.call('system.status', {}))
  // Nothing listens at the addresses of the receiver and the service.
  expect(notices.map(({ id }) => id).filter((id) => !/^(receiver-|service-down|interrupted-)/.test(id))).toEqual([])
  await expectOnlyCancellable(client, '299ab667')
})

/**
 * A PostgreSQL that no longer runs had a switchover and a failover. Its console was killed before the copy of a rebuild.
 * The SSH configuration of its hosts does not exist.
 */
test('a data folder of 6c0e9b00 with downsampled history, evidence, a maintenance and an interrupted rejoin', async () => {
  const folder = unpackDataDirectory('6c0e9b00')
  const behindMs = Date.now() - Date.parse('2026-12-31T08:20Z')
  const { client } = await startConsole(folder, { nowMs: () => Date.now() - behindMs })
  const print = async (command: string) => (await runHere(...command.split(' '), '--data', folder)).stdout
  for (const [command, expected] of Object.entries({
    'cluster service db': /db2\.invalid[^]*stop pg2/,
    'acceptance list': /differs\.work_mem +Reports run there/,
    'maintenance list': /db3\.invalid .*db\/pg3 .*Kernel update/,
    'operations db': /ec19d944 [^]*4f7d8d61 .*done[^]*c6ee4794 .*done[^]*3e2d222c .*done/,
    'operations show ec19d944': /pg2 is rebuilt from pg1[^]*done +1\. /,
    'incidents show postgres-8ce0ce48ed79-mybaly0d-3 --evidence': /archive command failed/,
  }))
    expect.soft(await print(command), command).toMatch(expected)
  expect((await runHere('audit', 'verify', '--data', folder)).code).toBe(0)

  const clusterId = value(await client.call('clusters.list', {}))[0]?.id ?? ''
  const atMs = Date.parse('2026-12-29T22:18Z')
  expect(value(await client.call('history.extent', { clusterId: null })).downsampled?.toMs).toBeGreaterThan(atMs)
  expect(value(await client.call('history.moment', { clusterId, atMs })).observations).toHaveLength(3)
  const { notices } = value(await client.call('system.status', {}))
  expect(notices.filter(({ id }) => id !== 'interrupted-ec19d944')).toEqual([])

  await expectOnlyCancellable(client, 'ec19d944')
})

/** Of a Redis that no longer runs, one replica had failed, one is in maintenance, and one was stopped an hour ago. */
test('a data folder of fbb10ac9 with a planned stop, a maintenance and a silence', async () => {
  const folder = unpackDataDirectory('fbb10ac9')
  const upgradedAtMs = Date.parse('2027-01-01T21:03Z')
  const behindMs = Date.now() - upgradedAtMs
  const nowMs = () => Date.now() - behindMs
  const { client } = await startConsole(folder, { nowMs })
  expect(value(await client.call('system.status', {})).notices).toEqual([])
  const print = async (command: string) => (await runHere(...command.split(' '), '--data', folder)).stdout
  for (const [command, expected] of Object.entries({
    'cluster service cache': /db3\.invalid[^]*member stop 6383/,
    'maintenance list': /db4\.invalid .*:6384 .*Kernel update/,
    'operations cache': /e70f47b3 .*done[^]*23394a7c .*done/,
    'incidents show redis-9ea6c590dfd2-mydf5tgt-1': /:6382 went down/,
    audit: /Moving racks/,
  }))
    expect.soft(await print(command), command).toMatch(expected)
  expect((await runHere('audit', 'verify', '--data', folder)).code).toBe(0)
  expect(value(await client.call('silences.list', {})).map(({ reason }) => reason)).toContain('New disks')

  const stopAt = async (atMs: number) => {
    const { observations } = value(await client.call('history.moment', { clusterId: 'redis-9ea6c590dfd2', atMs }))
    return observations.find(({ nodeId }) => nodeId === '203823497a47')?.plannedStop
  }
  expect(await stopAt(Date.parse('2027-01-01T20:02:50Z'))).toMatchObject({ by: 'root' })
  // The stop had no term. It gets one that counts from the upgrade.
  const termStartMs = async () => ((await stopAt(nowMs()))?.untilMs ?? 0) - 24 * UNIT_MS.h
  await expect.poll(termStartMs).toBeGreaterThanOrEqual(upgradedAtMs)
  expect(await termStartMs()).toBeLessThanOrEqual(nowMs())
})

/** No request leaves the process or gets a reply, so the console knows only what was stored. */
async function startCutOff(folder: string, closedAtMs: number, options: Partial<ConsoleOptions> = {}) {
  connectDeck({ isLive: false, exchange: () => new Promise(() => undefined) })
  onTestFinished(() => setInterceptor(null))
  const behindMs = Date.now() - closedAtMs
  return startConsole(folder, { nowMs: () => Date.now() - behindMs, ...options })
}

/** A PostgreSQL lost writes in a failover. Its console was killed during the rejoin, and left SQLite's WAL. */
test('a data folder of c565a59c with a reconstructed incident, changes and an interrupted rejoin', async () => {
  const folder = unpackDataDirectory('c565a59c')
  const { client } = await startCutOff(folder, Date.parse('2027-01-05T15:48:30Z'))
  for (const [command, expected] of Object.entries({
    'incidents --since 2027-01-05T00:00Z': /25 transactions lost[^]*n3 went down \(reconstructed\)/,
    'incidents show postgres-9d9f81e04a9a-myivumuw-3': /work_mem on n3 has changed from 4MB to 8MB/,
    alerts: /firing +critical +data-lost/,
    'token list': /kim +operator/,
    'operations db': /6c76dd71 .*interrupted[^]*48f115e3 .*done[^]*b003ff09 .*done[^]*c1073a67 .*done/,
    'operations show 48f115e3': /done +1\. /,
    'audit verify': /intact/,
  })) {
    const { stdout, stderr } = await runHere(...command.split(' '), '--data', folder)
    expect.soft(stdout, `${command}: ${stderr}`).toMatch(expected)
  }
  const rules = value(await client.call('health.rules', {}))
  expect(rules.find(({ code }) => code === 'high-latency')?.limit?.value).toBe(4321)
  // The command would judge the silence by today's clock, and not by the console's.
  expect(value(await client.call('silences.list', {}))).toMatchObject([
    { rule: 'quota', reason: expect.stringMatching(/disks/) },
  ])
  const { notices } = value(await client.call('system.status', {}))
  // The password's file is not part of the folder.
  expect(notices.filter(({ id }) => !['interrupted-6c76dd71', 'secrets-in-memory'].includes(id))).toEqual([])
  await expectOnlyCancellable(client, '6c76dd71')
})

/** A PostgreSQL (`db`) and a Redis (`cache`) were attached without a TLS mode. The former had a failover. */
test('a data folder of eb12da35f with sealed passwords, a limited token, a receiver and a failover', async () => {
  const folder = unpackDataDirectory('eb12da35f')
  const keyFile = path.join(temporaryFolder(), 'secret.key')
  writeFileSync(keyFile, EB12DA35F.secretKey, { mode: 0o600 })
  const keyFiles = { ...findKeyFiles(), explicit: keyFile }
  const { client } = await startCutOff(folder, EB12DA35F.closedAtMs, { keyFiles })

  const clusters = value(await client.call('clusters.list', {}))
  expect(clusters.map(({ name }) => name).sort()).toEqual(['cache', 'db'])
  for (const { id: clusterId } of clusters)
    await expect
      .poll(() => client.call('engines.target', { clusterId }))
      .toMatchObject({ value: { secretsHeld: 'kept' } })
  for (const [command, expected] of Object.entries({
    'token list': /kim +operator +db /,
    'alerts receivers': /pager .*6460/,
    'incidents show postgres-de8ca09dd3a4-myn7husa-2': /Failover from pg1 to pg2/,
    audit: /db +engines\.attach[^]*tokens\.create/,
    [`audit verify --head ${EB12DA35F.auditHead}`]: /intact/,
  })) {
    const { stdout, stderr } = await runHere(...command.split(' '), '--data', folder)
    expect.soft(stdout, `${command}: ${stderr}`).toMatch(expected)
  }
  expect(value(await client.call('system.status', {})).notices).toEqual([])
})

test.for(STORED_FAILOVERS)('the data folder $name with a failover', async ({ name, closedAtMs, expected }) => {
  const { client } = await startCutOff(unpackDataDirectory(name), closedAtMs)
  const incidents = value(await client.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 10 }))
  expect(incidents.map(conclusionOf)).toMatchObject([expected])
  expect(value(await client.call('system.status', {})).notices).toEqual([])

  const { clusterId, sinceMs } = incidents[0]
  const { observations } = value(await client.call('history.moment', { clusterId, atMs: sinceMs - 1_000 }))
  expect(observations.map(({ groups }) => groups[0]?.role).sort()).toEqual(['primary', 'standby', 'standby'])
})
