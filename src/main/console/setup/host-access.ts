/** The two approvals of a setup: to read the hosts of a cluster and its store, and to use what was found there. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { endpointSchema } from '#contract/engines'
import type { HostSuggestion } from '#contract/hosts'
import { LOG_FILES_MAX, withoutCommands, type Service } from '#contract/operation-settings'
import { commandLine } from '#contract/receivers'
import type { SetupFinding, SetupHost } from '#contract/setup'
import { fail, listed, splitHostPort, t, textOf, type Failure } from '#core/base'
import { sshHostOf } from '#core/observe'
import { resolveNames, suggestHost } from '../hosts/detection/suggest'
import { needsApproval } from '../hosts/places/current-logs'
import { findHost } from '../hosts/used-hosts'
import { missingPermissions } from './permissions'
import { clustersOf, failuresOf, setupOf, type Reading, type Step } from './session'

interface Placed extends HostSuggestion {
  readonly clusterId: string
  readonly label: string
}

const configOf = ({ sshConfig }: { readonly sshConfig?: string }) => (sshConfig === undefined ? {} : { sshConfig })

/** The host that the user typed keeps that spelling, and lends its user to the hosts that no alias describes. */
async function asTyped({ session }: Step, host: string, endpoint: string): Promise<string> {
  const origin = session.chosen?.origin
  if (origin === undefined) return host
  const { address } = await findHost(origin.host, origin.sshConfig ?? null)
  if ([sshHostOf(origin.host), address, (await resolveNames([address])).get(address)].includes(host)) return origin.host
  return host === splitHostPort(endpoint).host ? (/^[^/]+@/.exec(origin.host)?.[0] ?? '') + host : host
}

const isInUse = ({ hosts }: Step, { host, sshConfig }: HostSuggestion): boolean =>
  hosts.members.on(host).some(({ service }) => service.sshConfig === sshConfig)

/** Lists the members with their suggested hosts. Connects to none. */
async function placedMembers(step: Step): Promise<Placed[]> {
  const placed: Placed[] = []
  for (const { id: clusterId, name } of clustersOf(step)) {
    if (step.engines.engines.recordOf(clusterId)?.target.compose) continue
    const suggested = await step.call('hosts.suggest', { clusterId, ...configOf(step.session.request.target) })
    if (!suggested.ok) step.session.problems.members = [suggested.error]
    for (const each of suggested.ok ? suggested.value.filter(({ host }) => host !== '') : []) {
      const host = isInUse(step, each) ? each.host : await asTyped(step, each.host, each.endpoint)
      placed.push({ ...each, host, clusterId, label: `${name}/${each.name}` })
    }
  }
  return placed
}

/** Returns the name under which a member's host may be read; null if it was skipped, and undefined until asked. */
function approvalOf(step: Step, member: Placed): string | null | undefined {
  const { approvals } = step.session
  return approvals.has(member.host) || !isInUse(step, member) ? approvals.get(member.host) : member.host
}

async function presumedMembers(step: Step): Promise<{ readonly host: string; readonly endpoint: string }[]> {
  const { session, engines, call } = step
  const cluster = engines.engines.attached(session.clusterId ?? '')
  const presumedBy = (await setupOf(cluster?.engine))?.presumedMembers
  if (cluster === null || cluster.target.compose || presumedBy === undefined) return []
  const endpoints = [...new Set(cluster.observed.moment().observations.flatMap(presumedBy))]
  const aliases = await call('hosts.list', configOf({ ...cluster.target, ...session.request.target }))
  return Promise.all(
    endpoints
      .filter((endpoint) => v.is(endpointSchema, endpoint) && !session.presumed.has(endpoint))
      .map(async (endpoint) => {
        const member = { id: endpoint, name: endpoint, endpoint, voter: true }
        const host = suggestHost(member, aliases.ok ? aliases.value : [], cluster.target.via, new Map())
        return { endpoint, host: await asTyped(step, host ?? splitHostPort(endpoint).host, endpoint) }
      }),
  )
}

/** The hosts about which the user has yet to be asked. */
export async function hostsToApprove(step: Step): Promise<SetupHost[]> {
  const members = (await placedMembers(step)).filter((each) => approvalOf(step, each) === undefined)
  const presumed = await presumedMembers(step)
  return [...new Set([...members, ...presumed].map(({ host }) => host))].map((host) => ({
    host,
    members: members.flatMap((each) => (each.host === host ? each.label : [])),
    presumed: presumed.flatMap((each) => (each.host === host ? each.endpoint : [])),
  }))
}

/** Records the answer about the `asked` hosts, and adds the presumed members of those that are approved. */
export async function approveHosts(
  { session, call }: Step,
  asked: readonly SetupHost[],
  answers: readonly { readonly host: string; readonly as: string }[],
): Promise<void> {
  const results = []
  for (const { host, presumed } of asked) {
    const name = answers.find((each) => each.host === host)?.as ?? null
    session.approvals.set(host, name)
    for (const endpoint of presumed) {
      session.presumed.add(endpoint)
      if (name !== null)
        results.push(await call('engines.addEndpoint', { clusterId: session.clusterId ?? '', endpoint }))
    }
  }
  session.problems.members = failuresOf(...results)
}

async function detect(step: Step, clusterId: string, members: readonly Placed[]): Promise<Reading[]> {
  const detected = await step.call('hosts.detect', { clusterId, members: [...members] })
  return Promise.all(
    members.map(async ({ nodeId, host }) => {
      const proposal = detected.ok ? detected.value.find((each) => each.nodeId === nodeId) : undefined
      const { service = null, problems = failuresOf(detected) } = proposal ?? {}
      const isDenied = problems.some(({ code }) => code === 'no-permission')
      const permissions =
        service &&
        (await step.hosts.processes.inTurn(host, () =>
          missingPermissions(step, { clusterId, nodeId, service }, isDenied),
        ))
      return { clusterId, nodeId, host, service, problems, permissions }
    }),
  )
}

/** Detects the members on approved hosts that have not been read yet. */
export async function readApprovedHosts(step: Step): Promise<void> {
  const { session } = step
  const due = (await placedMembers(step)).flatMap((member) => {
    const host = approvalOf(step, member)
    const isRead = session.readings.some((each) => each.clusterId === member.clusterId && each.nodeId === member.nodeId)
    return host && !isRead ? { ...member, host } : []
  })
  const byCluster = Map.groupBy(due, ({ clusterId }) => clusterId)
  const read = await Promise.all(Array.from(byCluster, ([clusterId, members]) => detect(step, clusterId, members)))
  session.readings = [...session.readings, ...read.flat()]
}

/** A setup only adds: what is saved for a member stays. */
function additions({ session, hosts }: Step): (Reading & { readonly service: Service; readonly isNew: boolean })[] {
  return session.readings.flatMap((reading) => {
    const saved = hosts.members.serviceOf(reading.clusterId, reading.nodeId)
    if (reading.service === null || (saved !== null && saved.host !== reading.host)) return []
    // Any other log that a server names is read without being saved.
    const toApprove = reading.service.logFiles?.filter(needsApproval) ?? []
    const logFiles = saved?.logFiles && [...new Set([...saved.logFiles, ...toApprove])].slice(0, LOG_FILES_MAX)
    const service = { ...reading.service, ...saved, ...(logFiles && { logFiles }) }
    return isDeepStrictEqual(service, saved) ? [] : { ...reading, service, isNew: saved === null }
  })
}

export function findingsOf(step: Step): SetupFinding[] {
  const findings = new Map<string, SetupFinding>()
  for (const { clusterId, service } of additions(step)) {
    const { host, sshConfig: _sshConfig, ...fields } = service
    const key = JSON.stringify([clusterId, fields])
    const cluster = step.clusters.registry.get(clusterId)?.name ?? clusterId
    findings.set(key, { cluster, fields, hosts: [...new Set([...(findings.get(key)?.hosts ?? []), host])] })
  }
  return [...findings.values()]
}

/** Names each problem once, with its hosts. Those that the script solves are summed up. */
export function hostProblems({ session: { readings } }: Step): Failure[] {
  const scripted = fail(
    'no-permission',
    t`The SSH user lacks permission to read logs or run host commands.`,
    t`Run the host section of the grants script as root, then check again.`,
  ).error
  const found = readings.flatMap(({ host, problems, permissions }) => {
    const isScripted =
      permissions !== null && [permissions.asOwner, permissions.sudoers, permissions.groups].flat().length > 0
    return problems.map((problem) => ({
      host,
      problem: isScripted && problem.code === scripted.code ? scripted : problem,
    }))
  })
  return [...Map.groupBy(found, ({ problem }) => problem.message + (problem.hint ?? '')).values()].flatMap((alike) => {
    const hosts = listed([...new Set(alike.map(({ host }) => host))])
    const problem = alike[0]?.problem
    return problem ? fail(problem.code, t`${hosts}: ${textOf(problem, 'message')}`, textOf(problem, 'hint')).error : []
  })
}

/** Asks once for the commands of all clusters. Without that consent, the logs are still saved. */
export async function saveFindings(step: Step): Promise<Failure[]> {
  const { settings } = step.operations
  const [cluster] = clustersOf(step)
  const added = additions(step)
  if (cluster === undefined || added.length === 0) return []
  const isApproved = (await settings.whyUnapproved(cluster, added, step.caller)) === null
  const results = []
  for (const [clusterId, own] of Map.groupBy(added, (each) => each.clusterId)) {
    const services = own.flatMap(({ nodeId, service, isNew }) =>
      isApproved ? { nodeId, service } : isNew ? { nodeId, service: withoutCommands(service) } : [],
    )
    const kept = Object.entries(settings.settings(clusterId).services).flatMap(([nodeId, service]) =>
      services.some((each) => each.nodeId === nodeId) ? [] : { nodeId, service },
    )
    // The call audits the change. It would ask again for each cluster, unless the commands are saved first.
    const saved = isApproved ? settings.change(clusterId, { services: [...kept, ...services] }) : null
    results.push(saved?.ok === false ? saved : await step.call('operations.setServices', { clusterId, services }))
  }
  const command = commandLine(['quorate', 'cluster', 'setup', cluster.name])
  const refusal = fail(
    'not-approved',
    t`The commands were not approved.`,
    t`Approve the commands when the desktop app prompts you. On a server, run: ${command}`,
  )
  return failuresOf(...results, ...(isApproved ? [] : [refusal]))
}
