// The one list of set-up steps, shared by start, test, bench and the command line.
import { buildApp } from '../build.mjs'
import { ensureElectron } from './electron.mjs'
import { warn } from './failure.mjs'
import { NEEDS, requireNeeds, wishFor } from './packages.mjs'
import { requireSandbox } from './sandbox.mjs'
import { say } from './say.mjs'
import { ensureSqlite } from './sqlite.mjs'

/**
 * Everything the desktop app needs to run on this machine: an Electron, its libraries, and SQLite for it.
 *
 * @param {import('./electron.mjs').Consent} consent
 */
export async function prepareDesktop(consent = 'ask', { needsSandbox = false } = {}) {
  await requireNeeds(NEEDS.window, 'The window')
  const electron = await ensureElectron(consent)
  if (needsSandbox) await requireSandbox(electron)
  const sqliteBinding = await ensureSqlite(electron.napi)
  return { ...electron, sqliteBinding }
}

/** For opening a window, which packaging does not. */
export const prepareWindow = (consent) => prepareDesktop(consent, { needsSandbox: true })

/** Returns null where the window cannot open, after saying why. */
export async function prepareWindowTests() {
  try {
    return await prepareWindow('tests')
  } catch (error) {
    warn(error)
    say.note('SKIPPED: the tests of the real window, which cannot open here.')
    return null
  }
}

/** What only tests use; what cannot be had is named, and the tests that need it are skipped aloud. */
export const prepareTests = (needs = NEEDS.tests) => wishFor(needs, 'Some tests cannot run')

/** Says so where the package cannot be tested. */
export function canTestPackage(missing, electron) {
  const can =
    process.platform === 'linux' && electron !== null && !missing.includes('dpkg-deb') && !missing.includes('Xvfb')
  if (!can) say.note('SKIPPED: the test of the package, which needs Linux, the window, dpkg-deb and Xvfb.')
  return can
}

export const prepareBuild = buildApp

/** The environment under which Electron, Playwright and the app find what set-up chose. */
export const desktopEnvironment = ({ dist, executable, sqliteBinding }) => ({
  ELECTRON_OVERRIDE_DIST_PATH: dist,
  ELECTRON_EXEC_PATH: executable,
  ...(sqliteBinding === null ? {} : { QUORATE_SQLITE_BINDING: sqliteBinding }),
})
