/** The messages that pass while one request is under way. Pure. */
import type { ScriptedOperation } from '../../../../../sim'
import type { Reel } from '../../../composables/simulation/trials'

/** Of a long request, the last ones are drawn: they bring the answer. */
const MESSAGES_MAX = 120
/** These serve no write. */
const ASIDE = /^(heartbeat|have|alive|status|confirm)/

export function wavesOf({ messages: all, endMs }: Reel, { invokedAt, completedAt }: ScriptedOperation) {
  const [askedMs, untilMs] = [invokedAt ?? 0, completedAt ?? endMs]
  const during = all.filter(({ sentMs, message }) => sentMs >= askedMs && sentMs < untilMs && !ASIDE.test(message))
  const messages = during.slice(-MESSAGES_MAX)
  const waves = [...Map.groupBy(messages, ({ message }) => message)]
  return {
    messages,
    untilMs,
    fromMs: during.length > messages.length ? (messages[0]?.sentMs ?? askedMs) : askedMs,
    kinds: waves.map(([kind, { length }]) => ({ kind, count: length })),
    /** When each kind has arrived everywhere. */
    stopsMs: waves.map(([, wave]) => Math.min(untilMs, Math.max(...wave.map(({ arrivesMs }) => arrivesMs)))),
  }
}
