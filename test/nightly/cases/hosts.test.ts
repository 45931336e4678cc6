/** Host access as an ordinary SSH user: detection, volumes, and the failure of a host that several clusters share. */
import { describe, test } from 'vitest'
import { untilRecovery } from '#contract/incidents'
import type { Service } from '#contract/operation-settings'
import {
  canRun,
  DATA,
  deploy,
  etcd,
  mariadb,
  MEMBERS,
  mongodb,
  PATIENCE_MS,
  patroni,
  postgres,
  sentinel,
  Bed,
  type Engine,
} from '../../bed'
import { BedConsole } from '../../bed/console'
import { Database } from '../../bed/database'
import { Site } from '../../bed/site'
import { until } from '../../integration/support/until'

async function startConsole(site: Site): Promise<BedConsole> {
  const quorate = new BedConsole(site.bed, 'console', {})
  await quorate.start()
  return quorate
}

async function attach({ bed, passwordFile }: Site, quorate: BedConsole, engine: Engine): Promise<void> {
  const { monitor } = engine.users
  const login = monitor === undefined ? [] : ['--user', monitor, '--password-file', passwordFile]
  await quorate.succeed('cluster', 'attach', engine.address(new Database(bed, engine)), engine.name, ...login)
}

async function detect(quorate: BedConsole, cluster: string, ...flags: string[]) {
  const { json } = await quorate.cli('cluster', 'service', cluster, '--detect', '--yes', ...flags)
  const { services = [], problems = [] } = json as { services?: Service[]; problems?: { code: string; hint: string }[] }
  return { services: services.toSorted((one, other) => one.host.localeCompare(other.host)), problems }
}

describe.skipIf(!canRun(postgres, patroni, etcd, sentinel, mariadb, mongodb)).concurrent('host access', () => {
  test("Debian's PostgreSQL, beside another instance and a proxy of the same user", async ({ expect }) => {
    await using site = new Site(await Bed.start(['n1', 'n2', 'console'], { sshUser: 'plain' }), postgres)
    const n1 = site.bed.host('n1')
    const version = await n1.run('ls /usr/lib/postgresql | sort -n | tail -n 1')
    await n1.run(`for each in /etc /var/lib /var/log; do mount -t tmpfs -o mode=755 none $each/postgresql; done
      install -d -o postgres /run/postgresql
      for each in other:5432 shop:5433; do
        name=\${each%:*}
        pg_createcluster ${version} $name -p \${each#*:} -o listen_addresses='*' -o ssl=off -- --no-sync -A trust
        echo 'host all all all trust' >>/etc/postgresql/${version}/$name/pg_hba.conf
        pg_ctlcluster ${version} $name start
      done`)
    n1.write('/run/proxy.cfg', 'listen pg\n bind :6432\n server other 127.0.0.1:5432\n')
    await n1.serve('proxy', ['haproxy', '-f', '/run/proxy.cfg'], { user: 'postgres' })
    const quorate = await startConsole(site)
    await quorate.succeed('cluster', 'attach', `postgres://postgres@${n1.address}:5433`, 'shop')
    await quorate.succeed('cluster', 'attach', `postgres://postgres@${n1.address}:6432`, 'proxied')
    await site.bed.host('console').run(`printf 'Host n1\\nHostName ${n1.address}\\n' >>~/.ssh/config`)

    const { json } = await quorate.cli('cluster', 'service', 'shop', '--detect')
    expect.soft(json).toMatchObject({ hosts: [{ host: 'n1' }], saved: false })
    expect.soft(await n1.run('ss -Htan sport = :22 | grep -vc LISTEN || :')).toBe('0')

    const found = {
      host: 'n1',
      runAs: 'postgres',
      dataDir: `/var/lib/postgresql/${version}/shop`,
      logFiles: [`/var/log/postgresql/postgresql-${version}-shop.log`],
    }
    // This user may run anything, but only with a password.
    n1.write('/etc/sudoers.d/ops', 'ops ALL=(ALL) ALL\nops ALL=(root) NOPASSWD: /usr/bin/id\n')
    const plain = await detect(quorate, 'shop')
    expect.soft(plain.services).toMatchObject([found])
    expect.soft(plain.services[0]?.stop).toBeUndefined()
    expect.soft(plain.problems.map(({ hint }) => hint)).toContain('Add ops to the group adm.')
    expect.soft((await detect(quorate, 'proxied')).services[0]?.dataDir).toBeUndefined()

    const lines = plain.problems.flatMap(({ hint }) => hint.split('Add to sudoers: ').slice(1))
    expect.soft(lines.join('\n')).not.toMatch(/: ALL$/m)
    // A session that is open does not get the group adm, so the log is read with the line for repairs.
    n1.write('/etc/sudoers.d/ops', `${lines.join('\n')}\nops ALL=(postgres) NOPASSWD: ALL\n`)
    const stop = `sudo -n -u postgres pg_ctlcluster ${version} shop stop`
    expect.soft(await detect(quorate, 'shop')).toMatchObject({ services: [{ ...found, stop }], problems: [] })
    expect.soft(await detect(quorate, 'proxied')).toMatchObject({ services: [], problems: [{ code: 'other-program' }] })
    expect
      .soft(await detect(quorate, 'shop', '--host', 'n2'))
      .toMatchObject({ services: [], problems: [{ code: 'other-host' }] })

    await site.bed.host('console').run(`ssh n1 ${stop}`)
    expect.soft(await detect(quorate, 'shop')).toMatchObject({ services: [found], problems: [{ code: 'not-running' }] })
  })

  test.for([patroni, mariadb, mongodb])('$name is detected', async (engine, { expect }) => {
    await using site = await deploy(engine, { consoles: 0, sshUser: 'sudoer' })
    const quorate = await startConsole(site)
    await attach(site, quorate, engine)
    expect((await detect(quorate, engine.name)).services).toMatchObject(
      site.db.hosts.map(({ address }) => ({
        host: address,
        dataDir: expect.stringContaining(DATA),
        logFiles: expect.arrayContaining([`/run/services/${engine.service}.log`]),
      })),
    )
    for (const host of site.db.hosts) host.write('/etc/sudoers.d/ops', '')
    await quorate.succeed('cluster', 'service', engine.name, site.db.endpoint('n1'), '--none')
    const unprivileged = await detect(quorate, engine.name, site.db.endpoint('n1'))
    // The others run as root and name no port, so only privileges can tell their socket from sshd's.
    expect(unprivileged.services.map(({ runAs, dataDir }) => ({ runAs, dataDir }))).toEqual([
      engine === patroni ? { runAs: 'postgres', dataDir: `${DATA}/pg` } : {},
    ])
    expect(unprivileged.problems.map(({ hint }) => hint).join()).toContain('Add to sudoers: ops ')
  })

  test('a host of three clusters is one incident when it fails, and its volume alerts', async ({ expect }) => {
    const settings = () => [`logfile ${DATA}/redis.log`]
    await using site = await deploy(postgres, { consoles: 0, sshUser: 'sudoer' })
    const { bed } = site
    await Promise.all([
      etcd.start(new Database(bed, etcd), () => []),
      sentinel.start(new Database(bed, sentinel), settings),
    ])
    const [quorate, own] = [await startConsole(site), bed.host('console')]
    await own.run(`echo 'Host ${MEMBERS.join(' ')}' >>~/.ssh/config`)
    const listen = `http.createServer((q, r) => q.on('data', (body) => console.log(String(body))).on('end', () => r.end('ok'))).listen(9000)`
    await own.serve('chat', [process.execPath, '-e', listen])
    for (const engine of [postgres, etcd, sentinel]) {
      await attach(site, quorate, engine)
      const { services } = await detect(quorate, engine.name)
      expect.soft([...new Set(services.map(({ host }) => host))]).toEqual(MEMBERS)
      expect.soft(services.filter(({ dataDir }) => !dataDir?.startsWith(DATA))).toEqual([])
      if (engine === sentinel)
        expect.soft(services.filter(({ logFiles }) => logFiles?.includes(`${DATA}/redis.log`))).not.toEqual([])
    }
    await quorate.succeed('alerts', 'receivers', 'add', '--kind', 'slack', '--url', 'http://127.0.0.1:9000/')
    const incidents = async () =>
      (await quorate.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 50 }))
        .map(untilRecovery)
        .filter(({ untilMs }) => untilMs === null)
    const shown = async () => JSON.stringify((await incidents()).map(({ what }) => what))
    const untilJoined = (key: RegExp) =>
      until(
        `one incident of three clusters: ${key.source}`,
        PATIENCE_MS / 2,
        async () =>
          (await incidents()).find(
            ({ accounts, judgement }) => accounts?.length === 3 && key.test(JSON.stringify(judgement.title)),
          ),
        shown,
      )
    // An incident that becomes critical sends a further message.
    const pages = () => new Set(own.log('chat').match(/incident=[\w-]+/g)).size

    await bed
      .host('n2')
      .run(
        `fallocate -l 200M ballast; mount -o remount,size=$(($(df -k --output=used . | tail -1) * 100 / 93))k ${DATA}`,
      )
    const { changedFirst = [] } = await untilJoined(/Disk nearly full on n2/)
    const deviations = changedFirst.filter(({ kind }) => !kind.endsWith('-changed'))
    expect.soft(deviations, 'the warning is not its own precursor').toEqual([])

    await bed.drop('n1', ['n2', 'n3', 'console'])
    await bed.host('n1').kill()
    await untilJoined(/Host n1 is down/)
    expect(await incidents(), await shown()).toHaveLength(2)
    expect(pages(), own.log('chat')).toBe(2)
    await expect
      .poll(() => own.log('chat'), { timeout: PATIENCE_MS })
      .toMatch(/\[Critical\] Host n1 is down: .*postgres/)
  })
})
