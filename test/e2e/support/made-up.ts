/** The window with a made-up console in it, which only development builds have. */
import path from 'node:path'
import type { Page } from '@playwright/test'
import { build, preview, type UserConfig } from 'vite'
import config from '../../../electron.vite.config'
import { sharedBrowser } from './fixtures'
import { temporaryFolder } from './places'

async function buildPage() {
  const { renderer } = config as { readonly renderer: UserConfig }
  const outDir = path.join(temporaryFolder('gallery'), 'out')
  const page = {
    ...renderer,
    configFile: false as const,
    mode: 'gallery',
    logLevel: 'warn' as const,
    build: { ...renderer.build, outDir, emptyOutDir: true },
  }
  // The bundler says "production" to this process, which other tests share.
  const environment = process.env['NODE_ENV']
  await build(page)
  if (environment === undefined) delete process.env['NODE_ENV']
  else process.env['NODE_ENV'] = environment
  return page
}

let built: ReturnType<typeof buildPage> | undefined

/**
 * Opens the page at `place`, such as `?fake#/gallery`, and tells a story in it. Returns the errors that nobody caught.
 */
export async function inMadeUpConsole(place: string, story: (page: Page) => Promise<void>): Promise<readonly string[]> {
  const server = await preview({ ...(await (built ??= buildPage())), preview: { host: '127.0.0.1', port: 0 } })
  const context = await (await sharedBrowser()).newContext({ viewport: { width: 1360, height: 860 } })
  try {
    const page = await context.newPage()
    const errors: string[] = []
    page.on('pageerror', (error) => errors.push(error.message))
    await page.goto(`${server.resolvedUrls?.local[0] ?? ''}${place}`)
    await story(page)
    return errors
  } finally {
    await context.close()
    await server.close()
  }
}
