/** Reads a value as PostgreSQL would, and spells it as SHOW does. Pure. */
import { listed, t, type Translations } from '#core/base'

/** A row of pg_settings. */
export interface Definition {
  readonly name: string
  readonly type: string
  readonly unit: string
  readonly min: string
  readonly max: string
  readonly choices: readonly string[]
}

/** In bytes and in milliseconds, largest first. */
const UNITS: readonly Readonly<Record<string, number>>[] = [
  { TB: 2 ** 40, GB: 2 ** 30, MB: 2 ** 20, kB: 2 ** 10, B: 1 },
  { d: 86_400_000, h: 3_600_000, min: 60_000, s: 1_000, ms: 1, us: 0.001 },
]
const FREE_TEXT = /^log_(line_prefix|timezone)$/
/** From PostgreSQL 18, log_connections is a string with a list of these, or with a Boolean value. */
const CONNECTION_STAGES = ['receipt', 'authentication', 'authorization', 'setup_durations', 'all']

const takesStages = ({ name, type }: Definition): boolean => name === 'log_connections' && type === 'string'

function stagesIn(value: string): string | undefined {
  const stages =
    value.trim() === '' ? [] : value.split(',').map((each) => each.replaceAll("'", '').trim().toLowerCase())
  return stages.every((each) => CONNECTION_STAGES.includes(each)) ? stages.join(',') : undefined
}

export const unquoted = (value: string): string => /^\s*'(.*)'\s*$/.exec(value)?.[1] ?? value

export function booleanOf(value: string): 'on' | 'off' | undefined {
  const word = unquoted(value).trim().toLowerCase()
  return /^(on|true|t|yes|y|1)$/.test(word) ? 'on' : /^(off|false|f|no|n|0)$/.test(word) ? 'off' : undefined
}

/** The server takes a unit only in its own case. */
export function withExactUnit(value: string): string {
  const [, amount, suffix] = /^([\d.]+) *([a-z]+)$/i.exec(value) ?? []
  const unit = UNITS.flatMap(Object.keys).find((each) => each.toLowerCase() === suffix?.toLowerCase())
  return unit === undefined ? value : `${amount}${unit}`
}

/** The units of a setting's kind, and the size of its own, such as `8kB`. */
function unitsOf({ unit }: Definition): { units: [string, number][]; base: number } {
  const [, count, symbol = ''] = /^(\d*)(.*)$/.exec(unit) ?? []
  const units = UNITS.find((each) => symbol in each) ?? {}
  return { units: Object.entries(units), base: Number(count || 1) * (units[symbol] ?? 1) }
}

/** In the setting's own unit. NaN if it is no number of that kind. */
export function numberOf(definition: Definition, value: string): number {
  const { units, base } = unitsOf(definition)
  const [, amount, suffix] = /^\s*([+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)\s*([a-z]*)\s*$/i.exec(value) ?? []
  const size = suffix ? units.find(([symbol]) => symbol.toLowerCase() === suffix.toLowerCase())?.[1] : base
  return (Number(amount) * (size ?? NaN)) / base
}

/** In bytes, in milliseconds, or a count. The special values 0 and -1 stay as they are. */
export function amountOf(definition: Definition, value: string): number {
  const number = numberOf(definition, value)
  return number > 0 ? number * unitsOf(definition).base : number
}

export function formatAmount(definition: Definition, amount: number): string {
  const whole = amount > 0 ? unitsOf(definition).units.find(([, size]) => Number.isInteger(amount / size)) : undefined
  return whole ? `${amount / whole[1]}${whole[0]}` : String(amount)
}

/** The value as SHOW would spell it, rounded as the server rounds it. Undefined if it is not of the setting's type. */
export function canonical(definition: Definition, written: string): string | undefined {
  const [{ name, type, choices }, value] = [definition, unquoted(written)]
  if (type === 'integer' || type === 'real') {
    const exact = numberOf(definition, value)
    const number = type === 'integer' ? Math.round(exact) : Number(exact.toPrecision(6))
    return Number.isFinite(number) ? formatAmount(definition, amountOf(definition, String(number))) : undefined
  }
  if (type === 'string' && FREE_TEXT.test(name)) return /^[ -~]*$/.test(value) ? value : undefined
  if (takesStages(definition)) return booleanOf(value) ?? stagesIn(value)
  if (type !== 'enum') return booleanOf(value)
  const choice = choices.find((each) => [value.trim().toLowerCase(), booleanOf(value)].includes(each.toLowerCase()))
  return name === 'wal_compression' && choice === 'on' ? 'pglz' : choice
}

/** Returns what the setting takes instead, or null if the server would use exactly this value. */
export function whyInvalid(definition: Definition, written: string): Translations | null {
  const [{ name, type, unit, min, max, choices }, value] = [definition, unquoted(written)]
  const isValid = canonical(definition, value) !== undefined
  if (type !== 'integer' && type !== 'real') {
    if (isValid) return null
    if (FREE_TEXT.test(name)) return t`${name} takes only ASCII characters.`
    if (takesStages(definition))
      return t`${name} takes on, off, or a list of these values: ${listed(CONNECTION_STAGES)}.`
    return t`${name} takes one of these values: ${listed(choices.length > 0 ? choices : ['on', 'off'])}.`
  }
  const symbols = unitsOf(definition).units.map(([symbol]) => symbol)
  if (!isValid)
    return unit ? t`${name} takes a number with one of these units: ${listed(symbols)}.` : t`${name} takes a number.`
  const number = numberOf(definition, value)
  if (number < Number(min) || number > Number(max))
    return t`${name} must be between ${canonical(definition, min) ?? min} and ${canonical(definition, max) ?? max}.`
  if (type === 'real' || Math.abs(number - Math.round(number)) < 1e-9) return null
  return t`${name} must be a multiple of ${canonical(definition, '1') ?? '1'}, or the server would round it.`
}
