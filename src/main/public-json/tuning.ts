/** Tuning advice as JSON. */
import { commandLine } from '#contract/receivers'
import type { Rebalancing, TuningAction, TuningAdvice } from '#contract/tuning'

/** The command that shows the plan, and changes nothing. */
function planCommand(action: TuningAction, cluster: string): readonly string[] {
  switch (action.kind) {
    case 'election-timeout':
      return ['cluster', 'options', cluster, '--set', `election-timeout=${action.timeoutMs}`, '--dry-run']
    case 'switchover':
      return ['plan', cluster, 'switchover', '--to', action.to, ...(action.group ? ['--group', action.group] : [])]
    case 'move':
      return ['cluster', 'shards', cluster, 'move', action.slots, '--to', String(action.to), '--dry-run']
  }
}

export const publicAdvice = (
  { topic, verdict, text, timeout, replay, settings, guidance, action }: TuningAdvice,
  cluster: string,
) => ({
  topic,
  verdict,
  text: text.en,
  currentMs: timeout?.currentMs ?? null,
  advisedMs: timeout?.advisedMs ?? null,
  replay: replay ?? null,
  settings: settings ?? [],
  guidance: guidance ? { text: guidance.text.en, source: guidance.source } : null,
  action: action ?? null,
  plan: action ? commandLine(['quorate', ...planCommand(action, cluster)]) : null,
})

export const publicRebalancing = ({ everyMs, text }: Rebalancing) => ({
  isOn: everyMs !== null,
  everyMs,
  text: text.en,
})
