/** Members that cannot start again: what keeps them down, and the way out. */
import { test } from 'vitest'
import type { Incident } from '#contract/incidents'
import { formatInEnglish } from '#console/engines/messages'
import { canRun, etcd, PATIENCE_MS, type Site } from '../../bed'
import { declareWithLogs, deployForCauses, prepare } from '../../bed/causes/prepare'
import { incidentsOf } from '../../bed/causes/steps'
import { describeIncidents } from '../../bed/causes/verdict'
import { BedConsole } from '../../bed/console'
import { galera } from '../../bed/engines/mysql'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { until } from '../../integration/support/until'

const untilIncident = (site: Site, what: string, matches: (incident: Incident) => boolean): Promise<Incident> =>
  until(
    what,
    PATIENCE_MS,
    async () => (await incidentsOf(site)).find(matches),
    async () => describeIncidents(await incidentsOf(site)),
  )

test
  .runIf(canRun(galera))
  .concurrent('a failed state transfer comes before the kill, with the donor’s reason', async ({ expect }) => {
    await using site = await prepare(galera, ['wsrep_sst_auth=copier:outdated'])
    const host = site.bed.host('n3')
    const writer = await site.startWriter()
    await host.kill(galera.service)
    await untilIncident(site, 'the kill', ({ judgement }) => judgement.cause?.kind === 'killed')
    await site.db.until('n1', "SHOW STATUS LIKE 'wsrep_cluster_size'", /2/)
    await host.run(String.raw`rm db/grastate.dat; printf '\n[mysqld]\nwsrep_sst_method=mariabackup\n' >>my.cnf`)
    await host.start(galera.service)

    const quotations = async (): Promise<string> =>
      JSON.stringify(JSON.parse((await site.quorate.cli('incidents', 'show')).stdout).incident.diagnosis.quotations)
    await until(
      'the donor’s reason',
      PATIENCE_MS,
      async () => (await quotations()).includes('Access denied for user'),
      async () => `${await quotations()}\n${describeIncidents(await incidentsOf(site))}`,
    )
    const { diagnosis } = await untilIncident(
      site,
      'the failed start',
      ({ judgement }) => judgement.cause?.kind === 'start-failed',
    )
    expect(diagnosis?.chain.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['killed', 'start-failed']))
    expect(diagnosis?.quotedNodeIds).toHaveLength(1)
    const linked = JSON.parse(await quotations()).find(({ link }: { link: unknown }) => link === 'start')
    expect(linked, await quotations()).toMatchObject({ text: expect.stringContaining('Access denied for user') })
    expect(await writer.finish('n1')).toMatchObject({ lost: 0 })
  })

test
  .runIf(canRun(etcd))
  .concurrent('etcd is recovered from its survivor when a majority is damaged', async ({ expect }) => {
    await using site = await deployForCauses(REPAIRABLE.etcd)
    const { bed, db } = site
    const writer = await site.startWriter()
    // As the step says, the last writes may not have reached the survivor.
    const earlier = await db.keysOn('n1')
    const count = writer.writes.length + 20
    await until('further writes', PATIENCE_MS, () => writer.writes.length >= count)
    await Promise.all(db.hosts.map((host) => host.kill(etcd.service)))
    await writer.stop()
    for (const name of ['n2', 'n3'])
      await bed.host(name).run('dd if=/dev/urandom of=etcd/member/snap/db bs=4096 count=8 conv=notrunc')
    for (const host of db.hosts) await host.start(etcd.service)
    const config = { clusters: declareWithLogs(site), rules: { 'host-cpu': { enabled: false } } }
    site.consoles.push(new BedConsole(bed, 'console', config))
    await site.quorate.start()

    const { judgement } = await untilIncident(
      site,
      'the recovery',
      (incident) => incident.judgement.nextStep?.code === 'recover-majority',
    )
    expect(judgement.cause?.kind).toBe('corrupt')
    expect(db.namesOf('n1')).toContain(judgement.nextStep?.member?.name)
    expect(judgement.nextStep && formatInEnglish(judgement.nextStep.sentence)).toContain('--force-new-cluster')

    const survivor = bed.host('n1')
    const script = '/run/services/etcd.sh'
    await survivor.stop(etcd.service)
    survivor.write(script, `${survivor.read(script).trimEnd()} --force-new-cluster\n`)
    await survivor.start(etcd.service)
    await db.until('n1', 'kv/put {"key":"YQ=="}', /revision/)
    expect(await db.keysOn('n1')).toEqual(expect.arrayContaining(earlier))
  })
