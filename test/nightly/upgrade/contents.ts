/** What else a user of the previous release has. Each function sets one thing up, and returns its later check. */
import type { TestContext } from 'vitest'
import { present, utf8Encode } from '#core/base'
import { createClient, operateOnce } from '#managed/runtime/client/client'
import { CLUSTER, DATA, etcd, MEMBERS, WRITER_PACE, type BedConsole } from '../../bed'
import { Database } from '../../bed/database'
import { outputOf } from '../../integration/engines/support/operations'
import { Writer } from '../../integration/engines/support/operations-writer'
import { credentialsIn } from '../../integration/support/agent-process'
import { value } from '../../integration/support/console'
import { LISTEN, untilHealthy, type Installation } from './installation'
import { cliIn, CURRENT, PREVIOUS, type Release } from './releases'

type Check = () => Promise<void>
const TIMEOUT_MS = 10_000

const run = (server: BedConsole, command: string) => server.succeed(...command.split(' '))

/** Adds an entry to every server's file, and reloads that. */
async function addToFile({ site }: Installation, section: string, entry: object): Promise<void> {
  for (const { host } of site.consoles) {
    const config = JSON.parse(host.read('quorate.yaml'))
    host.write('quorate.yaml', JSON.stringify({ ...config, [section]: [...(config[section] ?? []), entry] }))
    await host.run('kill -HUP $(cat /run/services/quorate.pid)')
  }
}

/** A valid and a revoked token, which the command lines of both releases present to every server. */
export async function addTokens({ site, expect }: Installation, issuer: BedConsole, name: string): Promise<Check> {
  const create = async (user: string) => String((await run(issuer, `token create ${user} --role admin`)).json['token'])
  const [valid, revoked] = [await create(name), await create(`former-${name}`)]
  await run(issuer, `token revoke former-${name}`)
  const ask = ({ host }: BedConsole, { directory }: Release, token: string, command = `status ${CLUSTER}`) =>
    host.exec(`env QUORATE_TOKEN=${token} node ${cliIn(directory)} ${command} --server http://${LISTEN}/`.split(' '))
  return async () => {
    for (const server of site.consoles) {
      // A loss that nobody has acknowledged leaves the cluster degraded.
      const code = (await server.alerts()).some((alert) => alert.code === 'data-lost') ? 1 : 0
      for (const release of [PREVIOUS, CURRENT]) {
        const ended = await ask(server, release, valid)
        expect.soft(ended.code, `${release.version} on ${server.host.name}: ${outputOf(ended)}`).toBe(code)
      }
      expect.soft((await ask(server, CURRENT, revoked)).stderr).toMatch(/token/)
    }
  }
}

/** A module that notes each new leader. A server that takes over repeats the current one, without `oldLeader`. */
async function addFunction(installation: Installation): Promise<Check> {
  const { site, expect, promoted } = installation
  const file = `${site.bed.directory}/leaders`
  const command = [`${DATA}/note.mjs`, file]
  for (const { host } of site.consoles)
    host.write(
      'note.mjs',
      `import { appendFileSync } from 'node:fs'
      export default ({ data }, { args: [file] }) => data.oldLeader && appendFileSync(file, data.newLeader.address + '\\n')`,
    )
  if (site.consoles.length > 1)
    await addToFile(installation, 'functions', { name: 'note', on: ['leader.changed'], clusters: [CLUSTER], command })
  else await run(site.quorate, `function add note --on leader.changed --cluster ${CLUSTER} ${command.join(' ')}`)
  return async () => {
    const leaders = () =>
      site.quorate.host
        .read(file)
        .trim()
        .split('\n')
        .map((each) => site.bed.nameOf(each))
    await expect.poll(() => leaders().at(-1)).toBe(promoted.at(-1))
    expect.soft(leaders()).toEqual(promoted)
  }
}

/** A second cluster, whose dead member has paged already. The check starts it, which must resolve that page. */
async function addFiringAlert(installation: Installation): Promise<Check> {
  const { bed, consoles } = installation.site
  const db = new Database(bed, etcd)
  await etcd.start(db, () => [])
  await addToFile(installation, 'clusters', { name: 'locks', address: etcd.address(db) })
  for (const server of consoles) await untilHealthy(server, 'locks')
  const heal = await bed.host('n3').kill('etcd')
  const { fingerprint } = await installation.untilPaged(({ labels }) => labels.cluster === 'locks')
  installation.takePages()
  return async () => {
    await heal()
    await installation.untilPaged((page) => page.status === 'resolved' && page.fingerprint === fingerprint)
  }
}

/** Settings and a silence. The check also covers the rule, and all that the server has recorded until now. */
async function addRecords({ expect }: Installation, server: BedConsole): Promise<Check> {
  const clusterId = await server.clusterId()
  const toMs = Date.now() - 2_000
  await server.call('system.setSettings', { retentionDays: 77 })
  await run(server, `alerts silence ${CLUSTER} --rule quota --for 2h --reason disks`)
  const period = { clusterId, nodeIds: null, fromMs: toMs - 600_000, toMs, pointsMax: 4_000 }
  const read = async () => ({
    settings: await server.call('system.settings', {}),
    limit: (await server.call('health.rules', { clusterId })).find(({ code }) => code === 'high-latency')?.limit?.value,
    silences: (await run(server, 'alerts silences')).json,
    members: (await server.call('history.moment', { clusterId, atMs: toMs })).observations
      .map(({ name }) => name)
      .sort(),
    // The step, beyond which a chart draws a gap, is not stored: each release derives its own.
    series: (await server.call('history.series', { ...period, metrics: ['rtt-ms'] })).series.map(
      ({ key, atMs, minimum, maximum, last }) => ({ key, atMs, minimum, maximum, last }),
    ),
  })
  const idsOf = async (list: string) => ((await run(server, list)).json[list] as { id: unknown }[]).map(({ id }) => id)
  const lists = new Map<string, unknown[]>()
  for (const list of ['events', 'incidents', 'operations']) lists.set(list, await idsOf(list))
  const before = await read()
  expect.soft(before.series).not.toEqual([])
  const { head } = (await run(server, 'audit verify')).json
  return async () => {
    expect.soft(await read()).toMatchObject(before)
    for (const [list, ids] of lists) {
      expect.soft(ids[0], list).toBeDefined()
      expect.soft(await idsOf(list), list).toEqual(expect.arrayContaining(ids))
    }
    await run(server, `audit verify --head ${String(head)}`)
  }
}

/**
 * A managed cluster on the members' hosts, under a writer. It belongs to the server that is upgraded first. The check
 * uses the old agents, then upgrades them.
 */
async function addManagedCluster({ site, expect }: Installation, context: TestContext): Promise<Check> {
  const [{ bed }, quorate] = [site, site.consoles.at(-1) ?? site.quorate]
  // Quorate would download a Node for a host on which it finds none.
  const nvm = '~/.nvm/versions/node/test/bin'
  for (const name of MEMBERS) await bed.host(name).run(`mkdir -p ${nvm}; ln -s ${process.execPath} ${nvm}/node`)
  await run(quorate, `cluster up west --hosts ${MEMBERS.join()} --port 7400 --election-timeout 1500`)
  const managed = (await quorate.call('clusters.list', {})).find(({ isManaged }) => isManaged)
  const clusterId = present(managed, 'it is up').id
  const state = () => quorate.call('sandbox.state', { clusterId })
  const { nodes, protocol, credentialsFile } = await state()
  const app = bed.host('app')
  const members = nodes.map(({ nodeId, address: host, port }) => ({
    nodeId,
    host,
    port,
    tunnel: () => app.dial(host, port).catch(() => null),
  }))
  const client = createClient({ credentials: credentialsIn(credentialsFile), protocol, members })
  async function write(key: string): Promise<void> {
    const put = { kind: 'put', key, value: utf8Encode(key) } as const
    const outcome = await operateOnce(client.cluster, put, client.cluster.nowMs() + TIMEOUT_MS)
    if (outcome.kind !== 'answered') throw new Error(JSON.stringify(outcome))
  }
  async function readAll(from = ''): Promise<string[]> {
    const { pairs, more } = value(await client.list(from, 500, TIMEOUT_MS))
    const keys = pairs.map(({ key }) => key)
    return more ? [...keys, ...(await readAll(keys.at(-1)))] : keys
  }
  const writer = new Writer(
    { connect: async () => ({ write, close: () => undefined }), readAll },
    { ...WRITER_PACE, writeMs: 200 },
  )
  context.onTestFinished(() => writer.stop().then(() => client.close()))
  await writer.untilWriting()
  const versions = async () =>
    (await quorate.call('clusters.view', { clusterId })).moment.observations.map(({ version }) => version)
  return async () => {
    expect.soft((await state()).nodes.map(({ pid }) => pid)).toEqual(nodes.map(({ pid }) => pid))
    expect.soft(await versions()).toEqual(MEMBERS.map(() => PREVIOUS.version))
    await run(quorate, 'data put west greeting hello')
    await run(quorate, 'cluster upgrade west')
    await expect.poll(versions).toEqual(MEMBERS.map(() => CURRENT.version))
    expect.soft(await writer.finish()).toMatchObject({ lost: 0 })
  }
}

/** Uses the previous release, with one switchover. Returns the end of the test, which makes another. */
export async function addContents(installation: Installation, context: TestContext) {
  const { quorate } = installation.site
  // Set later, the limit could resolve an alert from the busy set-up, and that page would count against the upgrade.
  await quorate.call('health.setRule', { code: 'high-latency', limit: 4321 })
  const checkFunction = await addFunction(installation)
  const checkTokens = await addTokens(installation, quorate, 'ada')
  const upgradeAgents = await addManagedCluster(installation, context)
  await installation.switchOver(quorate)
  const resolveAlert = await addFiringAlert(installation)
  const checkRecords = await addRecords(installation, quorate)
  return async (active = quorate) => {
    await installation.switchOver(active)
    await upgradeAgents()
    await checkRecords()
    await checkTokens()
    await checkFunction()
    await installation.finish()
    await resolveAlert()
  }
}
