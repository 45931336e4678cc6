/** A Compose project of real Redis servers, behind a fake Engine API. */
import { writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { rootCauseOf } from '#contract/diagnosis'
import { present } from '#core/base'
import type { ConsoleClient } from '#wire/client'
import { installed, PATIENCE_MS } from './engines/support/servers'
import { runHere } from './support/command-here'
import { derivationOf, momentOf, startConsole, value } from './support/console'
import { FakeEngineApi } from './support/engine-api'
import { temporaryFolder } from './support/folders'
import { freePorts } from './support/ports'
import { quorate } from './support/quorate'

const PASSWORD = 'from-the-command'
const PATIENTLY = { timeout: PATIENCE_MS, interval: 200 }
const ALLOWING = { mayRun: () => Promise.resolve(true) }

/** Only the primary publishes its port. The members announce their IP addresses. */
async function startProject() {
  const api = new FakeEngineApi('shop')
  const [port = 0] = await freePorts(1)
  const up = (name: string, host: number): Promise<void> => {
    const address = `127.0.85.${host}`
    const isPrimary = name === 'main'
    const flags = `--port ${port} --bind ${address} --replica-announce-ip ${address} --repl-diskless-sync-delay 0
      --requirepass ${PASSWORD} --masterauth ${PASSWORD}${isPrimary ? '' : ` --replicaof 127.0.85.2 ${port}`}`
    return api.up(
      { name, address, command: ['redis-server', ...flags.split(/\s+/)], ...(isPrimary && { published: port }) },
      isPrimary ? /Ready to accept/ : /Finished with success/,
    )
  }
  await up('main', 2)
  await Promise.all([up('east', 3), up('west', 4)])
  return { api, port, up, request: { address: 'compose://shop', daemon: api.daemon } }
}

const untilHealthy = (client: ConsoleClient, clusterId: string): Promise<void> =>
  expect
    .poll(() => derivationOf(client, clusterId), PATIENTLY)
    .toMatchObject({ state: 'quorate', margin: { canLose: 2 } })

it('a daemon gets no request without consent', async () => {
  const api = new FakeEngineApi('shop')
  const { daemon } = api
  const { client } = await startConsole()
  expect(await client.call('containers.list', { daemon })).toMatchObject({ error: { code: 'not-approved' } })
  const target = { engine: 'redis', endpoints: ['main:1'], tls: null, auth: null, compose: { project: 'shop', daemon } }
  expect(await client.call('engines.attach', { name: 'shop', target, allowDown: true })).toMatchObject({
    error: { message: expect.stringContaining('has not been allowed to use Docker') as unknown },
  })
  expect([...api.requests]).toEqual([])
})

describe.skipIf(process.platform !== 'linux' || !installed('redis-server', 'redis-server'))('a Compose project', () => {
  it('is attached by its name, and followed through a kill, new addresses and a restart of the console', async () => {
    const { api, port, up, request } = await startProject()
    const directory = temporaryFolder()
    const { client, service } = await startConsole(directory, ALLOWING)
    expect(value(await client.call('containers.list', { daemon: api.daemon }))).toMatchObject([
      { address: 'compose://shop' },
    ])
    expect(value(await client.call('containers.attach', request))).toMatchObject({
      attached: [],
      failed: [{ failure: { code: 'auth-failed' }, hasUnusedPassword: true }],
    })
    const { attached, failed } = value(
      await client.call('containers.attach', { ...request, address: 'container://shop-east-1', usePasswords: true }),
    )
    expect({ attached, failed }).toMatchObject({ attached: [{ cluster: { name: 'shop' } }], failed: [] })
    const clusterId = present(attached[0], 'it is attached').cluster.id
    await untilHealthy(client, clusterId)
    const { expected } = await momentOf(client, clusterId)
    expect(expected.map(({ endpoint }) => endpoint)).toEqual(['east', 'main', 'west'].map((name) => `${name}:${port}`))

    await api.kill('east')
    const causes = async () =>
      value(await client.call('incidents.list', { clusterId, fromMs: 0, toMs: null, limit: 5 })).map(
        ({ diagnosis }) => rootCauseOf(diagnosis)?.sentence,
      )
    await expect
      .poll(causes, PATIENTLY)
      .toMatchObject([{ key: 'diagnosis.killed.signal', parameters: { hosts: 'east' } }])

    await api.kill('west', 15)
    const logOfWest = async () =>
      value(await client.call('logs.read', { clusterId, member: `west:${port}`, sinceMs: 0 }))
        .entries.map(({ message }) => message)
        .join('\n')
    await expect.poll(logOfWest, PATIENTLY).toContain('Container asked to stop')
    for (const name of ['east', 'west']) api.remove(name)
    await Promise.all([up('east', 4), up('west', 3)])
    await untilHealthy(client, clusterId)
    expect((await momentOf(client, clusterId)).expected).toEqual(expected)
    expect(await logOfWest()).toMatch(/Container recreated by Compose[^]*bye bye[^]*Ready to accept/)

    await service.stop()
    const restarted = (await startConsole(directory)).client
    await untilHealthy(restarted, clusterId)
    const target = { endpoints: [`main:${port}`], tls: null, auth: { user: 'default', password: PASSWORD } }
    value(await restarted.call('engines.authenticate', { clusterId, target }))
    expect([...api.requests].filter((each) => !each.startsWith('GET'))).toEqual(['POST /containers/ID/exec'])
  })

  it('can be declared in the configuration file, which allows its daemon', async () => {
    const { api, port } = await startProject()
    const folder = temporaryFolder()
    const file = path.join(folder, 'quorate.yaml')
    const address = `redis://main:${port},east:${port},west:${port}`
    const compose = { project: 'shop', daemon: api.daemon }
    writeFileSync(path.join(folder, 'password'), PASSWORD, { mode: 0o600 })
    writeFileSync(file, JSON.stringify({ clusters: [{ name: 'shop', address, compose, passwordFile: 'password' }] }))
    const data = ['--data', temporaryFolder()]
    const server = quorate(['serve', '--config', file, ...data])
    onTestFinished(async () => {
      server.child.kill()
      await server.ended
    })
    await expect.poll(() => server.told.stdout + server.told.stderr, PATIENTLY).toContain('Quorate is at')
    await expect.poll(() => runHere('observe', 'shop', ...data), PATIENTLY).toMatchObject({ code: 0 })
  })

  it('is observed from the command line, which names the port to publish if nothing reaches it', async () => {
    const { api, port } = await startProject()
    const observe = (address: string, ...flags: string[]) =>
      runHere('observe', address, '--daemon', api.daemon, '--data', temporaryFolder(), ...flags)
    expect((await observe('compose://shop', '--map', 'a=b')).stderr).toContain('--map does not apply')
    expect((await observe('compose://shpo/main')).stderr).toContain('Specify one of: compose://shop')
    expect((await observe('compose://shop')).stderr).toContain('--env-passwords')
    expect(await observe('container://shop-east-1', '--env-passwords')).toMatchObject({ code: 0, stderr: '' })
    api.hasShells = false
    const { stdout } = await observe('compose://shop', '--env-passwords', '--json')
    expect(stdout).toContain(`127.0.0.1::${port}`)
    expect(stdout).not.toContain('node-failed')
    expect(stdout).not.toContain(PASSWORD)
  })
})
