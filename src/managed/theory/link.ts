/**
 * Encodes a theory scenario and its settings as a link or a JSON file, for sharing. Parsing never fails: an invalid
 * part is replaced by the nearest valid value, with a note for the user.
 *
 * The half selects the variant to run: `holds` with all assumptions, or `breaks` with one removed. Settings are the
 * values of the assumptions.
 */
import { t, type Translations } from '#core/base'
import { scenarioOf } from './catalogue'
import type { Half, Settings } from './scenario'
import { numberOf, quoted, SEED_MAX, normaliseSettings, formatSetting, settingsOf } from './settings'

const VERSION = 1
const PREFIX = 'quorate://theory'
const LINK = /^quorate:\/\/theory(?:\/([^?#]*))?(?:\?([^#]*))?(?:#.*)?$/is
/** The maximum length of a link or file. */
export const SHARED_CHARACTERS_MAX = 16_384

export interface SharedScenario {
  readonly id: string
  readonly half: Half
  readonly seed: number
  readonly settings: Settings
}

/** `shared` is null if the scenario is missing or unknown, which opens the catalogue. `notes` lists the corrections. */
export interface OpenedScenario {
  readonly shared: SharedScenario | null
  readonly notes: readonly Translations[]
}

/** Includes only the settings that differ from the defaults of the half ("holds" or "breaks"). */
export function linkOf({ id, half, seed, settings }: SharedScenario): string {
  const scenario = scenarioOf(id)
  const defaults = scenario ? settingsOf(scenario, half) : {}
  const changed = Object.entries(settings)
    .filter(([name, value]) => defaults[name] !== value)
    .map(([name, value]) => `${name}=${encodeURIComponent(formatSetting(value))}`)
  return `${PREFIX}/${id}?${[`v=${VERSION}`, ...(half === 'breaks' ? ['half=breaks'] : []), `seed=${seed}`, ...changed].join('&')}`
}

export const fileOf = ({ id, half, seed, settings }: SharedScenario): string =>
  `${JSON.stringify({ version: VERSION, scenario: id, half, seed, settings }, null, 2)}\n`

export const isLink = (text: string): boolean => LINK.test(text.trim().slice(0, SHARED_CHARACTERS_MAX))

function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

const unreadable = (note: Translations): OpenedScenario => ({ shared: null, notes: [note] })

export function readLink(text: string): OpenedScenario {
  const match = LINK.exec(text.trim().slice(0, SHARED_CHARACTERS_MAX))
  if (match === null) return unreadable(t`This is no link to a scenario. Such a link begins with ${PREFIX}/.`)
  const [, path = '', query = ''] = match
  const id = decoded(path).replace(/\/$/, '')
  if (id === '') return { shared: null, notes: [] }
  const pairs = query
    .split('&')
    .filter((pair) => pair !== '')
    .map((pair) => pair.split('=').map(decoded))
    .map(([name = '', ...value]) => [name, value.join('=')] as const)
  const { v: version, half, seed, ...settings } = Object.fromEntries(pairs)
  return validate({ version, scenario: id, half, seed, settings })
}

export function readFile(text: string): OpenedScenario {
  try {
    const input: unknown = text.length > SHARED_CHARACTERS_MAX ? null : JSON.parse(text.replace(/^\uFEFF/, ''))
    if (typeof input === 'object' && input !== null && 'scenario' in input) return validate(input)
  } catch {
    // The parser's error would add nothing to the note below.
  }
  return unreadable(t`This file holds no scenario. Choose one from the cards.`)
}

function validate(input: {
  readonly [Name in 'version' | 'scenario' | 'half' | 'seed' | 'settings']?: unknown
}): OpenedScenario {
  const scenario = typeof input.scenario === 'string' ? scenarioOf(input.scenario.toLowerCase()) : null
  if (scenario === null)
    return unreadable(t`This version has no scenario ${quoted(input.scenario)}. Choose one from the cards.`)
  const notes: Translations[] = []
  const version = numberOf(input.version ?? VERSION)
  if (version > VERSION) notes.push(t`These settings are from a newer version. Those that this version knows are used.`)
  else if (version !== VERSION)
    notes.push(t`There is no version ${quoted(input.version)}, so the settings are read as version ${VERSION}.`)
  const half = input.half === 'breaks' ? 'breaks' : 'holds'
  if ((input.half ?? half) !== half) notes.push(t`There is no half ${quoted(input.half)}, so “holds” opens.`)
  const requested = numberOf(input.seed ?? scenario.seed)
  const seed = Number.isNaN(requested) ? scenario.seed : Math.max(0, Math.min(SEED_MAX, Math.round(requested)))
  if (seed !== requested) notes.push(t`The seed cannot be ${quoted(input.seed)}, so it is ${seed}.`)
  const isRecord = typeof input.settings === 'object' && !Array.isArray(input.settings)
  if (!isRecord && input.settings !== undefined) notes.push(t`The settings cannot be read, so the usual ones are used.`)
  const { settings, notes: changes } = normaliseSettings(
    scenario,
    isRecord ? { ...(input.settings as object) } : {},
    half,
  )
  return { shared: { id: scenario.id, half, seed, settings }, notes: [...notes, ...changes] }
}
