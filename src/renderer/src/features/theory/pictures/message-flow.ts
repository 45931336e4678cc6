/** The messages exchanged while one request is in flight. Pure. */
import type { ScriptedOperation } from '#managed/sim'
import type { RunReplay } from '#renderer/composables/simulation/trials'

/** For a long request only the last messages are drawn, since they lead to the response. */
const MESSAGES_MAX = 120
/** Message types that are not part of any write. */
const BACKGROUND_MESSAGE = /^(heartbeat|have|alive|status|confirm)/

export function messageFlowOf({ messages: all, endMs }: RunReplay, { invokedAt, completedAt }: ScriptedOperation) {
  const [invokedMs, untilMs] = [invokedAt ?? 0, completedAt ?? endMs]
  const during = all.filter(
    ({ sentMs, message }) => sentMs >= invokedMs && sentMs < untilMs && !BACKGROUND_MESSAGE.test(message),
  )
  const messages = during.slice(-MESSAGES_MAX)
  const byKind = [...Map.groupBy(messages, ({ message }) => message)]
  return {
    messages,
    untilMs,
    fromMs: during.length > messages.length ? (messages[0]?.sentMs ?? invokedMs) : invokedMs,
    kinds: byKind.map(([kind, { length }]) => ({ kind, count: length })),
    /** For each message type, the time by which all of its messages have arrived. */
    stopsMs: byKind.map(([, wave]) => Math.min(untilMs, Math.max(...wave.map(({ arrivesMs }) => arrivesMs)))),
  }
}
