/**
 * Brings about one fault after another on a cluster, and scores the causes that its incidents name at any time.
 * The captures go to `test-results/causes`, for `test/bed/causes/replay.test.ts`.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { brotliCompressSync } from 'node:zlib'
import Sqlite from 'better-sqlite3'
import { test, type ExpectStatic } from 'vitest'
import { diagnosisMessages, rootCauseOf } from '#contract/diagnosis'
import { untilRecovery, type Incident } from '#contract/incidents'
import { IncidentStore } from '#console/clusters/history/incident-store'
import type { Capture } from '#console/diagnosis/causes/capture'
import { HISTORY_FILE } from '#console/platform/data-directory'
import { formatInEnglish } from '#console/engines/messages'
import { canRun, etcd, mariadb, mongodb, mysql, patroni, postgres, sentinel } from '../../bed'
import { FAULTS, type Fault } from '../../bed/causes/faults'
import { isHealthy, prepare, SLOW_PACE } from '../../bed/causes/prepare'
import { describeIncidents, longestPauseMs, severitiesAfter } from '../../bed/causes/verdict'
import { kafka } from '../../bed/engines/kafka'
import type { Site } from '../../bed/site'
import { injectOn, IS_TAPING, Taping, writerRecordOf } from '../../tapes/taping'

const RESULTS = path.join(import.meta.dirname, '../../../test-results/causes')
const WITHIN_MS = 30_000
/** A fault lasts at least this long, so that its consequences can mislead. */
const HOLD_MS = Number(process.env['CAUSES_HOLD_MS'] ?? 25_000)
/** A stop of some writes turns critical only once it has lasted. */
const SETTLE_MS = 25_000
/**
 * A cut link to an asynchronous replica becomes an incident only after 35 s. These three of the 48 cases count as
 * misses, and must be right by `LATE_MS`. All others must be in time, which keeps the score above nine in ten.
 */
const LATE = ['postgres.partition', 'mysql.partition', 'mariadb.partition']
const LATE_MS = 55_000
/** They outlast the 60 s after which a replica gives its connection up, which must not end the incident. */
const LATE_HOLD_MS = 75_000
const HEAL_MS = 45_000

const ENGINES = [mysql, postgres, etcd, sentinel, patroni, mongodb, mariadb, kafka]

const isChosen = (variable: string, ...names: string[]): boolean =>
  process.env[variable]?.split(',').some((each) => names.includes(each)) ?? true

function captureOf({ quorate }: Site, { id }: Incident): Capture | undefined {
  const db = new Sqlite(path.join(quorate.dataDirectory, HISTORY_FILE), { readonly: true })
  const capture = new IncidentStore(db).capture(id)
  db.close()
  return capture as Capture | undefined
}

async function play(site: Site, name: string, { causes, steps, host, begin }: Fault, expect: ExpectStatic) {
  const label = `${site.db.engine.name}.${name}`
  const [writer, writingSinceMs] = [await site.startWriter(undefined, SLOW_PACE), performance.now()]
  using taping = IS_TAPING ? await Taping.onBed(site) : null
  const [leader, fromMs] = [site.bed.host(await site.db.primary()), Date.now()]
  const heal = await injectOn(taping, () => begin(site, leader))
  const [beganMs, judged, wrong] = [Date.now(), new Set<string>(), new Set<string>()]
  let [rightMs, incidents] = [Infinity, [] as readonly Incident[]]
  console.log(`${label} began at ${new Date(beganMs).toISOString()}`)
  async function watch(isDone: () => boolean | Promise<boolean>): Promise<void> {
    do {
      await delay(500)
      incidents = await site.quorate.call('incidents.list', { clusterId: null, fromMs, toMs: null, limit: 20 })
      // An earlier incident stays listed until its lost writes are acknowledged.
      incidents = incidents.map(untilRecovery).filter(({ untilMs }) => (untilMs ?? Infinity) >= fromMs)
      for (const incident of incidents) {
        const root = rootCauseOf(incident.diagnosis)
        if (root === undefined || judged.has(formatInEnglish(root.sentence))) continue
        judged.add(formatInEnglish(root.sentence))
        console.log(`${label} after ${Date.now() - beganMs} ms: ${formatInEnglish(root.sentence)}`)
        const named = captureOf(site, incident)?.members.filter(({ nodeId }) => root.nodeIds.includes(nodeId))
        const isThere = named?.every((each) => each.host === (host ?? leader.name))
        if (root.kind === causes[0] && isThere) rightMs = Math.min(rightMs, Date.now() - beganMs)
        else if (!causes.slice(1).includes(root.kind)) wrong.add(formatInEnglish(root.sentence))
      }
    } while (!(await isDone()))
  }
  const holdMs = LATE.includes(label) ? LATE_HOLD_MS : HOLD_MS
  await watch(() => Date.now() - beganMs > (rightMs < Infinity ? holdMs : LATE_MS))
  const isRight = ({ judgement: { severity, nextStep, occurrences, lostWrites } }: Incident): boolean => {
    // A recurrence keeps the severity of the faults before it.
    const mayBeWorse = occurrences > 1 || lostWrites?.verdict === 'lost'
    const severities = [...severitiesAfter(longestPauseMs(writer, writingSinceMs)), ...(mayBeWorse ? ['critical'] : [])]
    return severities.includes(severity) && steps.includes(nextStep?.code ?? '')
  }
  const heldMs = Date.now()
  await watch(() => incidents.every(isRight) || Date.now() - heldMs > SETTLE_MS)
  const story = `${label}, with a pause of ${longestPauseMs(writer, writingSinceMs)} ms:\n${describeIncidents(incidents)}`
  console.log(story)
  expect
    .soft(incidents.map(isRight), `one incident with its severity and ${steps.join(' or ')}: ${story}\n`)
    .toEqual([true])
  await (taping ? taping.heal(heal) : heal?.())
  await taping?.save(`${label}.causes`, { writer: writerRecordOf(writer.writes), truth: { causes, steps } })
  const healedMs = Date.now()
  // An incident may open late, and must be scored against this fault and not the next.
  const isOver = async (): Promise<boolean> => incidents.every(({ untilMs }) => untilMs !== null) && isHealthy(site)
  await watch(async () => !heal || (await isOver()) || Date.now() - healedMs > HEAL_MS)
  await writer.stop()
  expect.soft(incidents.length, `${name}, at its end:\n${describeIncidents(incidents)}\n`).toBe(1)

  const file = path.join(RESULTS, label)
  const captures = incidents.toReversed().flatMap((each) => captureOf(site, each) ?? [])
  mkdirSync(RESULTS, { recursive: true })
  writeFileSync(`${file}.json.br`, brotliCompressSync(JSON.stringify(captures)))
  writeFileSync(`${file}.log`, site.bed.logs(20_000))
  const stories = incidents.map(({ cause, sinceMs, diagnosis }) =>
    [
      `  ${cause} at ${sinceMs - beganMs} ms:`,
      ...(diagnosis ? diagnosisMessages(diagnosis) : []).map(formatInEnglish),
    ].join(' '),
  )
  const verdict = rightMs < Infinity ? `right after ${rightMs} ms` : 'not named'
  console.log(
    [`${label} on ${leader.name}: ${verdict}`, ...stories, ...[...wrong].map((each) => `  WRONG: ${each}`)].join('\n'),
  )
  const leaks = /a-private-literal|bed-sesame/.test(JSON.stringify(captures))
  return {
    name,
    isRight: rightMs <= WITHIN_MS,
    isOverdue: rightMs > (LATE.includes(label) ? LATE_MS : WITHIN_MS),
    wrong: [...wrong],
    leaks,
    isHealed: heal !== undefined && (await isOver()),
  }
}

for (const engine of ENGINES.filter(({ name }) => isChosen('BED_DRIVERS', name)))
  test
    .runIf(canRun(engine))
    .concurrent(`${engine.name}: incidents name their causes`, { timeout: 1_150_000 }, async ({ expect }) => {
      const results = []
      let site: Site | undefined
      try {
        for (const [name, fault] of Object.entries(FAULTS)) {
          if (fault.engines?.includes(engine.name) === false) continue
          if (!isChosen('CAUSES_FAULTS', name, `${engine.name}.${name}`)) continue
          site ??= await prepare(engine)
          results.push(await play(site, name, fault, expect))
          if (!results.at(-1)?.isHealed) site = void (await site.close())
        }
      } finally {
        await site?.close()
      }
      const [right, wrong] = [results.filter(({ isRight }) => isRight), results.filter((each) => each.wrong.length > 0)]
      console.log(`${engine.name}: ${right.length} of ${results.length} right within 30 s, ${wrong.length} wrong`)
      expect(wrong).toEqual([])
      expect(results.filter(({ leaks }) => leaks)).toEqual([])
      expect(results.filter(({ isOverdue }) => isOverdue)).toEqual([])
    })
