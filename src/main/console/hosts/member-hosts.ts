/** The approved host of each member of an attached cluster, and the one way to read from it. */
import type { ReportedFiles, Service } from '#contract/operation-settings'
import { errorText, fail, mapText, parseContainerAddress, redactMessage, t, type Result } from '#core/base'
import type { MemberHostState } from '#core/host'
import type { ExpectedMember } from '#core/observation'
import { addressHostOf } from '#core/observe'
import type { Daemons } from '#main/docker'
import { PRIVILEGES, type ScriptResult } from '#main/ssh'
import { intercept } from '../platform/seam'
import { ContainerPlace } from './places/container'
import { hostPlace } from './places/host'
import type { Place } from './places/place'
import { podPlace } from './places/pod'
import type { MemberPod } from './places/pod-log'
import type { HostShell, HostShells } from './this-machine'

export type HostName = Pick<Service, 'host' | 'sshConfig' | 'daemon'>

export interface HostedMember {
  readonly clusterId: string
  readonly nodeId: string
  readonly service: Service
}

export interface ReadOptions {
  readonly signal?: AbortSignal | undefined
  /** It includes connecting. */
  readonly timeoutMs?: number
  /** Only the end of longer output is kept. */
  readonly charactersMax?: number
}

export interface MemberHostsPorts {
  readonly clusterIds: () => readonly string[]
  readonly servicesOf: (clusterId: string) => Readonly<Record<string, Service>>
  readonly reportedOf: (clusterId: string, nodeId: string) => ReportedFiles | undefined
  readonly state: (clusterId: string, nodeId: string, signal?: AbortSignal) => Promise<Result<MemberHostState>>
  readonly podOf: (clusterId: string, nodeId: string) => MemberPod | null
  readonly daemons: Pick<Daemons, 'project'>
  readonly network: (sshConfig: string | null) => Pick<HostShells, 'connect'>
}

export class MemberHosts {
  readonly #ports: MemberHostsPorts

  constructor(ports: MemberHostsPorts) {
    this.#ports = ports
  }

  placeAt(service: Service): Place {
    const { daemon, host, sshConfig } = service
    const address = parseContainerAddress(host)
    return daemon === undefined || address === null
      ? hostPlace(service, (name) => this.connect(name), this.#ports.state)
      : new ContainerPlace(this.#ports.daemons.project({ daemon, sshConfig }, address.project), address.name, service)
  }

  /** Empty without access. A member in a pod may also have an SSH host, which then comes first. */
  placesOf(clusterId: string, nodeId: string): Place[] {
    const service = this.serviceOf(clusterId, nodeId)
    const pod = this.#ports.podOf(clusterId, nodeId)
    return [
      ...(service ? [this.placeAt(this.withReport({ clusterId, nodeId, service }))] : []),
      ...(pod ? [podPlace(pod)] : []),
    ]
  }

  /** Reads the member's process and volumes now. Fails without host access, or if the host does not respond. */
  readonly state: MemberHostsPorts['state'] = async (clusterId, nodeId, signal) =>
    this.placesOf(clusterId, nodeId)[0]?.state(clusterId, nodeId, signal) ??
    fail('no-host-access', t`Host access is not set up for this member.`)

  /** Adds what the member's server has said about its files. */
  withReport<Own extends Service>({ clusterId, nodeId, service }: HostedMember & { readonly service: Own }): Own {
    const reported = this.#ports.reportedOf(clusterId, nodeId)
    return reported ? { ...service, reported } : service
  }

  /** Null without host access. */
  serviceOf(clusterId: string, nodeId: string): Service | null {
    return this.inCluster(clusterId).find((each) => each.nodeId === nodeId)?.service ?? null
  }

  inCluster(clusterId: string): HostedMember[] {
    return Object.entries(this.#ports.servicesOf(clusterId)).map(([nodeId, service]) => ({
      clusterId,
      nodeId,
      service,
    }))
  }

  /**
   * Returns those of `members` that run on their SSH host. One that has nothing but the commands of members at several
   * addresses only controls them from afar.
   */
  residents(clusterId: string, members: readonly ExpectedMember[]): HostedMember[] {
    const hosted = this.inCluster(clusterId).filter(({ service }) => service.daemon === undefined)
    if (hosted.length === 0) return hosted
    const addresses = new Map(members.map(({ id, endpoint }) => [id, addressHostOf(endpoint)]))
    const current = hosted.filter(({ nodeId }) => addresses.has(nodeId))
    return current.filter(
      ({ nodeId, service: { host, unit, container, logFiles, dataDir, pgdata } }) =>
        (unit ?? container ?? logFiles ?? dataDir ?? pgdata) !== undefined ||
        current.every((each) => each.service.host !== host || addresses.get(each.nodeId) === addresses.get(nodeId)),
    )
  }

  /** Returns the members of all clusters that have this SSH host. */
  on(host: string): HostedMember[] {
    return this.#ports
      .clusterIds()
      .flatMap((clusterId) => this.inCluster(clusterId))
      .filter(({ service }) => service.host === host)
  }

  /** The shared connection, for output that streams. Do not close it. */
  connect({ host, sshConfig }: HostName): Promise<Result<HostShell>> {
    return this.#ports.network(sshConfig ?? null).connect(host)
  }

  /** Runs a script that changes nothing, with the functions of `PRIVILEGES`. Its output includes standard error. */
  async read(
    name: HostName,
    script: string,
    { signal, timeoutMs = 10_000, charactersMax = 256 * 1024 }: ReadOptions = {},
  ): Promise<Result<ScriptResult>> {
    const deadline = new AbortController()
    const timer = setTimeout(() => deadline.abort(), timeoutMs)
    const ended = AbortSignal.any([deadline.signal, ...(signal ? [signal] : [])])
    const late = fail('timeout', t`${name.host} did not respond in time.`)
    const run = async (): Promise<Result<ScriptResult>> => {
      const whole = `export LC_ALL=C; cd /\n${PRIVILEGES}\n${script}`
      return ended.aborted ? late : this.placeAt(name).read(whole, ended, charactersMax)
    }
    return new Promise<Result<ScriptResult>>((resolve) => {
      ended.addEventListener('abort', () => resolve(late), { once: true })
      intercept('host-script', { host: name.host, script, signal: ended }, run).then(resolve, (error: unknown) =>
        resolve(
          fail(
            'connection-lost',
            mapText(errorText(error), (each) => redactMessage(each)),
          ),
        ),
      )
    }).finally(() => clearTimeout(timer))
  }
}
