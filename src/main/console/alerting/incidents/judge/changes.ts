/** What changed before writes suffered, as candidates for the cause, and the step that undoes the change. Pure. */
import type { IncidentChange } from '#contract/incidents'
import { judgementMessage } from '#contract/judgement-messages'
import type { Assignment } from '#contract/plans'
import { UNIT_MS } from '#core/base'
import type { LocalizedMessage } from '#core/observe'
import { ERRORS_ROSE } from '#core/observe/client-writes'
import { isSlowness } from '#core/observe/slow-writes'
import { TIMING } from '#console/diagnosis/causes/capture'
import { isNamedIn, kinshipOf } from '#console/diagnosis/changes/naming'
import { formatInEnglish } from '#console/engines/messages'
import { alertRuleAdvising, namesSetting, traitsOf } from '#console/engines/rule-records'
import type { Account } from '../account'
import { firstPolledMs } from '../write-stops'
import { proof } from './claims'
import type { Facts } from './facts'
import { tested, type Candidate, type Tests } from './ranking'
import { open, operation, step, type Choice } from './steps'

/** Open sessions may keep a setting for a while, and a slowdown is noticed only after half of this. */
export const ONSET_MS = UNIT_MS.min

/** These say what has changed. A command or a file shows only that something has. */
const DESCRIBED = ['parameter-changed', 'schema-changed', 'access-changed']

/** A shared rule knows no setting, so one that any engine's rule names must at least be akin to the symptom. */
function fits({ head, diagnosis }: Account, change: IncidentChange, symptom: string): boolean {
  if (diagnosis?.namedChanges?.includes(change.metric)) return true
  const { parameter } = change.sentence.parameters
  if (parameter === undefined) return false
  const isAkin = alertRuleAdvising(head.advice) !== undefined || kinshipOf(symptom, change) > 0
  return (
    Object.values(head.sentence.parameters).some((each) => isNamedIn(String(each), change)) ||
    (isAkin && namesSetting(head.advice, String(parameter)))
  )
}

const isAboutWrites = (code: string): boolean =>
  isSlowness(code) || code === ERRORS_ROSE || traitsOf(code)?.shows?.includes('writes') === true

/** Returns all that is known to have changed. A comparison knows more of a setting than the log. */
export function changesBefore({ comparison, diagnosis, changedFirst = [] }: Account): IncidentChange[] {
  const { listed = [] } = comparison ?? {}
  const logged = (diagnosis?.loggedChanges ?? []).filter(({ metric }) => listed.every((each) => each.metric !== metric))
  return [...listed, ...logged, ...changedFirst]
}

function changeOf(run: NonNullable<Facts['precedingRun']>): IncidentChange {
  const sentence = judgementMessage('field.cause.run', { title: run.title })
  return { kind: 'run', metric: '', nodeId: null, atMs: run.atMs, sentence }
}

/** What has changed since is a consequence or a repair. */
function onsetOf({ atMs, afterMs = atMs }: IncidentChange, onsetMs: number, isStartUnknown = false): Tests['onset'] {
  if (afterMs > onsetMs + TIMING.leadMs) return false
  if (atMs < onsetMs - ONSET_MS) return isStartUnknown ? undefined : false
  return afterMs >= onsetMs - ONSET_MS || undefined
}

/** Of those that pass the same tests, the most telling comes first. */
export function changeCandidatesOf(account: Account): Candidate[] {
  const { clusterId, head, facts, isStartUnknown } = account
  const onsetMs = Math.min(firstPolledMs(account), isAboutWrites(head.cause) ? account.sinceMs : Infinity)
  // A change does not explain why a running member has gone.
  if (onsetMs === Infinity || head.family === 'member' || account.failover) return []
  const sufferingIds = facts?.members.map(({ nodeId }) => nodeId) ?? []
  const alerts = account.parts.filter(({ kind }) => kind === 'alert')
  const symptom = [head, ...alerts].map(({ sentence }) => formatInEnglish(sentence)).join(' ')
  const weightOf = (change: IncidentChange): number =>
    Number(DESCRIBED.includes(change.kind)) + kinshipOf(symptom, change)
  return [...changesBefore(account), ...(facts?.precedingRun ? [changeOf(facts.precedingRun)] : [])]
    .sort((one, other) => weightOf(other) - weightOf(one))
    .map((change) => {
      const { kind, nodeId, sentence, atMs } = change
      return tested({ kind, clusterId, sentence }, proof(account, atMs, sentence), {
        onset: onsetOf(change, onsetMs, isStartUnknown),
        place: nodeId === null || (sufferingIds.length > 0 ? sufferingIds.includes(nodeId) : undefined),
        fit: fits(account, change, symptom) || undefined,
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
