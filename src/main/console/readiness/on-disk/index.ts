/** Finds the members whose program or certificate has been replaced on disk, for any engine with host access. */
import { posix } from 'node:path'
import type { Service } from '#contract/operation-settings'
import { joined, t, TextError, textOf } from '#core/base'
import { isHostPath } from '#core/host'
import { missingPermission, NO_PERMISSION } from '#main/ssh/shell'
import type { Surveyed } from '../../diagnosis/changes/cluster-changes'
import { DeniedError } from '../../engines/connection/denial'
import type { EngineReadiness } from '../../engines/engine'
import { Sheet, type Member } from '../../engines/readiness'
import { forEachMember, uncheckedOf } from '../../engines/readiness/survey'
import type { MemberProcesses } from '../../hosts/detection/processes'
import type { HostedMember, MemberHosts } from '../../hosts/member-hosts'
import type { FindingSource } from '../checker'
import { findingOf } from './finding'
import { certificateScript, newerCertificate, newerProgram, programScript, type NewerFile } from './scripts'

interface Ports {
  readonly hosts: Pick<MemberHosts, 'read' | 'serviceOf'>
  readonly processes: Pick<MemberProcesses, 'examine' | 'inTurn'>
  readonly nowMs: () => number
}

interface Compared {
  readonly name: string
  readonly newer: readonly NewerFile[]
  /** Its gaps are what could not be read. */
  readonly sheet: Sheet
  /** By the monotonic clock. */
  readonly atMs: number
}

/** Sudo logs each look. */
const INTERVAL_MS = 3_600_000
const TIMEOUT_MS = 10_000
const PROGRAM = { code: 'program-on-disk', title: t`The program on disk`, grant: null }
const CERTIFICATE = { code: 'certificate-on-disk', title: t`The certificate on disk`, grant: null }
const HIDDEN = t`The SSH user may not inspect the server’s process. Allow it to run readlink and ls with sudo.`

const mayWait = ({ newer, sheet, atMs }: Compared): boolean =>
  newer.length === 0 && sheet.gaps.every(({ isDenied }) => isDenied) && performance.now() - atMs < INTERVAL_MS

function certificatePath({ sheet }: Member, rules: EngineReadiness | undefined): string | undefined {
  const [file, directory] = [rules?.certificate?.file, rules?.certificate?.directory].map((name) => {
    const setting = sheet.setting(name ?? '')
    return setting?.digest ? undefined : setting?.value
  })
  const path = file && (posix.isAbsolute(file) ? file : posix.join(directory ?? '', file))
  return isHostPath(path) ? path : undefined
}

export class FilesOnDisk implements FindingSource {
  /** By cluster, and then by member. */
  readonly #compared = new Map<string, ReadonlyMap<string, Compared>>()
  readonly #ports: Ports

  constructor(ports: Ports) {
    this.#ports = ports
  }

  current(clusterId: string): ReturnType<FindingSource['current']> {
    const members = [...(this.#compared.get(clusterId)?.values() ?? [])]
    const finding = findingOf(members)
    return { findings: finding ? [finding] : [], unchecked: uncheckedOf(members) }
  }

  /** Unless `isFresh`, a member is read once an hour, or again after a finding or a failure. Never throws. */
  async compare(surveyed: Surveyed, isFresh: boolean): Promise<void> {
    const { clusterId, observations } = surveyed.moment
    const earlier = this.#compared.get(clusterId)
    const results = new Map<string, Compared | undefined>(surveyed.members.map(({ id }) => [id, undefined]))
    await forEachMember(surveyed.members, async (member) => {
      const [nodeId, last] = [member.id, earlier?.get(member.id)]
      const service = this.#ports.hosts.serviceOf(clusterId, nodeId)
      if (!service || !observations.some((each) => each.nodeId === nodeId && each.reachability === 'ok')) return
      const isRecent = !isFresh && last !== undefined && mayWait(last)
      results.set(nodeId, isRecent ? last : await this.#compareOne({ clusterId, nodeId, service }, member, surveyed))
    })
    this.#compared.set(clusterId, new Map([...results].flatMap(([id, each]) => (each ? [[id, each]] : []))))
  }

  forget(clusterId: string): void {
    this.#compared.delete(clusterId)
  }

  async #compareOne(hosted: HostedMember, member: Member, surveyed: Surveyed): Promise<Compared> {
    const [{ service }, sheet] = [hosted, new Sheet()]
    const signal = AbortSignal.timeout(TIMEOUT_MS)
    // A container restarts with the image that it has, but with the files of its mounts.
    let hasItsFiles = service.daemon !== undefined
    const program = await sheet.attempt(PROGRAM, async () => {
      if (service.daemon !== undefined || service.container !== undefined) return null
      const { processes } = this.#ports
      const examined = await processes.inTurn(service.host, () => processes.examine(hosted, { signal }))
      if (!examined.ok && examined.error.code !== 'unsupported') throw new TextError(textOf(examined.error, 'message'))
      const finding = examined.ok ? examined.value.finding : undefined
      const server = finding?.kind === 'found' ? finding.server : finding?.kind === 'hidden' ? finding.process : null
      // Any other program at the member's address, such as a proxy, may present a certificate of its own.
      if (!server || server.facts('contained').length > 0) return null
      hasItsFiles = true
      if (finding?.kind === 'hidden') throw new DeniedError(HIDDEN)
      const { exitCode, output } = await this.#run(service, programScript(server.pid, server.user), signal)
      if (exitCode === NO_PERMISSION) throw new DeniedError(HIDDEN)
      if (exitCode !== 0) throw new TextError(t`The server’s process has ended.`)
      return newerProgram(output)
    })
    const certificate = await sheet.attempt(CERTIFICATE, async () => {
      const [path, presented] = [certificatePath(member, surveyed.rules), member.sheet.certificate]
      if (!hasItsFiles || path === undefined || presented === undefined) return null
      const { output } = await this.#run(service, certificateScript(path), signal)
      if (!output.includes('END CERTIFICATE'))
        throw new DeniedError(
          joined(t`No certificate can be read from ${path}.`, missingPermission(output) ?? undefined),
        )
      return newerCertificate(path, output, presented, this.#ports.nowMs())
    })
    const newer = [program, certificate].flatMap((each) => each ?? [])
    return { name: member.name, newer, sheet, atMs: performance.now() }
  }

  async #run(service: Service, script: string, signal: AbortSignal) {
    const ran = await this.#ports.hosts.read(service, script, { signal })
    if (!ran.ok) throw new TextError(textOf(ran.error, 'message'))
    return ran.value
  }
}
