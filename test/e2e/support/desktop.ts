import { _electron, expect } from '@playwright/test'
import type { ElectronApplication, Page } from '@playwright/test'
import { root, temporaryFolder } from './places'

export interface DesktopOptions {
  /** Default: a fresh, empty folder. */
  readonly dataDirectory?: string
  /** Start a local cluster on the first run. Default: no. */
  readonly firstCluster?: boolean
  /** Do not wait for the console service. */
  readonly isConsoleFailing?: boolean
  readonly arguments?: readonly string[]
  readonly environment?: Readonly<Record<string, string>>
}

export interface DesktopRun {
  readonly app: ElectronApplication
  readonly page: Page
  readonly dataDirectory: string
  readonly pid: number
  /** Quits as a signal does, without a question. */
  close(): Promise<void>
}

/** Without a graphics card, painting directly is cheaper than imitating one. */
export const WITHOUT_GPU = ['--disable-gpu', '--disable-software-rasterizer']

const withoutUndefined = (environment: NodeJS.ProcessEnv): Record<string, string> =>
  Object.fromEntries(Object.entries(environment).filter((entry): entry is [string, string] => entry[1] !== undefined))

/** Starts the built app as it is in out/. ELECTRON_OVERRIDE_DIST_PATH names the Electron, as set-up chose it. */
export async function launchDesktop(options: DesktopOptions = {}): Promise<DesktopRun> {
  const dataDirectory = options.dataDirectory ?? temporaryFolder('data')
  const isRoot = process.getuid?.() === 0
  const app = await _electron.launch({
    cwd: root,
    // Playwright switches it off by default; root has none.
    chromiumSandbox: !isRoot,
    args: [
      root,
      ...WITHOUT_GPU,
      ...(process.platform === 'linux' ? ['--ozone-platform=x11'] : []),
      '--data',
      dataDirectory,
      ...(options.firstCluster === true ? [] : ['--no-sandbox-cluster']),
      ...(options.arguments ?? []),
    ],
    env: { ...withoutUndefined(process.env), ...options.environment },
  })
  const page = await app.firstWindow()
  await page.waitForLoadState('load')
  const run = { app, page, dataDirectory, pid: app.process().pid ?? 0, close: () => app.close() }
  if (options.isConsoleFailing) return run
  await expect
    .poll(() => app.evaluate((electron) => electron.app.getAppMetrics().map(({ name }) => name)), { timeout: 60_000 })
    .toContain('Quorate console')
  await expect(page.locator('main')).not.toBeEmpty({ timeout: 60_000 })
  // The last known clusters have the same names as the live ones.
  await expect(page.locator('.last-known')).toHaveCount(0, { timeout: 60_000 })
  return run
}
