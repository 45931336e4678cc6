/** Rounds as tests. Each leaves its history in `test-results/nemesis`, and a failing one its hosts' logs too. */
import { randomInt } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { describe, test } from 'vitest'
import { present } from '../../../src/core/base'
import { canRun, deploy } from '..'
import { draw as drawRound, REPAIR_SEEDS_FROM, type Draw } from './draw'
import { formatHistory, type History } from './history'
import { controlOf, judge } from './oracle'
import { Round } from './round'
import { repairable, type Subject } from './subjects'

export { SUBJECTS } from './subjects'

const RESULTS = path.join(import.meta.dirname, '../../../test-results/nemesis')
const ROUNDS = 8
const REPAIR_ROUNDS = 3
/** Two batches of four rounds take at most 15 minutes. */
const ROUND_TIMEOUT_MS = 440_000
const STALL_WARNING_MS = 2_500
const LOG_CHARACTERS = 30_000

/** Deploying takes the processor, which the rounds in progress need to keep time. So only three sites deploy at once. */
const lanes: Promise<unknown>[] = Array.from({ length: 3 }, () => Promise.resolve())

async function play({ engine, settings }: Subject, draw: Draw, logs: string[]): Promise<History> {
  const deployed = Promise.resolve(lanes.shift()).then(() =>
    deploy(engine, { consoles: draw.consoles, ...(settings && { settings }) }),
  )
  lanes.push(deployed.catch(() => undefined))
  await using site = await deployed
  const began = `=== With ${draw.consoles} consoles, from ${new Date().toISOString()}`
  return await new Round(site, draw).play().finally(() => logs.push(began, site.bed.logs(LOG_CHARACTERS)))
}

/** Plays and judges a round. Rejects with the draw, the history and the violations. */
export async function checkRound(name: string, subject: Subject, draw: Draw): Promise<void> {
  const [report, logs] = [[`${subject.engine.name}: ${JSON.stringify(draw)}`], [] as string[]]
  const save = (extension: string, lines: readonly string[]): void =>
    writeFileSync(path.join(RESULTS, `${name}.${extension}`), `${lines.join('\n')}\n`)
  async function record(title: string, played: Draw): Promise<History> {
    const history = await play(subject, played, logs)
    report.push(title, formatHistory(history))
    save('txt', report)
    return history
  }
  mkdirSync(RESULTS, { recursive: true })
  try {
    const history = await record('With Quorate', draw)
    if (history.stallMs > STALL_WARNING_MS)
      console.warn(`${name}: this busy machine delayed the writers by ${history.stallMs} ms, which may hide a pause.`)
    const alone = controlOf(draw, history)
    let repeated: Promise<History> | undefined
    const control = async () => alone && (repeated ??= record(`Without Quorate: ${JSON.stringify(alone.fault)}`, alone))
    const violations = await judge({ draw, history, control, hasAuthority: subject.hasAuthority ?? false })
    if (violations.length > 0) throw new Error(violations.join('\n'))
    save('txt', [...report, 'Passed'])
  } catch (cause) {
    save('txt', [...report, String(cause)])
    save('log', logs)
    throw new Error([...report, `Logs: ${RESULTS}/${name}.log`].join('\n'), { cause })
  }
}

/** Fresh rounds, or those of `NEMESIS_SEEDS`. Several subjects take turns. */
export function nemesis(name: string, ...subjects: readonly Subject[]): void {
  const first = randomInt(1_000_000)
  const seeds =
    process.env['NEMESIS_SEEDS']?.split(',').map(Number) ??
    Array.from({ length: ROUNDS }, (_, at) => first + at + (at < REPAIR_ROUNDS ? REPAIR_SEEDS_FROM : 0))
  describe.skipIf(!canRun(...subjects.map(({ engine }) => engine)))('npm run nightly --', () => {
    test.concurrent.for(seeds)(`nemesis ${name} --seed %d`, { timeout: ROUND_TIMEOUT_MS }, (seed) => {
      const subject = present(subjects[seed % subjects.length], 'a seed is a whole number')
      return checkRound(
        `${name}-${seed}`,
        seed < REPAIR_SEEDS_FROM ? subject : repairable(subject),
        drawRound(subject, seed),
      )
    })
  })
}
