/** Handlers of the options of a local cluster, and what the list of events tells of their changes. */
import type { OptionsPlan, sandboxContract } from '../../contract/sandbox'
import { OPTIONS, type OptionChange } from '../../core/protocols'
import type { Handlers } from '../../wire/handlers'
import { consoleEvent, type NewEvent } from './events'
import type { Sandbox } from './sandbox'

function written(value: OptionChange['from']): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off'
  return typeof value === 'object' && value.length === 0 ? '–' : String(value)
}
const whatOf = (changes: readonly OptionChange[]): string =>
  changes.map(({ option, from, to }) => `${OPTIONS[option].notation} ${written(from)} → ${written(to)}`).join(', ')

/** How the restarts go on tells `operationEvents`. */
function changeEvent({ changes, restarts }: OptionsPlan, about: Parameters<typeof consoleEvent>[2]): NewEvent {
  const key =
    restarts.length === 0
      ? 'event.options-set'
      : changes.length === 0
        ? 'event.options-continued'
        : 'event.options-begun'
  return consoleEvent('operation-options-changed', key, about, {
    what: whatOf(changes),
    names: restarts.map(({ nodeId }) => nodeId).join(', '),
  })
}

interface OptionsHandlersOptions {
  readonly sandbox: Sandbox
  readonly nowMs: () => number
  readonly onEvent: (event: NewEvent) => void
}

type OptionsHandlers = Pick<
  Handlers<typeof sandboxContract>,
  'sandbox.planOptions' | 'sandbox.setOptions' | 'sandbox.upgrade' | 'sandbox.cancel'
>

export function optionsHandlers({ sandbox, nowMs, onEvent }: OptionsHandlersOptions): OptionsHandlers {
  return {
    'sandbox.planOptions': ({ clusterId, options }) => sandbox.planOptions(clusterId, options),
    'sandbox.setOptions': async ({ clusterId, options }) => {
      const set = await sandbox.setOptions(clusterId, options)
      if (set.ok) onEvent(changeEvent(set.value, { atMs: nowMs(), clusterId }))
      return set
    },
    'sandbox.upgrade': async ({ clusterId }) => {
      const begun = await sandbox.upgrade(clusterId)
      if (begun.ok)
        onEvent(consoleEvent('operation-members-changed', 'event.upgrade-begun', { atMs: nowMs(), clusterId }))
      return begun
    },
    'sandbox.cancel': ({ clusterId, kind }) => sandbox.cancel(clusterId, kind),
  }
}
