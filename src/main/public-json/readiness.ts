/** Readiness and parameters, for the command line and the HTTP API. */
import {
  isReady,
  remedyOf,
  sentenceOf,
  type Parameters,
  type Readiness,
  type ReviewedFinding,
  type Unchecked,
} from '#contract/readiness'

export const publicFinding = (finding: ReviewedFinding) => {
  const { code, severity, members, fix, plan, area, values, source, fingerprint, accepted } = finding
  return {
    code,
    severity,
    members,
    text: sentenceOf(finding, 'en'),
    fix,
    hasCommand: remedyOf(finding).hasCommand,
    ...(plan && { plan }),
    area,
    values,
    source,
    fingerprint,
    ...(accepted && { accepted }),
  }
}

export const publicUnchecked = ({ code, members, title, reason, grant, isUnread }: Unchecked) => ({
  code,
  members,
  text: `${title.en}: ${reason}`,
  grant,
  isUnread: isUnread === true,
})

export const publicReadiness = (name: string, readiness: Readiness) => ({
  name,
  isReady: isReady(readiness),
  checkedAtMs: readiness.checkedAtMs,
  failovers: readiness.failovers.map(({ headline, candidates, ...failover }) => ({
    ...failover,
    text: headline.en,
    successors: candidates.flatMap((each) => (each.mayBeChosen ? each.name : [])),
    candidates: candidates.map((each) => ({ ...each, loss: each.loss.en })),
  })),
  findings: readiness.findings.filter(({ accepted }) => !accepted).map(publicFinding),
  accepted: readiness.findings.filter(({ accepted }) => accepted).map(publicFinding),
  unchecked: readiness.unchecked.map(publicUnchecked),
  passed: readiness.passed,
})

export const publicParameters = (cluster: string, { members, rows }: Parameters, isComplete: boolean) => ({
  cluster,
  members,
  parameters: rows
    .filter(({ status, severity }) => isComplete || status === 'differs' || severity !== null)
    .map(({ values, ...row }) => ({
      ...row,
      values: values.flatMap((each, at) => (each ? { member: members[at]?.name ?? '', ...each } : [])),
    })),
})
