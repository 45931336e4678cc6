/** A container, as the Engine API describes it. */
import * as v from 'valibot'
import { TEMPORARY_LABEL } from './process'

export const PROJECT_LABEL = 'com.docker.compose.project'
type Labels = Readonly<Record<string, string>>

const text = v.nullish(v.string(), '')
const count = v.nullish(v.number(), 0)
const flag = v.nullish(v.boolean(), false)
const list = <Item extends v.GenericSchema>(item: Item) => v.nullish(v.array(item), [])
const record = <Item extends v.GenericSchema>(item: Item) => v.nullish(v.record(v.string(), item), {})
/** 0 if it has not happened. */
const time = v.pipe(
  text,
  v.transform((each) => Math.max(0, Date.parse(each) || 0)),
)
const id = v.pipe(v.string(), v.hexadecimal())
const bindings = record(list(v.object({ HostIp: text, HostPort: text })))

/** What outlasts a container. */
export interface Identity {
  /** Empty without a project. */
  readonly project: string
  readonly service: string
  /** The service, for its first replica; otherwise the container's name. Both resolve in the project's network. */
  readonly name: string
}

/** While Compose replaces a container, one of the two has an id in front of its name. */
const plainName = (name: string): string => name.replace(/^\/?([\da-f]{12}_)?/, '')

/** Null for temporary containers, and those of `compose run`. */
export function identityOf(containerName: string, labels: Labels): Identity | null {
  if (TEMPORARY_LABEL in labels || labels['com.docker.compose.oneoff'] === 'True') return null
  const name = plainName(containerName)
  // The other labels may be inherited from an image that Compose has built.
  const number = labels['com.docker.compose.container-number']
  if (number === undefined) return { project: '', service: name, name }
  const service = labels['com.docker.compose.service'] ?? name
  return { project: labels[PROJECT_LABEL] ?? '', service, name: number === '1' ? service : name }
}

export const summariesSchema = v.array(
  v.object({
    Id: id,
    Names: list(v.string()),
    Image: text,
    State: text,
    Labels: record(v.string()),
    NetworkSettings: v.nullish(v.object({ Networks: record(v.object({ EndpointID: text, IPAddress: text })) })),
  }),
)
export type Summary = v.InferOutput<typeof summariesSchema>[number]

/** A linked container also has names such as /app/db. */
export const identityOfSummary = ({ Names, Labels }: Summary): Identity | null =>
  identityOf(Names.find((each) => each.lastIndexOf('/') <= 0) ?? '', Labels)

const inspectedSchema = v.object({
  Id: id,
  Name: text,
  Created: time,
  Path: text,
  Args: list(v.string()),
  Image: text,
  RestartCount: count,
  State: v.object({
    Status: text,
    OOMKilled: flag,
    ExitCode: count,
    Error: text,
    StartedAt: time,
    FinishedAt: time,
    Health: v.nullish(v.object({ Status: text, Log: list(v.object({ End: time, ExitCode: count, Output: text })) })),
  }),
  Config: v.object({
    Hostname: text,
    Domainname: text,
    User: text,
    WorkingDir: text,
    Image: text,
    Tty: flag,
    StopTimeout: count,
    Env: list(v.string()),
    Labels: record(v.string()),
    ExposedPorts: record(v.unknown()),
  }),
  HostConfig: v.object({
    NetworkMode: text,
    AutoRemove: flag,
    Tmpfs: record(v.unknown()),
    UsernsMode: text,
    GroupAdd: list(v.string()),
    ExtraHosts: list(v.string()),
    PortBindings: bindings,
    RestartPolicy: v.nullish(v.object({ Name: text }), {}),
  }),
  Mounts: list(v.object({ Type: text, Name: text, Source: text, Destination: text, RW: flag })),
  NetworkSettings: v.object({
    Ports: bindings,
    Networks: record(
      v.object({
        IPAddress: text,
        IPPrefixLen: count,
        IPAMConfig: v.nullish(v.object({ IPv4Address: text })),
        GlobalIPv6Address: text,
        Gateway: text,
        Aliases: list(v.string()),
      }),
    ),
  }),
})

const tcpPortOf = (key: string): number[] => (key.endsWith('/tcp') ? [Number.parseInt(key, 10)] : [])

export const containerSchema = v.pipe(
  inspectedSchema,
  v.transform(({ State: state, Config: config, HostConfig: host, NetworkSettings: network, ...rest }) => ({
    ...(identityOf(rest.Name, config.Labels) ?? { project: '', service: '', name: '' }),
    id: rest.Id,
    containerName: plainName(rest.Name),
    hostname: config.Hostname,
    domain: config.Domainname,
    image: config.Image,
    imageId: rest.Image,
    labels: config.Labels,
    /** The entry point with its arguments. Like `environment`, it may hold passwords. */
    command: [rest.Path, ...rest.Args],
    environment: new Map(config.Env.map((each) => [each.replace(/=[^]*/, ''), each.replace(/^[^=]*=?/, '')])),
    user: config.User,
    workingDirectory: config.WorkingDir,
    hasTerminal: config.Tty,
    mounts: rest.Mounts,
    memoryPaths: Object.keys(host.Tmpfs),
    /** What another container needs to see the same owners of files, and the same host names. */
    surroundings: { UsernsMode: host.UsernsMode, GroupAdd: host.GroupAdd, ExtraHosts: host.ExtraHosts },
    isRemovedOnStop: host.AutoRemove,
    /** 0 unless it has its own grace period. */
    stopSeconds: config.StopTimeout,
    restartPolicy: host.RestartPolicy.Name || 'no',
    /** The restarts by that policy since the last manual start. */
    restartCount: rest.RestartCount,
    /** created, running, paused, restarting, removing, exited or dead. */
    status: state.Status,
    exitCode: state.ExitCode,
    isOomKilled: state.OOMKilled,
    /** Why Docker could not start it. */
    error: state.Error,
    health: state.Health ?? null,
    createdAtMs: rest.Created,
    startedAtMs: state.StartedAt,
    finishedAtMs: state.FinishedAt,
    networkMode: host.NetworkMode,
    networks: Object.entries(network.Networks).map(([name, each]) => ({ name, ...each })),
    exposedPorts: Object.keys(config.ExposedPorts).flatMap(tcpPortOf),
    /** A stopped container has only those with a fixed number. */
    published: Object.entries({ ...host.PortBindings, ...network.Ports })
      .flatMap(([key, all]) =>
        tcpPortOf(key).flatMap((port) => all.map((each) => ({ port, host: each.HostIp, hostPort: +each.HostPort }))),
      )
      .filter(({ hostPort }) => hostPort > 0),
  })),
)
export type Container = v.InferOutput<typeof containerSchema>

/** The names that lead to it and outlast it. */
export function lastingNamesOf(container: Container): string[] {
  const { service, containerName, hostname, networks } = container
  const names = new Set([service, containerName, hostname, ...networks.flatMap(({ Aliases }) => Aliases)])
  return [...names].filter((each) => each !== container.id.slice(0, 12)).sort()
}

export const isRunning = ({ status }: Container): boolean => status === 'running' || status === 'paused'
