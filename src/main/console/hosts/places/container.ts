/** A member in a container, which is found by its service at each use. */
import { isIP } from 'node:net'
import { Readable } from 'node:stream'
import type { Route } from '#contract/engines'
import type { Service } from '#contract/operation-settings'
import { commandLine } from '#contract/receivers'
import { containerAddressOf, fail, ok, splitHostPort, t, type Failure, type Result } from '#core/base'
import { VOLUMES_FUNCTION, volumesOf, type MemberHostState } from '#core/host'
import type { ExpectedMember } from '#core/observation'
import { addressHostOf } from '#core/observe'
import { collect, daemonOf, exec, type Container, type Project } from '#main/docker'
import { readOutput } from '#main/docker/output'
import { shellQuote, type ScriptResult } from '#main/ssh'
import { runCommand } from './container-commands'
import { readDefinition } from './container-definition'
import { fateLines } from './container-fate'
import { readLogFiles } from './container-log-files'
import { shifted, unreadable, type RawLog } from './log-source'
import { limitsOf, readTail } from './log-tail'
import type { Command, Definition, LogRequest, Place } from './place'

const VOLUMES_TIMEOUT_MS = 5_000
/** The exit codes of a command that cannot be run, or was not found. */
const NOT_EXECUTED = [126, 127]

/** The service of a member that is reached through its project. Its commands are only shown: the API does the work. */
function containerService(route: Route, name: string): Service {
  const { project = '', daemon } = route.compose ?? {}
  const isService = project !== '' && !(name.startsWith(project) && /[-_]\d+$/.test(name))
  const command = (action: string): string =>
    commandLine(['docker', ...(isService ? ['compose', '-p', project] : []), action, name])
  return {
    host: containerAddressOf(project, name),
    daemon: daemonOf(route, daemon).daemon,
    ...(route.sshConfig !== undefined && { sshConfig: route.sshConfig }),
    stop: command('stop'),
    start: command('start'),
  }
}

/** By member id. Empty unless the route leads into containers. */
export function containerServices(route: Route | null, members: readonly ExpectedMember[]): Record<string, Service> {
  if (route?.compose === undefined) return {}
  return Object.fromEntries(
    members.flatMap(({ id, endpoint }) => {
      const { host } = splitHostPort(endpoint)
      return addressHostOf(endpoint) === undefined || isIP(host) ? [] : [[id, containerService(route, host)]]
    }),
  )
}

export class ContainerPlace implements Place {
  readonly project: Project
  readonly name: string
  readonly #service: Service | undefined

  constructor(project: Project, name: string, service?: Service) {
    this.project = project
    this.name = name
    this.#service = service
  }

  /** Inspects the member's present container. */
  async find(): Promise<Result<Container>> {
    const found = await this.project.find(this.name)
    if (!found.ok) return found
    return found.value ? ok(found.value) : fail('not-found', t`${this.name} has no container.`)
  }

  async read(script: string, signal: AbortSignal, charactersMax: number): Promise<Result<ScriptResult>> {
    const container = await this.find()
    if (container.ok && container.value.status !== 'running')
      return fail('not-running', t`${this.name}’s container is not running.`)
    const started = container.ok ? await exec(this.project.client, container.value.id, ['sh']) : container
    const input = `{ (eval ${shellQuote(script)}); } </dev/null 2>&1; exit\n`
    const ran = started.ok ? await collect(started.value, signal, { input, charactersMax }) : started
    return ran.ok && NOT_EXECUTED.includes(ran.value.exitCode) && ran.value.output.includes('OCI runtime')
      ? fail('unsupported', t`${this.name}’s image has no shell.`)
      : ran
  }

  async state(): Promise<Result<MemberHostState>> {
    const found = await this.project.find(this.name)
    if (!found.ok) return found
    const container = found.value
    return ok({
      process: container?.status === 'paused' ? 'stopped' : 'absent',
      pids: [],
      volumes: [],
      memory: null,
      bootedAtMs: null,
      clockAheadMs: null,
      utcOffsetMinutes: null,
      unit: null,
      ...(container?.status === 'running' && (await this.#stateInside(container))),
    })
  }

  async readLogs(request: LogRequest): Promise<RawLog[]> {
    const { selection, offsetMs, signal } = request
    const { project, name } = this
    const failed = (error: Failure): RawLog =>
      unreadable('container', name, { ...error, code: error.code === 'bad-answer' ? 'failed' : 'unreachable' })
    const found = await project.find(name)
    if (!found.ok) return [failed(found.error)]
    const container = found.value
    const range = shifted(selection, offsetMs)
    const end = range.untilMs === null ? `tail=${limitsOf(range).linesMax}` : `until=${Math.ceil(range.untilMs / 1e3)}`
    const query = `since=${Math.max(0, Math.floor(range.sinceMs / 1_000))}&${end}`
    const read = (output: Readable) => readTail(output, range)
    const own = container && (await readOutput(project.client, container, { query, signal }, read))
    const past = project.history.of(name)
    const removed = past.outputs.filter((each) => !own?.ok || each.container.id !== container?.id)
    const kept = await read(Readable.from([removed.map(({ text }) => text).join('')], { objectMode: false }))
    const tail = own ? (own.ok ? own.value : failed(own.error)) : { ...kept, lines: [] }
    const lines = [...(tail.isTruncated ? [] : kept.lines), ...tail.lines, ...fateLines(container, past)]
    const files = container ? await readLogFiles(project, container, this.#service, request) : []
    return [{ ...tail, kind: 'container', name, offsetMs, lines }, ...files]
  }

  /** The name of a scaled service resolves to all of its replicas. */
  async peerName(): Promise<Result<string>> {
    const found = await this.find()
    if (!found.ok) return found
    const { service, containerName, networkMode, networks } = found.value
    if (networkMode === 'host') return ok('localhost')
    if (networks.every(({ name }) => name === 'bridge' || name === 'none'))
      return fail(
        'unsupported',
        t`${this.name} has no name that other containers can resolve.`,
        t`Connect the containers to a user-defined network.`,
      )
    const isScaled = this.project.containers.some((each) => each.service === service && each.name !== service)
    return ok(isScaled ? containerName : service)
  }

  run(command: Command, service: Service): Promise<ScriptResult> {
    return runCommand(this.project, this.name, service, command)
  }

  async definition(): Promise<Result<Definition | null>> {
    const [found, peerName] = await Promise.all([this.find(), this.peerName()])
    if (!found.ok) return found.error.code === 'not-found' ? ok(null) : found
    return readDefinition(this.project, found.value, peerName.ok ? peerName.value : null)
  }

  async #stateInside({ mounts, startedAtMs }: Container): Promise<Partial<MemberHostState>> {
    const mounted = mounts.filter(({ RW, Type }) => RW && Type !== 'tmpfs').map(({ Destination }) => Destination)
    const paths = mounted.length > 0 ? mounted : ['/']
    const script = `exec 2>/dev/null\n${VOLUMES_FUNCTION}\ngrep -h -e '^State:.T' -e '^Name:' /proc/[0-9]*/status\nlimit=; volumes ${paths.map(shellQuote).join(' ')}`
    const ran = await this.read(script, AbortSignal.timeout(VOLUMES_TIMEOUT_MS), 64 * 1024)
    const output = ran.ok ? ran.value.output : ''
    const programs = [...new Set(Array.from(output.matchAll(/^Name:\t(.+)$/gm), ([, name = '']) => name))]
    return {
      process: output.includes('(stopped)') ? 'stopped' : 'running',
      ...(programs.length > 0 && { container: { startedAtMs, programs } }),
      volumes: volumesOf(output.split('\n'), paths).map(({ mount, usedBytes, totalBytes, inodes }) => ({
        mount,
        usedBytes,
        totalBytes,
        inodes,
        holds: ['data'],
      })),
    }
  }
}
