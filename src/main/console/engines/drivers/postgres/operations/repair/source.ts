/** How a member's host logs in at the leader, and what it learns there. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import { remedy, t, truncate } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import type { Rejoin, Target } from '#console/operations/repair/hook'
import { namedDirectory, reportedDirectory } from '#console/operations/member-facts'
import { directoryOf, fieldsOf, readHost } from '#console/operations/repair/host'
import { addressOf } from '#console/operations/repair/address'
import { proven } from '#console/operations/repair/shell'
import { responds } from '#console/operations/restart/readiness'
import { OperationError } from '#console/operations/verb'
import { launchOf } from '#console/operations/deployment'
import { DEFAULTS } from '../../constants'
import { addressesOf, formatConninfo, parseConninfo, secretsOf, withoutSecrets, type Conninfo } from '../../conninfo'
import { findDataDirectory } from '../data-directory'
import {
  allMembers,
  applicationNameOf,
  hasUpstream,
  readConninfo,
  readMember,
  readResponding,
  upstreamOf,
  type Member,
  type PgContext,
} from '../server'
import { FILE_KEYWORDS, pointedAt, replicationAddressOf } from '../succession'
import { targetOf, type Identity } from './directory'
import { hex, parseSwitches, type History } from './timelines'

export interface Source {
  /** The member's primary_conninfo, without secrets. */
  readonly conninfo: Conninfo
  /** The member whose primary_conninfo has the secrets; null for its own files. */
  readonly secretsFrom: string | null
  /** '' for none. */
  readonly slot: string
  /** The slots of members that stream from elsewhere. */
  readonly otherSlots: readonly string[]
  /** The slots of members that may stream from this one. */
  readonly followerSlots: readonly string[]
}

export async function identify(context: PgContext, repair: Rejoin): Promise<{ leader: Member; identity: Identity }> {
  const { cluster, member, service } = repair
  const [leader, reported] = [await readMember(context, repair.leader), reportedDirectory(cluster, member.id)]
  const directory = directoryOf(
    repair,
    namedDirectory(repair) ?? (await findDataDirectory(context, cluster, member, service))?.path,
  )
  const identity = {
    directory,
    systemId: leader.server.systemId,
    major: Math.floor(leader.server.versionNumber / 10_000),
    isOwnPort: `[ "$port" = ${shellQuote(addressOf(cluster, member.id).port)} ]`,
    mayBeEmpty:
      reported !== undefined ||
      launchOf(service)
        .split(/[\s'"=]/)
        .includes(directory),
  }
  return { leader, identity }
}

export async function readOwn(
  context: Pick<PgContext, 'shell'>,
  target: Target,
): Promise<{ conninfo: Conninfo; slot: string }> {
  const script = `${proven(target)}\nprintf 'conninfo=%s\\nslot=%s\\n' "$(setting primary_conninfo)" "$(setting primary_slot_name)"`
  const { conninfo = '', slot = '' } = fieldsOf(await readHost(context, target, script))
  return { conninfo: parseConninfo(conninfo), slot }
}

/** False if the member's own source is another member than the leader, or is gone. A virtual address may be neither. */
async function mayLeadTo(context: PgContext, target: Target, conninfo: Conninfo): Promise<boolean> {
  const { cluster, member, leader } = target
  const sources = addressesOf(conninfo).map(({ host, port }) => ({ host, port: port || String(DEFAULTS.port) }))
  const isSource = (id: string): boolean =>
    id === upstreamOf(cluster, member.id) || sources.some((each) => isDeepStrictEqual(each, addressOf(cluster, id)))
  if (!('host' in conninfo) || allMembers(cluster).some(({ id }) => id !== leader?.id && isSource(id))) return false
  const script = `! pg_isready -q -d ${shellQuote(formatConninfo(conninfo))} || echo ready`
  return (await readHost(context, target, script)).trim() === 'ready'
}

/** It logs in as the other standbys do, with its own name, slot and files. */
export async function findSource(context: PgContext, target: Target, leader: Member): Promise<Source> {
  const { cluster, member } = target
  const others = allMembers(cluster).filter(
    ({ id }) => id !== member.id && id !== leader.id && responds(cluster.moment, id),
  )
  const [own, standbys] = await Promise.all([readOwn(context, target), readResponding(context, others)])
  const peer = standbys.find(({ id, server }) => upstreamOf(cluster, id) === leader.id && hasUpstream(server))
  const model = peer ?? (hasUpstream(leader.server) ? leader : null)
  const { application_name: modelName, ...template } = model?.server.conninfo ?? withoutSecrets(own.conninfo)
  const kept = Object.entries(own.conninfo).filter(([keyword]) => FILE_KEYWORDS.includes(keyword))
  const name = [own.conninfo['application_name'], modelName && member.name].find(
    (each) => each && !standbys.some(({ server }) => applicationNameOf(server) === each),
  )
  const otherSlots = [
    leader,
    ...standbys.filter(({ id }) => ![null, member.id].includes(upstreamOf(cluster, id))),
  ].flatMap(({ server }) => server.settings.primary_slot_name || [])
  const fromName = member.name.toLowerCase().replace(/\W/g, '_').slice(0, 55)
  const slots = own.slot || otherSlots.length > 0 ? [own.slot, fromName, `${fromName}_standby`] : []
  // Another standby may have been given the address of the leader's container.
  const isNamed = Boolean(cluster.services[leader.id]?.deployment?.peerName)
  const isAddressed =
    !isNamed && (peer !== undefined || (model === null && (await mayLeadTo(context, target, template))))
  // A server that has always been the primary has no source that would show the network of replication.
  const routed = model === null ? { ...leader, server: { ...leader.server, conninfo: template } } : leader
  return {
    conninfo: {
      ...(isAddressed ? template : pointedAt(template, replicationAddressOf(cluster, routed, member))),
      ...Object.fromEntries(kept),
      ...(name && { application_name: name }),
      ...(cluster.replicationUser !== null && { user: cluster.replicationUser }),
    },
    secretsFrom: model?.id ?? null,
    slot: slots.find((each) => /^\w+$/.test(each) && !otherSlots.includes(each)) ?? '',
    otherSlots,
    followerSlots: standbys
      .flatMap(({ server }) => server.settings.primary_slot_name || [])
      .filter((slot) => !otherSlots.includes(slot)),
  }
}

/** They are read when they are needed, and never stored. */
export async function readSecrets(context: PgContext, target: Target, { secretsFrom }: Source): Promise<Conninfo> {
  const conninfo =
    secretsFrom === null ? (await readOwn(context, target)).conninfo : await readConninfo(context.control(secretsFrom))
  const password = target.leader && context.control(target.leader.id).access.replication?.password
  return { ...secretsOf(conninfo), ...(password && { password }) }
}

export type LoginKind = 'replication' | 'operator'

export async function exportPassword(
  context: PgContext,
  target: Target,
  source: Source,
  kind: LoginKind = 'replication',
): Promise<string> {
  const password =
    kind === 'operator'
      ? target.leader && context.control(target.leader.id).access.auth?.password
      : (await readSecrets(context, target, source))['password']
  return password ? `export PGPASSWORD=${shellQuote(password)}` : ''
}

/** A shell word. Under the member's name, a copy would count as a synchronous standby. */
export const connectionTo = ({ conninfo }: Source, more: Conninfo = {}): string =>
  shellQuote(formatConninfo({ ...conninfo, application_name: 'quorate_rejoin', ...more }))

export const sqlConnection = ({ cluster }: Target, source: Source, kind: LoginKind): string =>
  connectionTo(source, { dbname: 'postgres', ...(kind === 'operator' && { user: cluster.operatorUser ?? '' }) })

export const REWIND_FUNCTIONS = [
  'pg_ls_dir(text, boolean, boolean)',
  'pg_stat_file(text, boolean)',
  'pg_read_binary_file(text)',
  'pg_read_binary_file(text, bigint, bigint, boolean)',
]

export async function findRewindLogin(
  context: PgContext,
  target: Target,
  source: Source,
): Promise<{ rewindLogin: LoginKind | null; tried: LoginKind[] }> {
  const tried: LoginKind[] = []
  const held = REWIND_FUNCTIONS.map((each) => `has_function_privilege('${each}', 'EXECUTE')`).join(' and ')
  const query = shellQuote(`select not pg_is_in_recovery() and ${held}`)
  for (const kind of ['replication', 'operator'] as const) {
    // The operator's password goes to a host only if it is of use there.
    const control = context.control(target.leader?.id ?? '')
    if (
      kind === 'operator' &&
      !(await control.readAsOperator(`select to_json(${held})::text`, v.boolean()).catch(() => false))
    )
      break
    tried.push(kind)
    const script = `${await exportPassword(context, target, source, kind)}\npsql -XwAt -d ${sqlConnection(target, source, kind)} -c ${query} || :`
    if ((await readHost(context, target, script)).trim() === 't') return { rewindLogin: kind, tried }
  }
  return { rewindLogin: null, tried }
}

/** Asks over a replication connection from the member's host, and so shows that it can stream. */
export async function readHistory(
  context: PgContext,
  target: Target,
  source: Source,
  { name, server }: Member,
  { sendsPassword } = { sendsPassword: true },
): Promise<History> {
  const { timeline, systemId } = server
  const script = `${sendsPassword ? await exportPassword(context, target, source) : ''}
psql -XwAt -d ${connectionTo(source, { replication: 'true' })} -c IDENTIFY_SYSTEM ${timeline > 1 ? `-c 'TIMELINE_HISTORY ${timeline}'` : ''} 2>&1 | cut -f1,2`
  const output = await readHost(context, target, script)
  const switches = parseSwitches(output)
  if (output.includes(`${systemId}|${timeline}|`) && (timeline === 1 || switches.length > 0))
    return { timeline, switches }
  const [{ host }, reason] = [target.service, truncate(output.replace(/\s+/g, ' ').trim(), 300)]
  throw new OperationError({
    message: t`${host} cannot replicate from ${name}: ${reason}`,
    advice: t`Check pg_hba.conf on ${name}, or set a login${remedy.by('cluster operator', 'CLUSTER --replication-user USER --replication-password-file FILE')}`,
  })
}

/**
 * Reads the file on the leader's host, or else asks from the member's host with the login that it has. It sends no
 * password: the count of lost writes runs unattended, on a host that has just failed.
 */
export async function findHistory(
  context: PgContext,
  repair: Rejoin,
  identity: Identity,
  leader: Member,
): Promise<History> {
  const [target, service, { timeline, settings }] = [
    targetOf(repair, identity),
    repair.cluster.services[leader.id],
    leader.server,
  ]
  if (timeline === 1) return { timeline, switches: [] }
  if (service !== undefined && settings.data_directory) {
    const there = targetOf({ ...repair, member: leader, service }, { ...identity, directory: settings.data_directory })
    const script = `cut -f1,2 "$dir/pg_wal/${hex(timeline)}.history"`
    const switches = await readHost(context, there, script).then(parseSwitches, () => [])
    if (switches.length > 0) return { timeline, switches }
  }
  return readHistory(context, target, await findSource(context, target, leader), leader, { sendsPassword: false })
}
