/** `--nightly`: runs each protocol's list of campaigns, with one coverage matrix over all of them. */
import type { ProtocolName } from '#managed/core/machine'
import { CampaignSummary, nightlyOf, type CampaignProfile, type CampaignReport } from '#managed/sim'
import type { ShrinkOutcome } from './jobs'
import { runCampaign, type SimHost, type SimOptions } from './run'

export interface NightlyOptions extends Omit<SimOptions, 'protocol' | 'seeds' | 'profile'> {
  readonly protocols: readonly ProtocolName[]
  /** The maximum number of seeds per campaign; null to use the count in the list. */
  readonly seedsMax: number | null
}

export interface NightlyRun {
  readonly name: string
  readonly profile: CampaignProfile | null
  /** The number of seeds in the list. `report.seeds` is the number that ran. */
  readonly seeds: number
  readonly report: CampaignReport
  readonly shrunk: ShrinkOutcome
}

export interface NightlyReport {
  readonly protocol: ProtocolName
  readonly runs: readonly NightlyRun[]
  /** The combined report. Its `violations` do not identify their campaign; those in `runs` do. */
  readonly joint: CampaignReport
  /** The least covered cell and its hit count. */
  readonly fewest: { readonly cell: string; readonly times: number }
  /** The number of seeds after which every cell and event was covered; null if coverage is incomplete. */
  readonly fullAfterSeeds: number | null
}

export interface NightlyHost extends SimHost {
  /** Called as each campaign ends, before any shrinking, which can take long. */
  readonly onCampaign: (run: Omit<NightlyRun, 'shrunk'>) => void
}

export const isClean = ({ joint }: NightlyReport): boolean =>
  joint.violations.length === 0 && joint.coverage.missing.length === 0

export async function runNightly(
  options: NightlyOptions,
  host: NightlyHost,
  onReport: (report: NightlyReport) => void,
): Promise<readonly NightlyReport[]> {
  const reports: NightlyReport[] = []
  const endsAtMs = options.secondsMax === null ? null : performance.now() + options.secondsMax * 1000
  let campaignsLeft = options.protocols.reduce((sum, protocol) => sum + nightlyOf(protocol).length, 0)
  // Each campaign gets an equal share of the remaining time, so that none is skipped.
  const nextTimeBudget = (): number | null =>
    endsAtMs === null ? null : Math.max(0, endsAtMs - performance.now()) / 1000 / campaignsLeft--
  for (const protocol of options.protocols) {
    if (host.stop.aborted) break
    const report = await runList(protocol, options, host, nextTimeBudget)
    reports.push(report)
    onReport(report)
  }
  return reports
}

async function runList(
  protocol: ProtocolName,
  options: NightlyOptions,
  host: NightlyHost,
  nextTimeBudget: () => number | null,
): Promise<NightlyReport> {
  const joint = new CampaignSummary(protocol)
  const startedAtMs = performance.now()
  const runs: NightlyRun[] = []
  let fullAfterSeeds: number | null = null
  let coreSeconds = 0
  const list = nightlyOf(protocol)
  for (const [at, { name, profile, seeds }] of list.entries()) {
    if (host.stop.aborted) break
    const { report, shrunk } = await runCampaign(
      {
        ...options,
        protocol,
        profile,
        seeds: Math.min(seeds, options.seedsMax ?? seeds),
        secondsMax: nextTimeBudget(),
      },
      {
        ...host,
        progress: (text) => {
          host.progress(
            `${protocol}, ${name} (${at + 1} of ${list.length}): ${text}, ${joint.missing().length} cells and deeds empty`,
          )
        },
      },
      (outcome) => {
        joint.add(outcome)
        if (fullAfterSeeds === null && joint.missing().length === 0) fullAfterSeeds = joint.seeds
      },
      (ended) => {
        host.onCampaign({ name, profile, seeds, report: ended })
      },
    )
    coreSeconds += report.coreSeconds
    runs.push({ name, profile, seeds, report, shrunk })
  }
  return {
    protocol,
    runs,
    joint: joint.report(performance.now() - startedAtMs, coreSeconds * 1000),
    fewest: joint.fewest(),
    fullAfterSeeds,
  }
}
