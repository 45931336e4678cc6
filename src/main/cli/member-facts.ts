/**
 * What `cluster service` adds to a member's settings: the facts from other sources, and the settings without effect.
 */
import { FACT_NAMES, type FactSource, type MemberFactsReport } from '#contract/member-facts'
import { serviceFlag } from '#contract/operation-settings'

const SOURCES: Readonly<Record<FactSource, string>> = {
  user: 'these settings',
  server: 'the server',
  startup: 'its start command',
  container: 'its container',
}

/** The settings themselves are shown with the commands. */
const PATHS = FACT_NAMES.filter((name) => name !== 'stop' && name !== 'start')

export const factLines = (report: MemberFactsReport | undefined): string[] => [
  ...PATHS.flatMap((name) =>
    (report?.facts?.[name] ?? [])
      .filter(({ source }) => source !== 'user')
      .map(({ value, source }) => `  From ${SOURCES[source]}: ${serviceFlag(name)} ${value}`),
  ),
  ...(report?.unused ?? []).map(({ field, reason }) => `  ${serviceFlag(field)} has no effect. ${reason.en}`),
]

export const factsJson = (report: MemberFactsReport | undefined): object | undefined =>
  report && { facts: report.facts, unused: report.unused.map(({ field, reason }) => ({ field, reason: reason.en })) }
