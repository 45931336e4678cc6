/** Brings a fault about, and follows its incident's steps until none is left. The cluster must then be whole. */
import { rmSync } from 'node:fs'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { untilRecovery, type Incident } from '#contract/incidents'
import type { Judgement } from '#contract/judgement'
import { present } from '#core/base'
import { canRun, MEMBERS, PATIENCE_MS, type Database, type Engine, type Host, type Site } from '../../bed'
import { isHealthy, prepare, SLOW_PACE } from '../../bed/causes/prepare'
import { REMEDIES, type Scene } from '../../bed/causes/remedies'
import { hostOf, incidentsOf as allIncidentsOf, operate } from '../../bed/causes/steps'
import { describeIncidents, longestPauseMs, severitiesAfter } from '../../bed/causes/verdict'
import { until } from '../../integration/support/until'

const WAIT_MS = Number(process.env['ADVICE_PATIENCE_MS'] ?? PATIENCE_MS)
const WARM_UP_WRITES = 12
const UNSEEN_MS = 2_000
const POLL = { timeout: WAIT_MS, interval: 500 }

export interface Stage extends Scene {
  readonly db: Database
  readonly leader: Host
  readonly follower: Host
}

export interface Row {
  readonly cause: string
  readonly name: string
  /** The code of a step that must be among those followed. */
  readonly step: string
  /** It harms clients or data in a way that the writer may not notice. */
  readonly mayBeCritical?: true
  /** Its incident stays open for this long after the last failure. */
  readonly lingersMs?: number
  begin(stage: Stage): Promise<unknown>
}

/** A new console reconstructs the failovers of earlier rows from what the engine remembers. */
const incidentsOf = async (site: Site): Promise<Incident[]> =>
  (await allIncidentsOf(site))
    .map(untilRecovery)
    .filter(({ reconstructed, untilMs }) => !reconstructed || untilMs === null)

/** Stops the follower, changes something, and starts it. */
export const restartAfter =
  (change: (host: Host, stage: Stage) => Promise<unknown>): Row['begin'] =>
  async (stage) => {
    await stage.follower.stop(stage.db.engine.service)
    await change(stage.follower, stage)
    await stage.follower.start(stage.db.engine.service)
  }

/** Returns the codes of the steps that it has followed. */
async function followSteps(scene: Scene, lingersMs = 0): Promise<string[]> {
  const [{ site }, followed] = [scene, new Map<string, string>()]
  /** Returns what is left to do. */
  async function follow({ id, untilMs, judgement: { nextStep: step } }: Incident): Promise<string | null> {
    const left = untilMs === null ? 'It is open.' : null
    if (step === null) return left
    const [{ code, action, member }, remedy] = [step, REMEDIES[step.code]]
    const key = `${code} ${member?.name}`
    if (remedy && !followed.has(key)) await remedy(await hostOf(site, step), scene)
    if (remedy) followed.set(key, code)
    if (action.kind === 'operation') {
      const obstacle = await operate(site, step)
      if (obstacle === null) followed.set(key, code)
      return obstacle ?? `${action.verb} has run.`
    }
    if (code === 'acknowledge' || code === 'review-lost-writes')
      await site.quorate.succeed('incidents', 'acknowledge', id)
    // Advice that prevents a recurrence stays.
    return remedy ? left : `${code} is left.`
  }
  const followAll = async (): Promise<string[]> => {
    const left = []
    for (const incident of await incidentsOf(site)) left.push((await follow(incident)) ?? [])
    return left.flat()
  }
  await expect.poll(followAll, { ...POLL, timeout: WAIT_MS + lingersMs }).toEqual([])
  return [...followed.values()]
}

/** The writer waits between its attempts, and a stop that falls between two polls has no bounds. */
function expectWithinBounds(pauseMs: number, { writes: { downtime, isPartial }, occurrences }: Judgement): void {
  const waitedMs = pauseMs - SLOW_PACE.retryMs - 2 * SLOW_PACE.writeMs
  expect.soft(waitedMs, 'the upper bound').toBeLessThanOrEqual(downtime?.atMostMs ?? UNSEEN_MS)
  // The bounds add all stops up, and a partial one may spare the writer.
  if (!isPartial && occurrences === 1)
    expect.soft(pauseMs, 'the lower bound').toBeGreaterThanOrEqual(downtime?.atLeastMs ?? 0)
}

async function play(site: Site, { cause, step, mayBeCritical, lingersMs, begin }: Row): Promise<void> {
  const { bed, db } = site
  const leader = bed.host(await db.primary())
  const follower = present(
    db.hosts.find((each) => each !== leader),
    'it has a follower',
  )
  const stage: Stage = { site, db, leader, follower, sessions: [], firewalls: new Map() }
  const writer = await site.startWriter(undefined, SLOW_PACE)
  // The upper bound waits for a commit only where polls have seen clients write.
  await until('writes over several polls', WAIT_MS, () => writer.writes.length >= WARM_UP_WRITES)
  const sinceMs = performance.now()
  await begin(stage)
  await expect
    .poll(async () => (await incidentsOf(site)).map(({ judgement }) => judgement.cause?.kind), POLL)
    .toContain(cause)
  console.log(describeIncidents(await incidentsOf(site)))
  const followed = await followSteps(stage, lingersMs)
  await until('a healthy cluster', WAIT_MS, () => isHealthy(site))
  const pauseMs = longestPauseMs(writer, sinceMs)
  const { lost } = await writer.finish()
  const last = present(writer.writes.at(-1), 'it has written').key
  // The bed's client reads MongoDB only at the primary.
  for (const member of db.engine.name === 'mongodb' ? [] : MEMBERS)
    await until(`the last write on ${member}`, WAIT_MS, async () => (await db.keysOn(member)).includes(last))
  stage.sessions.forEach((each) => each.close())
  console.log(`Followed ${followed.join(', ')}. Writes paused for ${pauseMs} ms, and ${lost} were lost.`)

  const severities = [...severitiesAfter(pauseMs), ...(mayBeCritical || lost > 0 ? ['critical'] : [])]
  expect.soft(followed).toContain(step)
  for (const { judgement } of await incidentsOf(site)) expectWithinBounds(pauseMs, judgement)
  expect
    .soft((await incidentsOf(site)).map(({ judgement }) => [judgement.cause?.kind, judgement.severity]))
    .toEqual([[cause, expect.toBeOneOf(severities)]])
}

const forEachLog = ({ db }: Site, command: string) =>
  Promise.all(db.hosts.map((host) => host.run(`for log in /run/services/*.log; do ${command}; done`)))

/** The next fault would otherwise count as a recurrence, also of one that is found in the logs. */
async function forgetIncidents(site: Site): Promise<void> {
  await site.quorate.host.stop('quorate')
  rmSync(site.quorate.dataDirectory, { recursive: true })
  await forEachLog(site, '[ ! -f $log.first ] || cat $log.first >$log')
  await site.quorate.start()
  await until('a healthy cluster', PATIENCE_MS, () => isHealthy(site))
}

/** Each row is a test. They share a deployment for as long as it recovers. */
export function advice(engine: Engine, rows: readonly Row[], settings: readonly string[] = []): void {
  describe.runIf(canRun(engine))(engine.name, () => {
    let site: Site | undefined
    afterAll(() => site?.close())
    test.for(rows.map((row) => [`${row.cause}: ${row.name}`, row] as const))(
      '%s',
      { timeout: 400_000 },
      async ([, row]) => {
        let hasRecovered = false
        onTestFinished(async () => {
          if (site) console.log(await incidentsOf(site).then(describeIncidents, String))
          if (!hasRecovered) site = void (await site?.close())
        })
        if (site) await forgetIncidents(site)
        site ??= await prepare(engine, settings)
        await forEachLog(site, '[ -f $log.first ] || cp $log $log.first')
        await play(site, row)
        hasRecovered = true
      },
    )
  })
}
