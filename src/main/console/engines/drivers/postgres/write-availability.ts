/** Determines why a primary rejects or blocks writes. Pure. */
import type { EngineRuleCode, GroupObservation, Reading } from '#core/observation'
import { PATIENCE_MS } from '#core/progress'
import { syncWaitMs, type WorkHistory } from './work-history'
import { keepsAborting, type Diagnosis } from './diagnosis'
import type { Downstream } from './peers'
import type { Status } from './queries'
import { applicationDatabases, isOff, serverSetting, effectiveSetting } from './settings'
import { canCommit, commitsWait, requiredAcksOf } from './synchronous-commit'

const READ_ONLY = 'default_transaction_read_only'
const WRAPAROUND_AGE = 2 ** 31 - 1
/** How many IDs before wraparound the server stops assigning them (varsup.c, multixact.c). */
const RESERVED_IDS = {
  since14: { xids: 3_000_000, multixacts: 3_000_000 },
  before14: { xids: 1_000_000, multixacts: 100 },
} as const
const NAMES_MAX = 5

/** Without an `effect` on all writes, the finding's rule defines whether it stops some. */
interface Finding extends Reading {
  readonly effect?: 'writesRefused' | 'writesInDoubt'
}

const formatNames = (names: readonly string[]): string =>
  [...names.slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? ['…'] : [])].join(', ')

function readOnlyFindings(status: Status): Finding[] {
  const databases = applicationDatabases(status)
  const isReadOnly = (database: string, role: string | null = null): boolean =>
    !isOff(effectiveSetting(status, READ_ONLY, database, role))
  const overrides = status.overrides.filter(({ name }) => name === READ_ONLY)
  /** Returns the overrides of roles for which a database is, or is not, read-only in contrast to all other roles. */
  const exceptions = (areReadOnly: boolean) =>
    overrides.filter(
      ({ role }) =>
        role !== null &&
        databases.some(
          (database) => isReadOnly(database, role) === areReadOnly && isReadOnly(database) !== areReadOnly,
        ),
    )
  const rolesOf = (some: typeof overrides): string[] => [...new Set(some.flatMap(({ role }) => role ?? []))]
  const [readOnlyDatabases, restricted] = [databases.filter((database) => isReadOnly(database)), exceptions(true)]
  const server = serverSetting(status, READ_ONLY)
  // An exception for a superuser is only maintenance access.
  if (readOnlyDatabases.length === databases.length && exceptions(false).every(({ isSuperuser }) => isSuperuser)) {
    const isForAll = overrides.some(({ database, role, value }) => database === null && role === null && !isOff(value))
    const detail = isForAll
      ? 'ALTER ROLE ALL'
      : server?.value === 'on'
        ? server.source
        : `ALTER DATABASE ${formatNames(readOnlyDatabases)}`
    return [{ effect: 'writesRefused', rule: 'postgres.read-only', detail }]
  }
  const writers = rolesOf(restricted.filter(({ isWriter }) => isWriter))
  const affected = [...readOnlyDatabases.map((name) => `DATABASE ${name}`), ...writers.map((name) => `ROLE ${name}`)]
  if (affected.length > 0) return [{ rule: 'postgres.read-only-in-part', detail: formatNames(affected) }]
  const isHidden = status.settings.some(({ name, source }) => name === READ_ONLY && source.includes('user'))
  return [
    ...(restricted.length > 0
      ? [{ rule: 'postgres.read-only-roles', detail: formatNames(rolesOf(restricted)) } as const]
      : []),
    ...(isHidden ? [{ rule: 'postgres.read-only-hidden' } as const] : []),
  ]
}

function exhaustionFindings({ primary, versionNumber, sessions }: Status, { topClient }: Diagnosis): Finding[] {
  const reserved = RESERVED_IDS[versionNumber >= 140_000 ? 'since14' : 'before14']
  if ((primary?.xidAge ?? 0) >= WRAPAROUND_AGE - reserved.xids)
    return [{ effect: 'writesRefused', rule: 'postgres.xids-exhausted' }]
  if ((primary?.multixactAge ?? 0) >= WRAPAROUND_AGE - reserved.multixacts)
    return [{ rule: 'postgres.multixacts-exhausted' }]
  return sessions && sessions.open >= sessions.allowed
    ? [{ rule: 'postgres.connections-exhausted', detail: [sessions.allowed, topClient].filter(Boolean).join('; ') }]
    : []
}

/** Writes that fit into existing pages still succeed. */
const diskFindings = ({ status, commits }: WorkHistory, { isDiskFull }: Diagnosis): Finding[] =>
  isDiskFull
    ? [
        {
          rule: 'postgres.disk-full',
          ...(keepsAborting(status) &&
            status.nowMs - (commits?.lastMs ?? 0) >= PATIENCE_MS.writes && { effect: 'writesRefused' }),
        },
      ]
    : []

function standbyFindings(work: WorkHistory, downstreams: readonly Downstream[]): Finding[] {
  const [{ status }, value] = [work, syncWaitMs(work)]
  // Only sessions that raise synchronous_commit themselves wait.
  if (!commitsWait(status)) return value === undefined ? [] : [{ rule: 'postgres.commits-wait', value }]
  // With too few standbys, `waitsFor` reports the cause.
  if (!canCommit(requiredAcksOf(status, downstreams))) return []
  if (canCommit(requiredAcksOf(status, downstreams, ['down', 'overdue']))) return []
  const overdue = downstreams.filter(({ liveness, sender }) => liveness === 'overdue' && sender.sync !== 'async')
  return [
    {
      effect: 'writesInDoubt',
      rule: 'postgres.standby-overdue',
      detail: formatNames(overdue.map(({ member, peer }) => member?.name ?? peer.name ?? '')),
    },
  ]
}

type Verdict = Pick<GroupObservation, NonNullable<Finding['effect']>>

export function writeAvailabilityOf(
  work: WorkHistory,
  diagnosis: Diagnosis,
  downstreams: readonly Downstream[],
): { readonly verdict: Verdict; readonly readings: Reading[] } {
  const { status } = work
  const findings =
    status.primary === null
      ? []
      : [
          ...readOnlyFindings(status),
          ...exhaustionFindings(status, diagnosis),
          ...diskFindings(work, diagnosis),
          ...standbyFindings(work, downstreams),
        ]
  const verdict: { -readonly [Effect in keyof Verdict]: EngineRuleCode } = {}
  const readings = findings.map(({ effect, ...reading }) => {
    if (effect !== undefined) verdict[effect] ??= reading.rule
    return reading
  })
  return { verdict, readings }
}
