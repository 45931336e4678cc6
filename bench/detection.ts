/**
 * npm run bench -- detection [--against COMMIT] [--only ENGINE,ENGINE] [--faults PATTERN] [--built]: the time from a
 * fault to its first alert, with default settings. Both builds watch the same real cluster under a writer. Each fault
 * begins just after a poll of the quiet cluster, which is the worst time. `--built` measures out/ as it is.
 * Exit code 1 if a fault was not measured, or alerted more than 2 s later than by the baseline. Linux only.
 */
import { parseArgs } from 'node:util'
import { say } from './commit/clients'
import { inTurn, type Compared } from './compare/builds'
import { SUBJECTS, type Fault, type Subject } from './detection/subjects'
import { startWatcher, type Watcher } from './detection/watcher'
import { asJson, judged, type Figure } from './fleet/stage'
import { buildApp } from './observe/serve-process'

const LATER_MS_MAX = 2_000
const WRITE_EVERY_MS = 200

const { values } = parseArgs({
  options: { only: { type: 'string' }, faults: { type: 'string', default: '' }, built: { type: 'boolean' } },
})
const engines = values.only?.split(',') ?? [...SUBJECTS.keys()]
if (!engines.every((engine) => SUBJECTS.has(engine))) {
  say(`Engines: ${[...SUBJECTS.keys()].join(', ')}`)
  process.exit(2)
}

/** The cluster is attached anew, so that no earlier fault leaves an alert or an incident. */
async function measure(name: string, subject: Subject, fault: Fault, watchers: Compared<Watcher>): Promise<Figure> {
  await using current = await watchers.current.attach(name, subject.target)
  await using baseline = await watchers.baseline?.attach(name, subject.target)
  await Promise.all([current.untilHealthy(), baseline?.untilHealthy()])
  const roles = await subject.roles()
  await using undo = new AsyncDisposableStack()
  const write = await subject.connect(roles.leader, undo)
  undo.use(setInterval(write, WRITE_EVERY_MS))
  await current.untilQuietPoll()
  const beganAtMs = Date.now()
  await fault(roles, undo)
  const [own, other] = await Promise.all([current.firstAlert(beganAtMs), baseline?.firstAlert(beganAtMs)])
  say(`${name}: ${JSON.stringify({ current: own, baseline: other })}`)
  if (other === undefined) return { what: `${name}, ms until ${own.code}`, value: own.afterMs }
  const from = { current: own.afterMs, baseline: other.afterMs }
  return { what: `${name}, ms later`, value: from.current - from.baseline, atMost: LATER_MS_MAX, from }
}

async function measureEngine(engine: string, subject: Subject, watchers: Compared<Watcher>): Promise<Figure[]> {
  const figures: Figure[] = []
  for (const [label, fault] of Object.entries(subject.faults)) {
    if (!new RegExp(values.faults).test(label)) continue
    const name = `${engine} ${label}`
    const failed = (error: unknown): Figure => {
      say(`${name}: ${String(error)}`)
      return { what: name, value: NaN }
    }
    figures.push(await measure(name, subject, fault, watchers).catch(failed))
  }
  return figures
}

if (!values.built) buildApp()
const figures = await judged(async () => {
  const watchers = await inTurn(startWatcher)
  const chosen = [...SUBJECTS].filter(([engine]) => engines.includes(engine))
  return (
    await Promise.all(chosen.map(async ([engine, start]) => measureEngine(engine, await start(), watchers)))
  ).flat()
})
console.log(asJson(figures))
