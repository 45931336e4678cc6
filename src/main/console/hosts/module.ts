/** Reaches other machines, over SSH, Docker and Kubernetes, and monitors the hosts that are in use. */
import { parseFromAgent } from '#contract/agent'
import { THIS_MACHINE } from '#core/base'
import { Daemons } from '#main/docker'
import { Kubernetes } from '#main/kubernetes'
import { openConnectionPool, removeStaleTunnels, Tunnels } from '#main/ssh'
import type { ClusterUpdate } from '../clusters/live'
import type { ClustersModule } from '../clusters/module'
import type { Module } from '../module'
import { runsForCommand } from '../options'
import { createHook } from '../platform/hook'
import type { PlatformModule } from '../platform/module'
import { Hosts, localHost, watchNetworkChanges, type Roaming } from '.'
import { openAllowedCommands } from './allowed-commands'
import { createConnectionTraces } from './connection-traces'
import { openDaemonConsent, type DaemonConsent } from './daemon-consent'
import { MemberProcesses, type ProcessPorts } from './detection/processes'
import { hostHandlers } from './handlers'
import { MemberHosts, type MemberHostsPorts } from './member-hosts'
import { createPromptBroker, type PromptBroker } from './prompts'
import { ReportedFilesStore, type ReportPorts } from './reported-files'
import { openSavedSecrets } from './saved-secrets'
import { ThisMachine, type HostShells } from './this-machine'
import { UsedHosts, type UsedHostsOptions } from './used-hosts'

interface Needs {
  readonly platform: PlatformModule
  readonly clusters: ClustersModule
}

export class HostsModule implements Module {
  readonly hooks = {
    servicesOf: createHook<MemberHostsPorts['servicesOf']>(),
    askFiles: createHook<ReportPorts['ask']>(),
    podOf: createHook<MemberHostsPorts['podOf']>(),
    signatureOf: createHook<ProcessPorts['signatureOf']>(),
    targetOf: createHook<UsedHostsOptions['targetOf']>(),
    stateOf: createHook<UsedHostsOptions['stateOf']>(),
  }
  readonly prompts: PromptBroker
  readonly hosts: Hosts
  readonly members: MemberHosts
  readonly reported: ReportedFilesStore
  readonly thisMachine: ThisMachine
  readonly processes: MemberProcesses
  readonly used: UsedHosts
  readonly kubernetes = new Kubernetes({ mayRun: (prompt) => this.prompts.questions.mayRun(prompt) })
  readonly network = (sshConfig: string | null): ReturnType<Hosts['network']> => this.hosts.network(sshConfig)
  readonly tunnels = (via: string, sshConfig: string | null): Tunnels => new Tunnels(this.network(sshConfig), via)
  readonly daemonConsent: DaemonConsent
  readonly daemons = new Daemons({ isAllowed: (name) => this.daemonConsent.isAllowed(name), tunnels: this.tunnels })
  readonly #traces = createConnectionTraces()
  readonly #roaming: Roaming
  readonly #isWatching: boolean

  constructor(modules: Needs) {
    const { options, directory, document, settings } = modules.platform
    const { log, nowMs } = options
    const placed = (clusterId: string) => modules.clusters.placements.membersOf(clusterId)
    this.prompts = createPromptBroker(openAllowedCommands(document), openSavedSecrets(document, options.secrets, log))
    this.daemonConsent = openDaemonConsent(document, options.mayRun)
    this.hosts = new Hosts({
      local: localHost({ directory: directory.file('sandboxes'), fork: options.forkAgent, parse: parseFromAgent, log }),
      network: (config, { acceptNew, allowCommands }) =>
        openConnectionPool({
          config,
          questions: allowCommands ? this.prompts.allowing : this.prompts.questions,
          acceptNew,
          onStep: this.#traces.recordStep,
        }),
      programs: options.programs,
      version: options.version,
      nodeFile: () => settings.get().nodeFile,
      log,
      onStep: this.#traces.recordStep,
    })
    this.thisMachine = new ThisMachine({
      isInUse: () => this.members.on(THIS_MACHINE).length > 0,
      confirm: options.mayRun,
    })
    const shells = (sshConfig: string | null): HostShells => this.thisMachine.among(this.network(sshConfig))
    this.#isWatching = !runsForCommand(options.mode)
    this.reported = new ReportedFilesStore(document, {
      hasAccess: (clusterId, nodeId) => this.members.serviceOf(clusterId, nodeId) !== null,
      ask: this.hooks.askFiles,
    })
    this.members = new MemberHosts({
      reportedOf: (clusterId, nodeId) => this.reported.of(clusterId, nodeId),
      clusterIds: () => modules.clusters.registry.list().map(({ id }) => id),
      state: (...args) => this.processes.state(...args),
      servicesOf: this.hooks.servicesOf,
      podOf: this.hooks.podOf,
      daemons: this.daemons,
      network: shells,
    })
    this.processes = new MemberProcesses({
      nowMs,
      hosts: this.members,
      endpointOf: (clusterId, nodeId) => placed(clusterId).find(({ id }) => id === nodeId)?.endpoint,
      signatureOf: this.hooks.signatureOf,
      figuresOf: (service) => this.used.figuresOf({ ...service, name: service.host }),
    })
    this.used = new UsedHosts({
      attached: {
        placed,
        hosted: (clusterId) => (this.#isWatching ? this.members.residents(clusterId, placed(clusterId)) : []),
        pathsOf: (member) => Object.values(this.processes.directoriesOf(member)).flat(),
        onHostResponse: (member) => {
          const observations = modules.clusters.live.lastPublishedView(member.clusterId)?.moment.observations
          if (observations?.some(({ nodeId, reachability }) => nodeId === member.nodeId && reachability === 'ok'))
            this.processes.refresh(member)
        },
      },
      nowMs,
      onStep: this.#traces.recordStep,
      onMetrics: (...args) => modules.clusters.activeRecorder?.recordHostMetrics(...args),
      network: shells,
      clusters: () => modules.clusters.registry.list(),
      targetOf: this.hooks.targetOf,
      stateOf: this.hooks.stateOf,
    })
    if (options.mode === 'history') this.used.close()
    this.#roaming = watchNetworkChanges(this.hosts, this.used)
    modules.clusters.hooks.ping.register(async (clusterId, timeoutMs) => {
      const { via, sshConfig = null } = this.hooks.targetOf(clusterId) ?? {}
      return via !== undefined && (await this.network(sshConfig).findBreak(via, timeoutMs)) === null
    })
    modules.clusters.hooks.sshHostsOf.register(
      (clusterId, members) =>
        new Map(this.members.residents(clusterId, members).map(({ nodeId, service }) => [nodeId, service.host])),
    )
  }

  handlers() {
    return hostHandlers({ prompts: this.prompts, traces: this.#traces, used: this.used })
  }

  onUpdate({ observations }: ClusterUpdate): void {
    for (const observation of observations) {
      this.processes.observe(observation)
      if (this.#isWatching) this.reported.observe(observation)
    }
  }

  forget(clusterId: string): void {
    this.processes.forget(clusterId)
    this.reported.forget(clusterId)
  }

  resume(): void {
    removeStaleTunnels()
  }

  onWake(): void {
    void this.#roaming.reconnect()
  }

  stop(): void {
    this.#roaming.close()
    this.used.close()
  }

  close(): void {
    this.daemons.close()
    this.hosts.close()
    this.kubernetes.close()
  }
}
