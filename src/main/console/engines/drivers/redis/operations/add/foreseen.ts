/**
 * Describes a new server for the readiness checks. The monitoring login often may read neither settings nor users,
 * and a stopped server reports nothing. So the login for changes and the files fill in the rest, also for the members.
 */
import * as v from 'valibot'
import type { Explanation } from '#contract/plans'
import { present, t } from '#core/base'
import { Sheet } from '#console/engines/readiness'
import type { Join } from '#console/operations/add/hook'
import { isListening, outputOn } from '#console/operations/add/host'
import type { Foreseen, Joined } from '#console/operations/afterwards/outcome'
import { observationOf } from '#console/operations/restart/readiness'
import { DEFAULT_USER } from '../../constants'
import { READINESS } from '../../readiness'
import { canonicalName, DEFAULTS, normalized, readFiles } from '../../readiness/saved'
import type { RedisContext } from '../control'
import { loginsOf, NO_PASSWORD, savedLogins, SOME_PASSWORD, SPLIT_USERS, type Logins } from './logins'

export interface NewServer {
  readonly file: string
  /** The run gives it the replication login. */
  readonly getsLogin: boolean
}

interface Server {
  readonly id: string
  readonly sheet: Sheet
  readonly file: string
  readonly start: string
  readonly isRunning: boolean
}

const { masterauth: _masterauth, masteruser: _masteruser, requirepass: _requirepass, ...PLAIN_DEFAULTS } = DEFAULTS
const COMPARED: Readonly<Record<string, string>> = {
  ...PLAIN_DEFAULTS,
  save: '3600 1 300 100 60 10000',
  databases: '16',
  'replica-ignore-maxmemory': 'yes',
}
const ARGUMENT = /\s['"]?--([\w-]+)['"]?\s+(?:"([^"]*)"|'([^']*)'|([^\s;&|<>]+))/g
const USER = 'user.'

const ONLY_FILES: Explanation = {
  message: t`The monitoring login may not read all settings and users, so only the main settings and the passwords were compared, as far as they could be read.`,
  advice: t`Grant +config|get and +acl|list to the monitoring login, also on the new server.`,
}
const stopped = (name: string): Explanation => ({
  message: t`${name} is stopped, so only its files were compared. It is checked again once it has started, before it gets any data.`,
})

const hasUsers = ({ sheet }: Server): boolean => sheet.prefixes.includes(USER)
const hasSettings = ({ sheet }: Server): boolean => sheet.settings.has('databases')

const argumentsOf = (start: string): [string, string][] =>
  Array.from(
    start.replace(/^.*?(\b(redis|valkey)-server\b|$)/s, '').matchAll(ARGUMENT),
    ([, name = '', double, single, bare]) => [canonicalName(name), double ?? single ?? bare ?? ''],
  )

/** The login for changes may be allowed to read what the monitoring login may not. */
async function readSettings(context: RedisContext, { id, isRunning }: Server): Promise<[string, string][]> {
  const found: [string, string][] = []
  for (const name of isRunning ? ['requirepass', ...Object.keys(COMPARED)] : []) {
    const value = await context.control(id).setting(name)
    if (value === null) break
    found.push([name, value])
  }
  return found
}

/** Enters the settings that its sheet lacks. Returns the logins that its files and settings give it. */
async function complete(context: RedisContext, server: Server): Promise<{ logins: Logins; hasFiles: boolean }> {
  const { id, sheet, file, start } = server
  const onHost = (script: string): Promise<string> => outputOn(context, id, script)
  const files = await readFiles(file, onHost, { filter: SPLIT_USERS }).catch(() => null)
  const overriding = [...argumentsOf(start), ...(await readSettings(context, server))]
  const values = new Map([...(files ? [...Object.entries(COMPARED), ...files.saved] : []), ...overriding])
  for (const [name, value] of values)
    if (name in COMPARED && !sheet.settings.has(name)) sheet.set(name, normalized(name, value))
  return { logins: savedLogins([...(files?.directives ?? []), ...overriding]), hasFiles: files !== null }
}

/** A password may have been set or removed where no file shows it, so a running server is asked too. */
async function readLogins(context: RedisContext, server: Server): Promise<Logins> {
  const { logins, hasFiles } = await complete(context, server)
  if (hasUsers(server)) {
    const lines = v.parse(v.array(v.string()), await context.control(server.id).read('acl', 'list'))
    return loginsOf(lines.map((line) => line.split(' ').slice(1)))
  }
  if (hasFiles) server.sheet.prefixes.push(USER)
  if (!server.isRunning) return logins
  if (await context.control(server.id).admitsAnyone()) logins.set(DEFAULT_USER, [NO_PASSWORD])
  else if (logins.get(DEFAULT_USER)?.includes(NO_PASSWORD)) logins.set(DEFAULT_USER, [SOME_PASSWORD])
  return logins
}

/** Replaces the users of all sheets with their logins. */
async function compareLogins(context: RedisContext, servers: readonly Server[]): Promise<void> {
  const all = await Promise.all(servers.map(async (each) => ({ ...each, logins: await readLogins(context, each) })))
  const isAnyUnknown = all.some(({ logins }) => logins.get(DEFAULT_USER)?.includes(SOME_PASSWORD))
  for (const { sheet, logins } of all) {
    for (const name of sheet.settings.keys()) if (name.startsWith(USER)) sheet.settings.delete(name)
    if (isAnyUnknown && !logins.get(DEFAULT_USER)?.includes(NO_PASSWORD)) logins.set(DEFAULT_USER, [SOME_PASSWORD])
    sheet.set(USER + DEFAULT_USER, 'off')
    for (const [name, passwords] of logins) {
      const raw = ['on', ...passwords].join(' ')
      sheet.set(USER + name, raw, {}, raw.replace(/\?\S*/g, '#<HASH>'))
    }
  }
}

/** A sentinel's observation is the only one that the reader uses, so the primary's stands in. */
async function readRunning(
  context: RedisContext,
  { cluster, member, leader, service }: Join,
  sheet: Sheet,
): Promise<void> {
  const control = context.control(member.id)
  const observation = present(observationOf(cluster.moment, leader.id), 'a leader has been observed')
  const onHost = (script: string): Promise<string> => outputOn(context, member.id, script)
  const about = { endpoint: member.name, isLeader: false, operatorUser: null, start: service.start }
  await READINESS.read({ ...about, control, access: control.access, observation, onHost }, sheet)
}

export async function foresee(
  context: RedisContext,
  join: Join,
  { file, getsLogin }: NewServer,
  { leader, replicas }: Joined<Sheet>,
): Promise<Foreseen<Sheet>> {
  const [sheet, isRunning] = [new Sheet(), await isListening(context, join)]
  if (isRunning) await readRunning(context, join, sheet)
  const members = [leader, ...replicas].map((each) => ({
    ...each,
    file: each.sheet.facts.get('config_file') ?? '',
    start: join.cluster.services[each.id]?.start ?? '',
    isRunning: true,
  }))
  const servers = [...members, { id: join.member.id, sheet, file, start: join.service.start, isRunning }]
  const isAllRead = servers.every((each) => hasUsers(each) && hasSettings(each))
  if (!servers.every(hasUsers)) await compareLogins(context, servers)
  else if (!isAllRead) await Promise.all(servers.map((each) => complete(context, each)))
  if (getsLogin) for (const name of ['masterauth', 'masteruser']) sheet.settings.delete(name)
  // It will hold the primary's data.
  const used = Number(leader.sheet.facts.get('used'))
  const valueOf = (name: string): string | undefined => sheet.setting(name)?.value
  sheet.note('used', used)
  sheet.note(
    'evicts',
    valueOf('maxmemory-policy') !== 'noeviction' && used > (Number(valueOf('maxmemory')) || Infinity),
  )
  const isExcluded = valueOf('replica-priority') === '0'
  return {
    sheet,
    ...(!isAllRead && { doubt: isRunning ? ONLY_FILES : stopped(join.member.name) }),
    ...(isExcluded && { ineligible: { reason: 'priority', setting: 'replica-priority 0' } }),
  }
}
