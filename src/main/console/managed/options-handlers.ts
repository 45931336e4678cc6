/** Handlers for the options of a managed cluster, and the events that record their changes. */
import type { OptionsPlan, managedContract } from '../../../contract/managed'
import { OPTIONS, type OptionChange } from '../../../core/protocols'
import type { Handlers } from '../../../wire/handlers'
import { consoleEvent, type NewEvent } from '../clusters/events'
import type { ManagedClusters } from '.'

function formatValue(value: OptionChange['from']): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off'
  return typeof value === 'object' && value.length === 0 ? '–' : String(value)
}
const describeChanges = (changes: readonly OptionChange[]): string =>
  changes
    .map(({ option, from, to }) => `${OPTIONS[option].notation} ${formatValue(from)} → ${formatValue(to)}`)
    .join(', ')

/** Returns the event for the start of a change. `operationEvents` reports the progress of the restarts. */
function changeEvent({ changes, restarts }: OptionsPlan, context: Parameters<typeof consoleEvent>[2]): NewEvent {
  const key =
    restarts.length === 0
      ? 'event.options-set'
      : changes.length === 0
        ? 'event.options-continued'
        : 'event.options-begun'
  return consoleEvent('operation-options-changed', key, context, {
    what: describeChanges(changes),
    names: restarts.map(({ nodeId }) => nodeId).join(', '),
  })
}

interface OptionsHandlersOptions {
  readonly sandbox: ManagedClusters
  readonly nowMs: () => number
  readonly onEvent: (event: NewEvent) => void
}

type OptionsHandlers = Pick<
  Handlers<typeof managedContract>,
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
      const started = await sandbox.upgrade(clusterId)
      if (started.ok)
        onEvent(consoleEvent('operation-members-changed', 'event.upgrade-begun', { atMs: nowMs(), clusterId }))
      return started
    },
    'sandbox.cancel': ({ clusterId, kind }) => sandbox.cancel(clusterId, kind),
  }
}
