import { describe, test } from 'vitest'
import { canRun, type Site } from '../../bed'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { MEMBERS } from '../../bed/engine'
import { DATA, type Host } from '../../bed/host'
import { PATIENCE_MS } from '../../bed/database'
import { until } from '../../integration/support/until'
import { programsOf } from '../../integration/engines/support/versions'
import { addition, apply, deployWithSpare, install, refusalOf } from './add-support'

const APPLICATION = 'user shop on >shop-sesame ~* +@all'
const FILE = `${DATA}/redis-server.conf`

/** Installs an empty server on n4. Returns its configuration. */
async function installSpare(site: Site): Promise<string> {
  const n4 = site.bed.host('n4')
  await install(site, 'root', FILE)
  n4.write(FILE, n4.read(FILE).replace(/^(replicaof|masterauth) .*$/gm, ''))
  return n4.read(FILE)
}

async function start({ bed, db }: Site): Promise<void> {
  await bed.host('n4').start('redis-server')
  await db.until('n4', 'ping', /PONG/)
}

describe.runIf(canRun(REPAIRABLE.redis))('redis', () => {
  const [redis8, valkey] = [programsOf('redis-server'), programsOf('valkey-server')]

  test.runIf(redis8 && valkey)('Valkey gets no copy of Redis 8, whether it runs or is stopped', async ({ expect }) => {
    await using site = await deployWithSpare(REPAIRABLE.redis)
    const [{ bed, db }, n4, script] = [site, site.bed.host('n4'), '/run/services/redis-server.sh']
    const run = (host: Host, program: string) =>
      host.write(script, host.read(script).replace(/exec .*redis-server'? /, `exec ${program} `))
    for (const host of MEMBERS.toReversed().map((name) => bed.host(name))) {
      await host.stop('redis-server')
      run(host, `${redis8}/redis-server`)
      await host.start('redis-server')
    }
    await db.until('n1', 'info replication', /connected_slaves:2/)
    await installSpare(site)
    run(n4, `${valkey}/valkey-server`)

    expect((await (await apply(site)).ended).run).toMatchObject({
      state: 'rolled-back',
      failure: { message: expect.stringContaining('Valkey 9') },
    })
    expect(n4.runs('redis-server')).toBe(false)
    await start(site)
    expect(await refusalOf(site)).toContain('Valkey 9')
  })

  test('an admin’s token adds a replica only on a host that has approved commands', async ({ expect }) => {
    await using site = await deployWithSpare(REPAIRABLE.redis)
    const [{ quorate, db }, n4] = [site, site.bed.host('n4')]
    await installSpare(site)
    const { token } = await quorate.call('tokens.create', {
      name: 'kim',
      role: 'admin',
      clusters: null,
      expiresAtMs: null,
    })
    const url = `${/http:\/\/127\.0\.0\.1:\d+/.exec(quorate.log())?.[0]}/api/v1`
    const post = async (path: string, body: object) =>
      JSON.parse(
        await quorate.host.run(
          `curl -s -H 'Authorization: Bearer ${token}' ${url}${path} --json '${JSON.stringify(body)}'`,
        ),
      )
    const plan = (more = {}) =>
      post('/plans', { cluster: 'db', verb: 'add', input: { address: n4.address, host: 'n4', ...more } })
    expect((await plan()).error).toMatchObject({
      code: 'not-approved',
      hint: expect.stringContaining(`quorate plan db add --address ${n4.address} --host n4`),
    })

    await n4.serve('cache', ['redis-server', '--port', '6390', '--save', '', '--protected-mode', 'no'])
    await until(
      'the other cluster',
      PATIENCE_MS,
      async () => (await quorate.cli('cluster', 'attach', `redis://${n4.address}:6390`, 'cache')).code === 0,
    )
    await quorate.succeed(
      'cluster',
      'service',
      'cache',
      `${n4.address}:6390`,
      '--host',
      'n4',
      '--stop',
      'false',
      '--start',
      'false',
    )
    expect((await plan({ start: 'true', stop: 'true' })).error).toMatchObject({ code: 'forbidden' })
    const { id } = (await plan()).plan
    await post('/operations', { plan: id })
    await until(
      'its end',
      PATIENCE_MS,
      async () => (await quorate.call('operations.get', { id })).run?.state === 'done',
    )
    expect(await db.query('n4', 'info replication')).toContain('master_link_status:up')
  })
})

describe.runIf(canRun(REPAIRABLE.sentinel))('sentinel', () => {
  test.for(['documented', 'full'])(
    'with the %s grants, a server that loses data or weakens access is refused',
    async (grants, { expect }) => {
      await using site = await deployWithSpare(REPAIRABLE.sentinel, { settings: () => [APPLICATION] })
      const [{ db, quorate }, n4] = [site, site.bed.host('n4')]
      const more = grants === 'full' ? ' +config|get +acl|list' : ''
      for (const member of grants === 'full' ? MEMBERS : []) await db.query(member, `acl setuser quorate${more}`)
      await quorate.cli('readiness', 'db')
      const right = (await installSpare(site)).replace(/^user quorate .*/m, `$&${more}`)
      const plans = async (text: string, isRunning: boolean) => {
        await n4.stop('redis-server')
        await n4.run('rm -rf appendonlydir')
        n4.write(FILE, text)
        if (isRunning)
          await n4
            .start('redis-server')
            .then(() =>
              until(
                'its port',
                PATIENCE_MS,
                async () => (await n4.run('redis-cli ping 2>&1 || :')).match(/PONG|NOAUTH/) !== null,
              ),
            )
        return (await quorate.plan(...addition(site))).plan
      }
      for (const [wrong, reason] of [
        [`${right}\nsave ""\nappendonly no\nmaxmemory-policy allkeys-lru\n`, 'Persistence is off'],
        [`${right}\nmaxmemory 100kb\nmaxmemory-policy allkeys-lru\n`, 'exceeds maxmemory'],
        [`${right.replace(/^(requirepass|user default) .*$/gm, '')}\nprotected-mode no\n`, 'without a password'],
        [right.replace(/^user shop .*$/m, ''), 'user.shop'],
        [`${right}\nuser guest on nopass ~* +get\n`, 'user.guest'],
      ] as const)
        for (const isRunning of [false, true])
          expect
            .soft(await plans(wrong, isRunning), reason)
            .toMatchObject({
              canApply: false,
              conditions: expect.arrayContaining([
                expect.objectContaining({
                  code: 'no-new-risk',
                  status: 'not-met',
                  reason: expect.objectContaining({ message: expect.stringContaining(reason) }),
                }),
              ]),
            })

      const plan = await plans(`${right}\nmaxmemory-policy allkeys-lru\n`, true)
      expect(plan?.conditions.find(({ code }) => code === 'no-new-risk')?.status).toBe(more ? 'met' : 'unknown')
      expect(plan).toMatchObject({
        canApply: true,
        warnings: expect.arrayContaining([expect.stringContaining('maxmemory-policy')]),
      })
      await db.query('n4', 'config set appendonly no')
      expect((await quorate.cli('apply', plan?.id ?? '', '--yes')).json).toMatchObject({
        error: { code: 'conditions-not-met' },
      })
    },
  )

  test('a replica that cannot load its copy is stopped, and its log is quoted', async ({ expect }) => {
    await using site = await deployWithSpare(REPAIRABLE.sentinel)
    const n4 = site.bed.host('n4')
    await installSpare(site)
    await start(site)
    await n4.run('mkdir -p dump.rdb/obstacle')

    const { id, ended } = await apply(site)
    expect((await ended).run).toMatchObject({
      state: 'failed',
      failure: { message: expect.stringContaining('Failed trying to rename the temp DB') },
    })
    expect(n4.runs('redis-server')).toBe(false)

    await n4.run('rm -r dump.rdb')
    await start(site)
    expect((await site.quorate.cli('operations', 'continue', id)).run).toMatchObject({ state: 'done' })
  })
})
