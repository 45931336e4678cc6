/**
 * The app's own gallery: every component with its states, in each theme and language, photographed. Development builds
 * only.
 */
import { test as base, expect } from '@playwright/test'
import { screenshotPath } from './support'
import { inMadeUpConsole } from './support/made-up'
import { accessibilityOf, chooseLanguage, chooseTheme, type Language } from './support/story'

const LOOKS = [
  ['en', 'dark'],
  ['zh-CN', 'light'],
] as const satisfies readonly (readonly [Language, string])[]

base('every component is shown with its states @variant', async () => {
  base.setTimeout(180_000)
  const errors = await inMadeUpConsole('?fake#/gallery', async (shown) => {
    for (const [language, theme] of LOOKS) {
      await chooseTheme(shown, theme)
      await chooseLanguage(shown, language)
      await shown.evaluate(() => {
        location.hash = '#/gallery'
      })
      await expect(shown.locator('main .gallery')).toBeVisible()
      await shown.setViewportSize({ width: 1360, height: 3200 })
      await shown.screenshot({ path: screenshotPath(`gallery-${theme}-${language}`) })
      await shown.setViewportSize({ width: 1360, height: 860 })
      const report = await accessibilityOf(shown)
      expect(
        report.violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).join(' | ')}`),
        `${theme}, ${language}`,
      ).toEqual([])
    }
  })
  expect(errors).toEqual([])
})
