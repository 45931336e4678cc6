import { describe, expect, it } from 'vitest'
import type { Translations } from '#core/base'
import { CHAPTERS, SCENARIOS, normaliseSettings, settingsOf, applySettings } from '.'

function textsOf(data: unknown): Translations[] {
  if (typeof data !== 'object' || data === null) return []
  return 'en' in data ? [data as Translations] : Object.values(data).flatMap(textsOf)
}

it('has unique ids, and is ordered by chapter', () => {
  expect(new Set(SCENARIOS.map(({ id }) => id)).size).toBe(SCENARIOS.length)
  const indexes = SCENARIOS.map(({ chapter }) => Object.keys(CHAPTERS).indexOf(chapter))
  expect(indexes).toEqual(indexes.toSorted((one, other) => one - other))
})

describe.each(SCENARIOS.map((scenario) => [scenario.id, scenario] as const))('%s', (id, scenario) => {
  const { assumptions, breaks, guess, explanation, title } = scenario

  it('is plain JSON, with ids that are valid in a link', () => {
    expect(JSON.parse(JSON.stringify(scenario))).toEqual(scenario)
    expect(id).toMatch(/^[a-z][a-z\d]*(-[a-z\d]+)*$/)
    for (const assumption of assumptions) expect(assumption.id).toMatch(/^(?!(v|seed|half)$)[a-zA-Z]+$/)
  })

  it('has every text in both languages', () => {
    for (const { en, 'zh-CN': zh } of textsOf(scenario)) expect([en, zh]).not.toContain('')
    for (const { 'zh-CN': zh } of [title, guess.question, ...explanation]) expect(zh).toMatch(/\p{Script=Han}/u)
    expect(guess.options[guess.answer]).toBeDefined()
  })

  it.each(['holds', 'breaks'] as const)('has valid settings for %s, which resolve every placeholder', (half) => {
    expect(normaliseSettings(scenario, settingsOf(scenario, half)).notes).toEqual([])
    expect(JSON.stringify(applySettings<unknown>(scenario.runs, settingsOf(scenario, half)))).not.toContain('"$"')
  })

  it.runIf('without' in breaks)('changes the assumption that it claims to remove', () => {
    const without = 'without' in breaks ? breaks.without : ''
    expect(settingsOf(scenario, 'breaks')[without]).not.toBe(settingsOf(scenario, 'holds')[without])
  })
})
