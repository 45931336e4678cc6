/** A changed setting as the cause of stopped writes, and the step that reverts it. Pure. */
import { judgementMessage } from '#contract/judgement-messages'
import { UNIT_MS } from '#core/base'
import { namesSetting } from '#console/engines/rule-records'
import type { Account } from '../account'
import { firstPolledMs } from '../write-stops'
import { Claim, proof } from './claims'
import type { Candidate } from './ranking'
import { open, step, type Choice } from './steps'

const KIND = 'parameter-changed'
/** Open sessions may keep a setting for a while. */
const ONSET_MS = UNIT_MS.min

export function changedSettingsOf(account: Account): Candidate[] {
  const { clusterId, head, comparison, facts } = account
  const onsetMs = firstPolledMs(account)
  // A setting does not explain why a running member has gone.
  if (onsetMs === Infinity || head.family === 'member' || account.failover) return []
  const sufferingIds = facts?.members.map(({ nodeId }) => nodeId) ?? []
  return (comparison?.listed ?? []).flatMap(({ kind, nodeId, sentence, atMs, afterMs = atMs }) => {
    if (kind !== KIND) return []
    const isOld = atMs < onsetMs - ONSET_MS
    const tests = {
      ...((isOld || afterMs >= onsetMs - ONSET_MS) && { onset: !isOld }),
      ...(nodeId !== null && sufferingIds.length > 0 && { place: sufferingIds.includes(nodeId) }),
      fit: namesSetting(head.advice, String(sentence.parameters['parameter'])),
    }
    const passed = Object.keys(tests) as (keyof typeof tests)[]
    const proofs = [
      proof(account, atMs, sentence),
      ...passed.map((test) => proof(account, null, judgementMessage(`proof.test.${test}`))),
    ]
    return { claim: new Claim({ kind, clusterId, sentence }, proofs, null), tests }
  })
}

/** It is no operation, since `set` refuses the settings that decide whether writes succeed. */
export const revertSetting: Choice = ({ record, writes, cause }) => {
  const setting = cause?.kind === KIND ? cause.sentence.parameters['parameter'] : undefined
  if (setting === undefined || writes.state !== 'stopped') return []
  return [step(record, 'revert-setting', open('topology'), null, { setting })]
}
