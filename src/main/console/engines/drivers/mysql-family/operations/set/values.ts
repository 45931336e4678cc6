/** Whether a server would take a value as it is, and what it would do to the server. Pure. */
import { t } from '#core/base'
import { invalid, isLowered, outOfRange, whyNotLower, whyTooFew } from '#console/operations/set/bounds'
import type { Move, Objection, SettingState } from '#console/operations/set/hook'
import { OFF, ON, ONLY_RAISED } from './catalogue'

/** What a server says about one of its variables. */
export interface Definition {
  readonly name: string
  readonly value: string
  readonly least: string
  readonly most: string
  /** The server rounds to a multiple of this. */
  readonly step: bigint
  readonly isStatic: boolean
}

/** Global variables and status, by their names in lower case. */
export interface Server {
  readonly name: string
  readonly variables: ReadonlyMap<string, string>
  readonly status: ReadonlyMap<string, string>
}

/** The server keeps these many descriptors for other files, and lowers max_connections at a start to have them. */
const RESERVED_FILES = 830
/** The lower and the upper one. */
const PAIRS: readonly (readonly [string, string])[] = [
  ['innodb_io_capacity', 'innodb_io_capacity_max'],
  ['innodb_max_dirty_pages_pct_lwm', 'innodb_max_dirty_pages_pct'],
]
const FRACTION = /^\d+\.\d+$/

/** The spelling of a value that a server has reported. */
export const reported = (value: string): string => (FRACTION.test(value) ? String(Number(value)) : value.toUpperCase())

/** Takes the suffixes of option files, which SET does not. Null unless it is a whole number. */
export function amountOf(value: string): bigint | null {
  const [, digits, unit] = /^(\d{1,20})(?:([KMGT])B?)?$/i.exec(value) ?? []
  if (digits === undefined) return null
  return BigInt(digits) * 1_024n ** BigInt(unit ? 'KMGT'.indexOf(unit.toUpperCase()) + 1 : 0)
}

/** The type follows from the running value. The catalogue admits only known words. */
export function canonical({ name, value: running, least, most, step }: Definition, value: string): string | Objection {
  if (/^(ON|OFF)$/.test(running)) return ON.test(value) ? 'ON' : OFF.test(value) ? 'OFF' : invalid(name, ['ON', 'OFF'])
  if (!/^[\d.]+$/.test(running)) return /^\w+$/.test(value) ? value.toUpperCase() : invalid(name, running)
  const range = outOfRange(name, reported(least), reported(most))
  if (FRACTION.test(running)) {
    const isValid = /^\d+(\.\d{1,6})?$/.test(value) && Number(value) >= Number(least) && Number(value) <= Number(most)
    return isValid ? String(Number(value)) : range
  }
  const amount = amountOf(value)
  if (amount === null || amount < (amountOf(least) ?? 0n) || amount > (amountOf(most) ?? amount)) return range
  if (amount % step === 0n) return String(amount)
  const below = amount - (amount % step)
  return {
    name,
    kind: 'invalid',
    message: t`The server would round ${name} to a multiple of ${String(step)}.`,
    advice: t`Choose such a value, like ${String(below || step)} or ${String((below || step) + step)}.`,
  }
}

export function whyNotDirection(move: Move): Objection | null {
  const { name, running, wanted } = move
  if (ONLY_RAISED.test(name)) return whyNotLower(move)
  if (name === 'binlog_expire_logs_seconds' && (Number(wanted) || Infinity) < (Number(running) || Infinity))
    return {
      name,
      kind: 'irreversible',
      detail: t`A shorter time deletes binary logs, which a replica or a restore may need.`,
    }
  return null
}

function whyNotOne(
  { name: member, variables, status }: Server,
  setting: SettingState,
  all: readonly SettingState[],
): Objection | null {
  const { name } = setting
  const after = (other: string): number =>
    Number(all.find((each) => each.name === other)?.wanted ?? variables.get(other))
  if (/^max_(user_)?connections$/.test(name)) {
    const few = whyTooFew(member, setting, Number(status.get('threads_connected')))
    if (few !== null) return few
  }
  const files = {
    max_connections: after(name) + RESERVED_FILES,
    table_open_cache: 2 * after(name) + after('max_connections'),
  }[name]
  if (files !== undefined && !isLowered(setting) && files > after('open_files_limit'))
    return {
      name,
      kind: 'restart',
      detail: t`${member} may open ${after('open_files_limit')} files, and would need ${files}. Raise open_files_limit first, which needs a restart.`,
    }
  if (name === 'innodb_buffer_pool_size' && after(name) > after('innodb_buffer_pool_size_max'))
    return {
      name,
      kind: 'restart',
      detail: t`It exceeds innodb_buffer_pool_size_max on ${member}, which only a restart changes.`,
    }
  // The server adjusts one of a pair to the other.
  const pair = PAIRS.find((names) => names.includes(name))
  if (pair && after(pair[0]) > after(pair[1]))
    return { name, kind: 'invalid', message: t`${pair[0]} must not exceed ${pair[1]}. Set both in one plan.` }
  return null
}

/** In an order in which no pair is ever inverted. */
export function inOrder(settings: readonly SettingState[]): SettingState[] {
  const isFirst = (each: SettingState): number =>
    Number(PAIRS.some((pair) => pair[isLowered(each) ? 0 : 1] === each.name))
  return settings.toSorted((one, other) => isFirst(other) - isFirst(one))
}

export const whyHarmful = (server: Server, settings: readonly SettingState[]): Objection | null =>
  settings.map((each) => (each.running === each.wanted ? null : whyNotOne(server, each, settings))).find(Boolean) ??
  null
