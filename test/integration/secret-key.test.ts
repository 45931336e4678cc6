/** The passwords that a server was given, across a kill: under the default key, without it, and under a passphrase. */
import fs from 'node:fs'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { startRedis } from './engines/support/lone-redis'
import { installed, Servers } from './engines/support/servers'
import { temporaryFolder } from './support/folders'
import { HaServer, startPager } from './support/ha-servers'
import { quorate } from './support/quorate'

const [TOKEN, PASSWORD] = ['t'.repeat(40), 'the-redis-password']

/** A server with a Redis that was attached over HTTP, with three passwords. */
async function watchCache(dataHome = temporaryFolder()) {
  const servers = new Servers('secret-key')
  onTestFinished(() => servers.close())
  const env: NodeJS.ProcessEnv = { TOKEN, XDG_DATA_HOME: dataHome }
  const config = { users: [{ name: 'admin', role: 'admin', tokenEnv: 'TOKEN' }], clusters: [] }
  const secondUser = ['--user', 'b', 'on', `>${PASSWORD}`]
  const [endpoint, started] = await Promise.all([
    startRedis(servers, 'r1', (port) => ['--port', port, '--requirepass', PASSWORD, ...secondUser]),
    HaServer.startAll(1, config, env),
  ])
  const server = started[0] as HaServer
  const send = (method: string, route: string, body: object) =>
    fetch(new URL(`api/v1/resources/${route}`, server.url), {
      method,
      headers: { authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' },
      body: JSON.stringify(body),
    }).then((response) => response.json())
  const login = { user: 'default', password: PASSWORD }
  const spec = { name: 'cache', address: `redis://${endpoint}`, ...login, operator: login, canary: login }
  const { resource } = await send('POST', 'clusters', spec)
  const clusterId: string = resource.id
  return {
    server,
    env,
    resource,
    clusterId,
    send,
    keyFile: path.join(dataHome, 'quorate-key', 'secret.key'),
    restart: () => server.stop('SIGKILL').then(() => server.start()),
    observation: async () => (await server.call('clusters.view', { clusterId })).moment.observations[0],
    notices: async () => (await server.call('system.status', {})).notices,
  }
}

const WRITES = { reachability: 'ok', canary: { outcome: 'confirmed' } }

describe.skipIf(!installed('redis-server', 'redis-server'))('stored passwords', () => {
  test('outlast a kill, a key that was away, and a move to an explicit key', async () => {
    const { server, env, resource, send, keyFile, restart, observation, notices } = await watchCache()
    expect(resource).not.toHaveProperty('unsavedSecrets')
    await restart()
    await expect.poll(observation).toMatchObject(WRITES)
    const secrets = [PASSWORD, fs.readFileSync(keyFile, 'utf8').trim()]
    const files = fs.readdirSync(server.dataDirectory, { recursive: true, withFileTypes: true })
    for (const { parentPath, name } of files.filter((each) => each.isFile()))
      for (const secret of secrets) expect(fs.readFileSync(path.join(parentPath, name)).includes(secret)).toBe(false)

    fs.renameSync(keyFile, `${keyFile}.away`)
    await restart()
    await expect.poll(observation).toMatchObject({ lacksSecret: true, reason: expect.stringContaining(keyFile) })
    await expect.poll(notices).toMatchObject([{ id: 'secret-key' }])
    fs.renameSync(`${keyFile}.away`, keyFile)
    await expect.poll(observation).toMatchObject(WRITES)
    await expect.poll(notices).toEqual([])

    env['QUORATE_SECRET_KEY_FILE'] = path.join(temporaryFolder(), 'key')
    fs.writeFileSync(env['QUORATE_SECRET_KEY_FILE'], 'k'.repeat(32))
    await restart()
    await expect.poll(observation).toMatchObject({ reachability: 'ok' })
    fs.rmSync(keyFile)
    await restart()
    const changed = await send('PATCH', 'clusters/cache', { operator: { user: 'b' } })
    expect(changed).toMatchObject({ resource: { spec: { operator: { user: 'b' } } } })
    await send('PATCH', 'clusters/cache', { operator: { password: 'another' } })
    expect(JSON.stringify(await server.call('audit.list', { limit: 10 }))).toContain('"sensitiveKeys":"operator"')
  })

  test('under a passphrase are locked, not missing, and everything resumes at the unlock', async () => {
    const { server, clusterId, send, restart, observation, notices } = await watchCache()
    const [pager, passphrase] = [await startPager(), path.join(temporaryFolder(), 'passphrase')]
    const run = (...argv: string[]) => quorate([...argv, '--data', server.dataDirectory]).ended
    await send('POST', 'receivers', { name: 'pager', kind: 'webhook', url: pager.url })
    fs.writeFileSync(passphrase, 'open sesame')
    expect(await run('unlock', '--new', '--passphrase-file', passphrase)).toMatchObject({ code: 0 })

    await restart()
    await expect.poll(observation).toMatchObject({ lacksSecret: 'locked' })
    await expect.poll(() => server.log).toContain('quorate unlock')
    expect((await run('cluster', 'operator', 'cache')).stdout).toContain('quorate unlock')
    expect((await run('status')).stdout).toContain('quorate unlock')
    expect(await server.call('secrets.missing', {})).toEqual([])
    expect(await server.call('engines.target', { clusterId })).toMatchObject({ secretsHeld: 'locked' })
    expect(await server.call('operations.settings', { clusterId })).toMatchObject({
      lacksSecret: false,
      isLocked: true,
    })
    await expect.poll(async () => JSON.stringify(await notices())).toMatch(/receiver-fails.*locked/)

    expect(await run('unlock', '--passphrase-file', passphrase)).toMatchObject({ code: 0 })
    await expect.poll(observation).toMatchObject(WRITES)
    await expect.poll(notices).toEqual([])
  })

  test('are listed as unsaved, and the start says why, if no key can be created', async () => {
    const notAFolder = path.join(temporaryFolder(), 'file')
    fs.writeFileSync(notAFolder, '')
    const { server, resource, keyFile, notices } = await watchCache(notAFolder)
    expect(resource.unsavedSecrets).toContain('operator.password')
    expect(server.log).toContain(keyFile)
    expect(await notices()).toMatchObject([{ id: 'secrets-in-memory' }])
  })

  test('do not make the canary fail while only its own is locked', async () => {
    const servers = new Servers('locked-canary')
    onTestFinished(() => servers.close())
    const user = ['--user', 'canary', 'on', `>${PASSWORD}`, '~*', '+@all']
    const endpoint = await startRedis(servers, 'r1', (port) => ['--port', port, ...user])
    const server = (await HaServer.startAll(1, { clusters: [] }))[0] as HaServer
    await server.cli('cluster', 'attach', `redis://${endpoint}`, 'cache')
    const passwordFile = servers.file('password', PASSWORD)
    const clusterId = (await server.call('clusters.list', {}))[0]?.id ?? ''
    const polledAtMs = async () => {
      const [observation] = (await server.call('clusters.view', { clusterId })).moment.observations
      return observation?.reachability === 'ok' ? observation.atMs : 0
    }
    await server.call('canary.start', { clusterId, auth: { user: 'canary', password: PASSWORD }, passwordFile })
    expect((await server.call('config.export', {})).text).toContain(`passwordFile: ${passwordFile}`)
    await server.call('secrets.setPassphrase', { passphrase: 'open sesame' })
    await server.stop('SIGKILL').then(() => server.start())
    const firstAtMs = await server.until('a poll', async () => (await polledAtMs()) || false)
    await expect.poll(polledAtMs).toBeGreaterThan(firstAtMs)
    expect(await server.call('canary.status', { clusterId })).toMatchObject({ isOn: true, result: null })
    await server.call('secrets.unlock', { passphrase: 'open sesame' })
    await expect.poll(() => server.call('canary.status', { clusterId })).toMatchObject({ result: WRITES.canary })
  })
})
