import { describe, test } from 'vitest'
import { canRun, type Site } from '../../bed'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { DATA } from '../../bed/host'
import { PATIENCE_MS } from '../../bed/database'
import { until } from '../../integration/support/until'
import { apply, deployWithSpare, install } from './add-support'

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
