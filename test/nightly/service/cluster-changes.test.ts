/** Adds and changes real clusters as resources, over HTTP and by command, under `quorate serve`. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { startRedis } from '../../integration/engines/support/lone-redis'
import { portOf, redisInstalled } from '../../integration/engines/support/redis-servers'
import { Servers } from '../../integration/engines/support/servers'
import { runHere } from '../../integration/support/command-here'
import { clientOf, createCluster } from '../../integration/support/console'
import { EtcdTestCluster, etcdInstalled } from '../../integration/support/etcd-cluster'
import { temporaryFolder } from '../../integration/support/folders'
import { startServe } from '../../integration/support/serve-process'

async function serve() {
  const data = temporaryFolder()
  const run = (line: string, ...rest: string[]) => runHere(...line.split(' '), '--data', data, ...rest)
  const quorate = async (line: string, ...rest: string[]) => {
    const { code, stdout, stderr } = await run(line, ...rest)
    expect(code, `${line}: ${stdout}${stderr}`).toBe(0)
    return stdout.trim()
  }
  const start = () => startServe(['--data', data, '--port', '0', '--no-sandbox-cluster'])
  let server = await start()
  const restart = async () => {
    server.process.kill()
    await server.exit
    server = await start()
  }
  /** Each request yields the resource, or the code of the error. */
  const as = async (keys: string) => {
    const authorization = `Bearer ${await quorate(`resource add token ${keys}`)}`
    return async (method: string, name: string, body?: object) => {
      const response = await fetch(`http://127.0.0.1:${server.port}/api/v1/resources/clusters${name && `/${name}`}`, {
        method,
        headers: { authorization, 'content-type': 'application/json' },
        ...(body && { body: JSON.stringify(body) }),
      })
      const text = await response.text()
      expect(text).not.toContain('sesame')
      return response.ok ? JSON.parse(text).resource : JSON.parse(text).error.code
    }
  }
  return { url: server.url, data, run, quorate, restart, as, admin: await as('admin role=admin') }
}

async function startEtcd(members: 1 | 3) {
  const etcd = await EtcdTestCluster.start({ members, isCalm: true })
  onTestFinished(() => etcd.close())
  return etcd.endpoints.map((each) => `etcd://${each}`)
}

describe.skipIf(!etcdInstalled() || !redisInstalled())('a cluster as a resource', () => {
  test('Redis keeps its secrets, and does not take another server for its own', async () => {
    const servers = new Servers('redis')
    onTestFinished(() => servers.close())
    const redis = (name: string, ...more: string[]) =>
      startRedis(servers, name, (port) => [
        '--port',
        port,
        '--requirepass',
        'sesame',
        '--masterauth',
        'sesame',
        ...more,
      ])
    const [primary, stranger] = [await redis('a', '--repl-diskless-sync-delay', '0'), await redis('b')]
    const replica = await redis('c', '--replicaof', '127.0.0.1', portOf(primary))
    const { data, admin, quorate, restart } = await serve()
    const login = { user: 'default', password: 'sesame' }
    const spec = { name: 'cache', address: `redis://${primary}`, ...login, operator: login, canary: login }
    expect(await admin('POST', '', { ...spec, canary: { ...login, password: 'no' } })).toBe('canary-failed')
    expect(await admin('GET', 'cache')).toBe('not-found')
    const added = await admin('POST', '', { ...spec, members: { [primary]: { zone: 'east' } } })
    expect(added).toMatchObject({
      spec: { operator: { password: '(stored)' }, members: { [primary]: { zone: 'east' } } },
    })
    const change = (patch: object) => admin('PATCH', added.id, patch)

    for (const [patch, code] of [
      [{ address: `redis://${replica}`, password: 'sesame' }, 'secrets-would-move'],
      [{ address: `redis://${stranger}`, keepSecrets: true }, 'different-clusters'],
      [{ address: `redis://${primary},${stranger}`, keepSecrets: true }, 'different-clusters'],
      [{ address: `etcd://${primary}`, keepSecrets: true, sameCluster: true }, 'different-clusters'],
      [{ address: null, keepSecrets: true }, 'invalid-input'],
      [{ password: 'no' }, 'auth-failed'],
      [{ operator: { password: 'no' } }, 'auth-failed'],
      [{ members: { nobody: { zone: 'west' } } }, 'invalid-input'],
    ] as const)
      expect(await change({ ...patch, name: 'other', mode: 'operate' }), JSON.stringify(patch)).toBe(code)
    // The last write of a change fails.
    const list = path.join(data, 'clusters.json')
    renameSync(list, `${list}.aside`)
    mkdirSync(list)
    expect(await change({ name: 'other', canary: false, operator: null })).toBe('internal')
    rmdirSync(list)
    renameSync(`${list}.aside`, list)
    expect(await change(added.spec)).toEqual(added)

    const moved = { name: 'sessions', address: `redis://${replica}` }
    expect(await change({ ...moved, keepSecrets: true })).toMatchObject({
      id: added.id,
      spec: { ...added.spec, ...moved },
    })
    await expect.poll(() => quorate('cluster canary sessions')).toContain('confirmed')
    const { revision } = await admin('GET', added.id)
    await change({ replication: { user: 'copier', password: 'sesame-2' } })
    expect(await change({ group: 'web', revision })).toBe('stale')

    await restart()
    expect(await change({ group: 'web' })).toMatchObject({ spec: { group: 'web' } })
    const file = servers.file('password', 'sesame\n')
    await quorate(`cluster set sessions passwordFile=${file} canary.passwordFile=${file}`)
    await quorate(`cluster set sessions address=redis://${stranger} sameCluster=true --keep-secrets`)
    await restart()
    await expect.poll(() => quorate('cluster canary sessions')).toContain('confirmed')
    expect(await quorate('observe sessions')).not.toContain(replica)
    expect(await quorate('config export')).toContain(`passwordFile: ${file}`)
    expect((await quorate('audit --json')) + readFileSync(list, 'utf8')).not.toContain('sesame')
  })

  test('etcd changes within roles, scope and approval, and not under an operation', async () => {
    const [[first, second], [other]] = [await startEtcd(3), await startEtcd(1)]
    const { url, data, admin, as, run, quorate } = await serve()
    await admin('POST', '', { name: 'store', address: other })
    const rules = { 'node-failed': { pendingFor: '30s' } }
    const spec = { name: 'shop', address: first, dependsOn: 'store', mode: 'operate', manager: 'none', rules }
    const { id } = await admin('POST', '', spec)
    expect((await admin('GET', 'shop')).spec).toEqual(spec)
    expect(await admin('POST', '', { name: 'twice', address: second })).toBe('already-attached')
    expect(await admin('PATCH', 'store', { dependsOn: 'shop' })).toBe('circular-dependency')
    expect(await admin('PATCH', 'shop', { name: 'Store' })).toBe('name-taken')
    expect(await admin('PATCH', 'shop', { address: other, sameCluster: true })).toBe('different-clusters')
    const host = first?.replace('etcd://', '') ?? ''
    for (const local of [
      { address: `postgres://${host}?sslmode=verify-full&sslrootcert=${data}/ca.pem` },
      { address: `docker://${data}/absent.sock` },
      { address: first, passwordFile: `${data}/password` },
      { address: first, members: { [host]: { service: { host: 'db1.invalid', stop: 'true', start: 'true' } } } },
    ])
      expect(await admin('POST', '', { name: 'local', ...local })).toBe('forbidden')
    const member = `members.${host.replaceAll('.', '\\.')}.service`
    await quorate(`cluster set shop ${member}.host=db1.invalid ${member}.stop=a ${member}.start=b ${member}.runAs=etcd`)
    const [name = ''] = Object.keys((await admin('GET', 'shop')).spec.members)
    expect(await admin('PATCH', 'shop', { members: { [name]: { service: { runAs: null } } } })).toBe('not-approved')
    expect((await admin('PATCH', 'shop', { members: null })).spec).toEqual(spec)

    const [limited, operator] = [await as('team role=admin clusters=shop'), await as('ops role=operator')]
    expect(await operator('PATCH', 'shop', { group: 'web' })).toBe('forbidden')
    expect(await limited('PATCH', 'shop', { group: 'web' })).toMatchObject({ spec: { group: 'web', dependsOn: '•••' } })
    expect(await limited('PATCH', 'shop', { dependsOn: 'store' })).toBe('invalid-input')
    for (const patch of [{ name: 'mine' }, { address: second }, { user: 'root', password: 'no' }])
      expect(await limited('PATCH', 'shop', patch)).toBe('forbidden')

    // A function holds the operation for as long as its file exists.
    const [held, script] = [path.join(data, 'held'), path.join(data, 'hold.sh')]
    writeFileSync(script, `#!/bin/sh\nmkdir ${held}\nwhile [ -d ${held} ]; do sleep 0.1; done\n`, { mode: 0o700 })
    await quorate('function add hold --on operation.before', '--', script)
    const applied = run(`apply ${JSON.parse(await quorate('plan shop switchover --json')).plan.id} --yes`)
    await expect.poll(() => existsSync(held)).toBe(true)
    expect([await admin('PATCH', 'shop', { address: second }), await admin('DELETE', 'shop')]).toEqual(['busy', 'busy'])
    expect(await admin('PATCH', 'shop', { group: null })).toMatchObject({ id })
    rmdirSync(held)
    await applied
    expect(await admin('PATCH', 'shop', { address: second, critical: true, approval: true })).toMatchObject({ id })
    for (const patch of [{ critical: null }, { critical: false }, { approval: null }])
      expect(await admin('PATCH', 'shop', patch)).toBe('approval-needed')
    expect(await admin('DELETE', 'shop')).toBe('approval-needed')

    const store = await admin('DELETE', 'store')
    expect((await admin('GET', 'shop')).spec.dependsOn).toBeUndefined()
    expect(await admin('POST', '', store.spec)).toEqual(store)

    await createCluster(clientOf(url), 1, 'lab')
    expect((await admin('PATCH', 'lab', { name: 'test', group: 'web' })).spec).toEqual({ name: 'test', group: 'web' })
    expect(await admin('PATCH', 'test', { address: other })).toBe('invalid-input')
    expect(await admin('DELETE', 'test')).toBe('invalid-input')
    await admin('PATCH', 'store', { dependsOn: 'test' })
    expect(await quorate('config export')).not.toContain('dependsOn')
  })
})
