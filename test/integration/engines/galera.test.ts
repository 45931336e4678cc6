import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { knownOr } from '#core/observation'
import { value } from '../support/console'
import { GaleraCluster, hasGalera } from './support/galera'
import { watch } from './support/watched'

describe.skipIf(!hasGalera())('MariaDB with Galera', () => {
  let cluster: GaleraCluster
  beforeAll(async () => {
    cluster = await GaleraCluster.start()
  })
  afterAll(() => cluster.close())

  test('a member leaves and joins again, then the member that was attached hangs and dies', async () => {
    const watched = await watch(cluster.target(1))
    await watched.untilSaid(
      /^Writes go on\. Any member of view \d+ accepts writes\. 3 of 3 voters agree; can lose 1\.$/,
    )
    await watched.untilWell()
    expect(value(await watched.client.call('clusters.list', {}))[0]?.engine).toMatch(/^MariaDB [\d.]+ with Galera$/)

    await cluster.sql(2, 'INSERT INTO shop.orders VALUES ()')
    await watched.untilSeen('the values that the client tells', async ({ moment }) => {
      const told = `${await cluster.status(2, 'wsrep_cluster_conf_id')} ${await cluster.status(2, 'wsrep_last_committed')}`
      return moment.observations.every(
        ({ groups: [group] }) =>
          group !== undefined &&
          `${knownOr(group.fence, null)?.value} ${knownOr(group.log.committed, null)?.value}` === told,
      )
    })

    let sinceMs = Date.now()
    await cluster.shutDown(3)
    await watched.untilFiring('node-failed')
    await cluster.sql(1, 'INSERT INTO shop.orders VALUES ()')
    await cluster.rejoin(3)
    await watched.untilWell()
    expect(await watched.firedSince(sinceMs)).toEqual(['node-failed'])

    sinceMs = Date.now()
    cluster.servers.pause('m1')
    await cluster.sql(2, 'INSERT INTO shop.orders VALUES ()')
    await watched.untilFiring('node-failed')
    await watched.untilSaid(
      /^Writes go on\. Any member of view \d+ accepts writes\. g1 (is|has been) unreachable.*losing one more stops writes\.$/,
    )
    await cluster.servers.kill('m1')
    await watched.untilSaid(
      /^Writes go on\. Any member of view \d+ accepts writes\. g1 .*refus.*losing one more stops writes\.$/,
    )
    expect(await watched.firedSince(sinceMs)).toEqual(['node-failed'])
  })
})
