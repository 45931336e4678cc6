/** Running servers of the previous release are replaced by this one: nothing is lost, and nobody is paged. */
import type * as fs from 'node:fs'
import { beforeAll, describe, test, vi, type TestContext } from 'vitest'
import { present } from '../../../src/core/base'
import { canMakeBed, canRun, etcd, mariadb, mysql, patroni, postgres, sentinel, type BedConsole } from '../../bed'
import { nats } from '../../bed/engines/nats'
import { addFiringAlert, addFunction, addManagedCluster, addRecords, addTokens } from './contents'
import { hasHistory } from './history'
import { Installation } from './installation'
import { buildPrevious } from './releases'

// The bed takes its grants from the manual. Here they are those of the previous release.
vi.mock('node:fs', async (original) => {
  const [actual, { previousPage }] = [await original<typeof fs>(), await import('./history')]
  const readFileSync = (file: string, encoding: BufferEncoding) =>
    previousPage(String(file)) ?? actual.readFileSync(file, encoding)
  return { ...actual, readFileSync }
})
vi.mock('../../integration/engines/support/nats', async (original) => ({
  ...(await original<object>()),
  MONITOR_GRANT: /permissions: \{[^}]*\}/.exec(
    (await import('./history')).previousPage('docs/guide/privileges.md') ?? '',
  )?.[0],
}))

/** Uses the previous release, with one switchover. Returns the end of the test, which makes another. */
async function use(installation: Installation, context: TestContext) {
  const { quorate } = installation.site
  const checkFunction = await addFunction(installation)
  const checkTokens = await addTokens(installation, quorate, 'ada')
  const upgradeAgents = await addManagedCluster(installation, context)
  await installation.switchOver(quorate)
  const resolveAlert = await addFiringAlert(installation)
  const checkRecords = await addRecords(installation, quorate)
  return async (active = quorate) => {
    await installation.switchOver(active)
    await upgradeAgents()
    await checkRecords()
    await checkTokens()
    await checkFunction()
    await installation.finish()
    await resolveAlert()
  }
}

/** The standby first. While the versions are mixed, each takes over from the other, and makes a switchover. */
async function upgradeBoth(installation: Installation): Promise<BedConsole> {
  const { quorate: first, consoles } = installation.site
  const second = present(consoles[1], 'there are two')
  await installation.unnoticed('the new release takes over', async () => {
    await installation.upgrade(second)
    await installation.restart(first)
  })
  const checkTokens = await addTokens(installation, second, 'kim')
  await checkTokens()
  await installation.switchOver(second)
  await installation.unnoticed('the previous release takes over', () => installation.restart(second))
  await installation.switchOver(first)
  await installation.unnoticed('the active server is upgraded', () => installation.upgrade(first))
  return second
}

describe.runIf(hasHistory && canMakeBed()).concurrent('the upgrade', { timeout: 900_000 }, () => {
  beforeAll(buildPrevious)

  test.runIf(canRun(sentinel, etcd))('of two servers with sentinel', async (context) => {
    const installation = await Installation.start(context, sentinel, 2)
    context.expect(await installation.site.db.query('n1', 'acl list'), 'a new grant').not.toContain('client|list')
    const finish = await use(installation, context)
    await finish(await upgradeBoth(installation))
  })

  test.runIf(canRun(postgres, etcd))('of two servers with postgres, whose route needs one', async (context) => {
    const installation = await Installation.start(context, postgres, 2)
    await installation.switchOver(await upgradeBoth(installation))
    await installation.finish()
  })

  test.runIf(canRun(patroni))('of one server with patroni', async (context) => {
    const installation = await Installation.start(context, patroni, 1)
    const finish = await use(installation, context)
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
