/** Examines the process of a member, and remembers its ids and directories for when it has ended. */
import { posix } from 'node:path'
import { memberFacts } from '#contract/member-facts'
import type { Service } from '#contract/operation-settings'
import { fail, ok, t, type Result } from '#core/base'
import {
  figuresOf,
  isHostPath,
  VOLUMES_FUNCTION,
  volumesOf,
  type HostFigures,
  type MemberHostState,
  type ProcessSignature,
} from '#core/host'
import { knownOr, type NodeObservation } from '#core/observation'
import { shellQuote } from '#main/ssh'
import type { HostedMember, MemberHosts } from '../member-hosts'
import { findHost } from '../used-hosts'
import { layoutOf, type Layout } from './layout'
import { childrenOf, findProcess, parseProbe, probeScript, type ProcessFinding, type Probe, type Sought } from './probe'

export interface ProcessPorts {
  readonly hosts: Pick<MemberHosts, 'read' | 'serviceOf' | 'withReport'>
  readonly endpointOf: (clusterId: string, nodeId: string) => string | undefined
  readonly signatureOf: (clusterId: string) => Promise<ProcessSignature | undefined>
  readonly figuresOf: (service: Service) => HostFigures | null
  readonly nowMs: () => number
}

export interface Examined {
  readonly sought: Sought
  readonly probe: Probe
  readonly finding: ProcessFinding
  readonly layout: Layout | null
}

interface Remembered {
  readonly host: string
  readonly atMs: number
  readonly pids: readonly number[]
  readonly layout: Layout
}

/** A member is examined again after it was down, and otherwise this rarely: sudo logs each look. */
const EXAMINE_EVERY_MS = 3_600_000
const RETRY_MS = 60_000
const UNIT_PROPERTIES = 'ActiveState,SubState,Result,ExecMainCode,ExecMainStatus,ExecMainPID,NRestarts'

const keyOf = ({ clusterId, nodeId }: Omit<HostedMember, 'service'>): string => `${clusterId}/${nodeId}`

export class MemberProcesses {
  readonly #ports: ProcessPorts
  readonly #remembered = new Map<string, Remembered>()
  /** By the monotonic clock. */
  readonly #due = new Map<string, { readonly host: string; readonly atMs: number }>()
  /** The last read of each host. They take turns, since sshd allows ten sessions on a connection. */
  readonly #turns = new Map<string, Promise<unknown>>()

  constructor(ports: ProcessPorts) {
    this.#ports = ports
  }

  inTurn<Value>(host: string, work: () => Promise<Value>): Promise<Value> {
    const done = (this.#turns.get(host) ?? Promise.resolve()).then(work, work)
    this.#turns.set(host, done)
    return done
  }

  async examine(
    member: HostedMember,
    {
      signal,
      configFile,
    }: { readonly signal?: AbortSignal | undefined; readonly configFile?: string | undefined } = {},
  ): Promise<Result<Examined>> {
    const { clusterId, nodeId, service } = member
    const [endpoint = '', signature] = [
      this.#ports.endpointOf(clusterId, nodeId),
      await this.#ports.signatureOf(clusterId),
    ]
    if (signature === undefined) return fail('unsupported', t`The processes of this engine cannot be detected.`)
    const { address: sshAddress } = await findHost(service.host, service.sshConfig ?? null)
    const sought = {
      endpoint,
      signature,
      sshAddress,
      configFile: isHostPath(configFile) ? configFile : undefined,
      dataDir: this.#recall(member)?.layout.fields.dataDir ?? service.dataDir ?? service.pgdata,
    }
    const read = await this.#ports.hosts.read(service, probeScript(sought), {
      signal,
      timeoutMs: 20_000,
      charactersMax: 2 ** 20,
    })
    if (!read.ok) return read
    const probe = parseProbe(read.value.output)
    const finding = findProcess(probe, sought)
    if (finding.kind !== 'found') return ok({ sought, probe, finding, layout: null })
    const layout = layoutOf(probe, finding, sought)
    const own = [finding.main, ...(finding.server ? [finding.server] : [])]
    const pids = [...new Set([...own.map(({ pid }) => pid), ...own.flatMap(childrenOf)])].filter((pid) => pid > 0)
    this.#remembered.set(keyOf(member), { host: service.host, atMs: this.#ports.nowMs(), pids, layout })
    return ok({ sought, probe, finding, layout })
  }

  /** Examines the member in the background, if that is due. Call it while its host responds. */
  refresh(member: HostedMember): void {
    const [key, { host }] = [keyOf(member), member.service]
    const due = this.#due.get(key)
    if (due?.host === host && performance.now() < due.atMs) return
    this.#due.set(key, { host, atMs: performance.now() + EXAMINE_EVERY_MS })
    void this.inTurn(host, async () => {
      const examined = await this.examine(member).catch(() => null)
      if (!examined?.ok) this.#due.set(key, { host, atMs: performance.now() + RETRY_MS })
    })
  }

  observe(observation: NodeObservation): void {
    if (observation.reachability !== 'ok') this.#due.delete(keyOf(observation))
  }

  /** The directories whose volumes are monitored. */
  directoriesOf(member: HostedMember): Readonly<Record<'data' | 'logs', readonly string[]>> {
    const [{ dataDir, logFiles }, layout] = [
      memberFacts(this.#ports.hosts.withReport(member)),
      this.#recall(member)?.layout,
    ]
    const files = logFiles.length > 0 ? logFiles.map(({ value }) => value) : (layout?.fields.logFiles ?? [])
    return {
      data: [dataDir[0]?.value ?? layout?.fields.dataDir, ...(layout?.linked ?? [])].filter(isHostPath),
      logs: files.map((file) => posix.dirname(file)),
    }
  }

  /** Reads the host now. Fails without host access, or if the host does not respond. */
  async state(clusterId: string, nodeId: string, signal?: AbortSignal): Promise<Result<MemberHostState>> {
    const service = this.#ports.hosts.serviceOf(clusterId, nodeId)
    if (service === null) return fail('no-host-access', t`Host access is not set up for this member.`)
    const member = { clusterId, nodeId, service }
    const examined = await this.examine(member, { signal })
    if (!examined.ok && examined.error.code !== 'unsupported') return examined
    const directories = this.directoriesOf(member)
    const paths = [...directories.data, ...directories.logs]
    const script = [
      `exec 2>/dev/null\n${VOLUMES_FUNCTION}\nvolumes ${paths.map(shellQuote).join(' ')}`,
      service.unit ? `$limit systemctl show -p ${UNIT_PROPERTIES} ${shellQuote(service.unit)}` : '',
      'date +%z; cat /proc/meminfo /proc/uptime',
    ]
    const read = await this.#ports.hosts.read(service, script.join('\n'), { signal })
    if (!read.ok) return read
    const [{ output }, nowMs] = [read.value, this.#ports.nowMs()]
    const lines = output.split('\n')
    const { memory, uptimeMs } = figuresOf({ asked: '', clock: '', heardAtMs: nowMs, lines }, null, nowMs)
    const bootedAtMs = knownOr(uptimeMs, null) === null ? null : nowMs - Number(uptimeMs)
    const remembered = this.#recall(member)
    const pids = remembered && remembered.atMs >= (bootedAtMs ?? 0) ? remembered.pids : []
    const [, sign, hours, minutes] = /^([+-])(\d\d)(\d\d)$/m.exec(output) ?? []
    const unit = Array.from(
      output.matchAll(/^(\w{1,20})=([\w-]{0,40})$/gm),
      ([, key = '', value = '']) => [key, value] as const,
    )
    const clock = this.#ports.figuresOf(service)?.clock
    return ok({
      process: examined.ok ? processState(examined.value, pids) : 'unknown',
      pids,
      volumes: volumesOf(lines, paths).map(({ paths: held, latencyMs: _latencyMs, ...volume }) => ({
        ...volume,
        holds: (['data', 'logs'] as const).filter((kind) => directories[kind].some((each) => held.includes(each))),
      })),
      memory: knownOr(memory, null),
      bootedAtMs,
      clockAheadMs: (clock && knownOr(clock, null)?.aheadMs) ?? null,
      utcOffsetMinutes: sign === undefined ? null : (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)),
      unit: unit.length > 0 ? Object.fromEntries(unit.slice(0, 10)) : null,
    })
  }

  forget(clusterId: string): void {
    for (const map of [this.#remembered, this.#due])
      for (const key of map.keys()) if (key.startsWith(`${clusterId}/`)) map.delete(key)
  }

  #recall(member: HostedMember): Remembered | undefined {
    const remembered = this.#remembered.get(keyOf(member))
    return remembered?.host === member.service.host ? remembered : undefined
  }
}

function processState({ finding, probe }: Examined, [mainPid]: readonly number[]): MemberHostState['process'] {
  if (finding.kind === 'found') return finding.main.isStopped || finding.server?.isStopped ? 'stopped' : 'running'
  return finding.kind === 'absent' && !probe.processes.some(({ pid }) => pid === mainPid) ? 'absent' : 'unknown'
}
