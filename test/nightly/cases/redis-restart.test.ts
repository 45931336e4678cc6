/** Restarts of Redis that would start a second primary. */
import { expect, test } from 'vitest'
import { canRun, deploy, sentinel } from '../../bed'
import { blockersOf } from '../../integration/engines/support/operations'

test.skipIf(!canRun(sentinel))('a Redis server is restarted only if it starts as a replica', async () => {
  await using site = await deploy(sentinel, { hasRoute: false })
  const { bed, db, quorate } = site
  const blockers = async (member: string) => blockersOf((await quorate.plan('restart', db.endpoint(member))).plan)
  const forgetRole = (member: string) =>
    bed.host(member).write(
      'redis-server.conf',
      bed
        .host(member)
        .read('redis-server.conf')
        .replace(/^replicaof.*/m, ''),
    )

  expect(await blockers('n3')).toEqual([])
  forgetRole('n3')
  expect(await blockers('n3')).toEqual(['starts-as-replica: unknown'])

  await quorate.perform('restart', db.endpoint('n1'))
  expect(await db.query('n1', 'role')).toMatch(/^slave/)
  const replica = (await db.primary()) === 'n2' ? 'n3' : 'n2'
  forgetRole(replica)
  expect(await blockers(replica)).toEqual(['starts-as-replica: not-met'])
})
