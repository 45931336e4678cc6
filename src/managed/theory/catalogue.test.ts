import { describe, expect, it } from 'vitest'
import { CHAPTERS, SCENARIOS, sensible, settingsOf, tuned, type Text } from '.'

function textsOf(data: unknown): Text[] {
  if (typeof data !== 'object' || data === null) return []
  return 'en' in data ? [data as Text] : Object.values(data).flatMap(textsOf)
}

it('has each id once, and the chapters in their order', () => {
  expect(new Set(SCENARIOS.map(({ id }) => id)).size).toBe(SCENARIOS.length)
  const places = SCENARIOS.map(({ chapter }) => Object.keys(CHAPTERS).indexOf(chapter))
  expect(places).toEqual(places.toSorted((one, other) => one - other))
})

describe.each(SCENARIOS.map((scenario) => [scenario.id, scenario] as const))('%s', (id, scenario) => {
  const { assumptions, breaks, guess, explanation, title } = scenario

  it('is data that a link can name', () => {
    expect(JSON.parse(JSON.stringify(scenario))).toEqual(scenario)
    expect(id).toMatch(/^[a-z][a-z\d]*(-[a-z\d]+)*$/)
    for (const assumption of assumptions) expect(assumption.id).toMatch(/^(?!(v|seed|half)$)[a-zA-Z]+$/)
  })

  it('speaks both languages', () => {
    for (const { en, zh } of textsOf(scenario)) expect([en, zh]).not.toContain('')
    for (const { zh } of [title, guess.question, ...explanation]) expect(zh).toMatch(/\p{Script=Han}/u)
    expect(guess.options[guess.answer]).toBeDefined()
  })

  it.each(['holds', 'breaks'] as const)(
    'offers the settings of %s, and its runs depend only on its assumptions',
    (half) => {
      expect(sensible(scenario, settingsOf(scenario, half)).notes).toEqual([])
      expect(JSON.stringify(tuned<unknown>(scenario.runs, settingsOf(scenario, half)))).not.toContain('"$"')
    },
  )

  it.runIf('without' in breaks)('takes away the assumption that it names', () => {
    const without = 'without' in breaks ? breaks.without : ''
    expect(settingsOf(scenario, 'breaks')[without]).not.toBe(settingsOf(scenario, 'holds')[without])
  })
})
