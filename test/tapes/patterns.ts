import { raisesAlert } from '#contract/engines'
import { ENGINES } from '#console/engines/driver-table'

/** The lines of a healthy life, which say nothing about a fault. */
const LIFE_CYCLE = ['starting', 'ready', 'redirected', 'stopping', 'stopped', 'exited', 'routine']

/** Runs `work` while no driver has a pattern or a counter for any fault or its consequences. */
export async function withoutFaultPatterns<Value>(work: () => Promise<Value>): Promise<Value> {
  const loaded = await Promise.all(ENGINES.map(async (engine) => (await engine.loadCauses?.())?.CAUSES ?? []))
  const originals = loaded.flat().map((table) => ({ table, lines: table.lines, counters: table.counters }))
  for (const { table, lines } of originals)
    Object.assign(table, { lines: lines.filter(([kind]) => LIFE_CYCLE.includes(kind)), counters: [] })
  try {
    return await work()
  } finally {
    for (const { table, ...original } of originals) Object.assign(table, original)
  }
}

/** Runs `work` while no driver has a pattern, a counter or a rule for any fault. The shared rules stay. */
export async function withoutEngineRules<Value>(work: () => Promise<Value>): Promise<Value> {
  const engines = ENGINES.map((engine) => ({ engine, rules: engine.rules }))
  const removed = engines.flatMap(({ rules }) => rules.filter(raisesAlert)).map((rule) => ({ rule, shows: rule.shows }))
  for (const { engine, rules } of engines) Object.assign(engine, { rules: rules.filter((each) => !raisesAlert(each)) })
  // The judge keeps its own list of rules, and finds settings in the texts of those that show a symptom.
  for (const { rule } of removed) Object.assign(rule, { shows: [] })
  try {
    return await withoutFaultPatterns(work)
  } finally {
    for (const { engine, ...original } of engines) Object.assign(engine, original)
    for (const { rule, ...original } of removed) Object.assign(rule, original)
  }
}
