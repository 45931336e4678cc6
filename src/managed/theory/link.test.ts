import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  fileOf,
  isLink,
  linkOf,
  readFile,
  readLink,
  SCENARIOS,
  scenarioOf,
  normaliseSettings,
  settingsOf,
  type OpenedScenario,
} from '.'

const QUORUM = 'quorate://theory/quorum-replication'
const notesOf = ({ notes }: OpenedScenario): string => notes.map(({ en }) => en).join(' ')

describe('a link or a file', () => {
  it('round-trips every scenario', () => {
    for (const scenario of SCENARIOS) {
      for (const half of ['holds', 'breaks'] as const) {
        const shared = { id: scenario.id, half, seed: 77, settings: settingsOf(scenario, 'breaks') }
        expect(readLink(linkOf(shared))).toEqual({ shared, notes: [] })
        expect(readFile(fileOf(shared))).toEqual({ shared, notes: [] })
      }
    }
  })

  it('contains only the settings that differ from the defaults', () => {
    const link = linkOf({
      id: 'quorum-replication',
      half: 'holds',
      seed: 7,
      settings: { n: 5, r: 2, w: 2, writeBack: false },
    })
    expect(link).toBe(`${QUORUM}?v=1&seed=7&n=5&writeBack=off`)
    expect([isLink(` ${link}\n`), isLink('cap'), isLink('quorate://theoryx')]).toEqual([true, false, false])
  })

  it.each([
    ['n=900', { n: 7 }, 'cannot be “900”, so it is 7'],
    ['n=4.4', { n: 5 }, 'so it is 5'],
    ['r=6', { n: 3, r: 3 }, 'so it is 3'],
    ['w=-Infinity', { w: 1 }, 'so it is 1'],
    ['w=', { w: 2 }, 'so it is 2'],
    ['writeBack=perhaps', { writeBack: true }, 'so it is on'],
    ['v=9&r=3&colour=red', { r: 3 }, 'newer version'],
    ['__proto__=1&constructor=%E0%A4', { n: 3 }, 'left out'],
    ['half=both', { r: 2 }, 'no half “both”'],
  ])('opens %s with the nearest settings and a note', (query, settings, note) => {
    const opened = readLink(`${QUORUM}?${query}`)
    expect(opened.shared?.settings).toMatchObject(settings)
    expect(notesOf(opened)).toContain(note)
  })

  it.each([
    ['-3', 0],
    ['1e99', 2 ** 32 - 1],
    ['2.6', 3],
    ['many', 1],
  ])('reads the seed %s as %d', (given, seed) => {
    expect(readLink(`${QUORUM}?seed=${given}`)).toMatchObject({
      shared: { seed },
      notes: [{ en: expect.stringContaining('The seed cannot be') as string }],
    })
  })

  it('opens the catalogue for an unknown scenario, and truncates its name', () => {
    const opened = readLink(`quorate://theory/%1B${'x'.repeat(5_000)}`)
    expect(opened.shared).toBeNull()
    expect(notesOf(opened)).toBe(`This version has no scenario “${'x'.repeat(24)}…”. Choose one from the cards.`)
    expect(readLink('quorate://theory')).toEqual({ shared: null, notes: [] })
    expect(notesOf(readFile('{"scenario": "cap", '))).toContain('holds no scenario')
  })

  it('gives valid settings for any input', async () => {
    const fields = fc.dictionary(fc.constantFrom('n', 'r', 'w', 'writeBack', 'toString', 'x'), fc.jsonValue())
    await fc.assert(
      fc.property(fields, fc.jsonValue(), fc.string(), (settings, other, text) => {
        const files = [{ settings }, { version: other, half: other, seed: other, settings: other }].map((rest) =>
          JSON.stringify({ scenario: 'quorum-replication', ...rest }),
        )
        for (const { shared } of [...files.map(readFile), readLink(`${QUORUM}?${text}`)]) {
          const scenario = scenarioOf(shared?.id ?? '')
          expect(scenario && shared && normaliseSettings(scenario, shared.settings).notes).toEqual([])
        }
      }),
    )
  })
})
