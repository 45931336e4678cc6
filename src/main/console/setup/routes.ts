/** Chooses how to reach a server that was found on an SSH host. A tunnel through that host would fail with it. */
import { BlockList, isIP } from 'node:net'
import { isSocketFile, type ConnectionTestReport, type Target } from '#contract/engines'
import type { KnownHost } from '#contract/hosts'
import { isLoopbackHost } from '#contract/loopback'
import { fail, joinHostPort, splitHostPort, t, textOf, type Failure } from '#core/base'
import { resolveNames } from '../hosts/detection/suggest'
import type { HostName } from '../hosts/member-hosts'
import { findHost } from '../hosts/used-hosts'
import type { Step } from './session'

const PRIVATE = new BlockList()
PRIVATE.addSubnet('10.0.0.0', 8)
PRIVATE.addSubnet('100.64.0.0', 10)
PRIVATE.addSubnet('172.16.0.0', 12)
PRIVATE.addSubnet('192.168.0.0', 16)
PRIVATE.addSubnet('198.18.0.0', 15)
PRIVATE.addSubnet('fc00::', 7, 'ipv6')

const isPrivate = (address: string): boolean => PRIVATE.check(address, isIP(address) === 6 ? 'ipv6' : 'ipv4')

/**
 * Lists the ways to `endpoint`, which is as the host sees it, best first. Only the address at which SSH finds the host
 * is known to mean the same machine from elsewhere, and logins leave the tunnel only on a private network. Pure.
 */
export function waysTo(
  endpoint: string,
  { name, address, via: jumps }: Pick<KnownHost, 'name' | 'address' | 'via'>,
): { readonly endpoint: string; readonly via?: string }[] {
  const { host, port } = splitHostPort(endpoint)
  const throughHost = { endpoint, via: name }
  const isAtAddress = isLoopbackHost(host) || host === address
  if (isSocketFile(endpoint) || isLoopbackHost(address) || !isAtAddress) return [throughHost]
  const own = joinHostPort(address, port)
  const jump = jumps.at(-1)
  return [
    ...(isPrivate(address) ? [{ endpoint: own, ...(jump !== undefined && { via: jump }) }] : []),
    ...(own === endpoint ? [] : [{ endpoint: own, via: name }]),
    throughHost,
  ]
}

export async function targetsAt(
  { host, sshConfig }: HostName,
  endpoint: string,
  { via: _via, sshConfig: _sshConfig, kubeconfig: _kubeconfig, ...rest }: Omit<Target, 'endpoints'>,
): Promise<Target[]> {
  const known = await findHost(host, sshConfig ?? null)
  const resolved = known.via.length === 0 ? await resolveNames([known.address]) : undefined
  return waysTo(endpoint, { ...known, address: resolved?.get(known.address) ?? known.address }).map((way) => ({
    ...rest,
    endpoints: [way.endpoint],
    ...(way.via !== undefined && { via: way.via, ...(sshConfig !== undefined && { sshConfig }) }),
  }))
}

export interface Trial {
  readonly target: Target
  readonly report: ConnectionTestReport | null
  /** The endpoints of the members that responded. */
  readonly responding: readonly string[]
  /** Why one of them did not, or why a login was rejected. */
  readonly failure: Failure | null
  readonly isRejected: boolean
}

async function tryTarget({ call }: Step, target: Target, held: string | undefined): Promise<Trial> {
  const probed = await call('engines.probe', { target, ...(held !== undefined && { held }) })
  if (!probed.ok) return { target, report: null, responding: [], failure: probed.error, isRejected: false }
  const { steps, observations } = probed.value
  const failures = [
    ...steps.flatMap((each) => (each.code ? fail(each.code, textOf(each, 'text'), textOf(each, 'hint')).error : [])),
    ...observations.flatMap((each) => {
      const code = each.reachability === 'auth-failed' ? each.reachability : 'unreachable'
      return each.reachability === 'ok'
        ? []
        : fail(code, textOf(each, 'reason') ?? t`Quorate cannot poll ${each.name}.`).error
    }),
  ]
  const rejection = failures.find(({ code }) => code === 'auth-failed' || code === 'no-rights')
  return {
    target,
    report: probed.value,
    responding: observations.flatMap(({ reachability, source }) => (reachability === 'ok' ? source.endpoint : [])),
    failure: rejection ?? failures[0] ?? null,
    isRejected: rejection !== undefined,
  }
}

/** Returns the first way on which the most members respond. `servers` must not be empty. */
export async function bestWay(step: Step, servers: readonly (readonly Target[])[], held?: string): Promise<Trial> {
  const tryWays = async (ways: readonly Target[]): Promise<Trial[]> => {
    const trials: Trial[] = []
    for (const target of ways) if (trials.at(-1)?.failure !== null) trials.push(await tryTarget(step, target, held))
    return trials
  }
  const rank = ({ responding, failure }: Trial): number =>
    2 * responding.length + Number(failure?.code !== 'unreachable')
  const trials = (await Promise.all(servers.map(tryWays))).flat()
  return trials.reduce((best, each) => (rank(each) > rank(best) ? each : best))
}
