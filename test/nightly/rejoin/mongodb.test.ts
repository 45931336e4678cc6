import { test } from 'vitest'
import { canRun, deploy } from '../../bed'
import { mongodb } from '../../bed/engines/mongodb'
import { DATA } from '../../bed/host'
import { performOnce, REPAIR_LAYOUT } from '../../bed/rejoin'
import { outputOf } from '../../integration/engines/support/operations'

const INSERT = { insert: 'written', documents: [{ _id: 'lost' }], writeConcern: { w: 1, j: true }, $db: 'shop' }

test.runIf(canRun(mongodb)).concurrent('mongodb: the incident points to the rollback files', async ({ expect }) => {
  await using site = await deploy(mongodb, REPAIR_LAYOUT)
  const { bed, db, quorate } = site
  const writer = await site.startWriter()
  const heal = await bed.reject('n1', ['n2', 'n3'])
  await db.query('n1', JSON.stringify(INSERT))
  await bed.host('n1').kill(mongodb.service)
  await writer.untilWriting()
  await heal()
  await performOnce(site, 'start', db.endpoint('n1'))
  expect(await bed.host('n1').run('cat rollback/*/*.bson')).toContain('lost')
  await expect
    .poll(async () => outputOf(await quorate.cli('incidents')), { interval: 2_000 })
    .toContain(`${DATA}/rollback`)
})
