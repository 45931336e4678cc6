/** Turns the model checker's path to a violation into a readable counterexample, with one line for each step. */
import type { TraceStep } from './cluster'

/** The running instances of the members, and which messages can pass between them. */
interface Network {
  readonly instances: readonly number[]
  canReceive: (instance: number, from: number, message: number) => boolean
}

/**
 * Each element of `steps` is a transition, followed by all replies that the checker sent eagerly after it. Omits the
 * replies that no later line receives. A message that was sent several times is attributed to its first sender.
 */
export function formatTrace(steps: readonly (readonly TraceStep[])[], network: Network): string[] {
  const lines = steps.flatMap((step) => step.map((each, i) => ({ ...each, isReply: i > 0 })))
  const firstSentAt = new Map<string, number>()
  const instances = [...network.instances.keys()]
  for (const [at, { instance: from, sent: messages }] of lines.entries()) {
    for (const message of messages) {
      for (const instance of instances) {
        const key = `${instance}:${message}`
        if (network.canReceive(instance, from, message) && !firstSentAt.has(key)) firstSentAt.set(key, at)
      }
    }
  }
  const isNeeded = lines.map(({ isReply }) => !isReply)
  for (let at = lines.length - 1; at >= 0; at--) {
    const { instance, received } = lines[at] as TraceStep
    if (isNeeded[at] !== true || received === null) continue
    const source = firstSentAt.get(`${instance}:${received}`)
    if (source !== undefined) isNeeded[source] = true
  }
  return lines.filter((_, at) => isNeeded[at]).map(({ description }) => description)
}
