/** Two HA servers of the previous release are upgraded in turn: nothing is lost, and nobody is paged. */
import { beforeAll, describe, test, vi } from 'vitest'
import { present } from '#core/base'
import { canMakeBed, canRun, etcd, postgres, sentinel, type BedConsole } from '../../bed'
import { addContents, addTokens } from './contents'
import { hasHistory } from './history'
import { Installation } from './installation'
import { repairedFailover } from './past'
import { buildPrevious } from './releases'

vi.mock('node:fs', async (original) => (await import('./history')).withPreviousManual(await original()))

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
    const finish = await addContents(installation, context)
    await finish(await upgradeBoth(installation))
  })

  test.runIf(canRun(postgres, etcd))('of two servers with postgres, whose route needs one', async (context) => {
    const installation = await Installation.start(context, postgres, 2, repairedFailover)
    await installation.switchOver(await upgradeBoth(installation))
    await installation.finish()
  })
})
