/** `quorate impact`: what happens to every cluster if failure domains go down. */
import type { Command } from 'commander'
import { IMPACT_NAMES_MAX } from '#contract/placement'
import { commandLine } from '#contract/receivers'
import type { ImpactOutcome } from '#core/observe'
import { publicImpact, unmatchedNames, withSiteClusters, type ImpactRow } from '../public-json/impact'
import { formatTable } from './columns'
import type { Calls, Context } from './context'
import { defineCommand } from './define-command'
import { EXIT, type ExitCode } from './exit-codes'
import { CommandError, must, failed, printed, type Outcome } from './outcome'
import { pasteable } from './pasteable'
import { invalidDomainName } from './place-command'
import { requestStatus } from './status-command'

/** Longer than a console waits for its first polls. */
const CALL_OPTIONS = { timeoutMs: 20_000 }
const DOMAINS_HINTED_MAX = 20

const LABELS: Readonly<Record<ImpactOutcome, string>> = {
  unaffected: 'unaffected',
  'keeps-quorum': 'keeps its quorum',
  'leader-change': 'needs a leader change',
  unknown: 'unknown',
  'needs-promotion': 'needs a promotion',
  'stops-writes': 'stops writes',
}

function impactExitCode(impacts: readonly ImpactRow[]): ExitCode {
  if (impacts.some(({ outcome }) => outcome === 'stops-writes' || outcome === 'needs-promotion')) return EXIT.noQuorum
  return impacts.some(({ outcome, unplaced }) => outcome === 'unknown' || unplaced.length > 0) ? EXIT.atRisk : EXIT.ok
}

export const commandsOf = ({ clusterName, operation, leaderChanges }: ImpactRow): string[] =>
  operation === null
    ? []
    : leaderChanges.map(({ group, to }) =>
        commandLine([
          'quorate',
          'plan',
          clusterName,
          operation,
          ...(group === null ? [] : ['--group', group]),
          '--to',
          to,
        ]),
      )

async function noSuchDomain({ attempt }: Calls, names: readonly string[]): Promise<never> {
  const domains = await attempt('placement.domains', {}, CALL_OPTIONS)
  const known = [...new Set(domains.ok ? domains.value.map(({ name }) => name) : [])]
  throw new CommandError({
    code: 'bad-name',
    message: `No member is in a host, rack, zone or region called ${names.join(' or ')}.`,
    hint:
      known.length === 0
        ? 'No member has a known location. To set one, run: quorate cluster place CLUSTER MEMBER --host H --zone Z'
        : `Specify one of: ${known.slice(0, DOMAINS_HINTED_MAX).join(', ')}${known.length > DOMAINS_HINTED_MAX ? ', …' : '.'}`,
  })
}

export async function assessImpact(context: Calls, names: string[]): Promise<ImpactRow[]> {
  const assessed = await context.call('placement.impact', { names }, CALL_OPTIONS)
  const unmatched = unmatchedNames(names, assessed)
  if (unmatched.length > 0) return noSuchDomain(context, unmatched)
  const status = must(await requestStatus(context))
  return withSiteClusters(assessed, status.clusters)
}

async function showImpact(context: Context, names: string[]): Promise<Outcome> {
  const impacts = await assessImpact(context, names)
  const commands = impacts.flatMap(commandsOf)
  const paragraphs = [
    formatTable([
      ['CLUSTER', 'IMPACT', 'DETAILS'],
      ...impacts.map(({ clusterName, outcome, text }) => [clusterName, LABELS[outcome], text]),
    ]),
    ...(commands.length > 0
      ? [`To move the leaders beforehand:\n${commands.map((each) => `  ${pasteable(each)}`).join('\n')}`]
      : []),
    ...(impacts.some(({ unplaced }) => unplaced.length > 0)
      ? ["To set a member's location: quorate cluster place CLUSTER MEMBER --host H --zone Z"]
      : []),
  ]
  return printed(paragraphs.join('\n\n'), impactExitCode(impacts), { names, clusters: impacts.map(publicImpact) })
}

function runImpact(context: Context, given: readonly string[]): Outcome | Promise<Outcome> {
  const names = [...new Set(given.map((name) => name.trim()))]
  if (names.length > IMPACT_NAMES_MAX)
    return failed({
      code: 'usage',
      message: `More than ${IMPACT_NAMES_MAX} names were specified.`,
      hint: 'Specify their zones instead.',
    })
  return invalidDomainName(names) ?? showImpact(context, names)
}

export const impactCommand = (): Command =>
  defineCommand({
    name: 'impact',
    description: 'show what happens to every cluster if hosts or zones go down now',
    console: 'embedded',
    run: runImpact,
  })
    .argument('<name...>', 'hosts, racks, zones or regions assumed to go down together')
    .addHelpText(
      'after',
      `
Nothing is changed. Member locations come from their addresses, their engine's tags, or \`quorate cluster place\`.

Examples:
  $ quorate impact eu-1a
  $ quorate impact db1 db2 --json

Exit codes:
  0  every cluster keeps accepting writes, after an automatic leader change at most
  1  the impact on a cluster is unknown, or it has members without a location
  2  usage error, or a name matches nothing
  3  the console does not respond
  4  a cluster stops accepting writes, or needs a manual promotion`,
    )
