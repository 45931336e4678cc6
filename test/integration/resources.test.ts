/** Every kind of resource through its whole life: real servers, a real etcd, and each role over HTTP. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import fs from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { roleOf } from '#contract/access'
import type { Resource } from '#console/platform/resources'
import { RESOURCES } from '#console/resources'
import { sampleOf } from './resources/sample'
import { ATTACHED, DECLARED, LIMITED, SECRET, Subject, USERS, type Transcript } from './resources/subject'
import { etcdInstalled } from './support/etcd-cluster'
import { temporaryFolder } from './support/folders'
import { HaServer, startEtcd } from './support/ha-servers'
import { freePorts } from './support/ports'
import { reapProxiesIn } from './support/proxies'

const isShared = ({ sharing }: Resource): boolean => sharing === 'all-servers'
const isExported = ({ resource, sample }: Subject): boolean => sample.isExported ?? resource.section !== null

async function startSurroundings() {
  const etcds = await Promise.all([startEtcd(), startEtcd(), startEtcd(), startEtcd()])
  const [store, declared, attached = '', endpoint = ''] = etcds.map(({ endpoints }) => endpoints.join())
  const web = createServer((request, response) => request.resume().on('end', () => response.end()))
  await once(web.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => web.close().closeAllConnections())
  // Under high availability, the files of proxies are in the home directory.
  const home = temporaryFolder()
  reapProxiesIn(home)
  const env: NodeJS.ProcessEnv = { HOME: home, SITE_1: SECRET, SITE_2: `${SECRET}-2`, RELOADED: `${SECRET}-3` }
  for (const { name } of USERS) env[`TOKEN_${name}`] = `${SECRET}-${name}`
  const users = [
    ...USERS.filter((each) => each !== LIMITED).map(({ access, ...user }) => ({
      ...user,
      role: roleOf(access),
      tokenEnv: `TOKEN_${user.name}`,
    })),
    ...[1, 2].map((number) => ({ name: `site-${number}`, role: 'viewer', tokenEnv: `SITE_${number}` })),
  ]
  const clusters = [
    { name: DECLARED, address: `etcd://${declared}` },
    { name: 'elsewhere', address: `etcd://${store}` },
  ]
  const config = { users, clusters, ha: { etcd: `http://${store}` } }
  const start = async (content: object): Promise<HaServer> => (await HaServer.startAll(1, content, env))[0] as HaServer
  const [first, other] = await Promise.all([start(config), start({ users })])
  await first.untilRole('active')
  const target = { engine: 'etcd', endpoints: [attached], tls: null, auth: null }
  const { id: attachedId } = await first.call('engines.attach', { name: ATTACHED, target })
  return {
    first,
    other,
    start,
    config,
    env,
    attachedId,
    endpoint,
    url: `http://127.0.0.1:${(web.address() as AddressInfo).port}/`,
  }
}

/** Reloads take turns, so the first has ended once the user of a second one appears. */
async function reload(
  server: HaServer,
  config: { readonly users: readonly object[]; readonly [section: string]: unknown },
): Promise<void> {
  for (const name of [randomUUID(), randomUUID()]) {
    const users = [...config.users, { name, role: 'viewer', tokenEnv: 'RELOADED' }]
    fs.writeFileSync(server.configFile, JSON.stringify({ ...config, users }))
    server.signal('SIGHUP')
    await server.until('the reload', async () => {
      if (server.log.includes('is invalid')) throw new Error(server.log)
      return (await server.call('tokens.list', {})).some((each) => each.name === name)
    })
  }
}

test.skipIf(!etcdInstalled())('every kind of resource has the same life cycle', async () => {
  for (const { kind } of RESOURCES) await sampleOf(kind)
  const { first, other, start, config, env, attachedId, endpoint, url } = await startSurroundings()
  const { token } = await first.call('tokens.create', { ...LIMITED, role: 'admin', expiresAtMs: null })
  const transcript: Transcript = { texts: [], secrets: [SECRET, token], limitedToken: token }
  async function subjectOf(resource: Resource, cluster: string): Promise<Subject> {
    const own = { name: `${resource.kind}-of-${cluster}`, ports: await freePorts(2), directory: temporaryFolder() }
    const sample = (await sampleOf(resource.kind))({
      ...own,
      cluster,
      endpoint,
      url,
      secret: SECRET,
      server: other.url,
    })
    return new Subject(resource, sample, transcript)
  }
  const subjects = new Set<Subject>()
  for (const each of RESOURCES) subjects.add(await subjectOf(each, isShared(each) ? DECLARED : ATTACHED))

  /** A kind that fails a step leaves the test, and the others go on. */
  async function step(name: string, run: (subject: Subject) => unknown, among = subjects): Promise<void> {
    for (const subject of among)
      try {
        await run(subject)
      } catch (error) {
        const { message, actual, expected } = error as Error & { actual?: unknown; expected?: unknown }
        expect.soft({ message, value: actual }, `${subject.resource.kind}: ${name}`).toEqual({ value: expected })
        among.delete(subject)
      }
  }
  async function stop(server: HaServer): Promise<void> {
    transcript.texts.push(JSON.stringify(await server.call('audit.list', { limit: 10_000 })))
    await server.stop('SIGTERM')
    transcript.texts.push(server.log)
  }
  const command = async (...argv: string[]): Promise<void> =>
    expect(await first.cli(...argv)).toMatchObject({ code: 0 })

  await step('add', (each) => each.add(first))
  await step('change', (each) => each.change(first, each.sample.change))
  await step('disable', (each) => each.setEnabled(first, false))
  await step('stale edit', (each) => each.expectIntact(first))
  const audit = await first.call('audit.list', { limit: 10_000 })
  const recorded = new Set(audit.map(({ caller, action, outcome }) => `${caller} ${action} ${outcome}`))
  await step('audit', ({ audited }) => expect([...audited].filter((each) => !recorded.has(each))).toEqual([]))

  const exported = await first.call('config.export', {})
  transcript.texts.push(exported.text)
  const secretFor = (name: string): string => (/url/i.test(name) ? url : SECRET)
  for (const name of exported.variables) env[name] = secretFor(name)
  for (const name of exported.files) {
    const file = path.resolve(path.dirname(other.configFile), name)
    fs.mkdirSync(path.dirname(file), { recursive: true })
    fs.writeFileSync(file, secretFor(name))
  }
  await Promise.all([first, other].map((server) => stop(server).then(() => server.start())))
  await first.untilRole('active')
  await step('restart', (each) => each.expectIntact(first))
  await reload(first, config)
  await step('reload', (each) => each.expectIntact(first))

  // Without `ha`, so that all it has comes from the file.
  await reload(other, { ...parse(exported.text), ha: undefined })
  await step('load of the export', (each) => isExported(each) && each.expectDeclared(other))
  await reload(other, { users: config.users, clusters: [], receivers: [] })
  await step('removal from the file', async (each) => {
    if (isExported(each)) expect((await each.list(other)).filter(({ isDeclared }) => isDeclared)).toEqual([])
  })

  const backup = path.join(temporaryFolder(), 'quorate.tar.gz')
  await command('backup', backup)
  await stop(first)
  fs.rmSync(first.dataDirectory, { recursive: true })
  await command('restore', backup)
  // Without `ha`, so that all it has comes from the backup.
  fs.writeFileSync(first.configFile, JSON.stringify({ ...config, ha: undefined }))
  await first.start()
  await step('restore', (each) => each.expectIntact(first))
  await reload(first, config)
  await first.untilRole('active')
  const second = await start(config)
  await second.untilRole('standby')
  await step('enable', (each) => each.setEnabled(first, true))

  const ofAttached = new Set<Subject>()
  await step('add for an attached cluster', async (each) => {
    if (each.cluster === undefined) return
    const subject = isShared(each.resource) ? await subjectOf(each.resource, ATTACHED) : each
    if (subject === each) subjects.delete(each)
    else await subject.add(first)
    ofAttached.add(subject)
  })
  for (const deleteHistory of [false, true]) {
    await first.call('engines.detach', { clusterId: attachedId, deleteHistory })
    const stays = { keep: true, 'with-history': !deleteHistory, remove: false }
    await step(
      `detach ${deleteHistory ? 'without' : 'with'} its history`,
      async (each) => expect(await each.isOn(first)).toBe(stays[each.resource.onDetach]),
      ofAttached,
    )
  }
  await step('detach of another cluster', (each) => each.expectIntact(first))

  await stop(first)
  await second.untilRole('active')
  await step('takeover', async (each) => {
    if (!isShared(each.resource)) return expect(await each.isOn(second)).toBe(false)
    await each.expectIntact(second)
    await each.remove(second)
  })
  await first.start()
  await first.untilRole('standby')
  await step('remove', async (each) =>
    isShared(each.resource) ? expect(await each.isOn(first)).toBe(false) : each.remove(first),
  )
  await step(
    'remove after a detach',
    async (each) => {
      const isKept = each.resource.onDetach === 'keep'
      expect(await each.isOn(second)).toBe(isKept && isShared(each.resource))
      if (!isKept) return
      const server = isShared(each.resource) ? second : first
      // Its spec no longer has the cluster's name.
      each.item = (await each.list(server)).find(({ id }) => id === each.item.id) ?? each.item
      await each.remove(server)
    },
    ofAttached,
  )

  await Promise.all([first, second, other].map(stop))
  const lines = transcript.texts.flatMap((text) => text.split(/\n|(?<=\},)/))
  expect(lines.filter((line) => transcript.secrets.some((secret) => line.includes(secret)))).toEqual([])
})
