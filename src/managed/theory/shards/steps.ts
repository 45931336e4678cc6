/**
 * Describes a simulated sharded cluster's events and responses, for the theory scenarios.
 *
 * An event is the start (`fault`) or end (`healed`) of a fault, or a protocol `step` that a replica group applied. A
 * `RecordedStep` is a line of the displayed timeline, and `is` is its category.
 */
import { listed, t, type Translations } from '#core/base'
import type { ScriptResult, ShardEvent } from '../../sim'
import type { ShardRecording, ShardRequest } from './types'

type RecordedStep = ShardRecording['steps'][number]

function describeFault({ kind, fault, group }: ShardEvent): Translations | null {
  if (fault === undefined) return null
  const nodes = [...fault.nodes].sort()
  const members = t`${listed(nodes)} of group ${String(group)}`
  if (fault.kind === 'disk-lies')
    return kind === 'fault' ? t`The disks of group ${String(group)} say “flushed” and keep nothing.` : null
  if (fault.kind === 'cut')
    return kind === 'fault' ? t`The network cuts group ${String(group)} off.` : t`The cut heals.`
  const isSingular = fault.nodes.length === 1
  if (kind === 'healed') return isSingular ? t`${members} starts again.` : t`${members} start again.`
  return fault.kind === 'power-loss'
    ? isSingular
      ? t`${members} loses power.`
      : t`${members} lose power.`
    : isSingular
      ? t`${members} crashes.`
      : t`${members} crash.`
}

function describeEvent({
  step,
  group,
  outcome,
  keys = [],
}: ShardEvent): readonly [RecordedStep['is'], Translations] | null {
  const names = listed(keys)
  if (outcome)
    return [
      'outcome',
      outcome === 'commit'
        ? t`Group ${String(group)} commits, and unlocks its keys.`
        : t`Group ${String(group)} aborts, and unlocks its keys.`,
    ]
  if (step === 'begin') return ['transaction', t`Group ${String(group)} begins a transaction as its coordinator.`]
  if (step === 'prepare') return ['transaction', t`Group ${String(group)} locks ${names}, and says yes.`]
  if (step === 'pre-commit') return ['transaction', t`Group ${String(group)} pre-commits: it knows that all said yes.`]
  if (step === 'saga-begin') return ['other', t`Group ${String(group)} logs the beginning of the saga.`]
  if (step === 'saga-do') return ['do', t`Group ${String(group)} does a step: it writes ${names}.`]
  if (step === 'saga-undo') return ['undo', t`Group ${String(group)} undoes the step that wrote ${names}.`]
  if (step === 'own') return ['other', t`Group ${String(group)} has copied the keys of a move, and owns their slots.`]
  return null
}

/** Returns null for an event that is too minor to show. */
export function stepOf(event: ShardEvent): RecordedStep | null {
  const { atMs, keys = [] } = event
  const fault = describeFault(event)
  if (fault) return { atMs, keys, text: fault, is: event.kind === 'fault' ? 'fault' : 'other' }
  const description = describeEvent(event)
  return description && { atMs, keys, is: description[0], text: description[1] }
}

const OUTCOMES: Readonly<Record<string, Translations>> = {
  committed: t`committed`,
  done: t`done`,
  undone: t`undone`,
  running: t`still running`,
  unknown: t`outcome unknown`,
  locked: t`refused: locked`,
}

/** Lists the values read, or else names the outcome. `asks` is the requested operation. */
export function describeResponse({ outcome, values }: ScriptResult, { asks }: ShardRequest): Translations {
  if (values.length === 0) return OUTCOMES[outcome] ?? t`failed (${outcome})`
  const keys = 'key' in asks ? [asks.key] : (asks.body.read ?? [])
  const found = values.flatMap((value, at) => (value === null ? [] : [`${keys[at]} = ${value}`]))
  return found.length === 0 ? t`nothing` : listed(found, 'phrases')
}
