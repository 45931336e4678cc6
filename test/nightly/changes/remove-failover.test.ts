/** The primary dies while `remove` stops a replica. */
import { describe, expect, it } from 'vitest'
import { canRun, deploy, MEMBERS, patroniWith, sentinel, SENTINEL_PORT } from '../../bed'
import { SHORT_LEASE } from '../../bed/engines/patroni'
import { operatorGrantsOf } from '../../integration/engines/support/grants'
import { applyPlan, readyRemoval } from './remove-support'

const RESET_GRANT = operatorGrantsOf('redis', '').find((line) => line.includes('+sentinel|reset')) ?? ''

describe.concurrent('retiring a replica', { timeout: 300_000 }, () => {
  it.runIf(canRun(sentinel))(
    'Sentinel: after a failover during the stop, resets none until the former primary is back',
    async () => {
      await using site = await deploy(sentinel, { hasRoute: false })
      const { db, bed, quorate } = site
      const writer = await site.startWriter()
      for (const each of MEMBERS) await db.query(each, RESET_GRANT, SENTINEL_PORT)
      quorate.atStep({ phase: 'sent', stepId: 'stop' }, () => bed.host('n1').kill('redis-server'))
      const { state, plan } = await applyPlan(site, await readyRemoval(site, db.endpoint('n3')))
      expect(state).toBe('failed')
      await bed.host('n1').start('redis-server')
      await db.until('n1', 'role', /^slave/)
      await quorate.succeed('operations', 'continue', plan.id)
      for (const each of MEMBERS)
        expect(await db.query(each, 'info sentinel', SENTINEL_PORT)).toContain(
          `address=${db.endpoint('n2')},slaves=1,sentinels=3`,
        )
      expect(await quorate.call('placement.get', { clusterId: await quorate.clusterId() })).toHaveLength(5)
      await writer.untilWriting()
    },
  )

  it.runIf(canRun(patroniWith(SHORT_LEASE)))('Patroni: follows a failover during the stop', async () => {
    await using site = await deploy(patroniWith(SHORT_LEASE), { hasRoute: false })
    const { db, bed, quorate } = site
    const writer = await site.startWriter()
    quorate.atStep({ phase: 'sent', stepId: 'stop' }, () => bed.host('n1').kill())
    const run = await applyPlan(site, await readyRemoval(site, 'n3'))
    expect(run.state, run.failure?.message.en).toBe('done')
    expect(await db.query('n2', 'select slot_name from pg_replication_slots')).not.toContain('n3')
    await writer.untilWriting()
  })
})
