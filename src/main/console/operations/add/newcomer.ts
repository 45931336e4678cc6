/**
 * The provisional member of `add`. It exists only in the snapshot of its plan, so nothing polls it, alerts on it or
 * routes to it, and a plan that is dropped leaves nothing. Pure.
 */
import type { CommandSyntax } from '#contract/member-facts'
import { serviceSchema, type ControlledService } from '#contract/operation-settings'
import type { Refusal } from '#contract/operations'
import { isRunning, needsDecision, type Run, type VerbInput } from '#contract/plans'
import { joinHostPort, parseHostPort, remedy, t, type Translations } from '#core/base'
import type { ClusterMoment, ExpectedMember } from '#core/observation'
import * as v from 'valibot'
import { factsOf } from '../member-facts'
import { addressOf, splitEndpoint } from '../repair/address'
import { idOfAddress } from '../unidentified'
import type { ClusterSnapshot, Newcomer } from '../verb'
import type { Join, MemberFiles } from './hook'

const HOST = /^(\w[\w.-]*|[\da-f]*:[\da-f:.]+)$/

const badArgument = (message: Translations, advice: Translations): Refusal => ({
  code: 'bad-argument',
  message,
  advice,
})

/** Returns the snapshot with its newcomer among the members. */
export function withNewcomer(cluster: ClusterSnapshot): ClusterSnapshot {
  const { newcomer, moment, services } = cluster
  if (newcomer === undefined) return cluster
  const { service, ...member } = newcomer
  return {
    ...cluster,
    moment: { ...moment, expected: [...moment.expected, { ...member, voter: false }] },
    services: { ...services, [member.id]: service },
  }
}

/** The value that all have; undefined if they differ. */
const shared = <Value>(values: readonly Value[]): Value | undefined =>
  new Set(values.map((each) => JSON.stringify(each))).size === 1 ? values[0] : undefined

/** The members that hold data and have host commands. That excludes sentinels. */
const modelsOf = (cluster: ClusterSnapshot) =>
  cluster.moment.expected.flatMap((member) => {
    const service = cluster.services[member.id]
    const groups = cluster.moment.observations.find(({ nodeId }) => nodeId === member.id)?.groups ?? []
    const holdsData = groups.some(({ kind = 'data' }) => kind === 'data')
    return service && holdsData ? { cluster, member, service } : []
  })

export function usualFiles(cluster: ClusterSnapshot, syntax: CommandSyntax | undefined): MemberFiles {
  const all = modelsOf(cluster).map((each) => factsOf(each, { syntax }))
  const [dataDir, configFile] = (['dataDir', 'configFile'] as const).map((name) =>
    shared(all.flatMap((each) => each[name][0]?.value ?? [])),
  )
  return { ...(dataDir && { dataDir }), ...(configFile && { configFile }) }
}

function serviceOf(cluster: ClusterSnapshot, input: VerbInput, endpoint: string): ControlledService | Refusal {
  const { host, port } = splitEndpoint(endpoint)
  const services = modelsOf(cluster).map(({ service }) => service)
  const usual = <Field extends keyof ControlledService>(field: Field) => shared(services.map((each) => each[field]))
  const isOwn = input.start !== undefined || input.stop !== undefined
  const [start, stop] = isOwn ? [input.start, input.stop] : [usual('start'), usual('stop')]
  const specifyCommands = t`Specify the new server’s commands with ${remedy.flag('--start')} and ${remedy.flag('--stop')}.`
  if (start === undefined || stop === undefined)
    return badArgument(
      isOwn
        ? t`Specify the stop and start commands together.`
        : t`The other members have no stop and start commands in common that the new server could use.`,
      specifyCommands,
    )
  const user = shared(services.map((each) => /^[^@/]+@/.exec(each.host)?.[0])) ?? ''
  const neighbour = cluster.moment.expected.find(
    ({ id }) => cluster.services[id] && addressOf(cluster, id).host === host,
  )
  const sshHost = input.host ?? cluster.services[neighbour?.id ?? '']?.host ?? user + host
  const owner = modelsOf(cluster).find(
    ({ member, service }) =>
      service.host === sshHost && service.stop === stop && addressOf(cluster, member.id).port !== port,
  )
  if (owner !== undefined)
    return badArgument(t`On ${sshHost}, these commands control ${owner.member.name}.`, specifyCommands)
  const given = {
    host: sshHost,
    sshConfig: usual('sshConfig'),
    stop,
    start,
    dataDir: input.dataDir,
    configFile: input.configFile,
    binDir: usual('binDir'),
    runAs: usual('runAs'),
    ...(!isOwn && { unit: usual('unit'), logFiles: usual('logFiles') }),
  }
  const parsed = v.safeParse(serviceSchema, JSON.parse(JSON.stringify(given)))
  if (parsed.success) return { ...parsed.output, stop, start }
  return badArgument(
    t`The data directory and the configuration file must be absolute paths.`,
    t`Specify an absolute path on the host.`,
  )
}

export function newcomerOf(cluster: ClusterSnapshot, input: VerbInput, leaderId: string): Newcomer | Refusal {
  const address = parseHostPort(input.address?.toLowerCase() ?? '')
  const port = address?.port ?? Number(addressOf(cluster, leaderId).port)
  if (address === null || !HOST.test(address.host) || port === 0)
    return badArgument(t`The address must be a host, or a host and a port.`, t`For example: 10.0.0.4, or db4:5433`)
  const endpoint = joinHostPort(address.host, port)
  const known = cluster.moment.expected.find((each) => each.endpoint.toLowerCase() === endpoint)
  if (known !== undefined)
    return badArgument(
      t`${endpoint} is already a member, as ${known.name}.`,
      t`To give that member a new copy of the data, rejoin it with ${remedy.flag('--rebuild')}.`,
    )
  const service = serviceOf(cluster, input, endpoint)
  return 'code' in service ? service : { id: idOfAddress(endpoint), name: endpoint, endpoint, service }
}

/** Returns the member as which the polls have found the newcomer, by the engine's own id. */
export function foundIn({ expected }: ClusterMoment, { cluster, member, addresses }: Join): ExpectedMember | undefined {
  const own = addressOf(cluster, member.id)
  return expected.find(({ id, endpoint }) => {
    const { host, port } = splitEndpoint(endpoint.toLowerCase())
    const isNew = id === member.id || !cluster.moment.expected.some((each) => each.id === id)
    return isNew && port === own.port && [own.host, ...addresses].includes(host)
  })
}

/** True for a member that the polls have found while the run that adds it is unfinished, and may yet be undone. */
export const isProvisional = (run: Run | null, memberId: string): boolean =>
  run?.plan.input.address !== undefined && (isRunning(run) || needsDecision(run)) && !(memberId in run.plan.members)
