/**
 * Patroni's own settings that `set` changes. Patroni stores any value unchecked, and then adjusts or ignores it, so
 * every limit is checked here. Pure.
 */
import type { Assignment } from '#contract/plans'
import { bySurface, remedy, t, type Translations } from '#core/base'
import { named } from '#console/engines/readiness'
import { invalid, outOfRange, WEAKER } from '#console/operations/set/bounds'
import type { Catalogue } from '#console/operations/set/catalogue'
import type { MemberChange, Move, Objection, Reading, Review, SettingState } from '#console/operations/set/hook'
import { argumentFor, type ClusterSnapshot } from '#console/operations/verb'
import { isVersionAtLeast } from '#console/engines/versions'
import { CATALOGUE as POSTGRES_CATALOGUE } from '../../postgres/operations/set/catalogue'
import { isNeverSynchronous } from '../promotion'
import { acceptsWrites, type MemberStatus } from '../responses'
import type { Config } from './control'

export const SYNCHRONOUS_MODE = 'synchronous_mode'
const LAG_LIMIT = 'maximum_lag_on_failover'
const START_TIMEOUT = 'primary_start_timeout'

/** In seconds. The minimums are those of `_validate_and_adjust_timeouts`; the maximum is that of a Consul session. */
export const TTL_MIN = 20
const [LOOP_WAIT_MIN, RETRY_TIMEOUT_MIN, TIMING_MAX] = [1, 3, 86_400]
/** Below one WAL page, ordinary lag already keeps a standby from being promoted. */
export const USABLE_LAG_BYTES = 8_192
export const DEFAULT_LAG_BYTES = 1_048_576

type Definition =
  | { readonly fallback: number; readonly least: number; readonly most: number }
  | { readonly fallback: false; readonly words: readonly string[] }

const DEFINITIONS: Readonly<Record<string, Definition>> = {
  ttl: { fallback: 30, least: TTL_MIN, most: TIMING_MAX },
  loop_wait: { fallback: 10, least: LOOP_WAIT_MIN, most: TIMING_MAX },
  retry_timeout: { fallback: 10, least: RETRY_TIMEOUT_MIN, most: TIMING_MAX },
  primary_start_timeout: { fallback: 300, least: 0, most: TIMING_MAX },
  maximum_lag_on_failover: { fallback: DEFAULT_LAG_BYTES, least: 0, most: Number.MAX_SAFE_INTEGER },
  synchronous_mode: { fallback: false, words: ['true', 'false', 'quorum'] },
  failsafe_mode: { fallback: false, words: ['true', 'false'] },
}
export const SETTABLE_NAMES = Object.keys(DEFINITIONS)
/** The first version that knows a setting or value. Earlier ones take it for "off". */
const SINCE: Readonly<Record<string, string>> = { 'failsafe_mode=true': '3.0', 'synchronous_mode=quorum': '4.0' }

const OWN_NAMES = named(`patroni.* ttl loop_wait retry_timeout maximum_lag_on_* (primary|master)_st*_timeout
  synchronous_(mode*|node_count) failsafe_mode check_timeline postgresql.*`)

export const isOwn = ({ name }: Pick<Assignment, 'name'>): boolean => OWN_NAMES.test(name)
export const withoutPrefix = (name: string): string => name.replace(/^patroni\./, '')

/** Readiness lists them beside PostgreSQL's, so there `ttl` is `patroni.ttl`. Either spelling is accepted. */
export const readinessName = (name: string): string => (isOwn({ name }) ? `patroni.${withoutPrefix(name)}` : name)
const spellings = (names: string): RegExp => named(`(patroni.)?(${names})`)

export function spell(name: string): string {
  const plain = withoutPrefix(name).replace(/^master_start_timeout$/, START_TIMEOUT)
  return isOwn({ name: plain }) ? plain : name
}

export const CATALOGUE: Catalogue = [
  {
    names: spellings('ttl'),
    warning: t`If the store is ZooKeeper, each member opens a new session for a new ttl, and that can cause a failover.`,
  },
  {
    names: spellings(SYNCHRONOUS_MODE),
    warningIfOn: t`In synchronous mode, each commit waits for a standby, and Patroni promotes only a synchronous standby.`,
  },
  {
    names: spellings(START_TIMEOUT),
    warning: t`A crashed primary that is not back within primary_start_timeout is replaced, and loses its unreplicated writes.`,
  },
  { names: spellings(SETTABLE_NAMES.join(' ')) },
  {
    names: spellings('synchronous_(mode_strict|node_count) maximum_lag_on_syncnode check_timeline'),
    refused: 'durability',
  },
  { names: spellings('(primary|master)_stop_timeout postgresql.(use_*|remove_data_*)'), refused: 'unlisted' },
  ...POSTGRES_CATALOGUE,
]

/** What a member's reading adds to its settings. */
export interface OwnFacts {
  /** In seconds, once the change has applied. */
  readonly timings: Timings
  /** How long a cycle may take until then. */
  readonly loopWaitSeconds: number
  /** The key of primary_start_timeout, which had another name before version 3. */
  readonly startTimeoutKey: string
  /** It is a standby that Patroni may choose. */
  readonly mayBeSynchronous: boolean
}

type Timings = Readonly<Record<'ttl' | 'loop_wait' | 'retry_timeout', number>>

/** The key of the dynamic configuration. */
export const ownKeyOf = (name: string, { startTimeoutKey }: Pick<OwnFacts, 'startTimeoutKey'>): string =>
  name === START_TIMEOUT ? startTimeoutKey : name

/** As JSON, with the type that patronictl would give it. */
export function jsonOf(value: string | null): string | number | boolean | null {
  if (value === 'true' || value === 'false') return value === 'true'
  return value !== null && /^\d{1,15}$/.test(value) ? Number(value) : value
}

export const scalarOf = (value: unknown): string | null =>
  ['string', 'number', 'bigint', 'boolean'].includes(typeof value) ? String(value) : null

const wordOf = (value: string): string =>
  value
    .toLowerCase()
    .replace(/^(on|yes|1)$/, 'true')
    .replace(/^(off|no|0)$/, 'false')

function canonical({ name, value }: Assignment): string | Objection {
  const definition: Definition = DEFINITIONS[name] ?? { fallback: false, words: [] }
  if ('words' in definition)
    return definition.words.includes(wordOf(value)) ? wordOf(value) : invalid(name, definition.words)
  const { least, most } = definition
  const amount = /^\d+$/.test(value) ? Number(value) : Number.NaN
  return amount >= least && amount <= most ? String(amount) : outOfRange(name, String(least), String(most))
}

function runningIn(config: Config, key: string): string {
  const definition = DEFINITIONS[key.replace('master', 'primary')]
  const former = key === 'primary_start_timeout' ? config['master_start_timeout'] : undefined
  const stored = scalarOf(config[key] ?? former) ?? String(definition?.fallback)
  if (definition === undefined || !('words' in definition)) return stored
  return definition.words.includes(wordOf(stored)) ? wordOf(stored) : 'false'
}

export function whyNotOwnDirection({ name, running, wanted }: Move): Objection | null {
  const value = canonical({ name, value: wanted })
  if (typeof value !== 'string') return value
  const restoresFailover = Number(running) < USABLE_LAG_BYTES && Number(wanted) <= DEFAULT_LAG_BYTES
  const isWeaker =
    (name === SYNCHRONOUS_MODE && wanted === 'false' && running !== 'false') ||
    (name === LAG_LIMIT && Number(wanted) > Number(running) && !restoresFailover)
  return isWeaker ? { name, ...WEAKER } : null
}

export const leastTtlOf = ({ loop_wait, retry_timeout }: Omit<Timings, 'ttl'>): number => loop_wait + 2 * retry_timeout

/** Keeps the timings that the user has named, if they allow that, and else raises ttl. */
function timingsThatFit(timings: Timings, given: readonly string[]): Timings {
  const { ttl } = timings
  const atMost = (key: keyof Timings, most: number): number =>
    given.includes(key) ? timings[key] : Math.min(timings[key], Math.floor(most))
  const loop = atMost('loop_wait', given.includes('retry_timeout') ? ttl - 2 * timings.retry_timeout : ttl / 3)
  const lowered = { ttl, loop_wait: loop, retry_timeout: atMost('retry_timeout', (ttl - loop) / 2) }
  const fits = loop >= LOOP_WAIT_MIN && lowered.retry_timeout >= RETRY_TIMEOUT_MIN && leastTtlOf(lowered) <= ttl
  return given.includes('ttl') && fits ? lowered : { ...timings, ttl: Math.max(TTL_MIN, leastTtlOf(timings)) }
}

function whyTtlTooShort(cluster: ClusterSnapshot, settings: readonly Move[], timings: Timings): Objection | null {
  const given = settings.map(({ name }) => name).filter((key) => key in timings)
  const { ttl, loop_wait: loop, retry_timeout: retry } = timings
  if (given.length === 0 || leastTtlOf(timings) <= ttl) return null
  const fitting = Object.entries(timingsThatFit(timings, given)).map(([key, value]) => `${key}=${value}`)
  return {
    name: given.join(', '),
    kind: 'invalid',
    message: t`loop_wait + 2 × retry_timeout must not exceed ttl, but ${loop} + 2 × ${retry} is more than ${ttl}. The leader lock could expire under a running primary.`,
    advice: bySurface(
      t`Plan values that fit${remedy.by('plan', argumentFor(cluster.info), 'set', ...fitting)}`,
      t`These values fit: ${fitting.join(' ')}`,
    ),
  }
}

function whyIgnored(member: string, { patroni, role }: MemberStatus, { name, wanted }: Move): Objection | null {
  const assignment = `${name}=${wanted}`
  const since = SINCE[assignment]
  const refuse = (message: Translations): Objection => ({ name, kind: 'invalid', message })
  if (since !== undefined && !isVersionAtLeast(patroni.version, since))
    return refuse(t`${assignment} needs Patroni ${since} or later, and ${member} runs ${patroni.version}.`)
  return name === SYNCHRONOUS_MODE && role === 'standby_leader'
    ? refuse(t`Patroni ignores synchronous_mode in a standby cluster.`)
    : null
}

/** `config` is the member's own copy of the dynamic configuration. */
export function readOwn(
  cluster: ClusterSnapshot,
  { name: member, status, config }: { readonly name: string; readonly status: MemberStatus; readonly config: Config },
  assignments: readonly Assignment[],
): Reading<{ readonly own: OwnFacts }> | Objection {
  const startTimeoutKey = `${isVersionAtLeast(status.patroni.version, '3') ? 'primary' : 'master'}_start_timeout`
  const settings: SettingState[] = []
  for (const assignment of assignments) {
    const [{ name }, wanted] = [assignment, canonical(assignment)]
    if (typeof wanted !== 'string') return wanted
    const key = ownKeyOf(name, { startTimeoutKey })
    const running = runningIn(config, key)
    const state = { name, running, wanted, entry: scalarOf(config[key]), isSaved: running === wanted }
    const objection = whyIgnored(member, status, state)
    if (objection) return objection
    settings.push(state)
  }
  const after = (key: keyof Timings): number =>
    Number(settings.find(({ name }) => name === key)?.wanted ?? runningIn(config, key))
  const timings = { ttl: after('ttl'), loop_wait: after('loop_wait'), retry_timeout: after('retry_timeout') }
  const own = {
    timings,
    startTimeoutKey,
    loopWaitSeconds: Math.max(timings.loop_wait, Number(runningIn(config, 'loop_wait')) || 0),
    mayBeSynchronous: Boolean(status.xlog) && !acceptsWrites(status) && !isNeverSynchronous(status, status.tags),
  }
  return whyTtlTooShort(cluster, settings, timings) ?? { settings, facts: { own } }
}

export function reviewOwn(
  changes: readonly MemberChange<{ readonly own?: OwnFacts }>[],
): Pick<Required<Review<unknown>>, 'objections' | 'warnings'> {
  const moves = changes.flatMap(({ settings }) => settings.filter(isOwn))
  const facts = changes.flatMap((each) => each.facts.own ?? [])
  const objections: Objection[] = []
  const isSynchronous = moves.some(({ name, wanted }) => name === SYNCHRONOUS_MODE && wanted !== 'false')
  if (isSynchronous && !facts.some(({ mayBeSynchronous }) => mayBeSynchronous))
    objections.push({
      name: SYNCHRONOUS_MODE,
      kind: 'invalid',
      message: t`No standby can become synchronous, so Patroni would promote none.`,
      advice: t`First add or start a standby that does not have the tag nosync.`,
    })
  const outlastsWatchdog = facts.some(
    ({ timings }) => timings.ttl < 2 * timings.loop_wait && moves.some(({ name }) => name in timings),
  )
  const watchdog = t`ttl is below 2 × loop_wait, so a watchdog with safety_margin -1 would reset the primary’s host.`
  return { objections, warnings: outlastsWatchdog ? [watchdog] : [] }
}
