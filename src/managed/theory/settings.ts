/**
 * Validates the values that a user gives a theory scenario's assumptions, and substitutes them into its data.
 *
 * An assumption is a parameter (a switch, slider or choice), and a setting is its value. The half `holds` uses the
 * defaults; `breaks` overrides some to cause a violation.
 */
import { t, type Translations } from '#core/base'
import type { Assumption, Half, Scenario, Setting, Settings, Tunable } from './scenario'

export const SEED_MAX = 2 ** 32 - 1

export function settingsOf({ assumptions, breaks }: Scenario, half: Half): Settings {
  return {
    ...Object.fromEntries(assumptions.map(({ id, value }) => [id, value])),
    ...(half === 'breaks' && 'settings' in breaks && breaks.settings),
  }
}

export const formatSetting = (setting: Setting): string =>
  typeof setting === 'boolean' ? (setting ? 'on' : 'off') : String(setting)

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null

/**
 * A placeholder names an assumption in `$`. It becomes the branch (`on`, `off` or one of `cases`) that matches the
 * setting, and is omitted if none does. Without branches it becomes the setting, scaled by `times` and `plus`.
 */
function resolve(data: unknown, settings: Settings): unknown {
  if (Array.isArray(data)) return data.map((item) => resolve(item, settings)).filter((item) => item !== undefined)
  if (!isRecord(data)) return data
  const { $: id, cases, times = 1, plus = 0 } = data
  if (typeof id !== 'string')
    return Object.fromEntries(
      Object.entries(data)
        .map(([name, value]) => [name, resolve(value, settings)])
        .filter(([, value]) => value !== undefined),
    )
  const setting = settings[id]
  if (setting === undefined) throw new Error(`The scenario has no assumption ${id}.`)
  if (isRecord(cases) || 'on' in data || 'off' in data)
    return resolve((isRecord(cases) ? cases : data)[formatSetting(setting)], settings)
  return typeof setting === 'number' ? setting * Number(times) + Number(plus) : setting
}

/** Replaces every `{ $: id }` placeholder in the data according to the settings. */
export const applySettings = <Value>(data: Tunable<Value>, settings: Settings): Value =>
  resolve(data, settings) as Value

const BOOLEANS = new Map([
  ['on', true],
  ['true', true],
  ['1', true],
  ['off', false],
  ['false', false],
  ['0', false],
])
const QUOTED_CHARACTERS_MAX = 24

/** Quotes untrusted input, truncated and without control characters. */
export function quoted(input: unknown): string {
  const characters = [
    ...(typeof input === 'string' ? input : isRecord(input) ? '…' : String(input)).replace(/\p{C}/gu, ''),
  ]
  return `“${characters.slice(0, QUOTED_CHARACTERS_MAX).join('')}${characters.length > QUOTED_CHARACTERS_MAX ? '…' : ''}”`
}

/** NaN unless it is a number, or the text of one. */
export const numberOf = (input: unknown): number =>
  typeof input === 'number' ? input : typeof input === 'string' && input.trim() !== '' ? Number(input) : NaN

/** Returns the nearest valid setting, and whether it equals the given one. */
function nearest(assumption: Assumption, input: unknown, currentSettings: Settings): readonly [Setting, boolean] {
  const fallback = currentSettings[assumption.id] ?? assumption.value
  switch (assumption.kind) {
    case 'switch': {
      const value = isRecord(input) ? undefined : BOOLEANS.get(String(input).toLowerCase())
      return [value ?? fallback, value !== undefined]
    }
    case 'choice': {
      const option = assumption.options.find(({ value }) => value === input)
      return [option?.value ?? fallback, option !== undefined]
    }
    case 'slider': {
      const { min, step, atMost } = assumption
      const requested = numberOf(input)
      // `atMost` names an earlier slider that caps this one.
      const max = Math.min(assumption.max, atMost === undefined ? Infinity : Number(currentSettings[atMost]))
      const stepped = min + Math.round(((Number.isNaN(requested) ? Number(fallback) : requested) - min) / step) * step
      // Steps such as 0.1 do not add up exactly.
      const value = Number(Math.max(min, Math.min(max, stepped)).toPrecision(12))
      return [value, value === requested]
    }
  }
}

/**
 * Coerces arbitrary input to the nearest valid settings. Missing ones take the defaults of `half`. Each note describes
 * one correction.
 */
export function normaliseSettings(
  scenario: Scenario,
  input: Readonly<Record<string, unknown>>,
  half: Half = 'holds',
): { readonly settings: Settings; readonly notes: readonly Translations[] } {
  const settings = { ...settingsOf(scenario, half) }
  const notes: Translations[] = []
  for (const assumption of scenario.assumptions) {
    const { id, label } = assumption
    const requested = Object.hasOwn(input, id) ? input[id] : settings[id]
    const [value, isAsGiven] = nearest(assumption, requested, settings)
    settings[id] = value
    if (isAsGiven) continue
    const shown = value === true ? t.context('setting')`on` : value === false ? t.context('setting')`off` : value
    notes.push(t`“${label}” cannot be ${quoted(requested)}, so it is ${shown}.`)
  }
  const [unknownId, ...more] = Object.keys(input).filter((id) => !Object.hasOwn(settings, id))
  if (unknownId !== undefined) {
    notes.push(
      more.length === 0
        ? t`This scenario has no setting ${quoted(unknownId)}, so it is left out.`
        : t`This scenario does not have ${quoted(unknownId)} and ${more.length} more of the settings, so they are left out.`,
    )
  }
  return { settings, notes }
}
