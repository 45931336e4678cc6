/** The app's own gallery: every component with its states, in each theme and language, photographed. Development builds only. */
import path from 'node:path'
import { test as base, expect } from '@playwright/test'
import { build, preview, type UserConfig } from 'vite'
import config from '../../electron.vite.config'
import { screenshotPath, temporaryFolder } from './support'
import { sharedBrowser } from './support/fixtures'
import { accessibilityOf, chooseLanguage, chooseTheme, type Language } from './support/story'

const LOOKS = [['en', 'dark'], ['zh-CN', 'light']] as const satisfies readonly (readonly [Language, string])[]

base('every component is shown with its states', async () => {
  base.setTimeout(180_000)
  const { renderer } = config as { readonly renderer: UserConfig }
  const outDir = path.join(temporaryFolder('gallery'), 'out')
  const page = { ...renderer, configFile: false as const, mode: 'gallery', logLevel: 'warn' as const, build: { ...renderer.build, outDir, emptyOutDir: true } }
  // The bundler says "production" to this process, which other tests share.
  const environment = process.env['NODE_ENV']
  await build(page)
  if (environment === undefined) delete process.env['NODE_ENV']
  else process.env['NODE_ENV'] = environment
  const server = await preview({ ...page, preview: { host: '127.0.0.1', port: 0 } })
  const context = await (await sharedBrowser()).newContext({ viewport: { width: 1360, height: 860 } })
  try {
    const shown = await context.newPage()
    const errors: string[] = []
    shown.on('pageerror', (error) => errors.push(error.message))
    await shown.goto(`${server.resolvedUrls?.local[0] ?? ''}?fake#/gallery`)
    for (const [language, theme] of LOOKS) {
      await chooseTheme(shown, theme)
      await chooseLanguage(shown, language)
      await shown.evaluate(() => { location.hash = '#/gallery' })
      await expect(shown.locator('main .gallery')).toBeVisible()
      await shown.setViewportSize({ width: 1360, height: 3200 })
      await shown.screenshot({ path: screenshotPath(`gallery-${theme}-${language}`) })
      await shown.setViewportSize({ width: 1360, height: 860 })
      const report = await accessibilityOf(shown)
      expect(report.violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).join(' | ')}`), `${theme}, ${language}`).toEqual([])
    }
    expect(errors).toEqual([])
  } finally {
    await context.close()
    await server.close()
  }
})
