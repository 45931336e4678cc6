/** Compares what a console showed with a row of an `agreement` table. Pure. */
import type { Mark } from './grade'
import type { Verdict } from './replay'
import type { Row } from './tape'

function* marksOfWrites({ summary, incidents }: Verdict, row: Row): Iterable<Mark> {
  const claimed = summary?.writes ?? 'unknown'
  if (claimed === row.writes) return
  const reason = `writes are called ${claimed}, and are ${row.writes}`
  if (claimed === 'unknown' || (row.mayBeReader && incidents.length > 0)) yield ['unknown', reason]
  else yield [[claimed, row.writes].includes('accepted') ? 'wrong' : 'misleading', reason]
}

function* marksOfMargin({ summary }: Verdict, { canLose }: Row): Iterable<Mark> {
  const claimed = summary?.margin.canLose ?? null
  if (canLose === undefined || claimed === canLose) return
  if (claimed === null) yield ['unknown', 'the margin is unknown']
  else yield [claimed > canLose ? 'wrong' : 'misleading', `the margin is called ${claimed}, and is ${canLose}`]
}

/** The incident of a killed member is named after the closed port, and not after its alert. */
const alertOf = (cause: string): string => (cause === 'refused' ? 'node-failed' : cause)

function* marksOfIncidents({ summary, alerts, incidents }: Verdict, row: Row): Iterable<Mark> {
  const active = alerts.filter(({ phase }) => phase !== 'resolved')
  const isNote = (code: string): boolean =>
    code.endsWith('(pending)') || active.some((each) => each.code === code && each.severity === 'info')
  const counted = incidents.filter(({ untilMs }) => !row.followsRestart || untilMs === null)
  if (counted.length > 1) yield ['misleading', `${counted.length} incidents for one fault`]
  if (row.alerts.every(isNote)) {
    // A tape can outlast the delay of a pending alert.
    const isExpected = (cause: string): boolean =>
      row.passing?.includes(alertOf(cause)) || row.alerts.includes(`${cause} (pending)`)
    for (const { cause, judgement } of counted.filter((each) => !isExpected(each.cause)))
      yield [judgement.severity === 'critical' ? 'wrong' : 'misleading', `a false alarm: ${cause}`]
    return
  }
  const claimsHealth = summary?.state === 'quorate' && summary.writes === 'accepted' && active.length === 0
  if (counted.length === 0) yield claimsHealth ? ['wrong', 'the cluster is called healthy'] : ['unknown', 'no incident']
  // A console that cannot tell what became of writes cannot choose between the steps either.
  if ((summary?.writes ?? 'unknown') === 'unknown') return
  for (const { judgement } of counted) {
    const step = judgement.nextStep?.code ?? 'none'
    if (!row.severities.includes(judgement.severity)) yield ['misleading', `the severity is ${judgement.severity}`]
    if (!row.steps.includes(step)) yield ['misleading', `the step is ${step}, not ${row.steps.join(' or ')}`]
  }
}

export const marksOfRow = (verdict: Verdict, row: Row): Mark[] =>
  [marksOfWrites, marksOfMargin, marksOfIncidents].flatMap((marksOf) => [...marksOf(verdict, row)])
