import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { fail } from '#core/base'
import { localFolder, type Host, type HostSpec } from '../hosts'
import { fakeHost, managedClustersIn } from './agents.fixture'
import type { ClusterFile } from './cluster-file'
import { ManifestStore, findAdoptable } from './manifests'
import { AUTHORITY_FILE, CLIENT_KEY_FILE } from './credentials'

let directory: string
let hosts: Map<string, Host>
const NAMES = ['a', 'b', 'c']
const place = (name: string): HostSpec => ({
  name,
  address: `10.0.0.${NAMES.indexOf(name) + 1}`,
  directory: '/clusters',
})
const hostOf = ({ host }: { readonly host?: HostSpec }): Host =>
  hosts.get(host?.name ?? '') ?? fakeHost(directory, unused)
const unused: Host['start'] = () => Promise.resolve(fail('start-failed', 'Nothing is started here.'))
const home = () => localFolder(path.join(directory, 'home'))

const clusterOn = (names: readonly string[], name = 'west'): ClusterFile => {
  const founders = names.map((each, i) => ({
    nodeId: `n${i + 1}`,
    port: 4_000 + i,
    member: 'voter' as const,
    host: place(each),
  }))
  return {
    version: 2,
    clusterId: 'sandbox-1',
    name,
    createdAtMs: 0,
    running: true,
    protocol: 'raft',
    founders,
    nodes: founders,
    nextNode: names.length + 1,
  }
}

async function leave(file: ClusterFile, secret = 'the authority'): Promise<void> {
  await home().write(AUTHORITY_FILE, secret)
  const copies = new ManifestStore({ home: home(), hostOf, log: { warn: () => undefined } })
  await copies.publish(file)
  await copies.flushed()
}
const copyOn = (name: string): string => path.join(directory, name, 'sandbox-1', 'takeover.json')
const lose = (name: string): void =>
  void hosts.set(
    name,
    fakeHost(directory, unused, { folders: () => Promise.resolve(fail('unreachable', `${name} is not responding.`)) }),
  )

beforeEach(() => {
  directory = mkdtempSync(path.join(os.tmpdir(), 'quorate-copies-'))
  hosts = new Map(NAMES.map((name) => [name, fakeHost(path.join(directory, name), unused)]))
})
afterEach(() => {
  rmSync(directory, { recursive: true, force: true })
})

test('two of three hosts give back all that a console needs, from whichever is named, and one alone gives nothing', async () => {
  await home().write(CLIENT_KEY_FILE, 'the key of the clients')
  await leave(clusterOn(NAMES))
  lose('b')
  const found = await findAdoptable({ ...place('c'), config: '/here/ssh_config' }, null, hostOf)
  expect(found).toMatchObject({
    ok: true,
    value: { secrets: { [AUTHORITY_FILE]: 'the authority', [CLIENT_KEY_FILE]: 'the key of the clients' } },
  })
  // This console knows the hosts by its own configuration.
  expect(found.ok && found.value.file.nodes.map(({ host }) => host?.config)).toEqual([
    '/here/ssh_config',
    '/here/ssh_config',
    '/here/ssh_config',
  ])
  lose('a')
  expect(await findAdoptable(place('c'), null, hostOf)).toMatchObject({
    ok: false,
    error: { code: 'too-few-hosts', message: expect.stringContaining('a is not responding') as string },
  })
  expect(readFileSync(copyOn('c'), 'utf8')).not.toContain('authority')
})

test('a single host gives the cluster back, until the cluster has grown', async () => {
  await leave(clusterOn(['a', 'a', 'a']))
  expect(await findAdoptable(place('a'), null, hostOf)).toMatchObject({
    ok: true,
    value: { secrets: { [AUTHORITY_FILE]: 'the authority' } },
  })
  await leave(clusterOn(['a', 'a', 'a', 'b']))
  lose('b')
  expect(await findAdoptable(place('a'), null, hostOf)).toMatchObject({ ok: false, error: { code: 'too-few-hosts' } })
})

test('a single host gets no key to members elsewhere, and cannot send a console to another host', async () => {
  const file = clusterOn(['a'])
  await leave({ ...file, nodes: [...file.nodes, { nodeId: 'n2', port: 4_001, member: 'voter' }] })
  expect(await findAdoptable(place('a'), null, hostOf)).toMatchObject({ ok: false, error: { code: 'not-found' } })
  await leave(file)
  renameSync(path.join(directory, 'a'), path.join(directory, 'b'))
  expect(await findAdoptable(place('b'), null, hostOf)).toMatchObject({ ok: false, error: { code: 'too-few-hosts' } })
})

test('a host that changed its part, or left a newer cluster of its own making, is passed over', async () => {
  await leave(clusterOn(NAMES))
  const genuine = readFileSync(copyOn('a'), 'utf8')
  await leave(clusterOn(['b', 'c']), 'an authority of b')
  writeFileSync(copyOn('a'), genuine)
  writeFileSync(copyOn('c'), genuine.replace(/"part":"[^"]+"/, `"part":"${Buffer.alloc(33, 7).toString('base64')}"`))
  expect(await findAdoptable(place('a'), null, hostOf)).toMatchObject({ ok: false, error: { code: 'too-few-hosts' } })
  await leave(clusterOn(NAMES))
  writeFileSync(
    copyOn('c'),
    readFileSync(copyOn('c'), 'utf8').replace(/"part":"[^"]+"/, `"part":"${Buffer.alloc(33, 7).toString('base64')}"`),
  )
  expect(await findAdoptable(place('a'), 'west', hostOf)).toMatchObject({
    ok: true,
    value: { secrets: { [AUTHORITY_FILE]: 'the authority' } },
  })
  expect(await findAdoptable(place('a'), 'east', hostOf)).toMatchObject({
    ok: false,
    error: { code: 'not-found', hint: 'Available clusters: west.' },
  })
})

test("a running console believes a newer copy only if it has the authority's key, and sees that a cluster was removed", async () => {
  const file = { ...clusterOn(NAMES), revision: 4 }
  await leave(file)
  const copies = new ManifestStore({ home: home(), hostOf, log: { warn: () => undefined } })
  expect(await copies.fetchNewer(file)).toBeNull()
  const forged = path.join(directory, 'forged')
  const elsewhere = new ManifestStore({ home: localFolder(forged), hostOf, log: { warn: () => undefined } })
  await localFolder(forged).write(AUTHORITY_FILE, 'an authority of c')
  await elsewhere.publish({ ...clusterOn(['b', 'c']), revision: 1_000 })
  await elsewhere.flushed()
  expect(await copies.fetchNewer(file)).toBeNull()
  await leave({ ...file, name: 'renamed', revision: 5 })
  lose('b')
  expect(await copies.fetchNewer(file)).toMatchObject({ file: { name: 'renamed', revision: 5 } })
  for (const name of NAMES) rmSync(path.join(directory, name, 'sandbox-1'), { recursive: true })
  expect(await copies.fetchNewer(file)).toBe('removed')
})

test.each([
  [0.4, 15],
  [40, 80],
  [900, 1_000],
])(
  'hosts that are %d ms apart have ticks of %d ms, so that their members wait longer for each other',
  async (tookMs, tickMs) => {
    for (const name of NAMES)
      hosts.set(
        name,
        fakeHost(path.join(directory, name), unused, {
          checkReachability: () => Promise.resolve({ why: null, tookMs }),
        }),
      )
    const sandbox = managedClustersIn(path.join(directory, 'console'), hostOf)
    const created = await sandbox.create('west', 3, 'raft', undefined, { places: NAMES.map(place) })
    expect(created.ok && sandbox.state(created.value.clusterId)).toMatchObject({
      ok: true,
      value: { timing: { tickMs, electionTicks: 10 } },
    })
    await sandbox.close()
  },
)
