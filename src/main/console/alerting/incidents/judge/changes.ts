/** What changed before writes suffered, as candidates for the cause, and the step that undoes the change. Pure. */
import type { IncidentChange } from '#contract/incidents'
import { judgementMessage } from '#contract/judgement-messages'
import type { Assignment } from '#contract/plans'
import { UNIT_MS } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import { isSlowness } from '#core/observe/slow-writes'
import { isNamedIn } from '#console/diagnosis/changes/naming'
import { namesSetting } from '#console/engines/rule-records'
import type { Account } from '../account'
import { firstPolledMs } from '../write-stops'
import { proof } from './claims'
import { tested, type Candidate } from './ranking'
import { open, operation, step, type Choice } from './steps'

/** Open sessions may keep a setting for a while, and a slowdown is noticed only after half of this. */
export const ONSET_MS = UNIT_MS.min

function fits({ head, diagnosis }: Account, change: IncidentChange): boolean {
  const { parameter } = change.sentence.parameters
  return (
    diagnosis?.namedChanges?.includes(change.metric) === true ||
    Object.values(head.sentence.parameters).some((each) => parameter && isNamedIn(String(each), change)) ||
    (parameter !== undefined && namesSetting(head.advice, String(parameter)))
  )
}

export function changesOf(account: Account): Candidate[] {
  const { clusterId, head, comparison, changedFirst = [], facts } = account
  const onsetMs = isSlowness(head.cause) ? account.sinceMs : firstPolledMs(account)
  // A change does not explain why a running member has gone.
  if (onsetMs === Infinity || head.family === 'member' || account.failover) return []
  const sufferingIds = facts?.members.map(({ nodeId }) => nodeId) ?? []
  const { precedingRun: run } = facts ?? {}
  const ofRun = run && { kind: 'run', metric: '', nodeId: null, atMs: run.atMs }
  const changes: IncidentChange[] = [
    ...(comparison?.listed ?? []),
    ...(ofRun ? [{ ...ofRun, sentence: judgementMessage('field.cause.run', { title: run.title }) }] : []),
    ...changedFirst,
  ]
  return changes.map((change) => {
    const { kind, nodeId, sentence, atMs, afterMs = atMs } = change
    const isOld = atMs < onsetMs - ONSET_MS
    return tested({ kind, clusterId, sentence }, proof(account, atMs, sentence), {
      onset: isOld || afterMs >= onsetMs - ONSET_MS ? !isOld : undefined,
      place: nodeId === null || (sufferingIds.length > 0 ? sufferingIds.includes(nodeId) : undefined),
      fit: fits(account, change) || undefined,
    })
  })
}

/** Returns the setting's former value, unless that is hidden or abridged. */
export function reversalOf({ parameters: { parameter, from } }: LocalizedMessage): Assignment | undefined {
  if (parameter === undefined || from === undefined || /[?…]/.test(String(from))) return undefined
  return { name: String(parameter), value: from === "''" ? '' : String(from) }
}

export const undoChange: Choice = ({ record, facts, cause }) => {
  if (!cause?.kind.endsWith('-changed') || facts.symptoms.length === 0) return []
  const { parameter: setting, subject = '' } = cause.sentence.parameters
  if (setting === undefined) return [step(record, 'undo-change', open('health'), null, { subject })]
  const reversal = facts.revertible?.includes(String(setting)) && reversalOf(cause.sentence)
  const action = reversal ? operation('set', { settings: [reversal] }) : open('topology')
  return [step(record, 'revert-setting', action, null, { setting })]
}
