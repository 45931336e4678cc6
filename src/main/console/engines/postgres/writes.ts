/** Why a primary refuses or blocks writes. Pure. */
import type { EngineRuleCode, GroupObservation, Reading } from '../../../../core/observation'
import type { Progress } from './liveness'
import type { Served } from './peers'
import type { Status } from './questions'
import { databasesOf, isOff, serverSetting, settingFor } from './settings'
import { canCommit, commitsWait, confirmationOf } from './synchronous'

const READ_ONLY = 'default_transaction_read_only'
const WRAPAROUND_AGE = 2 ** 31 - 1
/** How many IDs before wraparound the server stops assigning them (varsup.c, multixact.c). */
const RESERVED_IDS = {
  since14: { xids: 3_000_000, multixacts: 3_000_000 },
  before14: { xids: 1_000_000, multixacts: 100 },
} as const
const BLOCKED_AFTER_MS = 5_000
const NAMES_MAX = 5

/** Without an `effect` on all writes, its rule says whether it stops some. */
interface Finding extends Reading {
  readonly effect?: 'writesRefused' | 'writesInDoubt'
}

const listOf = (names: readonly string[]): string =>
  [...names.slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? ['…'] : [])].join(', ')

function readOnly(status: Status): Finding[] {
  const databases = databasesOf(status)
  const isReadOnly = (database: string, role: string | null = null): boolean =>
    !isOff(settingFor(status, READ_ONLY, database, role))
  const overrides = status.overrides.filter(({ name }) => name === READ_ONLY)
  /** Roles for which a database is, or is not, read-only in contrast to all other roles. */
  const exceptions = (areReadOnly: boolean) =>
    overrides.filter(
      ({ role }) =>
        role !== null &&
        databases.some(
          (database) => isReadOnly(database, role) === areReadOnly && isReadOnly(database) !== areReadOnly,
        ),
    )
  const rolesOf = (some: typeof overrides): string[] => [...new Set(some.flatMap(({ role }) => role ?? []))]
  const [closed, restricted] = [databases.filter((database) => isReadOnly(database)), exceptions(true)]
  const server = serverSetting(status, READ_ONLY)
  // An exception for a superuser is a way in for maintenance.
  if (closed.length === databases.length && exceptions(false).every(({ isSuperuser }) => isSuperuser)) {
    const isForAll = overrides.some(({ database, role, value }) => database === null && role === null && !isOff(value))
    const detail = isForAll
      ? 'ALTER ROLE ALL'
      : server?.value === 'on'
        ? server.source
        : `ALTER DATABASE ${listOf(closed)}`
    return [{ effect: 'writesRefused', rule: 'postgres.read-only', detail }]
  }
  const writers = rolesOf(restricted.filter(({ isWriter }) => isWriter))
  const affected = [...closed.map((name) => `DATABASE ${name}`), ...writers.map((name) => `ROLE ${name}`)]
  if (affected.length > 0) return [{ rule: 'postgres.read-only-in-part', detail: listOf(affected) }]
  const isHidden = status.settings.some(({ name, source }) => name === READ_ONLY && source.includes('user'))
  return [
    ...(restricted.length > 0
      ? [{ rule: 'postgres.read-only-roles', detail: listOf(rolesOf(restricted)) } as const]
      : []),
    ...(isHidden ? [{ rule: 'postgres.read-only-hidden' } as const] : []),
  ]
}

function exhausted({ primary, versionNumber, sessions: { open, allowed } }: Status): Finding[] {
  const reserved = RESERVED_IDS[versionNumber >= 140_000 ? 'since14' : 'before14']
  if ((primary?.xidAge ?? 0) >= WRAPAROUND_AGE - reserved.xids)
    return [{ effect: 'writesRefused', rule: 'postgres.xids-exhausted' }]
  if ((primary?.multixactAge ?? 0) >= WRAPAROUND_AGE - reserved.multixacts)
    return [{ rule: 'postgres.multixacts-exhausted' }]
  return open >= allowed ? [{ rule: 'postgres.connections-exhausted', detail: String(allowed) }] : []
}

function blocked(status: Status, { blockedMs }: Progress, served: readonly Served[]): Finding[] {
  const isBlocked = blockedMs >= BLOCKED_AFTER_MS
  // Only sessions that raise synchronous_commit themselves wait.
  if (!commitsWait(status)) return isBlocked ? [{ rule: 'postgres.commits-wait', value: blockedMs }] : []
  // With too few standbys, `waitsFor` names the cause.
  if (!canCommit(confirmationOf(status, served))) return []
  if (isBlocked) return [{ effect: 'writesRefused', rule: 'postgres.commits-blocked' }]
  if (canCommit(confirmationOf(status, served, ['down', 'overdue']))) return []
  const overdue = served.filter(({ liveness, sender }) => liveness === 'overdue' && sender.sync !== 'async')
  return [
    {
      effect: 'writesInDoubt',
      rule: 'postgres.standby-overdue',
      detail: listOf(overdue.map(({ member, peer }) => member?.name ?? peer.name ?? '')),
    },
  ]
}

type Verdict = Pick<GroupObservation, NonNullable<Finding['effect']>>

export function writesOf(
  status: Status,
  progress: Progress,
  served: readonly Served[],
): { readonly verdict: Verdict; readonly readings: Reading[] } {
  const findings =
    status.primary === null ? [] : [...readOnly(status), ...exhausted(status), ...blocked(status, progress, served)]
  const verdict: { -readonly [Effect in keyof Verdict]: EngineRuleCode } = {}
  const readings = findings.map(({ effect, ...reading }) => {
    if (effect !== undefined) verdict[effect] ??= reading.rule
    return reading
  })
  return { verdict, readings }
}
