/** Connection traces: the steps of the SSH connection to each host. */
import type { HostConnectionTrace } from '#contract/hosts'
import type { SshConnectionStep } from '#contract/ssh-connection'
import { createTopic } from '#wire/topic'

/** More hosts than one console is expected to use. The oldest trace is evicted. */
const TRACES_MAX = 1_000
/** Each message holds all traces, so publishing is delayed by this long per known host. */
const PUBLISH_DELAY_MS_PER_TRACE = 5

export interface ConnectionTraces {
  readonly recordStep: (host: string, step: SshConnectionStep<string>) => void
  /** Calls the listener now and after new steps. Returns the unsubscribe function. */
  watch(listener: (traces: readonly HostConnectionTrace[]) => void): () => void
}

/** Creates a store for the latest connection trace of each host. */
export function createConnectionTraces(): ConnectionTraces {
  const traces = new Map<string, readonly SshConnectionStep<string>[]>()
  const topic = createTopic<readonly HostConnectionTrace[]>()
  const list = (): readonly HostConnectionTrace[] => [...traces].map(([name, steps]) => ({ name, steps }))
  let publishTimer: NodeJS.Timeout | undefined
  return {
    recordStep: (host, step) => {
      const before = traces.get(host) ?? []
      const last = before.at(-1)
      // A jump host is resolved once for every host behind it, while its own connection stays open.
      if (step.step === 'name' && step.ok && last?.ok === true) return
      // Every user of a shared connection reports its outcome again.
      const isSame = last?.ok === step.ok && last.text === step.text
      if (isSame && last.share === step.share) return
      const retained = isSame ? before.slice(0, -1) : before
      traces.set(host, [
        ...(step.step === 'name'
          ? []
          : step.step === 'connection'
            ? before.filter((each) => each.step === 'name')
            : retained),
        step,
      ])
      const [oldest] = traces.keys()
      if (traces.size > TRACES_MAX && oldest !== undefined) traces.delete(oldest)
      publishTimer ??= setTimeout(() => {
        publishTimer = undefined
        topic.publish(list())
      }, PUBLISH_DELAY_MS_PER_TRACE * traces.size).unref()
    },
    watch: (listener) => {
      listener(list())
      return topic.subscribe(listener)
    },
  }
}
