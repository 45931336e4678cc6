/** Checks that the anomaly detectors identify the member with the injected fault. They never see the fault plan. */
import { changedFirst } from '#core/foresight'
import { describeFault } from '../../sim'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import { faultInChinese } from '../checks/steps'
import type { Finding } from '../finding'
import type { HiddenFaultRecord } from './hidden-fault'

export const listedChanges = ({ faults: [fault], findings }: HiddenFaultRecord) =>
  fault === undefined ? findings : changedFirst(findings, fault.untilMs, null)

function identifiesFaultyMember(record: HiddenFaultRecord): CheckResult {
  const { faults } = record
  const [first] = listedChanges(record)
  const name = first?.nodeId ?? ''
  const reason = trace([
    ...faults.map((fault) => step(fault.atMs, `${describeFault(fault)}.`, `${faultInChinese(fault)}。`)),
    ...(first ? [step(first.noticedAtMs, `The detector names ${name}.`, `检测器指出 ${name}。`)] : []),
  ])
  if (first === undefined)
    return faults.length === 0
      ? pass('there is no fault, and the detector is silent', '没有故障，检测器保持沉默')
      : fail(
          `the fault strikes ${faults.length} of 5 members, and none is unlike its siblings`,
          `故障影响 5 个成员中的 ${faults.length} 个，却没有成员显得与众不同`,
          reason,
        )
  const fault = faults.find(({ node }) => node === name)
  if (fault === undefined)
    return fail(`the detector names ${name}, which has no fault`, `检测器指出 ${name}，但它没有故障`, reason)
  const seconds = Math.round((first.noticedAtMs - fault.atMs) / 1_000)
  return pass(
    `the detector names ${name} ${seconds} s after its fault began`,
    `故障开始 ${seconds} 秒后，检测器指出了 ${name}`,
    reason,
  )
}

export const checkHiddenFault = (record: HiddenFaultRecord): readonly Finding[] => [
  findingOf(
    'matches-the-plan',
    0,
    identifiesFaultyMember(record),
    labels('as planned', '与计划一致', 'not found', '未能找出'),
  ),
]
