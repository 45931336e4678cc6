/** A running server of the previous release is upgraded: nothing is lost, and nobody is paged. */
import { beforeAll, describe, test, vi } from 'vitest'
import { canMakeBed, canRun, mariadb, mysql, patroni } from '../../bed'
import { nats } from '../../bed/engines/nats'
import { addContents } from './contents'
import { hasHistory } from './history'
import { Installation } from './installation'
import { buildPrevious } from './releases'

vi.mock('node:fs', async (original) => (await import('./history')).withPreviousManual(await original()))
vi.mock('../../integration/engines/support/nats', async (original) => ({
  ...(await original<object>()),
  MONITOR_GRANT: /permissions: \{[^}]*\}/.exec(
    (await import('./history')).previousPage('docs/guide/privileges.md') ?? '',
  )?.[0],
}))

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

  for (const engine of [mariadb, mysql, nats])
    test.runIf(canRun(engine))(`needs no further grant on ${engine.name}`, async (context) => {
      const installation = await Installation.start(context, engine, 1)
      await installation.unnoticed('the upgrade', () => installation.upgrade(installation.site.quorate))
      if (engine.users.operator) await installation.switchOver(installation.site.quorate)
      await installation.finish()
    })
})
