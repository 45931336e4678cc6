/** Rows of the host list, and a host's connection trace as hops and steps. Pure. */
import { HOST_UNREACHABLE_AFTER_MS, type HostConnectionTrace, type MemberOnHost, type UsedHost } from '#contract/hosts'
import { SSH_CONNECTION_STEPS, type SshConnectionStep } from '#contract/ssh-connection'
import { nameKey, present } from '#core/base'
import { DOMAIN_LEVELS } from '#core/observation'
import { IMPACT_OUTCOMES, sshHostOf, type ClusterDomain, type FailureDomain, type ImpactOutcome } from '#core/observe'
import type { HostConnectionState } from '../../composables/hosts/connection-state'

const BY_NAME = new Intl.Collator('en', { numeric: true })

/** `silent`: it responded earlier but has stopped. `idle`: nothing needs a connection to it. */
export type HostState = 'reached' | 'connecting' | 'asking' | 'silent' | 'failed' | 'idle'

export function stateOf(
  { transport, heardAtMs }: Pick<UsedHost, 'transport' | 'heardAtMs'>,
  way: HostConnectionState,
  nowMs: number,
): HostState {
  if (way === 'asking' || way === 'failed') return way
  if (heardAtMs !== null && nowMs - heardAtMs > HOST_UNREACHABLE_AFTER_MS) return 'silent'
  if (transport !== null || way === 'ready' || way === 'entering') return 'reached'
  return way === 'waiting' ? 'idle' : 'connecting'
}

export interface Machine {
  readonly key: string
  readonly name: string
  /** Null without host access. */
  readonly host: UsedHost | null
  readonly members: readonly MemberOnHost[]
}

/** Joins the SSH hosts with those that members are placed on. Jump hosts come last. */
export function machinesOf(used: readonly UsedHost[], members: readonly MemberOnHost[]): readonly Machine[] {
  const byMember = new Map(
    used.flatMap((host) =>
      host.runs.flatMap((run) => run.members.map((id) => [`${run.clusterId}/${id}`, host] as const)),
    ),
  )
  const own = ({ clusterId, nodeId }: MemberOnHost): UsedHost | undefined => byMember.get(`${clusterId}/${nodeId}`)
  const byName = new Map<string, UsedHost | undefined>([
    ...members.filter(own).map((member) => [member.host, own(member)] as const),
    ...used.map((host) => [sshHostOf(host.name), host] as const),
  ])
  const groups = Map.groupBy(members, (member) => own(member) ?? byName.get(member.host) ?? member.host)
  return Array.from(new Set([...used, ...groups.keys()]), (each): Machine => ({
    members: groups.get(each) ?? [],
    ...(typeof each === 'string'
      ? { key: each, name: each, host: null }
      : { key: JSON.stringify([each.name, each.sshConfig]), name: each.name, host: each }),
  })).sort((one, other) => Number(!one.members[0]) - Number(!other.members[0]) || BY_NAME.compare(one.name, other.name))
}

/** Worst first, each with its mark. */
export const CONDITIONS = {
  unreachable: 'no-quorum',
  down: 'no-quorum',
  degraded: 'at-risk',
  unknown: 'unknown',
  maintenance: 'stopped',
  healthy: 'quorate',
  'no-access': 'unknown',
} as const
export type Condition = keyof typeof CONDITIONS

/** The members come first: SSH may work while all of them are down. `ssh` is null without host access. */
export function conditionOf(
  { members }: Pick<Machine, 'members'>,
  ssh: HostState | null,
  hasAlert: boolean,
): Condition {
  const has = (state: MemberOnHost['state']): boolean => members.some((each) => each.state === state)
  if (has('down') && !has('up')) return members.some((each) => each.isHostUnreachable) ? 'unreachable' : 'down'
  if (has('down') || hasAlert) return 'degraded'
  if (has('unknown')) return 'unknown'
  return ssh === null ? 'no-access' : ssh === 'reached' ? 'healthy' : 'unknown'
}

/** A failure domain, with the worst outcome of losing it and the clusters that have it. Null if one is not assessed. */
export interface DomainRow extends FailureDomain {
  readonly members: number
  readonly outcome: ImpactOutcome | null
  readonly clusterIds: readonly string[]
}

/** Merges the domains of all clusters. Their order, largest level first, does not depend on live state. */
export function domainRowsOf(domains: readonly ClusterDomain[]): readonly DomainRow[] {
  const rows = [...Map.groupBy(domains, ({ level, name }) => `${level} ${nameKey(name)}`).values()].map((own) => {
    const { level, name } = present(own[0], 'a group has an entry')
    const worst = IMPACT_OUTCOMES.findLast((each) => own.some(({ outcome }) => outcome === each))
    const outcome = worst === undefined || own.some((each) => each.outcome === null) ? null : worst
    // Writes also stop where a promotion is needed.
    const listed: readonly (ImpactOutcome | null)[] =
      outcome === 'stops-writes' ? [outcome, 'needs-promotion'] : [outcome]
    const clusterIds = own.flatMap((each) => (listed.includes(each.outcome) ? [each.clusterId] : []))
    return { level, name, outcome, clusterIds, members: own.reduce((sum, { members }) => sum + members, 0) }
  })
  return rows.sort(
    (one, other) =>
      DOMAIN_LEVELS.indexOf(other.level) - DOMAIN_LEVELS.indexOf(one.level) || BY_NAME.compare(one.name, other.name),
  )
}

export interface Hop {
  readonly name: string
  readonly cells: readonly {
    readonly step: SshConnectionStep['step']
    readonly said: readonly SshConnectionStep<string>[]
    readonly state: CellState
  }[]
}

/** `none`: the step reported nothing, and the connection attempt continued. */
type CellState = 'passed' | 'failed' | 'untried' | 'none'

/** Returns the hosts on the route with the result of each step. Steps after the first failure are marked as untried. */
export function hopsOf(names: readonly string[], ways: readonly HostConnectionTrace[]): readonly Hop[] {
  let isBroken = false
  return names.map((name) => {
    const steps = ways.find((way) => way.name === name)?.steps ?? []
    return {
      name,
      cells: SSH_CONNECTION_STEPS.map((step) => {
        const said = isBroken ? [] : steps.filter((each) => each.step === step)
        const state: CellState = isBroken
          ? 'untried'
          : said.length === 0
            ? 'none'
            : said.some(({ code }) => code !== null)
              ? 'failed'
              : 'passed'
        isBroken ||= state === 'failed'
        return { step, said, state }
      }),
    }
  })
}

/** Returns the step that explains why the last host is unreachable; null if none failed. */
export const failureOf = (hops: readonly Hop[]): SshConnectionStep<string> | null =>
  hops.flatMap(({ cells }) => cells.flatMap(({ said }) => said)).find(({ code }) => code !== null) ?? null

/** Formats the trace as text, for a ticket or a colleague. Steps contain names, addresses and paths, but no secrets. */
export function reportOf(hops: readonly Hop[]): string {
  const lines = hops.flatMap(({ name, cells }) => [
    name,
    ...cells.flatMap(({ step, said, state }) =>
      state === 'untried'
        ? [`  - ${step}: not tried`]
        : said.map(({ ok, text }) => `  ${ok ? '+' : 'x'} ${step}: ${text}`),
    ),
  ])
  const hint = failureOf(hops)?.hint
  return [...lines, ...(hint ? [hint] : [])].join('\n')
}
