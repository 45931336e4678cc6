/** `quorate cluster place`: shows and assigns the failure domains of members. */
import type { Command } from 'commander'
import * as v from 'valibot'
import { domainName, type MemberPlacement } from '#contract/placement'
import { filterByName } from '#core/base'
import { DOMAIN_LEVELS, type DomainLevel, type MemberLocation } from '#core/observation'
import { clusterOutcome, type AttachedCluster } from './attached-clusters'
import { formatTable } from './columns'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { failed, type Outcome } from './outcome'

type Flags = MemberLocation & { readonly data: string; readonly clear?: boolean }
type Changes = Partial<Record<DomainLevel, string | null>>

/** Returns the usage error for the first name that no failure domain can have; null if there is none. */
export function invalidDomainName(names: readonly string[]): Outcome | null {
  const hint = names.flatMap((name) => v.safeParse(domainName, name).issues ?? [])[0]?.message
  return hint === undefined
    ? null
    : failed({ code: 'usage', message: 'That is not a valid failure domain name.', hint })
}

const listMembers = (cluster: AttachedCluster, members: readonly MemberPlacement[]): Outcome =>
  clusterOutcome(
    formatTable(
      [
        ['MEMBER', 'ADDRESS', ...DOMAIN_LEVELS.map((level) => level.toUpperCase())],
        ...members.map(({ name, endpoint, location }) => [
          name,
          endpoint || '-',
          ...DOMAIN_LEVELS.map((level) => location[level] ?? '-'),
        ]),
      ],
      ['ADDRESS'],
    ),
    cluster,
    {
      members: members.map(({ id, name, endpoint, location }) => ({
        id,
        name,
        endpoint,
        ...Object.fromEntries(DOMAIN_LEVELS.map((level) => [level, location[level] ?? null])),
      })),
    },
  )

async function place(context: Context, member: string | undefined, changes: Changes): Promise<Outcome> {
  const cluster = await context.cluster()
  const members = await context.call('placement.get', { clusterId: cluster.id })
  if (member === undefined) return listMembers(cluster, members)
  const [chosen, another] = filterByName(members, member, (each) => [each.id, each.name, each.endpoint])
  const hint = `Specify one of ${members.map((each) => `${each.name} (${each.endpoint})`).join(', ')}.`
  if (chosen === undefined)
    return failed({ code: 'not-found', message: `${cluster.name} has no member ${member}.`, hint })
  if (another !== undefined) return failed({ code: 'usage', message: `Several members are called ${member}.`, hint })
  if (Object.keys(changes).length === 0) return listMembers(cluster, [chosen])
  const placed = await context.call('placement.set', { clusterId: cluster.id, nodeId: chosen.id, ...changes })
  return listMembers(cluster, placed)
}

function runPlace(context: Context<Flags>, _cluster: string, member?: string): Outcome | Promise<Outcome> {
  const { flags } = context
  const changes: Changes = Object.fromEntries(
    DOMAIN_LEVELS.flatMap((level) =>
      flags[level] === undefined && !flags.clear ? [] : [[level, flags[level] ?? null]],
    ),
  )
  const savesChanges = Object.keys(changes).length > 0
  if (savesChanges && member === undefined)
    return failed({
      code: 'usage',
      message: 'No member was specified.',
      hint: 'Use: quorate cluster place CLUSTER MEMBER --host H',
    })
  return invalidDomainName(DOMAIN_LEVELS.flatMap((level) => flags[level] ?? [])) ?? place(context, member, changes)
}

export const placeCommand = (): Command =>
  defineCommand({
    name: 'place',
    description: 'show or set the host, rack, zone and region of members',
    console: 'embedded',
    intent: (flags) => (flags.clear || DOMAIN_LEVELS.some((level) => level in flags) ? 'saves' : 'reads'),
    run: runPlace,
  })
    .argument('<cluster>', 'cluster name or id')
    .argument('[member]', 'name, id or address (default: show all)')
    .option('--host <name>', "the member's machine or node; default: the host of its address")
    .option('--rack <name>', "the member's rack")
    .option('--zone <name>', "the member's zone")
    .option('--region <name>', "the member's region")
    .option('--clear', 'reset any unspecified host, rack, zone or region to its default')
    .addHelpText(
      'after',
      '\nExamples:\n  $ quorate cluster place orders\n  $ quorate cluster place orders m1 --host db1 --zone eu-1a',
    )
