/** Chinese keeps in step with English. CONTRIBUTING.md says what to do when this fails. */
import { describe, expect, it } from 'vitest'
import { extractConsoleTexts } from './console-texts'
import { read } from './project'

describe("the console's errors and reasons", () => {
  const catalogueOf = (language: string): Record<string, string> =>
    JSON.parse(read(`src/renderer/src/composables/message/console-text.${language}.json`)) as Record<string, string>
  const [english, chinese] = [catalogueOf('en'), catalogueOf('zh-CN')]
  const { required, optional } = extractConsoleTexts()

  it('are all translated', () => expect([...required].filter(([key]) => !(key in chinese))).toEqual([]))

  it('have no unused entry', () =>
    expect(Object.keys({ ...english, ...chinese }).filter((key) => !required.has(key) && !optional.has(key))).toEqual(
      [],
    ))

  it('have the same placeholders in both languages', () => {
    const placeholders = (text: string): string => [...(text.match(/\{\d\}/g) ?? [])].sort().join()
    expect(
      Object.entries(chinese).filter(([key, text]) => placeholders(english[key] ?? key) !== placeholders(text)),
    ).toEqual([])
  })

  it('name no flag or command where the window has a way', () => {
    const allowed = /quorate (serve|command)|command line of the server|--restart-terms|kubectl|--replSet/
    const shown = Object.keys(chinese).map((key) => english[key] ?? key)
    expect(shown.filter((text) => /quorate [a-z]| --[a-z]/.test(text) && !allowed.test(text))).toEqual([])
  })
})
