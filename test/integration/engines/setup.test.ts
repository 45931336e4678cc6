/** `cluster setup` creates the logins of a real Redis, and keeps whatever works. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import path from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { NO_TARGET } from '#contract/setup'
import { startConsole, value } from '../support/console'
import { temporaryFolder } from '../support/folders'
import { quorate } from '../support/quorate'
import { startRedis } from './support/lone-redis'
import { OperatedConsole } from './support/operations'
import { installed, Servers } from './support/servers'

const ADMIN_PASSWORD = 'admin-sesame'

test.skipIf(!installed('redis-server', 'redis-server'))('a setup is completed in several runs', async () => {
  const servers = new Servers('setup')
  onTestFinished(() => servers.close())
  const operated = await OperatedConsole.start({})
  const users = operated.file(`user default on >${ADMIN_PASSWORD} ~* &* +@all\nuser quorate-canary on >theirs +get\n`)
  const endpoint = await startRedis(servers, 'r1', (port) => ['--port', port, '--aclfile', users])
  const common = ['--ssh-config', operated.file(''), '--skip-hosts', '--yes', '--data', operated.dataDirectory]
  const setUp = (...flags: string[]) =>
    quorate(['cluster', 'setup', `redis://${endpoint}`, 'cache', ...flags, ...common], '').ended
  const asAdmin = (password: string) => ['--admin-password-file', operated.file(password)]
  const rulesOf = (user: string) => new RegExp(`^user ${user} .*`, 'm').exec(readFileSync(users, 'utf8'))?.[0]

  expect(await setUp(...asAdmin('mistyped'))).toMatchObject({ code: 5 })
  expect(rulesOf('quorate')).toBeUndefined()

  const partial = await setUp('--canary', ...asAdmin(ADMIN_PASSWORD))
  expect(partial.stdout).toMatch(
    /✓ Members.*- Operations.*- Canary.*quorate-canary could not log in.*its password was not changed/s,
  )
  expect(partial.code).toBe(1)
  expect(rulesOf('quorate-canary')?.match(/#|\+get/g)).toEqual(['#', '+get'])
  expect(rulesOf('quorate-canary')).not.toContain('+set')
  expect(rulesOf('quorate-operator')).toBeUndefined()

  // The generated password outlasts the console.
  await operated.restart()
  const rest = ['--operations', '--canary', '--login-prefix', 'second']
  const script = operated.file((await setUp(...rest, '--script')).stdout)
  const run = (): string[][] => {
    const env = { ...process.env, REDISCLI_AUTH: ADMIN_PASSWORD }
    execFileSync('sh', [script, 'database', '-u', `redis://${endpoint}`], { env })
    // Redis 7.0 writes a user's rules in the order of a hash table, which changes when the table is rehashed.
    const lines = readFileSync(users, 'utf8').split('\n')
    return lines.map((line) => line.split(' ').toSorted())
  }
  expect(run()).toEqual(run())
  const complete = await setUp(...rest, '--yaml')
  expect(complete.code, complete.stderr).toBe(0)
  expect(parse(complete.stdout).clusters).toMatchObject([
    { user: 'quorate', mode: 'operate', operator: { user: 'second-operator' }, canary: { user: 'second-canary' } },
  ])
  const env = Object.fromEntries((complete.stdout.match(/QUORATE_\w+/g) ?? []).map((name) => [name, 'password']))
  const checked = await quorate(['config', 'check', operated.file(complete.stdout)], '', false, env).ended
  expect(checked.code, checked.stderr).toBe(0)
  const audit = await operated.succeed('audit')
  expect(audit.stdout).toContain('setup.apply')
  expect(audit.stdout + readFileSync(path.join(operated.dataDirectory, 'clusters.json'), 'utf8')).not.toContain(
    ADMIN_PASSWORD,
  )
})

test.skipIf(!installed('redis-server', 'redis-server'))(
  'a server that cannot save users is left as it was',
  async () => {
    const servers = new Servers('setup')
    onTestFinished(() => servers.close())
    const operated = await OperatedConsole.start({})
    const endpoint = await startRedis(servers, 'r1', (port) => ['--port', port, '--requirepass', ADMIN_PASSWORD])
    const file = operated.file(ADMIN_PASSWORD)
    const logins = ['--user', 'default', '--password-file', file, '--admin-password-file', file]
    const common = ['--ssh-config', operated.file(''), '--skip-hosts', '--yes', '--data', operated.dataDirectory]
    const { stdout } = await quorate(
      ['cluster', 'setup', `redis://${endpoint}`, '--operations', ...logins, ...common],
      '',
    ).ended
    expect(stdout).toMatch(/- Operations.*aclfile/s)
    const env = { ...process.env, REDISCLI_AUTH: ADMIN_PASSWORD }
    expect(execFileSync('redis-cli', ['-u', `redis://${endpoint}`, 'acl', 'users'], { env }).toString()).toBe(
      'default\n',
    )
  },
)

test.skipIf(!installed('redis-server', 'redis-server'))(
  'an administrator resets the lost logins of a setup, and no others',
  async () => {
    const servers = new Servers('setup')
    onTestFinished(() => servers.close())
    const users = servers.file(
      'users.acl',
      `user default on >${ADMIN_PASSWORD} ~* &* +@all\nuser own on >theirs +info +ping\n`,
    )
    const endpoint = await startRedis(servers, 'r1', (port) => ['--port', port, '--aclfile', users])
    const rulesOf = (user: string) => new RegExp(`^user ${user} .*`, 'm').exec(readFileSync(users, 'utf8'))?.[0]
    const admin = { user: 'default', password: ADMIN_PASSWORD }
    const target = { engine: 'redis', endpoints: [endpoint], tls: null, auth: null }
    const wishes = { operations: false, canary: false, prefix: 'quorate' }
    const data = temporaryFolder()

    const first = await startConsole(data)
    const { setupId } = value(await first.client.call('setup.start', { target }))
    const { clusters } = value(await first.client.call('setup.logIn', { setupId, wishes, admin }))
    const clusterId = clusters[0]?.id ?? ''
    value(await first.client.call('setup.readHosts', { setupId, hosts: [] }))
    value(
      await first.client.call('setup.apply', { setupId, wishes: { ...wishes, operations: true, canary: true }, admin }),
    )
    expect(rulesOf('quorate-operator')).not.toMatch(/config\|[gs]et/)
    const mistyped = { kind: 'cluster', name: clusterId, spec: { operator: { password: 'mistyped' } } }
    expect(await first.client.call('resources.change', mistyped)).toMatchObject({ error: { code: 'auth-failed' } })
    await first.service.stop()

    const { client } = await startConsole(data)
    const again = { setupId: value(await client.call('setup.start', { clusterId, target: NO_TARGET })).setupId }
    const own = rulesOf('own')
    const refused = value(await client.call('setup.logIn', { ...again, wishes: { ...wishes, prefix: 'own' }, admin }))
    expect([refused.stage, rulesOf('own')]).toEqual(['login', own])
    expect(value(await client.call('setup.plan', { ...again, wishes }))).toMatchObject({ resets: ['quorate'] })
    value(await client.call('setup.logIn', { ...again, wishes, admin }))
    value(await client.call('setup.readHosts', { ...again, hosts: [] }))
    expect(
      value(await client.call('setup.apply', { ...again, wishes: { ...wishes, root: true }, admin })),
    ).toMatchObject({ problems: [], resetLogins: ['quorate', 'quorate-canary', 'quorate-operator'] })
    expect(value(await client.call('secrets.missing', {}))).toEqual([])
    expect(rulesOf('quorate-operator')).toContain('+config|set')
  },
)
