import { expect, test } from 'vitest'
import { hasMongodb, ReplicaSet } from './support/mongodb'
import { watch } from './support/watched'

test.skipIf(!hasMongodb())('MongoDB: one address shows three members, and the primary is killed', async () => {
  const set = await ReplicaSet.start()
  const watched = await watch(set.target())
  const before = await watched.untilSaid(/^Writes go on\..* 3 of 3 voters agree; can lose 1\.$/)
  const primary = await set.primary()
  expect(before.sentence).toContain(`${primary} leads`)

  await set.servers.kill(primary)
  const after = await watched.untilSaid(
    new RegExp(
      `^Writes go on\\. (?!${primary})\\S+ leads.* ${primary} refuses connections.*; losing one more stops writes\\.$`,
    ),
  )
  expect(after.sentence).toContain(`${await set.primary()} leads`)
  await watched.untilFiring('node-failed')
})
