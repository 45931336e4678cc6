/** What a console showed, with a line for each change. */
import { formatInEnglish } from '#console/engines/messages'
import { failedLoginsIn, type Snapshot } from './console'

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

  observe(snapshot: Snapshot): void {
    const { atMs, summary, alerts, incidents } = snapshot
    /** `state` decides what is a change, for a text with a running count. */
    const show = (id: string, topic: string, text: string, state = text): void => {
      if ((this.#shown.get(id + topic) ?? '') !== state) this.add(atMs, topic, text || 'none')
      this.#shown.set(id + topic, state)
    }
    if (summary) show('', 'summary', `${summary.state}, writes ${summary.writes}`)
    const logins = failedLoginsIn(snapshot)
    show('', 'logins', logins ? formatInEnglish(logins) : '', logins?.key ?? '')
    const firing = alerts.flatMap(({ phase, code }) => (phase === 'firing' ? code : []))
    show('', 'alerts', [...new Set(firing)].sort().join(', '))
    for (const { id, sinceMs, untilMs, isStartUnknown, judgement } of incidents) {
      const { severity, title, cause, nextStep, lostWrites } = judgement
      const start = `${isStartUnknown ? 'before ' : ''}${this.#timeOf(sinceMs)}`
      const span = `from ${start}${untilMs === null ? '' : ` to ${this.#timeOf(untilMs)}`}`
      show(id, 'incident', `${severity}: ${formatInEnglish(title)} (${span})`, `${severity} ${title.key} ${span}`)
      show(id, 'cause', cause ? `${cause.kind}: ${formatInEnglish(cause.sentence)}` : '', cause?.sentence.key ?? '')
      show(id, 'loss', lostWrites?.verdict ?? '')
      show(id, 'step', nextStep ? `${nextStep.code} ${nextStep.member?.name ?? ''}` : '')
    }
  }

  #timeOf(atMs: number): string {
    return `${Math.round((atMs - this.#faultMs) / 1_000)}s`
  }
}
