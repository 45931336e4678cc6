import { Long, UUID } from 'bson'
import { expect, test } from 'vitest'
import { hasMongodb, ReplicaSet, ROOT } from './support/mongodb'
import { watch } from './support/watched'
import { expectPlansChangeNothing } from './support/planning'

test.skipIf(!hasMongodb())('MongoDB: one address shows three members, and the primary is killed', async () => {
  const set = await ReplicaSet.start()
  const watched = await watch(set.target())
  const before = await watched.untilSaid(/^Writes go on\..* 3 of 3 voters agree; can lose 1\.$/)
  const primary = await set.primary()
  expect(before.sentence).toMatch(new RegExp(`${primary} (is the|has been) leader`))

  const privileged = await watch({ ...set.target(), auth: ROOT })
  await expectPlansChangeNothing(privileged, async () => {
    const { electionId, setVersion } = await set.ask(primary, { hello: 1 })
    return String([electionId, setVersion])
  })
  const planOf = async ({ client, clusterId }: typeof watched) =>
    JSON.stringify(await client.call('operations.plan', { clusterId, verb: 'switchover', input: {}, waive: [] }))
  expect(await planOf(privileged)).not.toContain('aborted')
  const transaction = { lsid: { id: new UUID() }, txnNumber: Long.ONE, startTransaction: true, autocommit: false }
  await set.ask(primary, { insert: 'open', documents: [{}], ...transaction }, 'shop')
  expect(await planOf(watched)).toContain('will be aborted. It currently has 1')
  await expect.poll(() => planOf(privileged), { interval: 500 }).toMatch(/The oldest are from 127\S+ \(\d/)

  await set.servers.kill(primary)
  const after = await watched.untilSaid(
    new RegExp(
      `^Writes go on\\. (?!${primary})\\S+ (is the|has been) leader.* ${primary} is refusing connections.*; losing one more stops writes\\.$`,
    ),
  )
  expect(after.sentence).toMatch(new RegExp(`${await set.primary()} (is the|has been) leader`))
  await watched.untilFiring('node-failed')
})
