import { describe, expect, it } from 'vitest'
import { canRun, deploy, patroniWith } from '../../bed'
import { SHORT_LEASE } from '../../bed/engines/patroni'
import { DATA } from '../../bed/host'
import { serviceFlags } from '../../integration/engines/support/host-commands'
import { addition, deployWithSpare, install, isListed, serviceCount } from './add-support'
import { during, runWithKills, stepIdsOf } from './kills'
import { expectSettled, readyRemoval } from './remove-support'
import { everywhere, LAYOUT, readyPlan, shown } from './settings'

const TIMEOUT_MS = 900_000
const FILE = `${DATA}/patroni.yml`
const SYNCHRONOUS = `select application_name from pg_stat_replication where sync_state = 'sync'`
const patroni = patroniWith({ ...SHORT_LEASE, synchronous_mode: true, synchronous_mode_strict: true })

describe.runIf(canRun(patroni)).concurrent('kills of the console under Patroni', { timeout: TIMEOUT_MS }, () => {
  it('set is undone before and between its restarts, and continued at each step', async () => {
    await using site = await deploy(patroni, LAYOUT)
    const { db } = site
    await db.until('n1', SYNCHRONOUS, /n/)
    const writer = await site.startWriter()
    const first = await readyPlan(site, 'max_connections=120', 'work_mem=8MB')
    const patch = stepIdsOf(first).find((id) => id.endsWith('.patch')) ?? ''
    await runWithKills(site, writer, first, {
      direction: 'undo',
      points: during(patch),
      meanwhile: () => db.until('n3', 'show work_mem', /8MB/),
    })
    for (const { name } of db.hosts) await db.until(name, 'show work_mem', /4MB/)

    const whole = await readyPlan(site, 'max_connections=120')
    await runWithKills(site, writer, whole, { direction: 'continue', points: during(...stepIdsOf(whole)) })
    expect(await shown(site, 'max_connections')).toEqual(everywhere('120'))

    // The new value stays in the dynamic configuration, and a new plan restarts the other members.
    const halved = await readyPlan(site, 'max_connections=130')
    const verify = stepIdsOf(halved).find((id) => id.endsWith('.verify')) ?? ''
    await runWithKills(site, writer, halved, { direction: 'undo', points: [{ phase: 'after', stepId: verify }] })
    expect((await shown(site, 'max_connections')).sort()).toEqual(['120', '120', '130'])
    expect(halved.undo.en).toContain('saved for all members')
    const rest = stepIdsOf(await readyPlan(site, 'max_connections=130'))
    expect(rest.filter((id) => id.startsWith('restart-'))).toHaveLength(2)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })

  it('add is undone, and add and remove are continued at each step', async () => {
    await using site = await deployWithSpare({ ...patroni, serviceOptions: { configFile: FILE } })
    const [{ db, bed, quorate }, n4] = [site, site.bed.host('n4')]
    await install(site, 'postgres', FILE)
    await db.until('n1', SYNCHRONOUS, /n/)
    const writer = await site.startWriter()
    async function planAddition() {
      const { code, plan, stdout } = await quorate.plan(...addition(site))
      expect(code, stdout).toBe(0)
      return { id: plan?.id ?? '' }
    }
    await runWithKills(site, writer, await planAddition(), {
      direction: 'undo',
      points: during('start'),
      meanwhile: () => db.until('n1', 'select application_name from pg_stat_replication', /n4/),
    })
    expect([n4.runs('patroni'), await n4.run('find . -mindepth 1 -type d'), await isListed(site)]).toEqual([
      false,
      '',
      false,
    ])

    const points = during('start', 'catch-up', 'enlist')
    await runWithKills(site, writer, await planAddition(), { direction: 'continue', points })
    expect(await serviceCount(site)).toBe(4)

    // The stop command outlives the console, which never learns of its end.
    const retired = await db.query('n1', SYNCHRONOUS)
    const service = site.serviceOf(retired)
    const flags = serviceFlags({ ...service, stop: `${service.stop} && sleep 5` })
    await quorate.succeed('cluster', 'service', 'db', db.endpoint(retired), ...flags)
    const removal = await readyRemoval(site, retired)
    await runWithKills(site, writer, removal, {
      direction: 'continue',
      points: during(...stepIdsOf(removal).filter((id) => id !== 'stop')),
      alsoWhen: () => !bed.host(retired).runs('patroni'),
    })
    expect(await db.query('n1', 'select slot_name from pg_replication_slots')).not.toContain(retired)
    await expectSettled(site, 3)
    expect(await writer.finish()).toMatchObject({ lost: 0 })
  })
})
