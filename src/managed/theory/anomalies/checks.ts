/**
 * Checks that the anomaly detectors identify the member with the injected fault. They never see the fault plan.
 *
 * `pass` and `fail` take a clause (a phrase for the verdict's sentence) and the evidence.
 */
import { t } from '#core/base'
import { changedFirst } from '#core/foresight'
import { describeFault } from '../../sim'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import type { Finding } from '../finding'
import type { HiddenFaultRecord } from './hidden-fault'

/** The detected anomalies around the time of the fault, earliest first; all of them if there is no fault. */
export const listedChanges = ({ faults: [fault], findings }: HiddenFaultRecord) =>
  fault === undefined ? findings : changedFirst(findings, fault.untilMs, null)

/** The earliest anomaly is on a faulty member. Without a fault, there must be no anomaly. */
function identifiesFaultyMember(record: HiddenFaultRecord): CheckResult {
  const { faults } = record
  const [first] = listedChanges(record)
  const name = first?.nodeId ?? ''
  const reason = trace([
    ...faults.map((fault) => step(fault.atMs, t`${describeFault(fault)}.`)),
    ...(first ? [step(first.noticedAtMs, t`The detector names ${name}.`)] : []),
  ])
  if (first === undefined)
    return faults.length === 0
      ? pass(t`there is no fault, and the detector is silent`)
      : fail(t`the fault strikes ${faults.length} of 5 members, and none is unlike its siblings`, reason)
  const fault = faults.find(({ node }) => node === name)
  if (fault === undefined) return fail(t`the detector names ${name}, which has no fault`, reason)
  const seconds = Math.round((first.noticedAtMs - fault.atMs) / 1_000)
  return pass(t`the detector names ${name} ${seconds} s after its fault began`, reason)
}

/**
 * One finding for each check, with its labels for passing and failing. 0 is the index of the only system under test.
 */
export const checkHiddenFault = (record: HiddenFaultRecord): readonly Finding[] => [
  findingOf('matches-the-plan', 0, identifiesFaultyMember(record), labels(t`as planned`, t`not found`)),
]
