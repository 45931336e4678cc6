/** A running server of the previous release is upgraded: nothing is lost, and nobody is paged. */
import { beforeAll, describe, test, vi } from 'vitest'
import { canMakeBed, canRun, DATA, mysql, patroni, type Engine } from '../../bed'
import { nats } from '../../bed/engines/nats'
import { REPAIRABLE } from '../../bed/engines/repairable'
import { addContents } from './contents'
import { hasHistory } from './history'
import { Installation } from './installation'
import { lossyFailover, rejoinFormerPrimary } from './past'
import { buildPrevious } from './releases'

vi.mock('node:fs', async (original) => (await import('./history')).withPreviousManual(await original()))
vi.mock('../../integration/engines/support/nats', async (original) => ({
  ...(await original<object>()),
  MONITOR_GRANT: /permissions: \{[^}]*\}/.exec(
    (await import('./history')).previousPage('docs/reference/engines/nats.md') ?? '',
  )?.[0],
}))

const mariadb: Engine = {
  ...REPAIRABLE.mariadb,
  serviceOptions: { ...REPAIRABLE.mariadb.serviceOptions, dataDir: `${DATA}/db` },
  // A failover waits until the replicas have noticed that their source is gone.
  start: (db) => REPAIRABLE.mariadb.start(db, () => ['slave-net-timeout=6']),
}
/** The bed's operator of NATS is unrestricted, and so proves nothing about grants. */
const watchedNats: Engine = { ...nats, users: { monitor: 'quorate' } }

describe.runIf(hasHistory && canMakeBed()).concurrent('the upgrade', { timeout: 900_000 }, () => {
  beforeAll(buildPrevious)

  test.runIf(canRun(patroni))('of one server with patroni', async (context) => {
    const installation = await Installation.start(context, patroni, 1)
    const finish = await addContents(installation, context)
    const { bed, quorate } = installation.site
    // As over a slow link, one host gets the new programs late.
    await bed.host('n3').run('echo sleep 12 >~/.ssh/rc')
    await installation.unnoticed('the upgrade', () => installation.upgrade(quorate))
    await bed.host('n3').run('rm ~/.ssh/rc')
    await finish()
  })

  test.runIf(canRun(mariadb))('during an incident of mariadb, which the new release repairs', async (context) => {
    const installation = await Installation.start(context, mariadb, 1, lossyFailover)
    const { site } = installation
    await installation.unnoticed('the upgrade', () => installation.upgrade(site.quorate))
    await rejoinFormerPrimary(site)
    await installation.untilOpenPages(['data-lost'])
    context.expect.soft(installation.takePages().filter(({ status }) => status === 'firing')).toEqual([])
    await installation.switchOver(site.quorate)
    await installation.finish()
  })

  for (const engine of [mysql, watchedNats])
    test.runIf(canRun(engine))(`needs no further grant on ${engine.name}`, async (context) => {
      const installation = await Installation.start(context, engine, 1)
      await installation.unnoticed('the upgrade', () => installation.upgrade(installation.site.quorate))
      if (engine.users.operator) await installation.switchOver(installation.site.quorate)
      await installation.finish()
    })
})
