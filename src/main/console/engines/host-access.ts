/** Sets up host access for a cluster: suggests the hosts, and detects what runs on those that the user approved. */
import {
  HOST_UNREACHABLE_AFTER_MS,
  hostedMembersOf,
  type hostAccessContract,
  type ServiceProposal,
} from '#contract/hosts'
import { fail, ok, splitHostPort, t, THIS_MACHINE, type Result } from '#core/base'
import type { ExpectedMember } from '#core/observation'
import { addressHostOf, createLocator, sshHostOf } from '#core/observe'
import type { Handlers } from '#wire/handlers'
import { listHosts } from '#main/ssh'
import type { ClustersModule } from '../clusters/module'
import type { HostsModule } from '../hosts/module'
import { findHost } from '../hosts/used-hosts'
import { propose } from '../hosts/detection/proposal'
import { withStoppedServer } from '../hosts/detection/stopped'
import { resolveNames, suggestHost } from '../hosts/detection/suggest'
import type { OperationsModule } from '../operations/module'
import type { PlatformModule } from '../platform/module'
import type { Engines } from '.'
import type { Inspection } from './control'
import type { Engine } from './engine'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
  readonly hosts: HostsModule
  readonly operations: OperationsModule
  readonly engines: {
    readonly engines: Engines
    loaded(): Promise<void>
    engineOf(clusterId: string): Engine | null
    inspect<Control, Value>(
      clusterId: string,
      nodeId: string,
      signal: AbortSignal,
      read: Inspection<Control, Value>,
    ): Promise<Value>
  }
}

const ENGINE_TIMEOUT_MS = 3_000
const SEARCH_LIMITS = { timeoutMs: 20_000, charactersMax: 2 ** 20 }

export function hostAccessHandlers(modules: Needs): Handlers<typeof hostAccessContract> {
  const { hosts, clusters, engines, operations } = modules
  const allMembers = () =>
    clusters.registry
      .list()
      .flatMap(({ id }) => clusters.placements.membersOf(id).map((member) => ({ clusterId: id, member })))

  async function membersOf(
    clusterId: string,
  ): Promise<Result<readonly ExpectedMember[], 'not-found' | 'invalid-input'>> {
    await engines.loaded()
    if (clusters.registry.get(clusterId) === null) return fail('not-found', t`There is no such cluster.`)
    return engines.engineOf(clusterId)
      ? ok(clusters.placements.membersOf(clusterId))
      : fail(
          'invalid-input',
          t`Logins, host commands and a manager do not apply to a managed cluster.`,
          t`Specify an attached cluster.`,
        )
  }

  async function reportedConfigFile(clusterId: string, nodeId: string): Promise<string | undefined> {
    const read = (await engines.engineOf(clusterId)?.loadDiscovery?.())?.DISCOVERY.configFileOf
    return (
      read && engines.inspect(clusterId, nodeId, AbortSignal.timeout(ENGINE_TIMEOUT_MS), read).catch(() => undefined)
    )
  }

  async function askForFiles(clusterId: string, nodeId: string): Promise<void> {
    const report = clusters.live.view(clusterId).moment.observations.find((each) => each.nodeId === nodeId)
    if (report) await hosts.reported.ask(report)
  }

  return {
    'hosts.members': async () => {
      await clusters.polled()
      const locate = createLocator(allMembers().map(({ member }) => member))
      const oldestMs = modules.platform.options.nowMs() - HOST_UNREACHABLE_AFTER_MS
      const current = new Map(
        hosts.used
          .list()
          .filter(({ heardAtMs }) => (heardAtMs ?? 0) >= oldestMs)
          .flatMap(({ runs, figures }) =>
            runs.flatMap(({ clusterId, members }) => members.map((id) => [[clusterId, id].join(), figures] as const)),
          ),
      )
      return ok(
        clusters.registry
          .list()
          .flatMap(({ id }) =>
            hostedMembersOf(
              clusters.live.lastPublished(id) ?? clusters.live.view(id).derivation,
              clusters.placements.membersOf(id),
              locate,
              (nodeId) => hosts.members.serviceOf(id, nodeId) !== null || engines.engineOf(id) === null,
              // A container's name is no address of its machine.
            ).map((member) => (engines.engines.recordOf(id)?.target.compose ? { ...member, address: null } : member)),
          )
          .map((member) => {
            const figures = current.get([member.clusterId, member.nodeId].join())
            return { ...member, ...(figures && { figures }) }
          }),
      )
    },

    'hosts.suggest': async ({ clusterId, sshConfig: given }, { caller }) => {
      const members = await membersOf(clusterId)
      if (!members.ok) return members
      const target = engines.engines.targetOf(clusterId)
      const sshConfig = given ?? hosts.members.inCluster(clusterId)[0]?.service.sshConfig ?? target?.sshConfig
      const names = await listHosts({ configFile: sshConfig ?? null })
      if (!names.ok) return names
      const known = await Promise.all(names.value.map((name) => findHost(name, sshConfig ?? null)))
      const addresses = members.value.map(({ endpoint }) => splitHostPort(endpoint).host)
      const isMatched = addresses.every((each) => known.some(({ address }) => address === each))
      const resolved = await resolveNames(isMatched ? [] : [...addresses, ...known.map(({ address }) => address)])
      const neighbours = allMembers().filter((each) => engines.engines.targetOf(each.clusterId)?.via === target?.via)
      return ok(
        members.value.map((member) => {
          const { id: nodeId, name, endpoint } = member
          const [own, address] = [hosts.members.serviceOf(clusterId, nodeId), addressHostOf(endpoint)]
          const [shared] = neighbours
            .filter((each) => given === undefined && address && addressHostOf(each.member.endpoint) === address)
            .flatMap((each) => hosts.members.serviceOf(each.clusterId, each.member.id) ?? [])
          const approved = own ?? shared
          const isHere =
            endpoint !== '' && address === undefined && target?.via === undefined && hosts.thisMachine.mayAsk(caller)
          const host =
            approved?.host ?? suggestHost(member, known, target?.via, resolved) ?? (isHere ? THIS_MACHINE : '')
          const config = given ?? (approved ? approved.sshConfig : sshConfig)
          const isApproved = own !== null && own.sshConfig === config
          return { nodeId, name: name || nodeId, endpoint, host, isApproved, ...(config && { sshConfig: config }) }
        }),
      )
    },

    'hosts.detect': async ({ clusterId, members: wanted }, { signal, caller }) => {
      const members = await membersOf(clusterId)
      if (!members.ok) return members
      if (!wanted.every(({ nodeId }) => members.value.some(({ id }) => id === nodeId)))
        return fail('not-found', t`The cluster has no such member.`, t`The member may have been removed.`)
      hosts.prompts.clearRefusals()
      const detect = async ({ nodeId, ...host }: (typeof wanted)[number]): Promise<ServiceProposal> => {
        const saved = hosts.members.serviceOf(clusterId, nodeId)
        const service = { ...(saved && sshHostOf(saved.host) === sshHostOf(host.host) && saved), ...host }
        const allowed = host.host === THIS_MACHINE ? await hosts.thisMachine.request(caller) : null
        if (allowed?.ok === false) return { nodeId, service: null, problems: [allowed.error] }
        // Connecting may wait for the user, so it precedes the timeouts of the reads.
        const [connected, configFile] = await Promise.all([
          hosts.members.connect(service),
          reportedConfigFile(clusterId, nodeId),
          askForFiles(clusterId, nodeId),
        ])
        return hosts.processes.inTurn(host.host, async () => {
          const examined = connected.ok
            ? await hosts.processes.examine({ clusterId, nodeId, service }, { signal, configFile })
            : connected
          if (!examined.ok)
            return {
              nodeId,
              service: examined.error.code === 'unsupported' ? service : null,
              problems: [examined.error],
            }
          const run = async (script: string): Promise<string> => {
            const read = await hosts.members.read(service, script, { signal, ...SEARCH_LIMITS })
            return read.ok ? read.value.output : ''
          }
          const whole = await withStoppedServer(run, examined.value, engines.engineOf(clusterId)?.defaultPort ?? 0)
          const { runsPrograms } = await operations.settings.circumstancesOf(clusterId, nodeId)
          const known = { reported: hosts.reported.of(clusterId, nodeId), runsPrograms }
          return { nodeId, ...(await propose(hosts.members, service, whole, known)) }
        })
      }
      const proposals = await Promise.all(wanted.map(detect))
      // Saved files that move to another login or host were not detected there.
      const stays = ({ nodeId, service }: ServiceProposal): boolean => {
        const saved = hosts.members.serviceOf(clusterId, nodeId)
        return saved === null || (saved.host === service?.host && saved.sshConfig === service.sshConfig)
      }
      operations.settings.detected.set(clusterId, proposals.filter(stays))
      return ok(proposals)
    },
  }
}
