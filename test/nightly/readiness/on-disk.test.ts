/** The finding `newer-on-disk`, and its plan. */
import { expect, test } from 'vitest'
import { canRun, deploy, postgres, type Database, type Site } from '../../bed'
import { MEMBERS } from '../../bed/engine'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { DATA } from '../../bed/host'
import { newAuthority } from '../../integration/engines/support/authority'
import { program } from '../../integration/engines/support/postgres'
import { check, edit, findingOf, restart } from './experiment'
import { alter } from './postgres-support'

const CODE = 'newer-on-disk'
const LONG = { timeout: 300_000 }
const UPGRADE = `{ cat ${program('postgres')}; echo 2; } >/run/bin/new; chmod 755 /run/bin/new; mv /run/bin/new /run/bin/postgres`

/** All certificates have one issuer, so that Quorate trusts their renewals. */
function issuer(owner: string): (db: Database, member: string) => Promise<unknown> {
  const authority = newAuthority('ca')
  return (db, member) => {
    const [host, { cert, key }] = [db.bed.host(member), authority.issue({ hasChain: true })]
    host.write(`${DATA}/server.pem`, key + cert)
    return host.run(`chown ${owner} server.pem; chmod 600 server.pem`)
  }
}

async function runFromCopy(db: Database, member: string): Promise<void> {
  await db.bed
    .host(member)
    .run(`install -D ${program('postgres')} /run/bin/postgres; ln -s ${program('../lib')} ${program('../share')} /run`)
  await edit(db, member, '/run/services/postgres.sh', (text) => text.replace(program('postgres'), '/run/bin/postgres'))
  await restart(db, member)
}

async function seen(site: Site): Promise<string[]> {
  const { findings, unchecked } = await check(site)
  return [
    ...(findings.find(({ code }) => code === CODE)?.values.map(({ member, name }) => `${name} of ${member}`) ?? []),
    ...unchecked.flatMap(({ code, members, isUnread }) =>
      code.endsWith('-on-disk') || isUnread ? `${code}: ${members.join()}` : [],
    ),
  ]
}

const expectSeen = (site: Site, ...expected: string[]): Promise<void> =>
  expect.poll(() => seen(site), { timeout: 20_000, interval: 1_000 }).toEqual(expected)

test.runIf(canRun(postgres))('a rolling restart applies a new program and a new certificate', LONG, async () => {
  await using site = await deploy(postgres, { sshUser: 'sudoer', hasRoute: false })
  const [{ db, quorate }, renew] = [site, issuer('postgres')]
  for (const member of MEMBERS) {
    await renew(db, member)
    for (const each of [`ssl_cert_file = '../server.pem'`, `ssl_key_file = '../server.pem'`, 'ssl = on'])
      await alter(each)(db, member)
    await runFromCopy(db, member)
  }
  await expectSeen(site)

  await renew(db, 'n2')
  await expectSeen(site, 'certificate of n2')
  await db.query('n2', 'select pg_reload_conf()')
  await expectSeen(site)

  const writer = await site.startWriter()
  for (const member of ['n1', 'n2']) await db.bed.host(member).run(UPGRADE)
  await renew(db, 'n3')
  await expectSeen(site, 'program of n1', 'program of n2', 'certificate of n3')
  expect((await findingOf(site, CODE)).plan).toEqual({ verb: 'restart', input: { all: true } })
  await quorate.perform('restart', '--all')
  await expectSeen(site)
  expect(await writer.finish()).toMatchObject({ lost: 0 })

  await db.bed.host('n3').run('rm /run/bin/postgres')
  expect(await findingOf(site, CODE)).not.toHaveProperty('plan')
})

test.runIf(canRun(postgres))('a login without root needs only the documented rights', LONG, async () => {
  await using site = await deploy(postgres, { sshUser: 'plain', hasRoute: false })
  await runFromCopy(site.db, 'n2')
  await site.db.bed.host('n2').run(UPGRADE)
  await expectSeen(site, 'program-on-disk: n1,n2,n3')
  for (const host of site.db.hosts)
    host.write('/etc/sudoers.d/ops', 'ops ALL=(postgres) NOPASSWD: /usr/bin/readlink, /usr/bin/ls\n')
  await expectSeen(site, 'program of n2')
})

for (const engine of [REPAIRABLE.mariadb, REPAIRABLE.mysql])
  test.runIf(canRun(engine))(`${engine.name} has its certificate compared`, LONG, async () => {
    await using site = await deploy(engine, { sshUser: 'sudoer', hasRoute: false })
    const [{ db }, renew] = [site, issuer('mysql')]
    await renew(db, 'n2')
    await edit(db, 'n2', 'my.cnf', (text) => `${text}ssl_cert=${DATA}/server.pem\nssl_key=${DATA}/server.pem\n`)
    await restart(db, 'n2')
    await expectSeen(site)
    await renew(db, 'n2')
    expect((await findingOf(site, CODE)).values).toMatchObject([{ name: 'certificate' }])
  })
