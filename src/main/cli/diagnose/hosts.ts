/** Finds the members on the hosts that `--hosts` allows. No other host is contacted. */
import type { Target } from '#contract/engines'
import { DETECT_TIMEOUT_MS, type KnownHost, type ServiceProposal } from '#contract/hosts'
import { withoutCommands, type Service } from '#contract/operation-settings'
import { joinHostPort, splitHostPort, type Failure } from '#core/base'
import type { ExpectedMember } from '#core/observation'
import { only } from '#console/hosts/detection/probe'
import { resolveNames, suggestHost } from '#console/hosts/detection/suggest'
import { findHost } from '#console/hosts/used-hosts'
import type { Calls } from '../context'

export interface AllowedHosts {
  readonly names: readonly string[]
  readonly sshConfig: string | undefined
  readonly known: readonly KnownHost[]
  /** By host name: what it has resolved to. */
  readonly addresses: Map<string, string>
}

export interface Unread extends Pick<Failure, 'code' | 'message' | 'hint'> {
  readonly members: readonly string[]
  readonly source: string
}

/** Looks each host up once. */
export async function findHosts(names: readonly string[], sshConfig: string | undefined): Promise<AllowedHosts> {
  const known = await Promise.all(names.map((name) => findHost(name, sshConfig ?? null)))
  return { names, sshConfig, known, addresses: new Map() }
}

/** Returns the function that tells on which of the hosts one of these endpoints is. */
async function locate({ names, known, addresses }: AllowedHosts, endpoints: readonly string[]) {
  const all = [...endpoints.map((each) => splitHostPort(each).host), ...known.map(({ address }) => address)]
  const unresolved = all.filter((name) => !addresses.has(name))
  const resolved = await resolveNames(unresolved)
  for (const name of unresolved) addresses.set(name, resolved.get(name) ?? name)
  return (endpoint: string, name = ''): string | undefined => {
    const suggested = suggestHost({ id: name, name, endpoint, voter: true }, known, undefined, addresses)
    return names.find((each) => each === suggested)
  }
}

/** A member that is down names no peers, so they are sought on the other hosts, at the same port. */
export async function withPeersOn(hosts: AllowedHosts, target: Target): Promise<Target> {
  const [endpoint = '', another] = target.endpoints
  const hostOf = await locate(hosts, target.endpoints)
  if (another !== undefined || hostOf(endpoint) === undefined) return target
  const peers = hosts.known.filter(({ name, address }) => address !== '' && name !== hostOf(endpoint))
  const { port } = splitHostPort(endpoint)
  return { ...target, endpoints: [...new Set([endpoint, ...peers.map(({ address }) => joinHostPort(address, port))])] }
}

/**
 * Gives the console the host access that the user has set up, which is by a member's id, name or address. A member that
 * is down tells neither id nor name, so it gets the only entry of its host.
 */
export async function reuseServices(
  { call }: Calls,
  clusterId: string,
  saved: ReadonlyMap<string, Service>,
): Promise<void> {
  const { expected } = (await call('clusters.view', { clusterId })).moment
  const keyOf = ({ id, name, endpoint }: ExpectedMember) => [id, name, endpoint].find((each) => saved.has(each))
  const unnamed = expected.filter((each) => keyOf(each) === undefined).map(({ endpoint }) => endpoint)
  const spare = [...saved].flatMap(([key, service]) => (expected.some((each) => keyOf(each) === key) ? [] : service))
  const hostOf = await locate(
    await findHosts(
      spare.map(({ host }) => host),
      spare[0]?.sshConfig,
    ),
    unnamed,
  )
  const services = expected.flatMap((member) => {
    const service = saved.get(keyOf(member) ?? '') ?? only(spare.filter(({ host }) => host === hostOf(member.endpoint)))
    return service ? { nodeId: member.id, service: withoutCommands(service) } : []
  })
  await call('operations.setServices', { clusterId, services })
}

const hasLog = ({ service }: ServiceProposal): boolean =>
  (service?.unit ?? service?.container ?? service?.logFiles) !== undefined

/** Gives the console access to read, without commands to stop or start. Returns what stands in the way. */
export async function allowHosts({ call }: Calls, clusterId: string, hosts: AllowedHosts): Promise<Unread[]> {
  const { names, sshConfig } = hosts
  const config = sshConfig === undefined ? {} : { sshConfig }
  const members = (await call('clusters.view', { clusterId })).moment.expected
  const hostOf = await locate(
    hosts,
    members.map(({ endpoint }) => endpoint),
  )
  const detect = async ({ id: nodeId, endpoint, name }: ExpectedMember) => {
    const candidates = [hostOf(endpoint, name) ?? names].flat().map((host) => ({ nodeId, host, ...config }))
    const proposals = await call('hosts.detect', { clusterId, members: candidates }, { timeoutMs: DETECT_TIMEOUT_MS })
    const best = proposals.find(hasLog) ?? proposals.find(({ service }) => service)
    const problems = best && hasLog(best) ? [] : (best ? [best] : proposals).flatMap((each) => each.problems)
    const unread = problems.filter(({ code }) => code !== 'no-commands' && code !== 'not-running')
    return { nodeId, name, service: best?.service, unread }
  }
  const detected = await Promise.all(members.map(detect))
  const services = detected.flatMap(({ nodeId, service }) =>
    service ? { nodeId, service: withoutCommands(service) } : [],
  )
  await call('operations.setServices', { clusterId, services })
  const unused = names.filter((host) =>
    members.every(({ endpoint, name }, at) => (detected[at]?.service?.host ?? hostOf(endpoint, name)) !== host),
  )
  return [
    ...detected.flatMap(({ name, unread }) => unread.map((each) => ({ ...each, members: [name], source: 'host' }))),
    ...unused.map((host) => ({
      members: [host],
      source: 'host',
      code: 'no-member',
      message: 'No known member runs on this host.',
      hint: 'If a member on that host is down, add its HOST:PORT to the address.',
    })),
  ]
}
