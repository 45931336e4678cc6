/** What happened on the way to each host. */
import type { HostWay } from '../../contract/hosts'
import type { ReachStep } from '../../contract/reach'
import { createTopic } from './topic'

/** More than anybody reaches through one console; the oldest is forgotten. */
const WAYS_MAX = 1_000
/** Each message holds all ways, so steps are gathered: this long for each host that is known. */
const GATHER_MS_PER_WAY = 5

export interface Ways {
  readonly tell: (host: string, step: ReachStep<string>) => void
  /** Calls the listener now and after new steps. Returns the function that ends it. */
  watch(listener: (ways: readonly HostWay[]) => void): () => void
}

/** Remembers the last way to each host. */
export function createWays(): Ways {
  const ways = new Map<string, readonly ReachStep<string>[]>()
  const topic = createTopic<readonly HostWay[]>()
  const list = (): readonly HostWay[] => [...ways].map(([name, steps]) => ({ name, steps }))
  let gathering: NodeJS.Timeout | undefined
  return {
    tell: (host, step) => {
      const before = ways.get(host) ?? []
      const last = before.at(-1)
      // A host that others are reached through is looked up for each of them, while its connection goes on.
      if (step.step === 'name' && step.ok && last?.ok === true) return
      // Each user of a shared connection tells how it ended once more.
      const isSame = last?.ok === step.ok && last.text === step.text
      if (isSame && last.share === step.share) return
      const kept = isSame ? before.slice(0, -1) : before
      ways.set(host, [
        ...(step.step === 'name'
          ? []
          : step.step === 'connection'
            ? before.filter((each) => each.step === 'name')
            : kept),
        step,
      ])
      const [oldest] = ways.keys()
      if (ways.size > WAYS_MAX && oldest !== undefined) ways.delete(oldest)
      gathering ??= setTimeout(() => {
        gathering = undefined
        topic.publish(list())
      }, GATHER_MS_PER_WAY * ways.size).unref()
    },
    watch: (listener) => {
      listener(list())
      return topic.subscribe(listener)
    },
  }
}
