/** Errors that replace an application's writes open one incident, and the errors of a harmless day open none. */
import { setTimeout as delay } from 'node:timers/promises'
import { test } from 'vitest'
import { formatInEnglish } from '#console/engines/messages'
import { canRun, deploy, etcd, mariadb, mongodb, mysql, postgres, redis } from '../../bed'
import { prepare, SLOW_PACE } from '../../bed/causes/prepare'
import { describeIncidents } from '../../bed/causes/verdict'
import { CLIENT_FAULTS } from '../../bed/client-errors/faults'
import { HARMLESS_DAYS, liveThrough, setUpDay } from '../../bed/client-errors/harmless'
import type { Site } from '../../bed/site'
import { built } from '../../integration/support/built'
import { until } from '../../integration/support/until'

const WITHIN_MS = 45_000
/** The console has to see steady writes before the first fault. */
const STEADY_MS = 15_000
const TIMEOUT = { timeout: 600_000 }

async function incidentsSince({ quorate }: Site, fromMs: number) {
  const all = await quorate.call('incidents.list', { clusterId: null, fromMs, toMs: null, limit: 20 })
  return all.filter(({ untilMs }) => (untilMs ?? Infinity) >= fromMs)
}

const summaryOf = async ({ quorate }: Site) => (await quorate.call('clusters.status', {})).clusters[0]?.summary

for (const engine of [postgres, mysql, mariadb, redis, mongodb, etcd])
  test.runIf(canRun(engine)).concurrent(`${engine.name}: each fault is one incident`, TIMEOUT, async ({ expect }) => {
    await using site = await prepare(engine)
    const leader = site.bed.host(await site.db.primary())
    const faults = Object.entries(CLIENT_FAULTS[engine.name] ?? {})
    for (const setUp of new Set(faults.map(([, fault]) => fault.prepare))) await setUp?.(site, leader)
    const writer = await site.startWriter(undefined, { ...SLOW_PACE, reconnectMs: 2_000 })
    const startMs = Date.now()
    await delay(STEADY_MS)
    for (const [name, { begin, decisiveLine }] of faults) {
      const fromMs = Date.now()
      const fix = await begin(site, leader)
      const incidents = () => incidentsSince(site, fromMs)
      const story = async () =>
        `${engine.name}.${name} after ${Date.now() - fromMs} ms: ${(await summaryOf(site))?.sentence}\n${describeIncidents(await incidents())}`
      const { id, judgement } = await until(
        'a critical incident',
        WITHIN_MS,
        async () => (await incidents()).find((each) => each.judgement.severity === 'critical'),
        story,
      )
      console.log(await story())
      expect.soft(performance.now() - writer.writes.at(-1)!.atMs, name).toBeGreaterThan(10_000)
      expect.soft(formatInEnglish(judgement.title), name).toMatch(/^Client writes are failing on /)
      expect.soft(judgement.nextStep?.code, name).toBe('read-log')
      expect.soft(await summaryOf(site), name).toMatchObject({ state: 'quorate', writes: 'partial' })
      expect.soft((await site.quorate.cli('status')).code, name).toBe(1)
      await fix()
      await writer.untilWriting()
      await until('its end', WITHIN_MS, async () => (await incidents()).every(({ untilMs }) => untilMs !== null), story)
      expect
        .soft(
          (await incidents()).map((each) => each.judgement.occurrences),
          await story(),
        )
        .toEqual([1])
      if (decisiveLine)
        expect.soft((await site.quorate.cli('incidents', 'show', id)).stdout, name).toMatch(decisiveLine)
    }
    const span = { clusterId: await site.quorate.clusterId(), boundaries: [startMs, Date.now()] }
    expect(await site.quorate.call('history.availability', span)).toMatchObject({ partialMs: 0, downMs: 0 })
  })

for (const engine of [postgres, mariadb, redis])
  test
    .runIf(canRun(engine))
    .concurrent(`${engine.name}: a harmless day is no incident`, TIMEOUT, async ({ expect }) => {
      await using site = await prepare(engine)
      const day = HARMLESS_DAYS[engine.name]!
      await setUpDay(site, day)
      const fromMs = Date.now()
      const errors = await liveThrough(site, day)
      console.log(engine.name, errors, (await summaryOf(site))?.sentence)
      expect(Math.min(errors.duplicate, errors.typo)).toBeGreaterThan(20)
      expect.soft(describeIncidents(await incidentsSince(site, fromMs))).toBe(describeIncidents([]))
      await expect
        .poll(async () => (await summaryOf(site))?.sentence)
        .toMatch(/^Clients have gone quiet.*No client has written/)
    })

test
  .runIf(canRun(mongodb))
  .concurrent('a single look notices a primary that closes new connections', async ({ expect }) => {
    await using site = await deploy(mongodb, { consoles: 0, settings: () => mongodb.connectionLimit ?? [] })
    const { bed, db } = site
    const hog = "setInterval(() => net.connect(27017, 'n1').on('error', () => {}).resume(), 20)"
    await bed.host('app').serve('hog', ['node', '-e', hog])
    await until('a rejection', WITHIN_MS, () =>
      db.query('n1', '{"hello":1}').then(
        () => false,
        () => true,
      ),
    )
    const { code, stdout } = await bed
      .host('console')
      .exec([process.execPath, built.cliEntry, 'observe', mongodb.address(db)])
    expect(stdout).not.toContain('Writes go on')
    expect([code, stdout]).toEqual([1, expect.stringMatching(/is closing new connections[^]*connection limit/)])
  })
