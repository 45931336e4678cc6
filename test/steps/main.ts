/** Enumerates the faults of the model, and prints as JSON what violates a property. Arguments: engines, and `--first=PROPERTY`. */
import { returnRiskOf } from '#core/leadership'
import { examined, newConsole, polled, restarted, type Console } from './console'
import { followSteps, pathFrom, type Report } from './operator'
import { ENGINES, FILES, IDS, momentsOf, type Engine, type Fate, type Story, type World } from './world'

/** A member that is unable to start is one whose start fails, which each path tries both ways. */
const FATES: Fate[] = [
  ...FILES.flatMap((files) => [{ state: 'running', files } as const, { state: 'dead', files } as const]),
  { state: 'frozen', files: 'current' },
]

function* storiesOf(engine: Engine): Iterable<Story> {
  // Only a server that keeps its data in memory runs without files.
  const own = FATES.filter(({ state, files }) => ENGINES[engine].inMemory || state !== 'running' || files !== 'none')
  for (const failoverCount of [0, 1, 2])
    for (const hasLag of [true, false])
      for (const fates of own.flatMap((one) => own.flatMap((two) => own.map((three) => [one, two, three]))))
        yield { engine, failoverCount, hasLag, fates }
}

/** From the most evidence to the least. Each gives what a console knows before it reads any files. */
function consolesOf(moments: readonly World[]): Record<string, Console> {
  const last = moments.at(-1) as World
  const seeing = (worlds: readonly World[], known = newConsole([])): Console => worlds.reduce(polled, known)
  const watched = seeing([...moments, last])
  return {
    watched,
    restarted: seeing([last, last], restarted(watched, last)),
    closed: seeing([last, last], restarted(seeing(moments.slice(0, 1)), last)),
    'first attached': seeing([last, last]),
  }
}

/** Compares each console with those that know less, also by one host that cannot be read. */
function checkEvidence(world: World, consoles: Record<string, Console>, report: Report): void {
  const accesses = [[], ...IDS.map((id) => [id]), IDS]
  const views = Object.entries(consoles).flatMap(([mode, known], rank) =>
    accesses.map((unreadIds) => ({ mode, rank, ...examined({ ...known, unreadIds }, world) })),
  )
  for (const { id, state } of world.members.filter((each) => each.state !== 'running')) {
    const isSafe = views.map(
      ({ moment, history }) => returnRiskOf(id, moment, history, state === 'frozen').risk.kind === 'sound',
    )
    for (const more of views.filter((_, at) => !isSafe[at])) {
      const less = views.find(
        ({ rank, unreadIds }, at) =>
          isSafe[at] && rank >= more.rank && more.unreadIds.every((each) => unreadIds.includes(each)),
      )
      if (less)
        report('evidence', 'less evidence is safer', [
          id,
          `${more.mode} without [${more.unreadIds}]`,
          `${less.mode} without [${less.unreadIds}]`,
        ])
    }
  }
}

const stopsAt = process.argv.find((each) => each.startsWith('--first='))?.slice('--first='.length)
const engines = process.argv.filter((each): each is Engine => each in ENGINES)
const result = { worlds: 0, violations: new Map<string, { property: string; count: number; example: string }>() }

const finished = new Set<string>()

function explore(story: Story, seen: Set<string>): void {
  const moments = momentsOf(story)
  const world = moments.at(-1) as World
  const key = JSON.stringify([story.failoverCount, world])
  if (seen.has(key)) return
  seen.add(key)
  result.worlds += 1
  const fates = story.fates.map(({ state, files }) => `${state}/${files}`).join(' ')
  const reporter =
    (context: string): Report =>
    (property, what, trail) => {
      const label = `${property}, ${story.engine}${context}: ${what}`
      const example = `${label}. ${story.failoverCount} failovers, lag ${story.hasLag}, ${fates}: ${trail.filter(Boolean).join(' > ')}`
      const found = result.violations.get(label) ?? { property, count: 0, example }
      result.violations.set(label, { ...found, count: found.count + 1 })
    }
  const consoles = consolesOf(moments)
  checkEvidence(world, consoles, reporter(''))
  for (const [mode, known] of Object.entries(consoles))
    for (const unreadIds of [[], IDS]) {
      const report = reporter(`, ${mode}, ${unreadIds.length === 0 ? 'with' : 'without'} host access`)
      followSteps(pathFrom(world, examined({ ...known, unreadIds }, world)), report, finished)
    }
}

const seen = new Set<string>()
for (const story of engines.flatMap((each) => [...storiesOf(each)])) {
  if ([...result.violations.values()].some(({ property }) => property === stopsAt)) break
  explore(story, seen)
}
console.log(JSON.stringify({ ...result, states: finished.size, violations: [...result.violations.values()] }))
