/** A report of activity, as lines of a transcript. */
import type { ActivityFinding, ActivityReport } from '#contract/activity'
import type { ClientName } from '#core/observation'
import { listed } from './transcript'

const nameOf = ({ application, user }: ClientName): string => application || user || 'unnamed'

function describeFinding(finding: ActivityFinding): string[] {
  if (finding.kind === 'failing') return [`failing, ${finding.errorsPerSecond.toFixed(1)} errors/s`]
  // The others tell more about the recording machine than about the fault.
  if (finding.kind !== 'slow') return []
  const { holdup, basis, latencyMs, client, table, plan, statement, blocker } = finding
  return [
    listed(
      `slow by ${holdup}`,
      `${Math.round(latencyMs)} ms ${basis}`,
      client && nameOf(client),
      table,
      plan,
      statement,
      blocker && `blocked by ${nameOf(blocker)}`,
    ),
  ]
}

export const describeActivity = ({ verdict, lacks, findings, clients }: ActivityReport): string[] => [
  listed(verdict, ...lacks.map((each) => `lacks ${each}`)),
  ...findings.flatMap(describeFinding),
  ...(clients ?? []).map((client) => `client ${nameOf(client)}, writing: ${client.writing}`),
]
