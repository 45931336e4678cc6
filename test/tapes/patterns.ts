import { raisesAlert } from '#contract/engines'
import type { GroupObservation } from '#core/observation'
import { ENGINES } from '#console/engines/driver-table'
import type { Driver } from '#console/engines/engine'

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

const FAULT_RULES = ENGINES.flatMap(({ rules }) => rules.filter(raisesAlert))
const isKept = (code: string): boolean => !FAULT_RULES.some((rule) => rule.code === code)

const withoutVerdict = ({ writesRefused, writesInDoubt, ...group }: GroupObservation): GroupObservation => ({
  ...group,
  ...(writesRefused && isKept(writesRefused) && { writesRefused }),
  ...(writesInDoubt && isKept(writesInDoubt) && { writesInDoubt }),
})

/** A driver names the rule by which writes fail, which silences the shared rules. */
const withoutVerdicts = (driver: Driver): Driver => ({
  ...driver,
  connect(endpoint, access) {
    const client = driver.connect(endpoint, access)
    return {
      close: () => client.close(),
      async poll(timeoutMs, known) {
        const result = await client.poll(timeoutMs, known)
        if (!result.ok) return result
        const { response } = result
        const report = { ...response.report, groups: response.report.groups.map(withoutVerdict) }
        return { ok: true, response: { ...response, report } }
      },
    }
  },
})

/** Runs `work` while no driver has a pattern, a counter or a rule for any fault. The shared rules stay. */
export async function withoutEngineRules<Value>(work: () => Promise<Value>): Promise<Value> {
  const engines = ENGINES.map((engine) => ({ engine, rules: engine.rules, driver: engine.driver }))
  const removed = FAULT_RULES.map((rule) => ({ rule, shows: rule.shows }))
  for (const { engine, rules, driver } of engines)
    Object.assign(engine, {
      rules: rules.filter(({ code }) => isKept(code)),
      driver: () => driver().then(withoutVerdicts),
    })
  // The judge has its own list of rules, and finds settings in the texts of those that show a symptom.
  for (const rule of FAULT_RULES) Object.assign(rule, { shows: [] })
  try {
    return await withoutFaultPatterns(work)
  } finally {
    for (const { engine, ...original } of engines) Object.assign(engine, original)
    for (const { rule, ...original } of removed) Object.assign(rule, original)
  }
}
