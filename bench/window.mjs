// npm run bench -- window [--only overview,topology,events,timeBar]: the page with many clusters, members and events,
// each figure beside its budget. The made-up console feeds it from a worker of the page, so that making things up is
// not counted.
import { parseArgs } from 'node:util'
import { chromium } from 'playwright'
import { build, preview } from 'vite'
import config from '../electron.vite.config.ts'
import { runStep } from '../scripts/setup/failure.mjs'
import { isRoot } from '../scripts/setup/launch.mjs'
import { inRoot } from '../scripts/setup/places.mjs'
import { prepareTests } from '../scripts/setup/steps.mjs'
import { STORIES } from './window/stories.mjs'

// Standard output is for the JSON.
console.log = console.error
await runStep(async () => {
  const { only } = parseArgs({ options: { only: { type: 'string' } } }).values
  await prepareTests()
  const site = {
    ...config.renderer,
    configFile: false,
    mode: 'gallery',
    logLevel: 'error',
    build: { ...config.renderer.build, outDir: inRoot('out/bench/window'), emptyOutDir: true },
  }
  await build(site)
  const browser = await chromium.launch({
    executablePath: process.env.QUORATE_CHROMIUM ?? '/usr/bin/chromium',
    chromiumSandbox: !isRoot(),
    args: ['--disable-gpu', '--disable-software-rasterizer'],
  })
  const server = await preview({ ...site, preview: { host: '127.0.0.1', port: 0 } })
  try {
    const figures = { chromium: browser.version() }
    for (const [name, story] of Object.entries(STORIES).filter(([each]) => only?.split(',').includes(each) ?? true)) {
      console.error(name)
      const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, locale: 'en-US' })
      figures[name] = await story(page, (scene, path) =>
        page.goto(`${server.resolvedUrls.local[0]}?fake=${scene}&worker#${path}`),
      )
      await page.close()
    }
    process.stdout.write(`${JSON.stringify(figures, null, 2)}\n`)
  } finally {
    await browser.close()
    await server.close()
  }
})
