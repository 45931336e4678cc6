/** On a real PostgreSQL: what Quorate has stopped pages nobody, and short crashes that return do. */
import { expect, test } from 'vitest'
import { canRun, deploy, PATIENCE_MS, postgres } from '../../bed'
import type { Site } from '../../bed/site'
import { until } from '../../integration/support/until'

/** Longer than `node-failed` is pending, and than an operation holds alerts back. */
const QUIET_MS = 15_000

const incidentsOf = ({ quorate }: Site) =>
  quorate.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 20 })
const firing = async ({ quorate }: Site) =>
  (await quorate.alerts()).flatMap(({ code, phase }) => (phase === 'firing' ? code : []))

/** Returns what is observed of a member after some time. */
async function observedAfter({ quorate, db }: Site, member: string, forMs: number) {
  const [clusterId, dueAtMs] = [await quorate.clusterId(), Date.now() + forMs]
  return until(`a poll of ${member}`, PATIENCE_MS, async () =>
    (await quorate.call('clusters.view', { clusterId })).moment.observations.find(
      ({ source, atMs }) => source.endpoint === db.endpoint(member) && atMs >= dueAtMs,
    ),
  )
}

test.runIf(canRun(postgres)).concurrent('a stop and a maintenance are no incident, but a later crash is', async () => {
  await using site = await deploy(postgres, { hasRoute: false })
  const { quorate, bed } = site
  await quorate.perform('stop', 'n3')
  await quorate.host.kill('quorate')
  await quorate.start()
  expect(await observedAfter(site, 'n3', 5_000)).toMatchObject({ plannedStop: { by: expect.any(String) } })
  await quorate.perform('start', 'n3')

  await quorate.succeed('maintenance', 'start', 'n2', '--stop', '--yes')
  await bed.host('n2').kill()
  expect(await observedAfter(site, 'n2', QUIET_MS)).toMatchObject({ plannedStop: { maintenanceOf: 'n2' } })
  expect([await incidentsOf(site), await firing(site)]).toEqual([[], []])

  await bed.host('n3').kill()
  await expect.poll(() => firing(site), { timeout: PATIENCE_MS }).toContain('node-failed')
  expect(await incidentsOf(site)).toMatchObject([{ nodeIds: { length: 1 }, isSilenced: false }])
})

test
  .runIf(canRun(postgres))
  .concurrent('an expired maintenance sends one warning, and a later crash alerts', async () => {
    await using site = await deploy(postgres, {
      hasRoute: false,
      config: { rules: { 'host-cpu': { enabled: false } } },
    })
    const host = site.bed.host('n2')
    await site.quorate.succeed('maintenance', 'start', 'n2', '--stop', '--yes', '--for', '20s')
    await until('the warning', PATIENCE_MS, async () => (await firing(site)).includes('maintenance-overdue'))
    await observedAfter(site, 'n2', QUIET_MS)
    expect([await incidentsOf(site), await firing(site)]).toEqual([[], ['maintenance-overdue']])

    await host.start(postgres.service)
    await until('n2 to respond', PATIENCE_MS, async () => (await observedAfter(site, 'n2', 0)).reachability === 'ok')
    await host.kill(postgres.service)
    await until('the alert', PATIENCE_MS, async () => (await firing(site)).includes('node-failed'))
  })

test.runIf(canRun(postgres)).concurrent('three crash recoveries are one incident, and alert', async () => {
  await using site = await deploy(postgres, { hasRoute: false })
  for (let crashes = 0; crashes < 3; crashes += 1) {
    await site.db.inSession('n1', {}, async (query) => {
      const pid = Number(await query('select pg_backend_pid()'))
      await site.bed.host('n1').run(`kill -9 ${pid}`)
    })
    await observedAfter(site, 'n1', QUIET_MS)
  }
  expect(await firing(site)).toEqual(['repeated-failure'])
  expect(await incidentsOf(site)).toMatchObject([{ untilMs: null, judgement: { occurrences: 3 } }])
})
