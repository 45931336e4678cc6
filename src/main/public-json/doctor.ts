/** The console's faults, and the findings of `quorate doctor`, as JSON. */
import { isProblem, worstFirst, type DoctorReport } from '#contract/doctor'
import { faultCode, isFault, type SystemNotice } from '#contract/system'
import { formatInEnglish } from '#console/engines/messages'

export const publicFaults = (notices: readonly SystemNotice[]) =>
  notices
    .filter(isFault)
    .map((each) => ({
      id: each.id,
      code: faultCode(each),
      severity: each.severity,
      sinceMs: each.atMs,
      sentence: formatInEnglish(each.sentence),
    }))

export const publicDoctorReport = ({ atMs, isLive, findings }: DoctorReport) => ({
  atMs,
  isLive,
  problems: findings.filter(isProblem).length,
  findings: worstFirst(findings).map(({ sentence, remedy, ...rest }) => ({
    ...rest,
    sentence: formatInEnglish(sentence),
    remedy: remedy && formatInEnglish(remedy),
  })),
})
