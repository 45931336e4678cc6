/** What a console showed, with a line for each change. */
import { untilRecovery, type Incident } from '#contract/incidents'
import type { JudgedLoss, NextAction, NextStep, WriteImpact } from '#contract/judgement'
import { formatInEnglish } from '#console/engines/messages'
import { failedLoginsIn, type Snapshot } from './console'

/** Matches a count or duration, but no part of a name or address. */
const QUANTITY = /(?<![\w.:/-])\d[\d,]*(\.\d+)?(?![\w:/]|\.\d)( (ms|s|min|h|[kKMG]?i?B)\b)?/g

export const withoutQuantities = (text: string): string => text.replace(QUANTITY, '#')
export const listed = (...parts: unknown[]): string => parts.filter(Boolean).join(', ')

function describeLoss({ verdict, count, unit, isLowerBound, atMostBytes, state, member }: JudgedLoss): string {
  return listed(
    verdict,
    count !== null && `${isLowerBound ? 'at least ' : ''}${count} ${unit}`,
    atMostBytes !== undefined && `at most ${atMostBytes} bytes`,
    state,
    member && `held by ${member.name}`,
  )
}

function describeAction(action: NextAction): string {
  if (action.kind === 'operation') return `${action.verb} ${JSON.stringify(action.input)}`
  return action.kind === 'open' ? `open ${JSON.stringify(action.target)}` : action.kind
}

const describeStep = ({ code, member, action }: NextStep): string =>
  `${code}${member ? ` ${member.name}` : ''} -> ${describeAction(action)}`

/** Returns the steps with their actions and sentences, which include the precautions. */
export const stepsOf = (incidents: readonly Incident[]): string =>
  incidents
    .flatMap(({ judgement }) => judgement.nextStep ?? [])
    .map((step) => `${describeStep(step)}: ${withoutQuantities(formatInEnglish(step.sentence))}`)
    .join('; ') || 'no step'

export class Transcript {
  readonly lines: string[] = []
  readonly #faultMs: number
  readonly #shown = new Map<string, string>()

  constructor(faultMs: number) {
    this.#faultMs = faultMs
  }

  add(atMs: number, topic: string, text: string): void {
    this.lines.push(`${this.#timeOf(atMs).padStart(5)}  ${topic.padEnd(9)} ${text}`.trimEnd())
  }

  /** Counts and durations in sentences tick, so a change of these alone is printed only at the verdict. */
  observe(snapshot: Snapshot, isVerdict: boolean): void {
    const { atMs, summary, alerts, incidents } = snapshot
    const show = (id: string, topic: string, text: string, mask = (each: string) => each): void => {
      const shown = this.#shown.get(id + topic) ?? ''
      if (isVerdict ? shown === text : mask(shown) === mask(text)) return
      this.add(atMs, topic, text || 'none')
      this.#shown.set(id + topic, text)
    }
    if (summary) show('', 'summary', `${summary.state}, writes ${summary.writes}`)
    const logins = failedLoginsIn(snapshot)
    show('', 'logins', logins ? formatInEnglish(logins) : '', withoutQuantities)
    const firing = alerts.flatMap(({ phase, code }) => (phase === 'firing' ? code : []))
    show('', 'alerts', [...new Set(firing)].sort().join(', '))
    for (const incident of incidents) {
      const { id, judgement } = incident
      const { severity, title, cause, writes, lostWrites, toRepair, nextStep } = judgement
      show(
        id,
        'incident',
        listed(severity, this.#spanOf(untilRecovery(incident)), incident.recoveredAtMs && 'open for its loss'),
      )
      show(id, 'title', formatInEnglish(title), withoutQuantities)
      show(id, 'cause', cause ? `${cause.kind}: ${formatInEnglish(cause.sentence)}` : '', withoutQuantities)
      show(id, 'writes', listed(writes.state, writes.isPartial && 'partial', this.#spanOf(writes)))
      show(id, 'downtime', writes.downtime ? `${writes.downtime.atLeastMs} to ${writes.downtime.atMostMs} ms` : '')
      show(id, 'loss', lostWrites ? describeLoss(lostWrites) : '')
      show(id, 'repairs', listed(...toRepair.map(({ name, state }) => `${name} ${state}`)))
      show(id, 'step', nextStep ? describeStep(nextStep) : '')
      show(id, 'advice', nextStep ? formatInEnglish(nextStep.sentence) : '', withoutQuantities)
    }
  }

  #spanOf({ sinceMs, untilMs, isStartUnknown }: Incident | WriteImpact): string {
    if (sinceMs === null) return ''
    const start = `from ${isStartUnknown ? 'before ' : ''}${this.#timeOf(sinceMs)}`
    return untilMs === null ? start : `${start} to ${this.#timeOf(untilMs)}`
  }

  #timeOf(atMs: number): string {
    return `${Math.round((atMs - this.#faultMs) / 1_000)}s`
  }
}
