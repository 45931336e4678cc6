/** The settings of a scenario's assumptions, and what they make of its data. */
import type { Assumption, Half, Scenario, Setting, Settings, Tunable } from './scenario'
import type { Text } from './text'

export const SEED_MAX = 2 ** 32 - 1

export function settingsOf({ assumptions, breaks }: Scenario, half: Half): Settings {
  return {
    ...Object.fromEntries(assumptions.map(({ id, value }) => [id, value])),
    ...(half === 'breaks' && 'settings' in breaks && breaks.settings),
  }
}

export const settingInWords = (setting: Setting): string =>
  typeof setting === 'boolean' ? (setting ? 'on' : 'off') : String(setting)

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null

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
    return resolve((isRecord(cases) ? cases : data)[settingInWords(setting)], settings)
  return typeof setting === 'number' ? setting * Number(times) + Number(plus) : setting
}

/** Returns the data with the settings put in. */
export const tuned = <Value>(data: Tunable<Value>, settings: Settings): Value => resolve(data, settings) as Value

const SWITCHED = new Map([
  ['on', true],
  ['true', true],
  ['1', true],
  ['off', false],
  ['false', false],
  ['0', false],
])
const QUOTED_CHARACTERS_MAX = 24

/** What a stranger wrote, short and printable. */
export function quoted(given: unknown): string {
  const characters = [
    ...(typeof given === 'string' ? given : isRecord(given) ? '…' : String(given)).replace(/\p{C}/gu, ''),
  ]
  return `“${characters.slice(0, QUOTED_CHARACTERS_MAX).join('')}${characters.length > QUOTED_CHARACTERS_MAX ? '…' : ''}”`
}

/** NaN unless it is a number, or the text of one. */
export const numberOf = (given: unknown): number =>
  typeof given === 'number' ? given : typeof given === 'string' && given.trim() !== '' ? Number(given) : NaN

/** Returns the nearest setting that the assumption offers, and whether that is the given one. */
function nearest(assumption: Assumption, given: unknown, earlier: Settings): readonly [Setting, boolean] {
  const fallback = earlier[assumption.id] ?? assumption.value
  switch (assumption.kind) {
    case 'switch': {
      const value = isRecord(given) ? undefined : SWITCHED.get(String(given).toLowerCase())
      return [value ?? fallback, value !== undefined]
    }
    case 'choice': {
      const option = assumption.options.find(({ value }) => value === given)
      return [option?.value ?? fallback, option !== undefined]
    }
    case 'slider': {
      const { min, step, atMost } = assumption
      const asked = numberOf(given)
      const max = Math.min(assumption.max, atMost === undefined ? Infinity : Number(earlier[atMost]))
      const stepped = min + Math.round(((Number.isNaN(asked) ? Number(fallback) : asked) - min) / step) * step
      // Steps such as 0.1 do not add up exactly.
      const value = Number(Math.max(min, Math.min(max, stepped)).toPrecision(12))
      return [value, value === asked]
    }
  }
}

/**
 * Brings any settings to the nearest ones that make sense. What is not given is as in `half`. Each note tells of one
 * change.
 */
export function sensible(
  scenario: Scenario,
  given: Readonly<Record<string, unknown>>,
  half: Half = 'holds',
): { readonly settings: Settings; readonly notes: readonly Text[] } {
  const settings = { ...settingsOf(scenario, half) }
  const notes: Text[] = []
  for (const assumption of scenario.assumptions) {
    const { id, label } = assumption
    const asked = Object.hasOwn(given, id) ? given[id] : settings[id]
    const [value, isAsGiven] = nearest(assumption, asked, settings)
    settings[id] = value
    if (isAsGiven) continue
    const zh = typeof value === 'boolean' ? (value ? '“开”' : '“关”') : ` ${value}`
    notes.push({
      en: `“${label.en}” cannot be ${quoted(asked)}, so it is ${settingInWords(value)}.`,
      zh: `“${label.zh}”不能取${quoted(asked)}，已改为${zh}。`,
    })
  }
  const [stranger, ...more] = Object.keys(given).filter((id) => !Object.hasOwn(settings, id))
  if (stranger !== undefined) {
    notes.push(
      more.length === 0
        ? {
            en: `This scenario has no setting ${quoted(stranger)}, so it is left out.`,
            zh: `本场景没有${quoted(stranger)}这项设置，已忽略。`,
          }
        : {
            en: `This scenario does not have ${quoted(stranger)} and ${more.length} more of the settings, so they are left out.`,
            zh: `本场景没有${quoted(stranger)}等 ${more.length + 1} 项设置，已忽略。`,
          },
    )
  }
  return { settings, notes }
}
